import type { Domain } from "../../session/domain.ts";

export const tradeDomain: Domain = {
  name: "trade",
  topLevel: [
    { name: "order", position: 125, summary: "Orders and their escrow" },
    { name: "trade", position: 140, summary: "Offers, quotes and bids" },
  ],
  nouns: ["order", "trade bid", "trade offer", "trade rfq"],
  load: () => import("./local-commands.ts"),
};
