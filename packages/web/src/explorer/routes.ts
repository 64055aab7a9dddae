import type { PageRoute } from "../ui/route.ts";

export const EXPLORER_ROUTES: readonly PageRoute[] = [
  { path: "/explorer", load: async () => (await import("./overview-page.tsx")).OverviewPage },
  { path: "/explorer/blocks", load: async () => (await import("./blocks-page.tsx")).BlocksPage },
  { path: "/explorer/blocks/:height", load: async () => (await import("./block-page.tsx")).BlockPage },
  {
    path: "/explorer/transactions",
    load: async () => (await import("./transactions-page.tsx")).TransactionsPage,
  },
  {
    path: "/explorer/transactions/:txid",
    load: async () => (await import("./transaction-page.tsx")).TransactionPage,
  },
  { path: "/explorer/validators", load: async () => (await import("./validators-page.tsx")).ValidatorsPage },
  { path: "/explorer/records/:id", load: async () => (await import("./record-page.tsx")).RecordPage },
  { path: "/explorer/search", load: async () => (await import("./search-page.tsx")).SearchPage },
  { path: "/explorer/api", load: async () => (await import("./api-page.tsx")).ApiPage },
];
