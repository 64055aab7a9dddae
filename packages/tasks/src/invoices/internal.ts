export * from "./charges.ts";
export * from "./index.ts";
export * from "./invoices.ts";
export * from "./reads.ts";
export { readCreditCharge } from "./purchase-charges.ts";
