export * from "./order-reads.ts";
export * from "./rfq-reads.ts";
