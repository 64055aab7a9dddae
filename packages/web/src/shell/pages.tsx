import { Compass } from "lucide-preact";
import { useErrorBoundary } from "preact/hooks";
import { Route, Router, useRoute } from "preact-iso";
import { useMe } from "../account/account.ts";
import { CHANNEL_ROUTES } from "../channels/routes.ts";
import { CONTRACT_ROUTES } from "../contracts/routes.ts";
import { MARKET_ROUTES } from "../designs/routes.ts";
import { EXPLORER_ROUTES } from "../explorer/routes.ts";
import { FILES_ROUTES } from "../files/routes.ts";
import { INVOICE_ROUTES } from "../finance/routes.ts";
import { GOVERNANCE_ROUTES } from "../governance/routes.ts";
import { loadSignInPage, MEMBERSHIP_ROUTES } from "../identity/routes.ts";
import { isInChannel } from "../network/chains.ts";
import { useLoad } from "../network/use-load.ts";
import { FINANCE_ROUTES } from "../payments/routes.ts";
import { PRODUCTION_ROUTES } from "../production/routes.ts";
import { RECALL_ROUTES } from "../recalls/routes.ts";
import { REWARD_ROUTES } from "../rewards/routes.ts";
import { LATER_LIFE_ROUTES } from "../service/later-life-routes.ts";
import { MAINTENANCE_ROUTES } from "../service/routes.ts";
import { ASSEMBLY_ROUTES } from "../trade/assemblies-routes.ts";
import { TRADE_ROUTES } from "../trade/routes.ts";
import { ButtonLink } from "../ui/button.tsx";
import { Page } from "../ui/page.tsx";
import type { PageRoute } from "../ui/route.ts";
import { Empty, ErrorNotice, Loaded } from "../ui/states.tsx";
import { UNIT_ROUTES } from "../units/routes.ts";
import { VIEW_ROUTES } from "../views/routes.ts";

const ROUTES: readonly PageRoute[] = [
  ...MARKET_ROUTES,
  ...TRADE_ROUTES,
  ...CONTRACT_ROUTES,
  ...REWARD_ROUTES,
  ...ASSEMBLY_ROUTES,
  ...PRODUCTION_ROUTES,
  ...UNIT_ROUTES,
  { path: "/units", load: async () => (await import("../views/units-page.tsx")).UnitsPage },
  ...MAINTENANCE_ROUTES,
  ...LATER_LIFE_ROUTES,
  ...RECALL_ROUTES,
  ...MEMBERSHIP_ROUTES,
  ...FINANCE_ROUTES,
  ...INVOICE_ROUTES,
  ...FILES_ROUTES,
  ...CHANNEL_ROUTES,
  ...GOVERNANCE_ROUTES,
  ...EXPLORER_ROUTES,
  ...VIEW_ROUTES,
];

function LoadedPage({ load }: Pick<PageRoute, "load">) {
  const page = useLoad(load, [load]);
  const [error, retry] = useErrorBoundary();
  if (error !== undefined) return <ErrorNotice error={error} onRetry={retry} />;
  return <Loaded load={page}>{(Component) => <Component />}</Loaded>;
}

/** The key gives each record and each participant a new page, so that no form keeps another one's input. */
function KeyedPage({ load }: Pick<PageRoute, "load">) {
  return <LoadedPage key={`${useRoute().path} ${useMe()?.idText}`} load={load} />;
}

function NotFoundPage() {
  return (
    <Page title="Page not found">
      <Empty
        icon={Compass}
        title="There is no page at this address"
        actions={<ButtonLink href="/">Browse designs</ButtonLink>}
      >
        Check that you copied the whole link.
      </Empty>
    </Page>
  );
}

export function Pages() {
  const me = useMe();
  // A channel has no public pages.
  if (isInChannel() && me === undefined) return <LoadedPage load={loadSignInPage} />;
  return (
    <Router>
      {ROUTES.map(({ path, load }) => (
        <Route path={path} component={KeyedPage} load={load} />
      ))}
      <Route default component={NotFoundPage} />
    </Router>
  );
}
