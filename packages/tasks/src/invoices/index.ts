export * from "./charges.ts";
export * from "./invoices.ts";
export * from "./reads.ts";
export { waiveReceivable } from "./receivables.ts";
