import type { PageRoute } from "../ui/route.ts";

export const FINANCE_ROUTES: readonly PageRoute[] = [
  { path: "/balances", load: async () => (await import("./balances-page.tsx")).BalancesPage },
  { path: "/earnings", load: async () => (await import("./earnings-page.tsx")).EarningsPage },
];
