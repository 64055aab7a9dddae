import {
  type ClocksResponse,
  getLedgerVersions,
  getOverview,
  listClocks,
  listValidators,
  membershipOf,
  type OverviewValidator,
  type ValidatorsResponse,
  type ViewChange,
  validatorName,
  viewChangeCause,
  votingSummary,
} from "@touchmark/api";
import type { Api } from "@touchmark/client";
import { isAccessError } from "@touchmark/client/text";
import { bytesToHex, equalBytes, idToText, SECOND } from "@touchmark/core";
import { useRead } from "../account/reads.tsx";
import { RecordLink } from "../records/record-link.tsx";
import { Badge, type Tone } from "../ui/badge.tsx";
import { Card, Stat } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { Hex } from "../ui/hex.tsx";
import { Notice } from "../ui/notice.tsx";
import { Loaded } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { countOf, formatCount, humanize } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { usePolling } from "../ui/use-polling.ts";
import { BlockLink } from "./chain-links.tsx";
import { ExplorerPage } from "./explorer-page.tsx";
import { formatNanos, formatOffset } from "./format.ts";
import { ActivationNotice } from "./ledger-version.tsx";
import { ProofBadge } from "./status-badge.tsx";

/** S-7: consensus ignores an older clock measurement too. */
const MEASUREMENT_AGE_MAX = 10n * SECOND;
/** N-23: the offset at which a node logs a warning. */
const SKEW_WARNING_NANOS = 50_000_000;
/** A busy network finalises a few blocks while a ping is in flight. */
const BEHIND_WARNING_BLOCKS = 10;

type Row = ValidatorsResponse["items"][number] & {
  readonly isThisNode: boolean;
  readonly isLeader: boolean;
  readonly voting: OverviewValidator["voting"];
  /** The newest ledger version that the validator says it supports. */
  readonly supported: number | undefined;
  /** Undefined unless the validator answered recently. */
  readonly clock: ClocksResponse["items"][number] | undefined;
};

async function readValidators(api: Api) {
  const withheld = (error: unknown) => (isAccessError(error) ? undefined : Promise.reject(error));
  const [overview, versions, { items }, clocks] = await Promise.all([
    api.call(getOverview),
    api.call(getLedgerVersions),
    api.call(listValidators),
    api.call(listClocks).catch(withheld),
  ]);
  const { status, consensus, viewChanges } = overview;

  const rows = items.map((item): Row => {
    const isThisNode = equalBytes(item.key, status.key);
    const clock = clocks?.items.find(
      (it) => equalBytes(it.key, item.key) && clocks.time - it.measuredAt <= MEASUREMENT_AGE_MAX,
    );
    const supported = versions.validators.find((it) => equalBytes(it.key, item.key))?.supported;
    return {
      ...item,
      supported,
      isThisNode,
      isLeader: consensus !== undefined && equalBytes(item.key, consensus.leader),
      voting: overview.validators.find((it) => equalBytes(it.key, item.key))?.voting,
      clock,
    };
  });

  const summary = votingSummary(overview);
  return { status, view: consensus?.view, summary, viewChanges, versions, rows, clocks };
}

function membershipBadge({ record: { status } }: Row): readonly [Tone, string] {
  const label = humanize(membershipOf(status));
  if (status === "SUSPENDED") return ["danger", label];
  return [status === "ACTIVE" ? "neutral" : "info", label];
}

function warningOf({ clock }: Row): string | undefined {
  if (clock === undefined) return undefined;
  if ((clock.blocksBehind ?? 0) >= BEHIND_WARNING_BLOCKS) return "Behind";

  // A slow round trip alone can explain an offset of up to half its length.
  const certainOffset = Math.abs(clock.offset) - Number(clock.roundTrip) / 2;
  return certainOffset >= SKEW_WARNING_NANOS ? "Clock differs" : undefined;
}

const VOTING_BADGES = {
  VOTING: <Badge tone="success">Voting</Badge>,
  NOT_VOTING: <Badge tone="danger">Not voting</Badge>,
  UNKNOWN: <Badge>Votes unknown</Badge>,
};

function NameCell(row: Row) {
  const [tone, membership] = membershipBadge(row);
  const warning = warningOf(row);
  return (
    <div class="row">
      <RecordLink id={idToText("acct", row.record.participant)} />
      <Badge tone={tone}>{membership}</Badge>
      {row.voting && VOTING_BADGES[row.voting]}
      {warning && <Badge tone="warning">{warning}</Badge>}
      {row.isLeader && <Badge tone="info">Leader</Badge>}
      {row.isThisNode && <Badge>This node</Badge>}
    </div>
  );
}

function lagOf({ clock }: Row): string {
  if (clock?.blocksBehind === undefined) return "–";
  return clock.blocksBehind === 0 ? "Up to date" : countOf(clock.blocksBehind, "block");
}

const ROLES_NOTE = "A registrar verifies participants. A certifier certifies their products and processes.";

function rolesOf({ roles = [] }: Row): string {
  return roles.length === 0 ? "–" : humanize(roles.join(" and "));
}

