export { describePartner, PartnerList } from "../files/partner-list.ts";
export { findDelivery, isOutstanding, readDeliveryPage } from "./delivery-lookup.ts";
export * from "./differences.ts";
export {
  describeExpected,
  type ExpectedLine,
  expectedBack,
  expectedInShipment,
  expectedOnOrder,
} from "./expected.ts";
export * from "./index.ts";
export { describeContent } from "./packing.ts";
export { type Pallet, readPackingList, subtractContents } from "./packing-list.ts";
export { purchaseCurrency, revealPrices } from "./prices.ts";
export { supplierName } from "./purchase-page.ts";
export * from "./reads.ts";
export { SHIPMENT_COLUMNS } from "./shipment-list.ts";
export {
  describeShortfall,
  findShipment,
  findShipmentByScan,
  incomingShipments,
  isUnderway,
  readPacking,
  readShipmentPage,
  SHIPMENT_STATUSES,
  type ShipmentPage,
} from "./shipment-page.ts";
export { parseSscc, ssccIn } from "./sscc.ts";
