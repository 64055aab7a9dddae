export { type BillOfMaterials, lineQuantityText, readBill } from "../../records/bill-lines.ts";
export * from "../../records/listed-documents.ts";
export { describeArbiterFee, describeProposal, describeSettlement } from "../../shared/trade/outcome-text.ts";
export {
  describeCredit,
  describeDueDate,
  describeLateInterest,
  paidOutLines,
  payoutLines,
  plannedLines,
} from "../../shared/trade/payment-text.ts";
export * from "../../shared/trade/payouts.ts";
export * from "./bids.ts";
export * from "./bills.ts";
export * from "./index.ts";
export * from "./offers.ts";
export * from "./order-checks.ts";
export * from "./order-delivery.ts";
export * from "./order-disputes.ts";
export * from "./order-page.ts";
export {
  type OrderProduction,
  type ProductionStep,
  productionSteps,
  readOrderProduction,
  type SealedUnit,
} from "./order-production.ts";
export * from "./order-summary.ts";
export { compensationOf } from "./order-terms.ts";
export { readOrderTimeline } from "./order-timeline.ts";
export * from "./orders.ts";
export { addressWarning, mayLeavePurchase } from "./rate-card-orders.ts";
export * from "./reads.ts";
export * from "./rfqs.ts";
export * from "./states.ts";
export * from "./terms-file.ts";
