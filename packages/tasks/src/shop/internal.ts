export * from "./buy.ts";
export { lotsForPurchase } from "./declared-material.ts";
export * from "./fulfilment.ts";
export * from "./goods.ts";
export * from "./index.ts";
export * from "./market.ts";
export * from "./price-check.ts";
export {
  arrivalTime,
  type Choice,
  distanceToMaker,
  type Part,
  type PartSize,
  priceLines,
  type Quote,
  quote,
} from "./quote.ts";
export * from "./rate-card-text.ts";
export * from "./rate-cards.ts";
export * from "./reviews.ts";
export * from "./shared-checkout.ts";
export { findTown, type Position, type Town, townsOf } from "./towns.ts";
