export { importBills, importSubstitutes } from "./bills.ts";
export { importParts, importSupplierParts } from "./parts.ts";
export type { ImportResult } from "./planning/import-file.ts";
export { importPurchaseOrders } from "./purchase-orders.ts";
export { importOpeningStock, importSerials } from "./stock.ts";
