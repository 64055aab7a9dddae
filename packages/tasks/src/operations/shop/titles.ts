import type { Op } from "@touchmark/state";

export const SHOP_TITLES = {
  "design.registerPart": "Save your file as a part that only you can order",
  "order.buy": "Order from the shop",
  "order.leaveAfterCheck": "Cancel the order after checking its file",
  "rateCard.set": "Publish your prices",
  "rateCard.withdraw": "Withdraw your prices from the shop",
  "review.create": "Review the maker",
  "review.reply": "Reply to a review",
} satisfies Partial<Record<Op["kind"], string>>;
