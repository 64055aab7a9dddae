export * from "./block-details.ts";
export * from "./figures.ts";
export * from "./inbox-text.ts";
export * from "./lookup.ts";
export * from "./record-details.ts";
export * from "./record-tasks.ts";
export * from "./record-text.ts";
export * from "./transaction-details.ts";
