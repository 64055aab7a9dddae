import type { Domain } from "../session/domain.ts";

export const designsDomain: Domain = {
  name: "designs",
  topLevel: [{ name: "design", position: 120, summary: "Designs, kits and licences" }],
  nouns: ["design", "design kit", "design licence"],
  groups: {
    "design contest": "Contest the authorship of a design",
    "design sale": "Sell a design with all its versions",
  },
  load: () => import("./index.ts"),
};
