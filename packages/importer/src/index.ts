export { importBills, importSubstitutes } from "./bills.ts";
export type { ImportResult } from "./import-file.ts";
export { importParts, importSupplierParts } from "./parts.ts";
export { importPurchaseOrders } from "./purchase-orders.ts";
export { importOpeningStock, importSerials } from "./stock.ts";
