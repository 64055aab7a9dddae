import type { EndToEndDomain } from "./domain.ts";

export const shopEndToEnd: EndToEndDomain = {
  pages: {
    "": ["/upload", "/checkout"],
    cy: ["/checkout/saved"],
    mia: ["/workshop/rate-card", "/workshop/rate-card/:card"],
  },
  pageRecords: { card: () => Promise.resolve("new") },
  forms: [["/workshop/rate-card/new", "otto"]],
  publicLists: ["rate-cards"],
  commandsWithoutRecords: ["order mark-made", "order quote"],
  stateCases: {
    "rate-cards": {
      viewer: "mia",
      list: "/lists/rate-cards?role=everyone",
      states: { ACTIVE: "Taking orders" },
    },
  },
};
