import type { Domain } from "../../session/domain.ts";

export const shopDomain: Domain = {
  name: "shop",
  isOptional: true,
  topics: { order: ["shop prices"], trade: ["rate cards"] },
  commands: ["order address", "order receipt", "order packing-slip"],
  nouns: ["order review"],
  groups: { "trade card": "Publish your prices as a maker, or withdraw them" },
  load: () => import("./local-commands.ts"),
};
