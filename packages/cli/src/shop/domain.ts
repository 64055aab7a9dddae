import type { Domain } from "../session/domain.ts";

export const shopDomain: Domain = {
  name: "shop",
  isOptional: true,
  topLevel: [{ name: "shop", position: 110, summary: "Prices, purchases, rate cards and reviews" }],
  nouns: ["shop review"],
  groups: { "shop card": "Publish your prices as a maker, or withdraw them" },
  load: () => import("./index.ts"),
};
