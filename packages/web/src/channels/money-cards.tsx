/** The user's balances on both chains, the forms that move money between them, and the pending transfers. */

import { InputError } from "@touchmark/client";
import { type CurrencyFormat, parseMoney } from "@touchmark/client/text";
import {
  type ChainSummary,
  depositToChannel,
  type PendingTransfer,
  withdrawFromChannel,
} from "@touchmark/tasks/channels";
import { ArrowDownToLine, ArrowUpFromLine } from "lucide-preact";
import { useState } from "preact/hooks";
import type { ClientOn } from "../account/action.tsx";
import { ActionPrompt } from "../account/action-controls.tsx";
import { Card } from "../ui/card.tsx";
import { Details } from "../ui/details.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import { accountName, type ChannelView, moneyText } from "./channel-view.ts";

const DIRECTIONS = {
  deposit: {
    label: "Deposit",
    icon: ArrowDownToLine,
    send: depositToChannel,
    from: "main",
    success: "The deposit has arrived in the channel.",
  },
  withdrawal: {
    label: "Withdraw",
    icon: ArrowUpFromLine,
    send: withdrawFromChannel,
    from: "channel",
    success: "The withdrawal has arrived on the main chain.",
  },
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

/** The task delivers the transfer itself, and succeeds only with a proof that it has arrived. */
function TransferPrompt({ view, currency, direction }: TransferProps) {
  const [text, setText] = useState("");
  const { label, icon, send, from, success } = DIRECTIONS[direction];
  const { connections, summary } = view;
  if (connections === undefined) return null;
  const run = async (_: unknown, clientOn: ClientOn) => {
    const amount = parseMoney(text.trim(), currency);
    if (amount === 0) throw new InputError("the amount is zero", "Enter a positive amount.");
    const clients = { main: clientOn(connections.main), channel: clientOn(connections.channel) };
    const { status } = await send(clients, { amount, currency: currency.code });
    if (status === "DELIVERED") return;
    throw status === "REFUNDED"
      ? new InputError(`the ${direction} did not arrive in time`, "Its money has been refunded to you.")
      : new InputError(
          `the channel closed before the ${direction} arrived`,
          "It counts towards your share of the pool.",
        );
  };
  return (
    <ActionPrompt
      icon={icon}
      buttonLabel={label}
      label={`${label} ${currency.code}`}
      title={`${label} ${currency.code}`}
      success={success}
      run={run}
      onDone={() => setText("")}
    >
      <TextField
        label="Amount"
        required
        inputMode="decimal"
        unit={currency.code}
        hint={`You have ${balanceText(view, summary[from], currency.code)}.`}
        value={text}
        onChange={setText}
      />
    </ActionPrompt>
  );
}

export function BalanceCard({ view, currency }: Omit<TransferProps, "direction">) {
  const { summary, connections } = view;
  const { status } = summary.record;
  const actions = (
    <>
      {status === "OPEN" && <TransferPrompt view={view} currency={currency} direction="deposit" />}
      {(status === "OPEN" || status === "CLOSING") && (
        <TransferPrompt view={view} currency={currency} direction="withdrawal" />
      )}
    </>
  );
  return (
    <Card
      title={`Your ${currency.code}`}
      description={connections === undefined && "Connect your node and sign in to the channel to move money."}
      actions={connections && actions}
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
        empty={<p class="muted">None</p>}
      />
    </Card>
  );
}
