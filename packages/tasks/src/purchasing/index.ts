export * from "./despatch.ts";
export type { Packing } from "./differences.ts";
export type { PackingRow } from "./packing.ts";
export type { LineInput } from "./purchase-fields.ts";
export * from "./purchase-orders.ts";
export { showCreditNote, showPurchase, showShipment } from "./reads.ts";
export * from "./returns.ts";
export * from "./shipments.ts";
