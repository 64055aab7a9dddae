export * from "./maker-reads.ts";
export * from "./offer-list.ts";
export * from "./order-reads.ts";
export * from "./rfq-reads.ts";
