export * from "./affected-goods.ts";
export * from "./index.ts";
export { describeQuarantine } from "./quarantine.ts";
export * from "./reads.ts";
export * from "./recall-remedies.ts";
export * from "./recalls.ts";
export * from "./recovery.ts";
export * from "./refund-requests.ts";
export { readWhereabouts } from "./whereabouts.ts";
