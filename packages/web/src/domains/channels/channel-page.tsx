import { durationInWords, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type ChannelAnchor, channels } from "@touchmark/state";
import * as channelTasks from "@touchmark/tasks/channels";
import { type AnyTask, tasksIn } from "@touchmark/tasks/internal";
import type { ChannelAccount, ChannelPoolSummary } from "@touchmark/tasks/internal/channels";
import { useRoute } from "preact-iso";
import { useConnection } from "../../account/account.ts";
import { addressOn } from "../../network/address.ts";
import { type Chain, savedChannels } from "../../network/chains.ts";
import { useLoad } from "../../network/use-load.ts";
import { CopyableId } from "../../records/links.tsx";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Card } from "../../ui/card.tsx";
import { Page, PendingPage } from "../../ui/page.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { capitalize, countOf } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import { usePolling } from "../../ui/use-polling.ts";
import {
  accountName,
  type ChannelView,
  type DisclosureRow,
  moneyText,
  readChannelView,
} from "./channel-view.ts";
import { BalanceCard, PendingTransfers } from "./money-cards.tsx";
import { NodeCard } from "./node-card.tsx";
import { ChannelBadge, WithMainChain } from "./parts.tsx";
import { StatusNotice } from "./status-notice.tsx";

const BACK = { href: "/channels", label: "Channels" };
/** Transfers and disclosures have their buttons next to the money or the record. A recovery is too rare for a button. */
const PLACED_ELSEWHERE: readonly AnyTask[] = [
  channelTasks.depositToChannel,
  channelTasks.withdrawFromChannel,
  channelTasks.disclose,
  channelTasks.confirmRecovery,
];
const PAGE_TASKS = tasksIn(channelTasks).filter((it) => !PLACED_ELSEWHERE.includes(it));

interface ViewProps {
  readonly view: ChannelView;
}

function AccountLink({ view, id, name }: ViewProps & { readonly id: Id<"acct">; readonly name: string }) {
  return (
    <a href={addressOn(view.mainChain, `/participants/${idToText("acct", id)}`)}>
      <bdi>{name}</bdi>
    </a>
  );
}

function AnchorAge({ anchor: { height, time } }: { readonly anchor: ChannelAnchor }) {
  if (height === 0) return <>None yet</>;
  return (
    <>
      <Time value={time} relative /> (block {height.toLocaleString("en-GB")})
    </>
  );
}

function About({ view }: ViewProps) {
  const { id, record, arbiterName, main, pools } = view.summary;
  const pool = pools?.map((it) => moneyText(view.summary, it.amount, it.currency.code)).join(", ");
  return (
    <Card
      title="On the main chain"
      details={[
        ["Pool", record.currencies.length > 0 && (pool ?? "Private to the members")],
        ["Last anchor", <AnchorAge anchor={main.anchor} />],
        ["Anchor timeout", durationInWords(record.anchorTimeout)],
        ["Arbiter", <AccountLink view={view} id={record.arbiter} name={arbiterName} />],
        ["Id", <CopyableId kind="chan" id={id} />],
      ]}
    />
  );
}

function MemberCell({ view, member }: ViewProps & { readonly member: ChannelAccount }) {
  const { account, name, isMember, hasVotedToClose, proposal } = member;
  return (
    <div class="row">
      <AccountLink view={view} id={account} name={name} />
      {!isMember && <Badge>Former member</Badge>}
      {hasVotedToClose && <Badge tone="warning">Voted to close</Badge>}
      {proposal !== undefined && <Badge tone="info">Proposed a payout</Badge>}
    </div>
  );
}

function Members({ view }: ViewProps) {
  const { summary } = view;
  const { accounts, pools = [], unclaimed } = summary;
  const netColumn = ({ currency: { code }, deposits }: ChannelPoolSummary): Column<ChannelAccount> => ({
    header: `Net deposits (${code})`,
    number: true,
    cell: ({ account }) =>
      moneyText(summary, deposits.find((it) => equalBytes(it.account, account))?.net ?? 0, code),
  });
  return (
    <Card
      title="Members"
      description={
        unclaimed.length > 0 && `No member has claimed ${countOf(unclaimed.length, "validator")} yet.`
      }
    >
      <Table
        label="Members"
        columns={[
          { header: "Member", cell: (it) => <MemberCell view={view} member={it} /> },
          ...pools.map(netColumn),
        ]}
        rows={accounts}
        keyOf={(it) => idToText("acct", it.account)}
      />
    </Card>
  );
}

function Disclosures({ view }: ViewProps) {
  const { disclosed, mainChain, summary } = view;
  const link = ({ id, record }: DisclosureRow) => (
    <a href={addressOn(mainChain, `/p/${idToText("dscl", id)}`)}>
      {capitalize(record.subject.kind)} <code>{shortId("dscl", id)}</code>
    </a>
  );
  const limit = disclosed.isComplete ? "" : ", and is too long to show in full";
  return (
    <Card
      title="Disclosures"
      description={`Records that members have made public. The list is the node's word${limit}.`}
    >
      <Table
        label="Disclosures"
        columns={[
          { header: "Record", cell: link },
          { header: "By", cell: (it) => <bdi>{accountName(summary, it.record.by)}</bdi> },
          { header: "Disclosed", cell: (it) => <Time value={it.record.at} />, wideOnly: true },
        ]}
        rows={disclosed.rows.toSorted((a, b) => Number(b.record.at - a.record.at))}
        keyOf={(it) => idToText("dscl", it.id)}
        empty="None"
      />
    </Card>
  );
}

function LoadedChannel({ view }: ViewProps) {
  const { summary } = view;
  const { record, accounts, me } = summary;
  const isMine = me !== undefined && accounts.some((it) => equalBytes(it.account, me));
  return (
    <Page
      title={record.name}
      badge={<ChannelBadge status={record.status} />}
      description="A private channel. Only its members can read its records."
      back={BACK}
      actions={<RecordTasks tasks={PAGE_TASKS} entity={channels} id={summary.id} record={record} />}
    >
      <StatusNotice summary={summary} />
      <div class="with-aside">
        <div class="stack">
          {isMine && record.currencies.map((it) => <BalanceCard key={it.code} view={view} currency={it} />)}
          <PendingTransfers view={view} />
          <Members view={view} />
          <Disclosures view={view} />
        </div>
        <div class="stack">
          <NodeCard view={view} />
          <About view={view} />
        </div>
      </div>
    </Page>
  );
}

function Channel({ main }: { readonly main: Chain }) {
  const { params } = useRoute();
  const own = useConnection();
  const nodes = savedChannels()
    .map((it) => it.url)
    .join();
  const load = useLoad(() => readChannelView(main, own, params["channel"]), [own, nodes], { live: true });
  // The tab follows the blocks of only one of the two chains.
  usePolling(load.reload);
  if (load.status === "done") return <LoadedChannel view={load.value} />;
  return <PendingPage title="Channel" back={BACK} load={load} />;
}

export function ChannelPage() {
  return <WithMainChain>{(main) => <Channel main={main} />}</WithMainChain>;
}
