export { offerDelivery, replaceDeliveryLink } from "./deliveries.ts";
export * from "./delivery-reads.ts";
export * from "./despatch.ts";
export type { Packing } from "./differences.ts";
export type { ReceiptLine } from "./expected.ts";
export type { PackingRow } from "./packing.ts";
export * from "./partners.ts";
export type { LineInput } from "./purchase-fields.ts";
export * from "./purchase-orders.ts";
export { showCreditNote, showPurchase, showShipment } from "./reads.ts";
export * from "./receive.ts";
export * from "./returns.ts";
export { listShipments } from "./shipment-list.ts";
export {
  allowShipmentReversal,
  handOverShipment,
  reportBreach,
  reverseShipment,
  takeBackShipment,
} from "./shipments.ts";
