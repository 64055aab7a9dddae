import {
  type ActivityPeriod,
  type ActivityResponse,
  getActivity,
  getLedgerVersions,
  listBlocks,
  listTransactions,
  type StatusResponse,
} from "@touchmark/api";
import type { Api } from "@touchmark/client";
import { Pause, Play } from "lucide-preact";
import { useEffect, useState } from "preact/hooks";
import { useClient } from "../account/account.ts";
import { ledgerRevision } from "../network/updates.ts";
import { type Load, useLoad, valueOfLoad } from "../network/use-load.ts";
import { Badge } from "../ui/badge.tsx";
import { Button, ButtonLink } from "../ui/button.tsx";
import { Card, Stat } from "../ui/card.tsx";
import { Select } from "../ui/forms/fields.tsx";
import { Notice } from "../ui/notice.tsx";
import { Loaded, LoadingText } from "../ui/states.tsx";
import { formatCount } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { usePolling } from "../ui/use-polling.ts";
import { ActivityCharts, coverageOf, PERIODS, totalsOf } from "./activity-charts.tsx";
import { ExplorerPage } from "./explorer-page.tsx";
import { formatNanos } from "./format.ts";
import { ActivationNotice } from "./ledger-version.tsx";
import { BlockTable, TransactionTable } from "./tables.tsx";

const BLOCK_ROWS = 12;
const TRANSACTION_ROWS = 8;

async function readLatest(api: Api) {
  const [status, versions, blocks, transactions] = await Promise.all([
    api.status(),
    api.call(getLedgerVersions),
    api.call(listBlocks, { limit: BLOCK_ROWS }),
    api.call(listTransactions, { limit: TRANSACTION_ROWS }),
  ]);
  return { status, versions, blocks: blocks.items, transactions: transactions.items };
}

interface FiguresProps {
  readonly status: StatusResponse | undefined;
  readonly ledgerVersion: number | undefined;
  readonly activity: ActivityResponse | undefined;
  readonly period: ActivityPeriod;
}

function Figures({ status, ledgerVersion, activity, period }: FiguresProps) {
  const totals = activity && totalsOf(activity);
  const during = activity && coverageOf(activity, period);
  const latency = totals?.latency === undefined ? "–" : formatNanos(totals.latency);
  const loading = <LoadingText />;
  return (
    <div class="columns columns-narrow">
      <Stat
        label="Latest block"
        value={status ? formatCount(status.finalHeight) : loading}
        note={status?.horizon && <Time relative value={status.horizon} />}
      />
      <Stat label="Transactions" value={totals ? formatCount(totals.transactions) : loading} note={during} />
      <Stat label="Average latency" value={totals ? latency : loading} note={during} />
      <Stat
        label="Validators"
        value={status?.validators ?? loading}
        note={status && `Epoch ${status.epoch}, ledger version ${ledgerVersion}`}
      />
    </div>
  );
}

function LatestLists({ load }: { readonly load: Load<Awaited<ReturnType<typeof readLatest>>> }) {
  const all = (name: string) => (
    <ButtonLink small href={`/explorer/${name}`}>
      All {name}
    </ButtonLink>
  );
  return (
    <div class="with-aside">
      <Card title="Latest transactions" actions={all("transactions")}>
        <Loaded load={load}>
          {(it) => (
            <TransactionTable
              rows={it.transactions}
              emptyText="New transactions appear here as they become final."
            />
          )}
        </Loaded>
      </Card>
      <Card title="Latest blocks" actions={all("blocks")}>
        <Loaded load={load}>{(it) => <BlockTable compact rows={it.blocks} />}</Loaded>
      </Card>
    </div>
  );
}

export function OverviewPage() {
  const { api, chainId } = useClient();
  const [isLive, setLive] = useState(true);
  const [period, setPeriod] = useState<ActivityPeriod>("1h");

  const latest = useLoad(() => readLatest(api), [api]);
  const activity = useLoad(() => api.call(getActivity, { period }), [api, period]);
  // The `live` option of `useLoad` would read once more on pausing, and move the rows under the pointer.
  useEffect(() => (isLive ? ledgerRevision.subscribe(latest.reload) : undefined), [isLive, latest.reload]);
  usePolling(activity.reload, isLive);

  const { status, versions } = valueOfLoad(latest) ?? {};
  return (
    <ExplorerPage title="Explorer" description={`Blocks, transactions and validators of ${chainId}.`}>
      {status?.halted && (
        <Notice tone="danger" title="This node has halted">
          {status.halted}
        </Notice>
      )}
      {status?.clockFault && (
        <Notice tone="danger" title="This node's clock is not confirmed">
          {status.clockFault}
        </Notice>
      )}
      <ActivationNotice versions={versions} />
      <div class="row-between">
        <div class="row">
          <span role="status">
            <Badge tone={isLive ? "success" : "neutral"}>{isLive ? "Live" : "Paused"}</Badge>
          </span>
          <Button small icon={isLive ? Pause : Play} onClick={() => setLive(!isLive)}>
            {isLive ? "Pause" : "Resume"}
          </Button>
        </div>
        <div class="explorer-period">
          <Select label="Period" value={period} onChange={setPeriod} options={PERIODS} />
        </div>
      </div>
      <Figures
        status={status}
        ledgerVersion={versions?.active}
        activity={valueOfLoad(activity)}
        period={period}
      />
      <Loaded load={activity}>{(it) => <ActivityCharts activity={it} />}</Loaded>
      <LatestLists load={latest} />
      <p class="muted small">
        This page shows what this node reports, and its charts start when the node started. Open a block or a
        transaction to verify it in your browser.
      </p>
    </ExplorerPage>
  );
}
