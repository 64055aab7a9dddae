import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const shopDomain: Domain = {
  name: "shop",
  title: "Shop",
  prefixes: ["order", "trade"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["rate-cards"],
  inbox: {
    "shop.checkout": {
      summary: "Place your saved order, now that the money has arrived",
      commands: ["file.show"],
      risk: "none",
    },
    "shop.accept": { summary: "Accept or reject a new order", risk: "none" },
    "shop.make": { summary: "Make an order, and mark it as made", risk: "work" },
    "shop.ship": { summary: "Ship an order that you have made", departments: ["warehouse"], risk: "work" },
    "shop.receive": { summary: "Confirm that your order has arrived, or report a problem", risk: "work" },
  } satisfies InboxTexts<"shop">,
};
