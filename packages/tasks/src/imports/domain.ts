import type { Domain } from "../runtime/domain.ts";

export const importsDomain: Domain = {
  name: "imports",
  title: "Import from CSV",
  prefixes: ["import"],
  load: () => import("./index.ts"),
};
