import { Compass } from "lucide-preact";
import { useErrorBoundary } from "preact/hooks";
import { Route, Router, useRoute } from "preact-iso";
import { useMe } from "../account/account.ts";
import type { PageLoader } from "../declarations/domain.ts";
import { isEnabled } from "../declarations/registry.ts";
import { catalogueName } from "../domains/designs/catalogue-name.ts";
import { loadSignInPage } from "../domains/identity/domain.ts";
import { isInChannel } from "../network/chains.ts";
import { useLoad } from "../network/use-load.ts";
import { ButtonLink } from "../ui/button.tsx";
import { Page } from "../ui/page.tsx";
import { Empty, ErrorNotice, Loaded } from "../ui/states.tsx";
import { DisabledPage } from "../views/disabled-page.tsx";
import { allRoutes } from "./routes.ts";

function LoadedPage({ load }: { readonly load: PageLoader }) {
  const page = useLoad(load, [load]);
  const [error, retry] = useErrorBoundary();
  if (error !== undefined) return <ErrorNotice error={error} onRetry={retry} />;
  return <Loaded load={page}>{(Component) => <Component />}</Loaded>;
}

/** The key gives each record and each participant a new page, so that no form keeps another one's input. */
function KeyedPage({ load, domain }: { readonly load: PageLoader; readonly domain: string }) {
  const key = `${useRoute().path} ${useMe()?.idText}`;
  return isEnabled(domain) ? <LoadedPage key={key} load={load} /> : <DisabledPage domain={domain} />;
}

function NotFoundPage() {
  return (
    <Page title="Page not found">
      <Empty
        icon={Compass}
        title="There is no page at this address"
        actions={<ButtonLink href="/">Go to the {catalogueName().toLowerCase()}</ButtonLink>}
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
      {allRoutes().map(([path, load, domain = ""]) => (
        <Route path={path} component={KeyedPage} load={load} domain={domain} />
      ))}
      <Route default component={NotFoundPage} />
    </Router>
  );
}
