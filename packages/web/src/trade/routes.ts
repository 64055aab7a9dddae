import type { PageRoute } from "../ui/route.ts";

export const TRADE_ROUTES: readonly PageRoute[] = [
  {
    path: "/designs/:version/order",
    load: async () => (await import("./place-order-page.tsx")).PlaceOrderPage,
  },
  { path: "/orders", load: async () => (await import("./orders-page.tsx")).OrdersPage },
  { path: "/rfqs", load: async () => (await import("./rfqs-page.tsx")).RfqsPage },
  { path: "/rfqs/new", load: async () => (await import("./new-rfq-page.tsx")).NewRfqPage },
  { path: "/rfqs/:rfq", load: async () => (await import("./rfq-page.tsx")).RfqPage },
];
