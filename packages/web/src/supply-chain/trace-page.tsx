import type { TaskClient } from "@touchmark/tasks";
import { preferring, resolveSerial } from "@touchmark/tasks/internal";
import {
  CHAIN_GAPS,
  CHAIN_MOVEMENTS,
  findNamesakes,
  readSupplyChain,
} from "@touchmark/tasks/internal/production";
import { impactOf } from "@touchmark/tasks/internal/recalls";
import { RefreshCw } from "lucide-preact";
import { useState } from "preact/hooks";
import { useRoute } from "preact-iso";
import { useMe } from "../account/account.ts";
import { useRead } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { PartnerNamesIfLocked } from "../records/partner-names.tsx";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { Tabs, useViews } from "../ui/tabs.tsx";
import { formatCount } from "../ui/text.ts";
import { ChainGraph } from "./chain-graph.tsx";
import { Flags, NodeLink } from "./chain-labels.tsx";
import { DeliveryTable, MovementTable } from "./chain-tables.tsx";
import { Customers, OwnStock, Recall } from "./recall-steps.tsx";
import "./supply-chain.css";

const TITLE = "Supply chain";
const VIEWS = [
  { name: "graph", label: "Graph" },
  { name: "table", label: "Table" },
  { name: "deliveries", label: "Deliveries" },
] as const;

async function readPage(client: TaskClient, text: string, options: { limit: number; isSingleLot: boolean }) {
  const read = async (it: string) => ({ goods: it, chain: await readSupplyChain(client, it, options) });
  const { goods, chain } = await preferring(read(text), async () =>
    read((await resolveSerial(client, text)).record),
  );
  const namesakes = await findNamesakes(client, chain);
  return { goods, chain, impact: impactOf(chain, await client.me()), namesakes };
}

export function TracePage() {
  const me = useMe();
  const { params, query } = useRoute();
  const { goods = "" } = params;
  const isSingleLot = query["scope"] === "lot";
  if (me !== undefined) {
    return <Trace key={`${goods} ${isSingleLot}`} text={goods} isSingleLot={isSingleLot} />;
  }
  return (
    <Page title={TITLE}>
      <SignedIn to="trace your goods">{() => null}</SignedIn>
    </Page>
  );
}

function Trace({ text, isSingleLot }: { readonly text: string; readonly isSingleLot: boolean }) {
  const [limit, setLimit] = useState<number>(CHAIN_MOVEMENTS.default);
  const [view, tabs] = useViews(VIEWS);
  // A trace takes many requests, so it is not repeated for each block.
  const load = useRead((client) => readPage(client, text, { limit, isSingleLot }), [limit]);
  if (load.status !== "done") return <PendingPage title={TITLE} load={load} />;
  const { goods, chain, impact, namesakes } = load.value;
  const { root, gaps } = chain;
  const hasOutsidePartner = [...chain.nodes.values()].some(
    (it) => it.id === undefined && it.kind !== "hidden",
  );
  const fixed = { goods, limit: `${limit}`, isSingleLot: isSingleLot ? "true" : "" };
  const step = { chain, impact, fixed, onDone: load.reload };
  return (
    <Page
      title={`${TITLE} of ${root.name}`}
      badge={<Flags of={chain.roots} />}
      description={
        <>
          Where {chain.origins && "all of "}
          <NodeLink node={root} /> came from and where it went, as far as your direct suppliers and customers.
          {root.kind === "shipment" && " The rest of its batches is not included."}
        </>
      }
      actions={
        <Button icon={RefreshCw} onClick={load.reload}>
          Refresh
        </Button>
      }
    >
      {gaps.length > 0 && (
        <Notice tone="warning" title="This supply chain is incomplete">
          <p>{gaps.map((it) => CHAIN_GAPS[it]).join(" ")} Customers, stock and suppliers may be missing.</p>
          {gaps.includes("lot") && <a href={`/trace/${root.id}`}>Trace the whole batch</a>}
          {gaps.includes("limit") && limit < CHAIN_MOVEMENTS.max && (
            <Button small onClick={() => setLimit(CHAIN_MOVEMENTS.max)}>
              Read up to {formatCount(CHAIN_MOVEMENTS.max)} movements
            </Button>
          )}
        </Notice>
      )}
      {namesakes.length > 0 && (
        <Notice title="Another supplier has a batch with the same part and number">
          <div class="row">
            This page does not include it. If you imported it later, a recall of this batch marks it too.
            {namesakes.map((id, at) => (
              <a href={`/trace/${id}`}>Trace the other batch{namesakes.length > 1 && ` (${at + 1})`}</a>
            ))}
          </div>
        </Notice>
      )}
      {hasOutsidePartner && <PartnerNamesIfLocked onUnlock={load.reload} />}
      <div class="with-aside chain-page">
        <Card>
          <Tabs label="Views" tabs={tabs} />
          {view.name === "graph" && <ChainGraph chain={chain} />}
          {view.name === "table" && <MovementTable chain={chain} />}
          {view.name === "deliveries" && <DeliveryTable chain={chain} rows={impact.deliveries} />}
        </Card>
        <div class="stack">
          <Customers {...step} />
          <OwnStock {...step} />
          <Recall {...step} />
          <p class="muted small">
            Goods that came back from a direct partner are included. Other companies' production and goods on
            loan are not traced, but a recall reaches them too. The server reports this trace. Your browser
            has not checked it.
          </p>
        </div>
      </div>
    </Page>
  );
}
