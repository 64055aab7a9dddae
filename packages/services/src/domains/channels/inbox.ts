/** Inbox rules for channels. */
import { nextChannelStep } from "@touchmark/api/channels";
import { encode, equalBytes, type Id } from "@touchmark/core";
import {
  acceptsClaims,
  anchorExpiry,
  type Channel,
  channelAnchors,
  channelLink,
  channelOutboxes,
  channelPayouts,
  channelPools,
  channels,
  payoutProposals,
  SINGLETON_KEY,
  sentTransfers,
} from "@touchmark/state";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { accountSource, type InboxSource, recordSource } from "../../indexer/inbox-source.ts";

/** For a channel's record on the main chain, from the request for its closure on. */
function* closureEntries(ctx: InboxContext, channel: Channel, id: Id<"chan">): Iterable<InboxEntry> {
  const { members, closure, arbiter } = channel;
  const step = nextChannelStep(channel, ctx.now);
  if (step === undefined) return;

  const { by, action, until, otherwise } = step;
  const isMember = isMe(ctx, ...members.map((it) => it.account));
  if (isMember && action === "anchor") yield entry("channel.anchor", until, otherwise);
  if (closure === undefined) return;

  if (isMember && !agreesWithAll(ctx, channel, id)) yield entry("channel.settle", until, otherwise);
  if (isMember && acceptsClaims(channel) && needsClaim(ctx, channel, id)) {
    yield entry("channel.claim", closure.ruleBy, "You may be paid less than your balance.");
  }
  if (by === "arbiter" && isMe(ctx, arbiter) && !isMe(ctx, ...channel.accounts)) {
    yield entry("channel.rule", until, otherwise);
  }
}

/** For the channel's own chain. */
function* withdrawalEntries(ctx: InboxContext): Iterable<InboxEntry> {
  const link = ctx.get(channelLink, SINGLETON_KEY);
  const me = link?.members.find((it) => isMe(ctx, it.participant));
  if (link === undefined || me === undefined) return;

  for (const it of overdueEntries(ctx, link.id, me.account)) yield about("chan", link.id, it);
}

/** For a channel's record on the main chain, until it closes. These entries have no deadline. */
function* runningEntries(ctx: InboxContext, channel: Channel, id: Id<"chan">): Iterable<InboxEntry> {
  const { status, members, closure, closeVotes } = channel;
  if (closure !== undefined) return;

  if (isMe(ctx, ...members.map((it) => it.account))) {
    if (status === "OPEN" && ctx.now > anchorExpiry(channel, ctx.require(channelAnchors, id))) {
      yield entry("channel.anchor", undefined, "A member can request the channel's closure.");
    }
    if (closeVotes.length > 0 && !isMe(ctx, ...closeVotes)) {
      yield entry("channel.close", undefined, "The channel stays open.");
    }
  }

  yield* overdueEntries(ctx, id, ctx.acting);
}

function* overdueEntries(ctx: InboxContext, channel: Id<"chan">, account: Id<"acct">): Iterable<InboxEntry> {
  const own =
    ctx.get(channelOutboxes, channel)?.pending.filter((it) => equalBytes(it.account, account)) ?? [];
  if (own.some(({ seq }) => ctx.now > ctx.require(sentTransfers, { channel, seq }).deadline)) {
    yield entry("channel.refund", undefined, "Money that has not arrived is not refunded.");
  }
}

/** H-17: each member should claim, because another's claim may be of an earlier state that suits it. */
function needsClaim(ctx: InboxContext, { currencies }: Channel, channel: Id<"chan">): boolean {
  return currencies.some(({ code }) => {
    const { amount = 0, claim } = ctx.get(channelPools, { channel, currency: code }) ?? {};
    return amount > 0 && !isMe(ctx, ...(claim?.by ?? []));
  });
}

/** Whether the participant has proposed a division, and no other member has proposed a different one. */
function agreesWithAll(ctx: InboxContext, { members }: Channel, channel: Id<"chan">): boolean {
  const own = ctx.get(payoutProposals, { channel, account: ctx.acting });
  if (own === undefined) return false;
  const encoded = encode(channelPayouts, own);
  return members.every(({ account }) => {
    const other = ctx.get(payoutProposals, { channel, account });
    return other === undefined || equalBytes(encode(channelPayouts, other), encoded);
  });
}

function accountsOf({ members, accounts }: Channel): readonly Id<"acct">[] {
  return [...members.map((it) => it.account), ...accounts];
}

export const CHANNEL_INBOX: readonly InboxSource[] = [
  recordSource("chan", channels, {
    name: "channelClosure",
    parties: {
      ownSigned: (it) => (it.status === "CLOSING" || it.status === "CLOSED" ? accountsOf(it) : []),
      disputes: ({ status, arbiter }) => (status === "CLOSED" ? [arbiter] : []),
    },
    deadline: ({ closure, closesAt }) => closure?.agreeBy ?? closesAt,
    entries: closureEntries,
  }),
  recordSource("chan", channels, {
    name: "channel",
    parties: { ownSigned: (it) => (it.status === "OPEN" || it.status === "CLOSING" ? accountsOf(it) : []) },
    entries: runningEntries,
  }),
  accountSource("ownSigned", "chan", ({ ctx }) => withdrawalEntries(ctx)),
];
