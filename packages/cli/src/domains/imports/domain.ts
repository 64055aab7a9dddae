import type { Domain } from "../../session/domain.ts";

export const importsDomain: Domain = {
  name: "imports",
  topLevel: [{ name: "import", position: 205, summary: "Load parts, bills, stock and orders from CSV" }],
  load: () => import("./local-commands.ts"),
};