const COLUMNS: readonly Column<Row>[] = [
  { header: "Operator", cell: (it) => <NameCell {...it} /> },
  { header: "Role", cell: rolesOf },
  { header: "Key", wideOnly: true, cell: (it) => <Hex hex={bytesToHex(it.key)} /> },
  { header: "Supports", cell: ({ supported }) => (supported ? `Version ${supported}` : "–") },
];
const CLOCK_COLUMNS: readonly Column<Row>[] = [
  { header: "Clock offset", number: true, cell: ({ clock }) => (clock ? formatOffset(clock.offset) : "–") },
  {
    header: "Round trip",
    number: true,
    wideOnly: true,
    cell: ({ clock }) => (clock ? formatNanos(Number(clock.roundTrip)) : "–"),
  },
  { header: "Lag", number: true, cell: lagOf },
];

const DEFINITIONS = [
  ["Voting", "The validator responds, has a usable clock and voted for the latest block within 5 seconds."],
  [
    "Clock offset",
    "How far the validator's clock is ahead of (+) or behind (−) this node's. It is accurate to half the round trip.",
  ],
  [
    "Round trip",
    "How long the validator took to answer this node's latest ping. Nodes ping every 3 seconds.",
  ],
  ["Lag", "How many final blocks the validator was behind this node at its latest ping."],
] as const;

const VIEW_CHANGE_COLUMNS: readonly Column<ViewChange>[] = [
  { header: "Replaced leader", cell: (it) => validatorName(it.previousLeader) },
  { header: "Cause", cell: viewChangeCause },
  { header: "Time", cell: (it) => <Time relative value={it.time} /> },
  { header: "After block", wideOnly: true, cell: (it) => it.height > 0 && <BlockLink height={it.height} /> },
  { header: "New view", number: true, wideOnly: true, cell: (it) => `${it.view} of epoch ${it.epoch}` },
];

function ViewChanges({ items }: { readonly items: readonly ViewChange[] }) {
  return (
    <Card
      title="Latest view changes"
      description="A view change replaces the leader. This node observed these since it started. Other nodes may report other causes."
      actions={<ProofBadge isProven={false} />}
    >
      {items.length === 0 ? (
        <p>None since this node started.</p>
      ) : (
        <Table
          label="View changes"
          columns={VIEW_CHANGE_COLUMNS}
          rows={items}
          keyOf={(it) => `${it.epoch}.${it.view}`}
        />
      )}
    </Card>
  );
}

const SUMMARY_TONES = {
  healthy: "success",
  unknown: "info",
  degraded: "warning",
  stopped: "danger",
} as const;

function VotingNotice({ summary }: { readonly summary: ReturnType<typeof votingSummary> }) {
  if (summary !== undefined) return <Notice tone={SUMMARY_TONES[summary.level]}>{summary.text}</Notice>;
  return (
    <Notice title="This page shows membership, not health">
      A member may be offline. The operator of a current validator sees who is voting after signing in.
    </Notice>
  );
}

function Validators({
  status,
  view,
  summary,
  viewChanges,
  versions,
  rows,
  clocks,
}: Awaited<ReturnType<typeof readValidators>>) {
  const tolerated = Math.floor((status.validators - 1) / 3);
  const hasRoles = rows.some(({ roles = [] }) => roles.length > 0);
  return (
    <>
      <ActivationNotice versions={versions} />
      <VotingNotice summary={summary} />
      <div class="columns columns-narrow">
        <Stat label="Validators" value={status.validators} note="In the current set" />
        <Stat label="Faults tolerated" value={tolerated} note="Offline or dishonest" />
        <Stat
          label="Epoch"
          value={formatCount(status.epoch)}
          note={view === undefined ? "Of the validator set" : `View ${formatCount(view)}`}
        />
        <Stat
          label="Ledger version"
          value={versions.active}
          note={`This node supports up to ${versions.supported}`}
        />
        {clocks?.uncertainty !== undefined && (
          <Stat
            label="This node's clock"
            value={`±${formatNanos(Number(clocks.uncertainty))}`}
            note="From its time source"
          />
        )}
      </div>
      <Card
        title="Validator set"
        description={hasRoles ? ROLES_NOTE : undefined}
        actions={<ProofBadge isProven={false} />}
      >
        <Table
          label="Validators"
          columns={clocks === undefined ? COLUMNS : [...COLUMNS, ...CLOCK_COLUMNS]}
          rows={rows}
          keyOf={(it) => bytesToHex(it.key)}
        />
      </Card>
      {viewChanges && <ViewChanges items={viewChanges} />}
      {clocks === undefined ? (
        <Notice title="Clock offsets, lag and view changes are private on this node">
          A members-only node shows them to its operator, with <code>touchmark chain top</code>. Each
          transaction's page still shows when every validator received it.
        </Notice>
      ) : (
        <Card title="What the figures mean">
          <Details items={DEFINITIONS} />
        </Card>
      )}
    </>
  );
}

export function ValidatorsPage() {
  const load = useRead(({ api }) => readValidators(api));
  usePolling(load.reload);
  return (
    <ExplorerPage title="Validators" description="The nodes that timestamp transactions and sign blocks.">
      <Loaded load={load}>{(it) => <Validators {...it} />}</Loaded>
    </ExplorerPage>
  );
}
