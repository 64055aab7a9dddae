export { fundsNeeded, periodEnd, spreadUsage, unreadReserve } from "./billing.ts";
export { canAcceptReturn, divideCharges } from "./closing.ts";
export { awardLimit, disputants } from "./disputes.ts";
export { hasOpenDispute, isRunning as isContractRunning } from "./lifecycle.ts";
export { readingOf as contractReadingOf, terminatesAtOnce } from "./periods.ts";
export * from "./records.ts";
