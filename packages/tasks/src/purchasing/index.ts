export * from "./purchase-orders.ts";
export { type PurchasePage, readPurchasePage } from "./purchase-page.ts";
