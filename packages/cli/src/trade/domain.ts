import type { Domain } from "../session/domain.ts";

export const tradeDomain: Domain = {
  name: "trade",
  topLevel: [
    { name: "order", position: 125, summary: "Orders, from escrow to settlement" },
    { name: "trade", position: 140, summary: "Offers, requests for quotes and bids" },
  ],
  nouns: ["order", "trade bid", "trade offer", "trade rfq"],
  load: () => import("./index.ts"),
};
