import type { Domain } from "@touchmark/tasks/internal/domains";

export const importsDomain: Domain = {
  name: "imports",
  title: "Import from CSV",
  prefixes: ["import"],
  load: () => import("./index.ts"),
};
