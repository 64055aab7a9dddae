export * from "./charges.ts";
export * from "./invoice-page.ts";
export * from "./invoices.ts";
