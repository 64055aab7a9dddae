/**
 * H-7 to H-10: moves money between the main chain and a channel, which is a separate private chain. Both chains run
 * this code. A deposit locks money in the channel's pool on the main chain, and mints it in the channel. A withdrawal
 * burns money in the channel, and releases it from the pool.
 *
 * The chains never communicate. A relayer, which can be any participant, submits proofs of one chain's state to the
 * other as ordinary transactions. A transfer is identified by its channel and by a sequence number of its source chain:
 *
 *   source       deposit or withdraw   takes the money, and records the transfer as PENDING
 *   destination  receive               proves that record, credits the money, and records the transfer as received
 *   source       acknowledge           proves that it was received, and ends it as DELIVERED
 *                or refund             proves that it can no longer be received, and returns the money
 *
 * When a channel closes, the main chain ends its pending deposits as UNRESOLVED (closing.ts).
 *
 * These must stay true:
 *
 * - The destination applies a transfer at most once, and only until its deadline by the destination's own time.
 * - A refund proves two facts under one state root: the transfer is absent, and the time is past the deadline. With
 *   the first rule, no transfer is both received and refunded, although the chains' clocks can differ.
 * - The main chain never pays out more than the pool holds. Dishonest validators of a channel can forge withdrawals,
 *   but can take only that channel's money.
 * - A withdrawal is paid only at its second proof, from a later block of the channel. By then the other members have a
 *   state that shows whose money left, which they need to claim their part of the pool if the channel closes.
 */
import { equalBytes, Height, type Id, must, Nanos, type TupleOf, tuple } from "@touchmark/core";
import {
  acct,
  balanceOf,
  type Context,
  chainCertificate,
  channelAnchors,
  channelId,
  check,
  credit,
  currencies,
  DEBIT_CODES,
  event,
  includesId,
  moneyFields,
  operation,
  refuse,
  removeDependent,
  stateProof,
} from "@touchmark/engine";
import { anchorNeededForDeposits, CLAIM_LAG_MAX } from "./claim.ts";
import { requireChannel, requireLink, requireMember, requireSide, type Side } from "./guards.ts";
import { CertifiedState, headProof, PROOF_CODES } from "./proofs.ts";
import {
  channelOutboxes,
  channelParties,
  paidWithdrawals,
  provenWithdrawals,
  receivedTransfers,
  type SentTransfer,
  sentTransfers,
  type TransferKey,
  transferFields,
  transferKeyFields,
} from "./records.ts";
import {
  eventFields,
  holderOf,
  memberOf,
  recordInflow,
  requireBridged,
  requireOpenLink,
  send,
  type Transfer,
  transferSent,
  withdrawAll,
} from "./sending.ts";

const transferReceived = event("channel.transferReceived", 2021, eventFields, channelParties);
const transferDelivered = event("channel.transferDelivered", 2022, eventFields, channelParties);
const transferRefunded = event("channel.transferRefunded", 2023, eventFields, channelParties);
const withdrawalProven = event(
  "channel.withdrawalProven",
  2024,
  { ...transferKeyFields, height: Height.schema },
  channelParties,
);

const sendFields = { channel: channelId, ...moneyFields, deadline: Nanos.schema } as const;

export const deposit = operation({
  name: "channel.deposit",
  number: 2020,
  fields: sendFields,
  who: "A member of the channel, on the main chain",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Lock your money in the channel's pool, to be minted to your account in the channel. It can be refunded if it has not arrived by `deadline`, which the `transferTermMax` parameter limits. After a change of the channel's validators, the fifth block of the new set must be anchored first.",
  codes: [...DEBIT_CODES, "MAIN_CHAIN_ONLY", "NOT_A_MEMBER", "NOT_BRIDGED", "CHANNEL_BLOCKS_NEEDED"],
  events: [transferSent],
  objects: ({ channel }) => [channel],
  run(ctx, { channel: id, currency, amount, deadline }) {
    const channel = requireChannel(ctx, id);
    check(channel.status === "OPEN", "WRONG_STATUS", { expected: "OPEN" });
    requireMember(ctx, channel);

    // H-20: a quorum of the replaced validator set could otherwise take this deposit with a forged claim.
    const height = anchorNeededForDeposits(ctx.require(channelAnchors, id));
    if (height !== undefined) refuse("CHANNEL_BLOCKS_NEEDED", { height });

    send(ctx, { kind: "main", channel }, id, { account: ctx.acting, currency, amount, deadline });
  },
});

