/** Deposits and withdrawals, from the first signature to the proven outcome. */

import { ApiError, ClientError, InputError, op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { bytesToHex, equalBytes, type Id, idToText, must, type Nanos, type Txid } from "@touchmark/core";
import {
  anchorNeededForDeposits,
  type Channel,
  channelAnchors,
  channelLink,
  channels,
  receivedTransfers,
  type SentTransfer,
  SINGLETON_KEY,
  sentTransfers,
} from "@touchmark/state";
import type { ResultKinds } from "../../declarations/output-kinds.ts";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { Field, type Values } from "../../runtime/field.ts";
import type { Run } from "../../runtime/run.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { suggest, type TaskReport } from "../../runtime/task-runner.ts";
import { MONEY_FIELDS, requireFunds } from "../payments/payments.ts";
import {
  type ChannelClients,
  channelClientOf,
  channelField,
  clientsOf,
  mainChainOf,
} from "./channel-field.ts";
import { requireChannelStatus } from "./closing.ts";
import { deliveryObstacle } from "./delivery-obstacle.ts";
import { type ChainName, otherChain, transferNoun } from "./relay-chain.ts";
import { describeTransfer, type TransferRef, transientMessage } from "./relay-plan.ts";
import { Relayer } from "./relayer.ts";
import { isPaid, requireUnusedNumbers } from "./withdrawal-markers.ts";

export interface ChannelTransfer {
  readonly txid: Txid;
  readonly seq: number;
  readonly deadline: Nanos;
  /**
   * Proven. It is PENDING only with `sendOnly`. UNCONFIRMED: the main chain has used the withdrawal's number, but has
   * no record that it paid this withdrawal.
   */
  readonly status: SentTransfer["status"] | "UNCONFIRMED";
}

const WAIT_MS_DEFAULT = 120_000;
const POLL_MS = 500;
const MEMBER_ADVICE =
  "Check which key you are using. A new member must join the channel, and wait for the relayer.";
const DETAILS =
  "You deliver the transfer yourself, and wait for the proven outcome. If you are interrupted, repeat the request: it continues with the same transfer. A transfer that has not arrived by its deadline is refunded.";

/** A repeat with other options must resume the same transfer, so the options do not identify the request. */
function option<V>({ kind, options }: Field<V, false>): Field<V, false> {
  return new Field<V, false>({ ...kind, identify: () => undefined }, options).under("Delivery");
}

const TRANSFER_FIELDS = {
  ...MONEY_FIELDS,
  // The default is below the lowest possible `transferTermMax`.
  deadline: option(
    field.deadline("Deadline", "Refund the transfer if it has not arrived after this long").default("30m"),
  ),
  sendOnly: option(field.flag("Only send", "Leave the delivery to a relayer")),
};

type TransferInput = Values<typeof TRANSFER_FIELDS> & { readonly channel: Id<"chan"> };

export const depositToChannel = task({
  name: "channel.deposit",
  localReason: "channel",
  operations: ["channel.deposit"],
  title: "Deposit",
  summary: "Move your money from the main chain into a channel",
  details: DETAILS,
  examples: ["supply 500 EUR --as mia"],
  input: { channel: channelField(["OPEN"]), ...TRANSFER_FIELDS },
  signsOn: mainChainOf,
  execute: (client, input, run) => sendTransfer(client, "main", input, run),
  report: ({ shown, result }) =>
    reportTransfer("main", shown, result, `Deposited ${shown.amount} to channel ${shown.channel}.`),
  output: (out) => transferOutput(out),
});

export const withdrawFromChannel = task({
  name: "channel.withdraw",
  localReason: "channel",
  operations: ["channel.withdraw"],
  title: "Withdraw",
  summary: "Move your money from a channel to your main-chain account",
  details: DETAILS,
  examples: ["supply 20 EUR --as max"],
  input: { channel: channelField(["OPEN", "CLOSING"]), ...TRANSFER_FIELDS },
  signsOn: (client, { channel }) => channelClientOf(client, channel),
  execute: (client, input, run) => sendTransfer(client, "channel", input, run),
  report: ({ shown, result }) =>
    reportTransfer(
      "channel",
      shown,
      result,
      `Withdrew ${shown.amount} from channel ${shown.channel} to the main chain.`,
    ),
  output: (out) => transferOutput(out),
});

function reportTransfer(
  from: ChainName,
  shown: { readonly amount: string; readonly channel: string },
  { seq, status }: ChannelTransfer,
  delivered: string,
): TaskReport {
  const subject = `${transferNoun(from)} ${seq} of ${shown.amount}`;
  const show = suggest("channel.show", shown.channel);

  if (status === "DELIVERED") return { message: delivered, next: [show] };
  if (status === "PENDING") {
    return {
      message: `Sent ${subject}. A relayer must deliver it.`,
      next: [suggest("channel.relay", shown.channel)],
    };
  }

  const failed = (message: string, advice: string) => ({
    message,
    failure: new InputError(message, advice, status, { fix: show }),
  });
  if (status === "REFUNDED") {
    return failed(
      `${subject} did not arrive by its deadline, and was refunded`,
      "You have the money back. Check the channel before you send it again.",
    );
  }
  if (status === "UNCONFIRMED") {
    return failed(
      `the main chain has used the number of ${subject}, but has no record that it paid you`,
      "Check your main-chain payments, because a withdrawal that was paid before an upgrade has no such record. If the money is missing, a quorum has forged a withdrawal with that number. The money is then still in the pool: close the channel, and claim your balance.",
    );
  }
  return failed(
    `the channel closed before ${subject} was confirmed`,
    "The money is in the channel's pool, and counts as your deposit.",
  );
}

/** The id of the channel that this client is connected to. */
export async function ownChannelId(channel: TaskClient): Promise<Id<"chan">> {
  const link = await channel.get(channelLink, SINGLETON_KEY).catch((error: unknown) => {
    if (!(error instanceof ApiError) || error.code !== "SIGN_IN_DENIED") throw error;
    throw new InputError("your key cannot sign in to the channel", MEMBER_ADVICE, "NOT_A_MEMBER");
  });
  if (link !== undefined) return link.id;
  throw new InputError(
    `${channel.api.url} is not a node of a channel`,
    "Check the node's URL.",
    "CHANNEL_ONLY",
  );
}

/** The run lasts until the outcome is known. */
async function sendTransfer(
  source: TaskClient,
  from: ChainName,
  input: TransferInput,
  run: Run,
): Promise<ChannelTransfer> {
  const { channel: id, amount, currency } = input;
  const clients = await verifiedClientsOf(source, id);
  const receipt = await run.submitOnly(
    async () => {
      await confirmTransfer(clients, from, input);
      if (from === "main") await anchorNewValidators(clients, id);
      else await requireUnusedNumbers(clients, id);
      const kind = from === "main" ? "channel.deposit" : "channel.withdraw";
      return () => op(kind, { channel: id, amount, currency, deadline: source.after(input.deadline) });
    },
    { isLast: false },
  );

  const { kind, seq } = receipt.event("channel.transferSent");
  const sent = await source.get(sentTransfers, { channel: id, seq });
  if (sent === undefined) throw new ClientError("EVENTS_WITHHELD", kind, "the transaction succeeded");

  const isKnown = sent.status === "PENDING" ? input.sendOnly : isOutcome(from, sent.status);
  const status = isKnown ? sent.status : await awaitOutcome(clients, id, { from, seq });

  const hasMainChainMarker = from === "channel" && status === "DELIVERED";
  const isUnconfirmed = hasMainChainMarker && !(await isPaid(clients.main, { channel: id, seq }, sent));
  return { txid: receipt.txid, seq, deadline: sent.deadline, status: isUnconfirmed ? "UNCONFIRMED" : status };
}

/** Whether the source's status ends the wait. Only the main chain can show that a withdrawal was paid (H-21). */
function isOutcome(from: ChainName, status: SentTransfer["status"]): boolean {
  return status === "DELIVERED" ? from === "main" : status !== "PENDING";
}

/** Like `clientsOf`, but also proves that the channel's node belongs to this channel. */
export async function verifiedClientsOf(client: TaskClient, id: Id<"chan">): Promise<ChannelClients> {
  const clients = await clientsOf(client, id);
  if (equalBytes(await ownChannelId(clients.channel), id)) return clients;
  throw new InputError(
    `${clients.channel.api.url} is a node of another channel`,
    "Check the node's URL.",
    "WRONG_CHAIN",
  );
}

/** Checks both chains, and asks for confirmation. */
async function confirmTransfer(
  clients: ChannelClients,
  from: ChainName,
  { channel: id, amount, currency, deadline: deadlineIn }: TransferInput,
): Promise<void> {
  const source = clients[from];
  const to = otherChain(from);
  const record = await clients.main.require(channels, id);
  requireTransferable(record, from, currency);
  const account = await memberAccount(clients, from, record);
  await requireFunds(source, amount, currency);

  const read = clients[to].get.bind(clients[to]);
  const obstacle = await deliveryObstacle(read, to, id, { account, amount, currency });
  if (obstacle !== undefined) {
    throw new InputError(
      `the ${transferNoun(from)} could not be delivered: ${obstacle}`,
      "Nothing was sent.",
      "UNDELIVERABLE",
      { fix: suggest("channel.show", idToText("chan", id)) },
    );
  }

  const risk = "A quorum of the channel's validators controls all money in the channel.";
  await source.confirm({
    title: from === "main" ? `Deposit to channel ${record.name}` : `Withdraw from channel ${record.name}`,
    lines: [await moneyLine(source, from === "main" ? "You deposit" : "You withdraw", amount, currency)],
    notes: [
      `It is refunded if it does not arrive within ${durationInWords(source.timeUntil(deadlineIn))}.`,
      ...(from === "main" ? [risk] : []),
    ],
  });
}

function requireTransferable(record: Channel, from: ChainName, currency: string): void {
  const { name, status, currencies } = record;
  if (status !== "CLOSING" || from === "main") requireChannelStatus(record, "OPEN");
  const codes = currencies.map((it) => it.code);
  if (codes.includes(currency)) return;
  const advice = codes.length === 0 ? "It has no bridged currency." : `Use ${codes.join(" or ")}.`;
  throw new InputError(`${currency} is not bridged to channel ${name}`, advice, "NOT_BRIDGED");
}

/** The caller's main-chain account. */
async function memberAccount(clients: ChannelClients, from: ChainName, record: Channel): Promise<Id<"acct">> {
  const me = await clients[from].me();
  const link = from === "channel" ? await clients.channel.get(channelLink, SINGLETON_KEY) : undefined;
  const member =
    from === "main"
      ? record.members.find((it) => equalBytes(it.account, me))
      : link?.members.find((it) => equalBytes(it.participant, me));
  if (member !== undefined) return member.account;
  throw new InputError(`you are not a member of channel ${record.name}`, MEMBER_ADVICE, "NOT_A_MEMBER");
}

/** H-20: after a validator set change, the main chain accepts no deposit until a later block is anchored. */
async function anchorNewValidators(clients: ChannelClients, id: Id<"chan">): Promise<void> {
  const { main } = clients;
  const relayer = Relayer.connect(clients, id, { only: "no transfer" });
  const readAnchor = async () => must(await main.get(channelAnchors, id), "the anchor of a channel");
  const until = Date.now() + (main.options.timeoutMs ?? WAIT_MS_DEFAULT);

  let reason = "the channel has made too few blocks";
  while (anchorNeededForDeposits(await readAnchor()) !== undefined) {
    if (Date.now() > until) {
      throw new InputError(
        `the channel's validators have changed, and a later block could not be anchored: ${reason}`,
        "No money was sent. Deposit when the channel makes blocks again.",
        "CHANNEL_BLOCKS_NEEDED",
        { fix: suggest("channel.show", idToText("chan", id)) },
      );
    }

    main.progress({ message: "Anchoring a block of the channel's new validators" });
    const { executed, problems } = await relayer.round();
    reason = problems[0]?.message ?? reason;
    if (executed.length === 0) await main.sleep(POLL_MS);
  }
}

async function awaitOutcome(
  clients: ChannelClients,
  id: Id<"chan">,
  transfer: TransferRef,
): Promise<SentTransfer["status"]> {
  const source = clients[transfer.from];
  const destination = clients[otherChain(transfer.from)];
  const key = { channel: id, seq: transfer.seq };

  let relayer: Relayer | undefined = Relayer.connect(clients, id, { only: transfer });
  // The money has left already. If the user declines to sign a relayed step, another relayer can still send it.
  const relay = () =>
    relayer?.round().catch((error: unknown) => {
      if (!(error instanceof InputError) || error.code !== "CANCELLED") throw error;
      relayer = undefined;
      return undefined;
    });

  const until = Date.now() + (source.options.timeoutMs ?? WAIT_MS_DEFAULT);
  let reason = "no relayer has delivered it";
  const failed = (error: unknown) => {
    reason = transientMessage(error);
    return undefined;
  };

  source.progress({ message: `Waiting for ${describeTransfer(transfer)} to arrive` });
  for (;;) {
    const round = await relay();
    reason = round?.problems[0]?.message ?? reason;

    if (await destination.get(receivedTransfers, key).catch(failed)) {
      // The acknowledgement frees one of the sender's pending slots. The money has arrived even if it fails.
      await relay();
      return "DELIVERED";
    }

    const sent = await source.get(sentTransfers, key).catch(failed);
    if (sent !== undefined && isOutcome(transfer.from, sent.status)) return sent.status;
    if (Date.now() > until) throw stillPending(transfer, reason, sent?.deadline);
    if (!round?.executed.length) await source.sleep(POLL_MS);
  }
}

function stillPending(transfer: TransferRef, reason: string, deadline: Nanos | undefined): InputError {
  const time = deadline === undefined ? "its deadline" : formatDeadline(deadline);
  return new InputError(
    `${describeTransfer(transfer)} was sent, and is still pending: ${reason}`,
    `Repeat the request to keep waiting. It sends no money again. If the transfer has not arrived by ${time}, the repeated request or a relayer refunds it.`,
    "OUTCOME_PENDING",
  );
}

function transferOutput<T extends { readonly result: ChannelTransfer }>(out: ResultKinds<T>) {
  return {
    transfer: out.integer("Transfer", (it) => it.result.seq),
    status: out.text("Status", (it) => it.result.status),
    txid: out.text("Txid", (it) => bytesToHex(it.result.txid)),
    deadline: out.optional.time("Deadline", (it) =>
      it.result.status === "PENDING" ? it.result.deadline : undefined,
    ),
  };
}
