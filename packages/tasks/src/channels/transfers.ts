/** Deposits and withdrawals, from the first signature to the proven outcome. */

import { ApiError, ClientError, InputError, op } from "@touchmark/client";
import { durationInWords } from "@touchmark/client/text";
import { Amount, Duration, equalBytes, HOUR, type Id, type Nanos, type Txid } from "@touchmark/core";
import { type Channel, channelLink, channels, receivedTransfers, type SentTransfer, SINGLETON_KEY, sentTransfers } from "@touchmark/state";
import { requireFunds } from "../payments/payments.ts";
import { type WorkflowClient } from "../runtime/client.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { requireChannelStatus } from "./closing.ts";
import { deliveryObstacle } from "./delivery-obstacle.ts";
import { type ChainName, otherChain, transferNoun } from "./relay-chain.ts";
import { describeTransfer, type TransferRef, transientMessage } from "./relay-plan.ts";
import { type ChannelClients, Relayer } from "./relayer.ts";

export interface ChannelTransferInput {
  readonly amount: Amount;
  readonly currency: string;
  /** After this long, a transfer that has not arrived is refunded. The default is 30 minutes. */
  readonly deadlineIn?: Duration | undefined;
  /**
   * `relay`, the default, delivers the transfer and waits for its outcome. `wait` leaves the delivery to a
   * relayer, and so signs only once. `send` returns as soon as the money has left.
   */
  readonly mode?: "relay" | "wait" | "send" | undefined;
}

export interface ChannelTransfer {
  readonly txid: Txid;
  readonly seq: number;
  readonly deadline: Nanos;
  /** Proven. It is PENDING only in the mode `send`. */
  readonly status: SentTransfer["status"];
}

/** Below the lowest possible `transferTermMax`. */
const DEADLINE_DEFAULT = Duration.of(HOUR / 2n);
const WAIT_MS_DEFAULT = 120_000;
const POLL_MS = 500;
const MEMBER_ADVICE =
  "Choose another key with --as. A new member must run `touchmark channel join`, and wait for the relayer.";

/** Moves the caller's money from the main chain into a channel. */
export function depositToChannel(
  clients: ChannelClients,
  input: ChannelTransferInput,
): Promise<ChannelTransfer> {
  return sendTransfer(clients, "main", input);
}

/** Moves the caller's money from a channel to its main-chain account. */
export function withdrawFromChannel(
  clients: ChannelClients,
  input: ChannelTransferInput,
): Promise<ChannelTransfer> {
  return sendTransfer(clients, "channel", input);
}

/** The id of the channel that this client is connected to. */
export async function ownChannelId(channel: WorkflowClient): Promise<Id<"chan">> {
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

async function sendTransfer(
  clients: ChannelClients,
  from: ChainName,
  input: ChannelTransferInput,
): Promise<ChannelTransfer> {
  const { amount, currency, mode = "relay" } = input;
  const source = clients[from];
  const id = await ownChannelId(clients.channel);
  const name = from === "main" ? "channel.deposit" : "channel.withdraw";
  // The run lasts until the outcome is known. Its input omits the options, so a repeat with others resumes it too.
  return await source.run(name, { id, amount, currency }, async (run) => {
    const { txid, events } = await run.submit(name, async () => {
      const deadline = await prepare(clients, from, id, input);
      return op(name, { channel: id, amount, currency, deadline });
    });
    const seq = events.find((it) => it.kind === "channel.transferSent")?.["seq"];
    const sent = typeof seq === "number" ? await source.get(sentTransfers, { channel: id, seq }) : undefined;
    if (typeof seq !== "number" || sent === undefined)
      throw new ClientError("EVENTS_WITHHELD", "channel.transferSent", "the transaction succeeded");
    const isKnown = mode === "send" || sent.status !== "PENDING";
    const status = isKnown ? sent.status : await awaitOutcome(clients, id, { from, seq }, mode === "relay");
    return { txid, seq, deadline: sent.deadline, status };
  });
}

/** Checks both chains, asks for confirmation and returns the deadline. */
async function prepare(
  clients: ChannelClients,
  from: ChainName,
  id: Id<"chan">,
  { amount, currency, deadlineIn = DEADLINE_DEFAULT }: ChannelTransferInput,
): Promise<Nanos> {
  const [source, to] = [clients[from], otherChain(from)];
  const record = await clients.main.require(channels, id);
  requireTransferable(record, from, currency);
  const max = await source.parameter("transferTermMax");
  if (deadlineIn > max)
    throw new InputError("the deadline is too late", `Choose at most ${durationInWords(max)}.`);
  const account = await memberAccount(clients, from, record);
  await requireFunds(source, amount, currency);
  const read = clients[to].get.bind(clients[to]);
  const obstacle = await deliveryObstacle(read, to, id, { account, amount, currency });
  if (obstacle !== undefined)
    throw new InputError(
      `the ${transferNoun(from)} could not be delivered: ${obstacle}`,
      `Nothing was sent. See \`touchmark channel show ${record.name}\`.`,
      "UNDELIVERABLE",
    );
  const risk = "A quorum of the channel's validators controls all money in the channel.";
  await source.confirm({
    title: from === "main" ? `Deposit to channel ${record.name}` : `Withdraw from channel ${record.name}`,
    lines: [await moneyLine(source, from === "main" ? "You deposit" : "You withdraw", amount, currency)],
    notes: [
      `It is refunded if it does not arrive within ${durationInWords(deadlineIn)}.`,
      ...(from === "main" ? [risk] : []),
    ],
  });
  return source.after(deadlineIn);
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

async function awaitOutcome(
  clients: ChannelClients,
  id: Id<"chan">,
  transfer: TransferRef,
  relays: boolean,
): Promise<SentTransfer["status"]> {
  const [source, destination] = [clients[transfer.from], clients[otherChain(transfer.from)]];
  const key = { channel: id, seq: transfer.seq };
  let relayer = relays ? Relayer.connect(clients, id, transfer) : undefined;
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
    if (sent !== undefined && sent.status !== "PENDING") return sent.status;
    if (Date.now() > until) throw stillPending(transfer, reason, sent?.deadline);
    await source.sleep(POLL_MS);
  }
}

function stillPending(transfer: TransferRef, reason: string, deadline: Nanos | undefined): InputError {
  const time = deadline === undefined ? "its deadline" : formatDeadline(deadline);
  return new InputError(
    `${describeTransfer(transfer)} was sent, and is still pending: ${reason}`,
    `Repeat the command to keep waiting. It sends no money again. If the transfer has not arrived by ${time}, the command or a relayer refunds it.`,
    "OUTCOME_PENDING",
  );
}
