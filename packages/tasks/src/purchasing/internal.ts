export * from "./differences.ts";
export * from "./index.ts";
export { describeContent } from "./packing.ts";
export { type Pallet, readPackingList, subtractContents } from "./packing-list.ts";
export { purchaseCurrency, revealPrices } from "./prices.ts";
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
export { parseSscc, ssccIn } from "./sscc.ts";
