export { describePartner, PartnerList } from "../../shared/files/partner-list.ts";
export {
  describeExpected,
  type ExpectedLine,
  expectedOnOrder,
} from "../../shared/purchasing/expected-lines.ts";
export { type Pallet, readPackingList, subtractContents } from "../../shared/purchasing/packing-list.ts";
export {
  describePrice,
  parseUnitPrice,
  purchaseCurrency,
  revealPrices,
} from "../../shared/purchasing/prices.ts";
export { findDelivery, isOutstanding, readDeliveryPage } from "./delivery-lookup.ts";
export * from "./differences.ts";
export { expectedBack, expectedInShipment } from "./expected.ts";
export * from "./index.ts";
export { describeContent } from "./packing.ts";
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
  shipmentWarnings,
} from "./shipment-page.ts";
export { parseSscc, ssccIn } from "./sscc.ts";
