import {
  DASHBOARD_DAYS,
  type Dashboard,
  type DashboardList,
  type DashboardListName,
  type DashboardName,
  getDashboard,
  getInspectionResults,
  type Metric,
} from "@touchmark/api";
import { DAY, Nanos } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import type { RoleTest } from "../../access/viewer.ts";
import { findList } from "../../indexer/dashboards/lists.ts";
import { findInspectionResults, findTotals } from "../../indexer/dashboards/totals.ts";
import { timeOfReceipt } from "../../indexer/event-rule.ts";
import { currentIndex, presentOf } from "../index-access.ts";
import { type Route, route } from "../router.ts";

/** I-20: staff and auditors get a figure only if they read every kind of event from which it follows. */
function reads(...kinds: readonly string[]): RoleTest {
  return ({ events }) => kinds.every((it) => events.includes(it));
}

const PRODUCTION = reads("job", "lot", "batch");

interface Panel {
  readonly isInRole: RoleTest;
  readonly metrics?: readonly Metric[];
  readonly lists?: readonly DashboardListName[];
}

const ORDERS_DUE: Panel = { isInRole: reads("order", "purchase"), lists: ["ordersDue"] };
const SALES: Panel = { isInRole: reads("order", "purchase", "pay"), metrics: ["sales", "unpriced"] };

const PANELS: Readonly<Record<DashboardName, readonly Panel[]>> = {
  maker: [
    ORDERS_DUE,
    { isInRole: PRODUCTION, metrics: ["made", "scrapped", "rejected"] },
    { isInRole: reads("lot", "shipment"), lists: ["stock"] },
    SALES,
  ],
  quality: [{ isInRole: PRODUCTION, metrics: ["passed", "failed"], lists: ["failures", "quarantine"] }],
  supplier: [
    { isInRole: reads("lot", "shipment"), metrics: ["delivered"], lists: ["deliveries", "stock"] },
    SALES,
  ],
  warehouse: [
    { isInRole: reads("purchase", "shipment"), metrics: ["received"], lists: ["arriving"] },
    ORDERS_DUE,
  ],
  certifier: [
    {
      isInRole: reads("certificate"),
      metrics: ["certified"],
      lists: ["certificates", "programmes", "audits", "accreditations"],
    },
  ],
  registrar: [{ isInRole: reads(), metrics: ["verified"] }],
  designer: [{ isInRole: reads("pay"), metrics: ["royalties"] }],
};

function hasBlocksSince(chain: ChainReader, since: Nanos): boolean {
  if (chain.first <= 1) return true;
  const [oldest] = chain.outcome(chain.first) === undefined ? [] : chain.receipts(chain.first);
  return oldest !== undefined && timeOfReceipt(oldest) < since;
}

export const DASHBOARD_ROUTES: readonly Route[] = [
  route(getDashboard, async (service, { query: { company, name }, viewer }) => {
    viewer.requireSelf(company, () => true);
    const panels = PANELS[name].filter((it) => viewer.actsFor(company, it.isInRole));
    const source = { sql: await currentIndex(service), ...presentOf(service), viewer, company };
    const firstDay = Math.max(0, Number(source.now / DAY) - DASHBOARD_DAYS + 1);
    const since = Nanos.of(BigInt(firstDay) * DAY);

    const metrics: Dashboard["metrics"][number][] = [];
    const lists: DashboardList[] = [];
    let isComplete = hasBlocksSince(service.chain, since);
    for (const metric of panels.flatMap((it) => it.metrics ?? [])) {
      const found = await findTotals(source.sql, company, metric, since);
      metrics.push({ name: metric, totals: found.totals });
      isComplete &&= found.isComplete;
    }
    for (const list of panels.flatMap((it) => it.lists ?? [])) lists.push(await findList(source, list));

    return { since, metrics, lists, isComplete };
  }),
  route(getInspectionResults, async (service, { query: { company, version }, viewer }) => {
    viewer.requireSelf(company, PRODUCTION);
    const sql = await currentIndex(service);
    return await findInspectionResults(sql, service.chain.view, company, version);
  }),
];
