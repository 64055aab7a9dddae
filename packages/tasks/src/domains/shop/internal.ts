export * from "../../shared/pricing/price-check.ts";
export {
  arrivalTime,
  type Choice,
  distanceToMaker,
  type Part,
  priceLines,
  type Quote,
  quote,
} from "../../shared/pricing/quote.ts";
export { type Town, townsOf } from "../../shared/pricing/towns.ts";
export * from "../trade/rate-card-orders.ts";
export * from "./buy.ts";
export { ESTIMATED_MG_PER_MM3, lotsForPurchase } from "./declared-material.ts";
export * from "./fulfilment.ts";
export * from "./goods.ts";
export * from "./index.ts";
export * from "./market.ts";
export * from "./rate-card-text.ts";
export * from "./rate-cards.ts";
export * from "./reviews.ts";
export * from "./shared-checkout.ts";
export * from "./states.ts";
export * from "./unlisted-part.ts";
