import type { Domain } from "../../session/domain.ts";

export const unitsDomain: Domain = {
  name: "units",
  topLevel: [{ name: "unit", position: 215, summary: "Products, their passports and seals" }],
  nouns: ["unit", "unit code", "unit gtin", "unit seal"],
  groups: {
    "unit chip": "Manage software chips, which `touchmark unit seal` uses as seals",
    "unit ntag": "Use NTAG 424 DNA tags, which phones can read, as seals",
  },
  load: () => import("./local-commands.ts"),
};
