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
      story: [
        [
          "trade card set --process Milling --town Leipzig --country DE --material Brass=0.30:yellow --shipping DE=4.90:2d --tax 19% --as mia",
          "trade card withdraw Milling --as mia",
        ],
      ],
    },
  },
};
