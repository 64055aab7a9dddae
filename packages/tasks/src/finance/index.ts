export * from "./advances.ts";
export * from "./charges.ts";
export * from "./invoice-page.ts";
export * from "./invoices.ts";
export * from "./receivables.ts";
