import type { Domain, InboxTexts } from "../runtime/domain.ts";

export const shopDomain: Domain = {
  name: "shop",
  title: "Shop",
  prefixes: ["order", "trade"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  entities: ["rate-cards"],
  operationTitles: {
    "design.registerPart": "Save your file as a part that only you can order",
    "order.buy": "Order from the shop",
    "order.leaveAfterCheck": "Cancel the order after checking its file",
    "rateCard.set": "Publish your prices",
    "rateCard.withdraw": "Withdraw your prices from the shop",
    "review.create": "Review the maker",
    "review.reply": "Reply to a review",
  },
  inbox: {
    "shop.checkout": {
      summary: "Place your saved order, now that the money has arrived",
      commands: ["file.show"],
    },
    "shop.accept": { summary: "Accept or reject a new order" },
    "shop.make": { summary: "Make an order, and mark it as made" },
    "shop.ship": { summary: "Ship an order that you have made", departments: ["warehouse"] },
    "shop.receive": { summary: "Confirm that your order has arrived, or report a problem" },
  } satisfies InboxTexts<"shop">,
};
