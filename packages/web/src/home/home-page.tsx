import { employers } from "@touchmark/state";
import { type Figures, readFigures } from "@touchmark/tasks/internal/views";
import { useLocation } from "preact-iso";
import { useMe, useWorkplace } from "../account/account.ts";
import { useRead } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { Employers } from "../domains/identity/staff-page.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { ButtonLink } from "../ui/button.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page } from "../ui/page.tsx";
import { Loaded } from "../ui/states.tsx";
import { Tabs } from "../ui/tabs.tsx";
import { usePolling } from "../ui/use-polling.ts";
import { InboxSummary } from "../views/inbox-page.tsx";
import { DailyTasks } from "./daily-tasks.tsx";
import { DASHBOARDS, type DashboardView } from "./dashboards.tsx";
import "./home.css";

/** The node adds up many rows for a dashboard, so it is not read after each block. */
const REFRESH_MS = 20_000;

function Dashboard({ view: { name, stats, cards, wide } }: { readonly view: DashboardView }) {
  const load = useRead((client) => readFigures(client, name), [name]);
  usePolling(load.reload, true, REFRESH_MS);
  const figures = valueOfLoad(load);
  const render = (it: Figures) =>
    it.metrics.length + it.lists.length === 0 ? (
      <p class="muted">Your role does not include these figures.</p>
    ) : (
      <>
        <div class="home-grid">{cards.map((panel) => panel(it))}</div>
        {wide?.(it)}
        <p class="muted small">The server reports these figures. Your browser has not checked them.</p>
      </>
    );
  return (
    <>
      {figures?.isComplete === false && (
        <Notice tone="warning">The totals may be too low, because this node left out older events.</Notice>
      )}
      {figures && <div class="columns columns-narrow">{stats.map((panel) => panel(figures))}</div>}
      <InboxSummary />
      <Loaded load={load}>{render}</Loaded>
    </>
  );
}

const CHOOSE_COMPANY = 'Choose "Work for this company" above to see what waits for you there.';

export function HomePage() {
  const me = useMe();
  const workplace = useWorkplace();
  const { query } = useLocation();
  // Staff who sign in with their own account choose their company here.
  const employment = useRead(async (client) => me && (await client.get(employers, me.id)), [me?.idText]);
  const canChoose = workplace === undefined && valueOfLoad(employment) !== undefined;
  const ofStaff = DASHBOARDS.filter((it) => it.staff?.some((role) => workplace?.roles.includes(role)));
  const ofCompany = DASHBOARDS.filter((it) => it.roles.some((role) => me?.roles.includes(role)));
  const views = [...new Set([...ofStaff, ...ofCompany])];
  const view = views.find((it) => it.name === query["show"]) ?? views[0];
  const tabs = views.map((it) => ({
    href: `/home?show=${it.name}`,
    label: it.label,
    isCurrent: it === view,
  }));
  // An auditor shares the certifier's dashboard, but cannot certify.
  const action = view?.action && (view.name !== "certifier" || me?.roles.includes("certifier")) && (
    <ButtonLink variant="primary" href={view.action[1]}>
      {view.action[0]}
    </ButtonLink>
  );
  return (
    <Page title="Home" actions={action}>
      {me && canChoose && <Employers me={me} />}
      {me?.roles.some((it) => it === "maker" || it === "supplier") && <DailyTasks />}
      {tabs.length > 1 && <Tabs label="Dashboards" tabs={tabs} />}
      <SignedIn to="see your home page">
        {() =>
          view ? <Dashboard view={view} /> : <InboxSummary empty={canChoose ? CHOOSE_COMPANY : undefined} />
        }
      </SignedIn>
    </Page>
  );
}
