export * from "./charges.ts";
export * from "./index.ts";
export * from "./invoices.ts";
export { readCreditCharge } from "./purchase-charges.ts";
export * from "./reads.ts";
