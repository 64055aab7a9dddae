import type { PageRoute } from "../ui/route.ts";

export const INVOICE_ROUTES: readonly PageRoute[] = [
  { path: "/invoices", load: async () => (await import("./invoices-page.tsx")).InvoicesPage },
  { path: "/invoices/:invoice", load: async () => (await import("./invoice-page.tsx")).InvoicePage },
];
