export * from "./bills.ts";
export * from "./parts.ts";
export * from "./purchase-orders.ts";
export * from "./stock.ts";
