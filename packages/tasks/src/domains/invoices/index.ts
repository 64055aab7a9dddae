export { payInvoice } from "./invoices.ts";
export { showInvoice } from "./reads.ts";
export { waiveReceivable } from "./receivables.ts";
