/** The user's balances on both chains, the forms that move money between them, and the pending transfers. */

import type { CurrencyFormat } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import {
  type ChainSummary,
  depositToChannel,
  type PendingTransfer,
  withdrawFromChannel,
} from "@touchmark/tasks/internal/channels";
import { ArrowDownToLine, ArrowUpFromLine } from "lucide-preact";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";
import { Time } from "../../ui/time.tsx";
import { accountName, type ChannelView, moneyText } from "./channel-view.ts";

const DIRECTIONS = {
  deposit: { task: depositToChannel, icon: ArrowDownToLine, from: "main" },
  withdrawal: { task: withdrawFromChannel, icon: ArrowUpFromLine, from: "channel" },
} as const;

function balanceText({ summary }: ChannelView, chain: ChainSummary | undefined, code: string): string {
  const balance = chain?.balances.find((it) => it.currency.code === code);
  if (balance === undefined) return "Not signed in";
  const held = balance.held === 0 ? "" : ` (and ${moneyText(summary, balance.held, code)} held)`;
  return moneyText(summary, balance.free, code) + held;
}

interface TransferProps {
  readonly view: ChannelView;
  readonly currency: CurrencyFormat;
  readonly direction: keyof typeof DIRECTIONS;
}

function TransferButton({ view, currency: { code }, direction }: TransferProps) {
  const { task, icon, from } = DIRECTIONS[direction];
  return (
    <TaskButton
      task={task}
      icon={icon}
      label={`${task.title} ${code}`}
      fixed={{ channel: idToText("chan", view.summary.id), currency: code }}
      currency={code}
      note={<p>You have {balanceText(view, view.summary[from], code)}.</p>}
    />
  );
}

export function BalanceCard({ view, currency }: Omit<TransferProps, "direction">) {
  const { summary, isSignedIn } = view;
  const { status } = summary.record;
  const actions = (
    <>
      {status === "OPEN" && <TransferButton view={view} currency={currency} direction="deposit" />}
      {(status === "OPEN" || status === "CLOSING") && (
        <TransferButton view={view} currency={currency} direction="withdrawal" />
      )}
    </>
  );
  return (
    <Card
      title={`Your ${currency.code}`}
      description={!isSignedIn && "Connect your node and sign in to the channel to move money."}
      actions={isSignedIn && actions}
    >
      <Details
        items={[
          ["On the main chain", balanceText(view, summary.main, currency.code)],
          ["In the channel", balanceText(view, summary.channel, currency.code)],
        ]}
      />
    </Card>
  );
}

type Row = PendingTransfer & { readonly kind: string };

export function PendingTransfers({ view: { summary } }: { readonly view: ChannelView }) {
  const { main, channel } = summary;
  if (main.pending === undefined && channel?.pending === undefined) return null;
  const rows: readonly Row[] = [
    ...(main.pending ?? []).map((it) => ({ ...it, kind: "Deposit" })),
    ...(channel?.pending ?? []).map((it) => ({ ...it, kind: "Withdrawal" })),
  ];
  const columns: readonly Column<Row>[] = [
    { header: "Transfer", cell: (it) => `${it.kind} ${it.seq}` },
    { header: "Member", cell: (it) => <bdi>{accountName(summary, it.account)}</bdi> },
    { header: "Amount", cell: (it) => moneyText(summary, it.amount, it.currency), number: true },
    { header: "Deadline", cell: (it) => <Time value={it.deadline} relative />, wideOnly: true },
  ];
  const scope =
    main.pending === undefined ? "withdrawals" : channel?.pending === undefined ? "deposits" : "transfers";
  return (
    <Card
      title={`Pending ${scope}`}
      description="A relayer delivers each one, or refunds it after its deadline."
    >
      <Table
        label={`Pending ${scope}`}
        columns={columns}
        rows={rows}
        keyOf={(it) => `${it.kind} ${it.seq}`}
        empty="None"
      />
    </Card>
  );
}
