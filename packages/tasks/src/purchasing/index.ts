export * from "./despatch.ts";
export * from "./differences.ts";
export { describeContent } from "./packing.ts";
export { type Pallet, readPackingList, subtractContents } from "./packing-list.ts";
export { purchaseCurrency, revealPrices } from "./prices.ts";
export * from "./purchase-orders.ts";
export * from "./reads.ts";
export {
  describeShortfall,
  findShipment,
  findShipmentByScan,
  isUnderway,
  readPacking,
  readShipmentPage,
  type ShipmentPage,
} from "./shipment-page.ts";
export * from "./shipments.ts";
export { parseSscc, ssccIn } from "./sscc.ts";
