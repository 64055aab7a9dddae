import type { Domain } from "../../session/domain.ts";

export const designsDomain: Domain = {
  name: "designs",
  topLevel: [{ name: "design", position: 120, summary: "Find and publish designs, kits and licences" }],
  nouns: ["design", "design kit", "design licence"],
  groups: {
    "design sale": "Sell a design with all its versions",
  },
  load: () => import("./local-commands.ts"),
};
