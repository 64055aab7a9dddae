import type { Module } from "@touchmark/engine";
import { registerPart } from "./own-parts.ts";
import { buy, leaveAfterCheck } from "./purchases.ts";
import { setCard, withdrawCard } from "./rate-cards.ts";

/**
 * Rate cards, orders at their prices, and buyers' own parts. See docs/spec/manufacturing/modules/orders.md.
 */
export const rateCardsModule = {
  name: "rateCards",
  operations: {
    "rateCard.set": setCard,
    "rateCard.withdraw": withdrawCard,
    "order.buy": buy,
    "order.leaveAfterCheck": leaveAfterCheck,
    "design.registerPart": registerPart,
  },
  timers: [],
} as const satisfies Module;
