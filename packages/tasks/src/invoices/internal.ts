export * from "./charges.ts";
export * from "./index.ts";
export * from "./invoices.ts";
export * from "./reads.ts";
