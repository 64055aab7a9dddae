import type { Domain } from "../../session/domain.ts";

export const partsDomain: Domain = {
  name: "parts",
  topLevel: [{ name: "part", position: 200, summary: "Part numbers, bills and suppliers" }],
  nouns: ["part"],
  groups: { "part bill": "Set and show a part's bill of materials" },
};
