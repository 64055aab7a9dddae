/** H-11, H-12, H-14: a channel closes by agreement, by timeout or on proof of a fork. */
import { addNanos, boolean, equalBytes, type Id, must, Nanos, optional } from "@touchmark/core";
import {
  acct,
  type ChannelAnchor,
  type Context,
  chainCertificate,
  channelAnchors,
  channelId,
  channelLink,
  check,
  currencies,
  currencyPaused,
  event,
  fromNow,
  includesId,
  operation,
  pauseCurrency,
  SINGLETON_KEY,
  stateProof,
  timer,
  withoutId,
} from "@touchmark/engine";
import { isUnanimous, requireLink, requireLive, requireMember } from "./guards.ts";
import { PAYOUT_EVENTS, startPayout } from "./payout.ts";
import { CertifiedState, PROOF_CODES, requireSignedBy } from "./proofs.ts";
import { type Channel, channelOutboxes, channels, closureReason } from "./records.ts";
import { endTransfer } from "./transfers.ts";

const closeVoted = event(
  "channel.closeVoted",
  2030,
  { channel: channelId, by: acct, approves: boolean },
  "public",
);
const closeRequested = event(
  "channel.closeRequested",
  2031,
  { channel: channelId, by: acct, closesAt: Nanos.schema },
  "public",
);
export const closeRequestCancelled = event(
  "channel.closeRequestCancelled",
  2032,
  { channel: channelId },
  "public",
);
const closed = event("channel.closed", 2033, { channel: channelId, reason: closureReason }, "public");
const CLOSING_EVENTS = [closed, ...PAYOUT_EVENTS] as const;

type Reason = NonNullable<Channel["closure"]>["reason"];

/** From here on, the main chain accepts the channel's certificates only for a claim (H-17). */
function closeChannel(ctx: Context, id: Id<"chan">, reason: Reason): void {
  const channel = ctx.require(channels, id);
  if (channel.closesAt !== undefined) ctx.cancelTimer(graceEnds, channel.closesAt, { channel: id });
  for (const { seq } of ctx.get(channelOutboxes, id)?.pending ?? []) {
    endTransfer(ctx, { kind: "main", channel }, { channel: id, seq }, "UNRESOLVED");
  }
  const agreeBy = fromNow(ctx, "payoutAgreementTerm");
  const closure = { reason, agreeBy, ruleBy: addNanos(agreeBy, ctx.parameter("rulingTerm")) };
  ctx.put(channels, id, { ...channel, closeVotes: [], closesAt: undefined, closure, status: "CLOSED" });
  ctx.emit(closed, { channel: id, reason });
  startPayout(ctx, id, closure.ruleBy);
}

export const close = operation({
  name: "channel.close",
  number: 2030,
  fields: { channel: channelId, approves: boolean },
  who: "A member of the channel, on the main chain",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Vote to close the channel, or withdraw your vote. The channel closes when every member has voted.",
  codes: ["MAIN_CHAIN_ONLY", "NOT_A_MEMBER"],
  events: [closeVoted, ...CLOSING_EVENTS],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { channel: id, approves }) {
    const channel = requireLive(ctx, id);
    requireMember(ctx, channel);
    check(includesId(channel.closeVotes, ctx.acting) !== approves, "DUPLICATE");
    const closeVotes = approves
      ? [...channel.closeVotes, ctx.acting]
      : withoutId(channel.closeVotes, ctx.acting);
    ctx.put(channels, id, { ...channel, closeVotes });
    ctx.emit(closeVoted, { channel: id, by: ctx.acting, approves });
    if (isUnanimous(ctx, id, channel, (it) => includesId(closeVotes, it))) closeChannel(ctx, id, "agreement");
  },
});

/** H-11: the last moment at which the channel counts as running, unless a later block is anchored. */
export function anchorExpiry({ anchorTimeout }: Channel, { time }: ChannelAnchor): Nanos {
  return addNanos(time, anchorTimeout);
}

export const graceEnds = timer({
  name: "channel.graceEnds",
  number: 2000,
  fields: { channel: channelId },
  description: "Close a channel that did not anchor a recent block during the grace period.",
  events: CLOSING_EVENTS,
  run(ctx, { channel }) {
    closeChannel(ctx, channel, "timeout");
  },
  postpone(ctx, { channel: id }, by) {
    const channel = ctx.require(channels, id);
    const closesAt = addNanos(must(channel.closesAt, "the end of a grace period"), by);
    ctx.put(channels, id, { ...channel, closesAt });
    return closesAt;
  },
});

