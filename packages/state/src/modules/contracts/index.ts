export { priceConflict } from "./agreement.ts";
export {
  fundsNeeded,
  periodCharge,
  periodEnd,
  spreadUsage,
  unreadReserve,
} from "./billing.ts";
export { awardLimit } from "./closing.ts";
export { readingOf as contractReadingOf, terminatesAtOnce } from "./periods.ts";
export * from "./records.ts";
