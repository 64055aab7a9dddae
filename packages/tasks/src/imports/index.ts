export * from "./bills.ts";
export type { ImportResult } from "./import-file.ts";
export * from "./parts.ts";
export * from "./purchase-orders.ts";
export * from "./stock.ts";