export const withdraw = operation({
  name: "channel.withdraw",
  number: 2021,
  fields: sendFields,
  who: "A member, in the channel",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Burn your money in the channel, to be released from the pool to your main-chain account. It can be refunded if it has not arrived by `deadline`, which the `transferTermMax` parameter limits.",
  codes: [...DEBIT_CODES, "CHANNEL_ONLY", "NOT_A_MEMBER", "NOT_BRIDGED"],
  events: [transferSent],
  alwaysAllowed: true,
  objects: ({ channel }) => [channel],
  run(ctx, { channel, currency, amount, deadline }) {
    const link = requireOpenLink(requireLink(ctx));
    const side = requireSide(ctx, channel);
    const { account } =
      link.members.find((it) => equalBytes(it.participant, ctx.acting)) ?? refuse("NOT_A_MEMBER");
    send(ctx, side, channel, { account, currency, amount, deadline });
  },
});

export const payOut = operation({
  name: "channel.payOut",
  number: 2022,
  fields: { account: acct },
  who: "Any participant, in the channel",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Withdraw the free balances of a removed member to its main-chain account. Use it for money that reached the member after its removal, such as a released escrow.",
  codes: ["CHANNEL_ONLY", "NOT_A_MEMBER"],
  events: [transferSent],
  alwaysAllowed: true,
  run(ctx, { account }) {
    const { isRemoved } = memberOf(requireOpenLink(requireLink(ctx)), account);
    check(isRemoved, "WRONG_STATUS", { reason: "the member has not been removed" });
    check(withdrawAll(ctx, account) > 0, "WRONG_STATUS", { reason: "no balance can be withdrawn now" });
  },
});

const provenFields = { ...transferKeyFields, certificate: chainCertificate, proof: stateProof } as const;
const relayed = {
  who: "Any participant, on either chain",
  alwaysAllowed: true,
  objects: ({ channel }: TransferKey) => [channel],
} as const;

function requireRecipient(ctx: Context, side: Side, { account, currency }: Transfer): Id<"acct"> {
  const isMember =
    side.kind === "main"
      ? includesId(side.channel.accounts, account)
      : !memberOf(requireOpenLink(side.link), account).isRemoved;
  check(isMember, "NOT_A_MEMBER");
  requireBridged(side, currency);
  const holder = holderOf(side, account);
  check(!ctx.require(currencies, currency).paused, "CURRENCY_PAUSED");
  check(balanceOf(ctx, holder, currency).frozen === undefined, "FROZEN");
  return holder;
}

/**
 * H-19: records the first proof of a withdrawal, and returns true for a second one from a late enough block.
 * Until then the other members may be unable to claim a state that shows whose money was withdrawn.
 */
function confirmWithdrawal(ctx: Context, key: TransferKey, height: Height): boolean {
  // Both proofs need the same validator set, because an earlier quorum could have forged the first in advance.
  const { epoch } = ctx.require(channelAnchors, key.channel);
  const proofKey = { ...key, epoch };

  const firstHeight = ctx.get(provenWithdrawals, proofKey);
  if (firstHeight === undefined) {
    ctx.put(provenWithdrawals, proofKey, height);
    ctx.emit(withdrawalProven, { ...key, height });
    return false;
  }

  const needed = firstHeight + CLAIM_LAG_MAX;
  check(height >= needed, "CHANNEL_BLOCKS_NEEDED", { height: needed });
  ctx.remove(provenWithdrawals, proofKey);
  return true;
}

