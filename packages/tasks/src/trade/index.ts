export * from "./bids.ts";
export * from "./bills.ts";
export * from "./listed-documents.ts";
export * from "./offers.ts";
export * from "./order-checks.ts";
export * from "./order-delivery.ts";
export * from "./order-disputes.ts";
export * from "./order-summary.ts";
export {
  type Charge,
  DEFAULT_LATE_INTEREST,
  formatPercent,
  type OrderTerms,
  parsePercent,
  readTerms,
} from "./order-terms.ts";
export * from "./orders.ts";
export * from "./payouts.ts";
export * from "./rfq-page.ts";
export * from "./rfqs.ts";
export * from "./terms-file.ts";
