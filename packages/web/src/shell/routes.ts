import type { PageLoader } from "../declarations/domain.ts";
import { registeredDomains } from "../declarations/registry.ts";

const loadRecordPage: PageLoader = async () => (await import("../views/record-page.tsx")).RecordPage;

/** The pages that span domains. */
const SHARED_ROUTES: Readonly<Record<string, PageLoader>> = {
  "/records/:id": loadRecordPage,
  "/explorer/records/:id": loadRecordPage,
  "/explorer": async () => (await import("../explorer/overview-page.tsx")).OverviewPage,
  "/explorer/blocks": async () => (await import("../explorer/blocks-page.tsx")).BlocksPage,
  "/explorer/blocks/:height": async () => (await import("../explorer/block-page.tsx")).BlockPage,
  "/explorer/transactions": async () => (await import("../explorer/transactions-page.tsx")).TransactionsPage,
  "/explorer/transactions/:txid": async () =>
    (await import("../explorer/transaction-page.tsx")).TransactionPage,
  "/explorer/validators": async () => (await import("../explorer/validators-page.tsx")).ValidatorsPage,
  "/explorer/search": async () => (await import("../explorer/search-page.tsx")).SearchPage,
  "/explorer/api": async () => (await import("../explorer/api-page.tsx")).ApiPage,
  "/home": async () => (await import("../home/home-page.tsx")).HomePage,
  "/trace/:goods": async () => (await import("../supply-chain/trace-page.tsx")).TracePage,
  "/inbox": async () => (await import("../views/inbox-page.tsx")).InboxPage,
  "/lists/:route": async () => (await import("../views/list-page.tsx")).AnyListPage,
  "/tasks": async () => (await import("../views/tasks-page.tsx")).TasksPage,
  "/tasks/:task": async () => (await import("../views/tasks-page.tsx")).TaskPage,
};

/** The first pattern that matches wins, so `/rfqs/new` must come before the record page `/rfqs/:id`. */
export function allRoutes(): readonly (readonly [pattern: string, load: PageLoader, domain?: string])[] {
  const pages = registeredDomains().flatMap(({ name, routes = {} }) =>
    Object.entries(routes).map(([pattern, load]) => [pattern, load, name] as const),
  );
  const records = registeredDomains().flatMap(({ name, kinds = [] }) =>
    kinds.flatMap((it) => it.path ?? []).map((path) => [`${path}/:id`, loadRecordPage, name] as const),
  );
  return [...Object.entries(SHARED_ROUTES), ...pages, ...records];
}
