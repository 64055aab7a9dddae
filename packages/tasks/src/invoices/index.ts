export * from "./charges.ts";
export * from "./invoice-page.ts";
export * from "./invoices.ts";
export { waiveReceivable } from "./receivables.ts";