export const requestClose = operation({
  name: "channel.requestClose",
  number: 2031,
  fields: { channel: channelId },
  who: "A current or former member of the channel, on the main chain",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Request the closure of a channel whose latest anchored block is older than its anchor timeout. It closes after the `channelGrace` parameter, unless a recent block is anchored first.",
  codes: ["MAIN_CHAIN_ONLY", "NOT_A_MEMBER", "STILL_WAITING"],
  events: [closeRequested],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { channel: id }) {
    const channel = requireLive(ctx, id);
    check(includesId(channel.accounts, ctx.acting), "NOT_A_MEMBER");
    check(channel.status === "OPEN", "WRONG_STATUS", { expected: "OPEN" });
    const until = anchorExpiry(channel, ctx.require(channelAnchors, id));
    check(ctx.now > until, "STILL_WAITING", { until });
    const closesAt = fromNow(ctx, "channelGrace");
    ctx.put(channels, id, { ...channel, closesAt, status: "CLOSING" });
    ctx.setTimer(graceEnds, closesAt, { channel: id });
    ctx.emit(closeRequested, { channel: id, by: ctx.acting, closesAt });
  },
});

/** Call after a block is anchored. A block that is itself older than the timeout cancels nothing. */
export function cancelCloseRequest(ctx: Context, id: Id<"chan">, channel: Channel): void {
  if (channel.closesAt === undefined || ctx.now > anchorExpiry(channel, ctx.require(channelAnchors, id))) {
    return;
  }
  ctx.cancelTimer(graceEnds, channel.closesAt, { channel: id });
  ctx.put(channels, id, { ...channel, closesAt: undefined, status: "OPEN" });
  ctx.emit(closeRequestCancelled, { channel: id });
}

export const reportFork = operation({
  name: "channel.reportFork",
  number: 2032,
  fields: { channel: channelId, certificate: chainCertificate, other: optional(chainCertificate) },
  who: "Any participant, on the main chain",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Close a channel at once with two certificates of its anchored validator set that give different results for one height. Omit `other` if the certificate conflicts with the anchored block.",
  codes: ["MAIN_CHAIN_ONLY", "CERTIFICATE_INVALID", "NO_FORK"],
  events: CLOSING_EVENTS,
  alwaysAllowed: true,
  objects: ({ channel }) => [channel],
  run(ctx, { channel: id, certificate, other }) {
    requireLive(ctx, id);
    const anchor = ctx.require(channelAnchors, id);
    const { height, stateRoot } = other ?? anchor;
    // The state root covers the block's hash (L-16), so different blocks have different roots.
    const conflicts =
      height > 0 && height === certificate.height && !equalBytes(stateRoot, certificate.stateRoot);
    check(conflicts, "NO_FORK");
    requireSignedBy(ctx, anchor, certificate);
    if (other !== undefined) requireSignedBy(ctx, anchor, other);
    closeChannel(ctx, id, "fork");
  },
});

const closureConfirmed = event("channel.closureConfirmed", 2034, { channel: channelId }, "public");

export const confirmClosure = operation({
  name: "channel.confirmClosure",
  number: 2033,
  fields: { record: channels.value, certificate: chainCertificate, proof: stateProof },
  who: "Any participant, in the channel",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Prove that the main chain has closed this channel. Its bridged currencies are paused, because the pool no longer backs them.",
  codes: ["CHANNEL_ONLY", ...PROOF_CODES],
  events: [closureConfirmed, currencyPaused],
  alwaysAllowed: true,
  run(ctx, { record, certificate, proof }) {
    const link = requireLink(ctx);
    check(!link.isClosed, "DUPLICATE");
    check(record.closure !== undefined, "WRONG_STATUS", { reason: "the channel is not closed" });
    new CertifiedState(ctx, link.id, certificate).requireEntry(channels, link.id, record, proof);
    ctx.put(channelLink, SINGLETON_KEY, { ...link, isClosed: true });
    for (const code of link.currencies) if (!ctx.require(currencies, code).paused) pauseCurrency(ctx, code);
    ctx.emit(closureConfirmed, { channel: link.id });
  },
});