export const receive = operation({
  ...relayed,
  name: "channel.receive",
  number: 2023,
  fields: { ...provenFields, transfer: tuple({ ...transferFields, sentAt: Nanos.schema }) },
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Apply a deposit in the channel, or a withdrawal on the main chain, with a proof that the other chain sent it. A withdrawal needs two proofs from one validator set, at least four of the channel's blocks apart, and the first moves no money. A transfer applies once, and only until its deadline. The currency must not be paused, nor the recipient frozen.",
  codes: [
    ...PROOF_CODES,
    "NOT_A_MEMBER",
    "NOT_BRIDGED",
    "CURRENCY_PAUSED",
    "FROZEN",
    "POOL_EXCEEDED",
    "CHANNEL_BLOCKS_NEEDED",
  ],
  events: [transferReceived, withdrawalProven],
  run(ctx, { channel, seq, certificate, proof, transfer }) {
    const side = requireSide(ctx, channel);
    const key = { channel, seq };
    check(ctx.get(receivedTransfers, key) === undefined, "DUPLICATE");
    check(ctx.now <= transfer.deadline, "DEADLINE_PASSED");

    const source = new CertifiedState(ctx, channel, certificate);
    source.requireEntry(sentTransfers, key, { ...transfer, status: "PENDING" }, proof);
    const holder = requireRecipient(ctx, side, transfer);
    if (side.kind === "main" && !confirmWithdrawal(ctx, key, certificate.height)) return;

    const { account, currency, amount, deadline } = transfer;
    recordInflow(ctx, side, channel, transfer, amount);
    credit(ctx, holder, currency, amount);
    ctx.put(receivedTransfers, key, true);
    if (side.kind === "main") ctx.put(paidWithdrawals, key, { account, currency, amount, deadline });
    ctx.emit(transferReceived, { ...key, holder, currency, amount });
  },
});

function requirePending(ctx: Context, key: TransferKey): SentTransfer {
  const transfer = ctx.require(sentTransfers, key);
  check(transfer.status === "PENDING", "WRONG_STATUS", { expected: "PENDING" });
  return transfer;
}

/** Ends a pending transfer, and returns the fields of its event. */
export function endTransfer(
  ctx: Context,
  side: Side,
  key: TransferKey,
  status: Exclude<SentTransfer["status"], "PENDING">,
): TupleOf<typeof eventFields> {
  const transfer = ctx.require(sentTransfers, key);
  const outbox = must(ctx.get(channelOutboxes, key.channel), "the outbox of a pending transfer");
  ctx.put(sentTransfers, key, { ...transfer, status });
  ctx.put(channelOutboxes, key.channel, {
    ...outbox,
    pending: outbox.pending.filter((it) => it.seq !== key.seq),
  });
  const holder = holderOf(side, transfer.account);
  removeDependent(ctx, holder);
  return { ...key, holder, currency: transfer.currency, amount: transfer.amount };
}

export const acknowledge = operation({
  ...relayed,
  name: "channel.acknowledge",
  number: 2024,
  fields: provenFields,
  rights: { staff: [], session: "scoped", essential: true },
  description: "Mark a transfer as delivered, with a proof that the other chain has applied it.",
  codes: PROOF_CODES,
  events: [transferDelivered],
  run(ctx, { channel, seq, certificate, proof }) {
    const side = requireSide(ctx, channel);
    const key = { channel, seq };
    requirePending(ctx, key);
    new CertifiedState(ctx, channel, certificate).requireEntry(receivedTransfers, key, true, proof);
    ctx.emit(transferDelivered, endTransfer(ctx, side, key, "DELIVERED"));
  },
});

export const refund = operation({
  ...relayed,
  name: "channel.refund",
  number: 2025,
  fields: { ...provenFields, head: headProof },
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Return the money of a transfer that can no longer be applied. Prove, under one state root of the other chain, that it has not applied the transfer and that its time is past the deadline.",
  codes: [...PROOF_CODES, "STILL_WAITING", "POOL_EXCEEDED"],
  events: [transferRefunded],
  run(ctx, { channel, seq, certificate, proof, head }) {
    const side = requireSide(ctx, channel);
    const key = { channel, seq };
    const transfer = requirePending(ctx, key);
    const destination = new CertifiedState(ctx, channel, certificate);
    destination.requireEntry(receivedTransfers, key, undefined, proof);
    // H-10: absence under an earlier root proves nothing, because the transfer could still be applied after it.
    check(destination.requireTime(head) > transfer.deadline, "STILL_WAITING", { until: transfer.deadline });
    const fields = endTransfer(ctx, side, key, "REFUNDED");
    recordInflow(ctx, side, channel, transfer, transfer.amount);
    credit(ctx, fields.holder, transfer.currency, transfer.amount);
    ctx.emit(transferRefunded, fields);
  },
});
