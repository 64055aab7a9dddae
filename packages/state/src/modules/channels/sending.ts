/** H-7: starts a transfer to the other chain. */
import { equalBytes, type Id, Nanos, type TupleOf } from "@touchmark/core";
import {
  acct,
  addDependent,
  balanceOf,
  type ChannelLink,
  type Context,
  changeSupply,
  check,
  debit,
  event,
  fromNow,
  moneyFields,
  refuse,
  requireWithin,
} from "@touchmark/engine";
import { requireLink, type Side } from "./guards.ts";
import { changePool } from "./pool.ts";
import {
  channelInflows,
  channelOutboxes,
  channelParties,
  channelPools,
  PENDING_TRANSFERS_MAX,
  sentTransfers,
  type transferFields,
  transferKeyFields,
} from "./records.ts";

export type Transfer = TupleOf<typeof transferFields>;

/** `holder` is the participant on this chain whose balance the transfer changes. */
export const eventFields = { ...transferKeyFields, holder: acct, ...moneyFields } as const;

export const transferSent = event(
  "channel.transferSent",
  2020,
  { ...eventFields, deadline: Nanos.schema },
  channelParties,
);

export function memberOf({ members }: ChannelLink, account: Id<"acct">): ChannelLink["members"][number] {
  return members.find((it) => equalBytes(it.account, account)) ?? refuse("NOT_A_MEMBER");
}

export function holderOf(side: Side, account: Id<"acct">): Id<"acct"> {
  return side.kind === "main" ? account : memberOf(side.link, account).participant;
}

export function requireBridged(side: Side, currency: string): void {
  const codes = side.kind === "main" ? side.channel.currencies.map((it) => it.code) : side.link.currencies;
  check(codes.includes(currency), "NOT_BRIDGED", { currency });
}

/** Records that money entered this chain's balances or, if `change` is negative, left them. */
export function recordInflow(
  ctx: Context,
  side: Side,
  channel: Id<"chan">,
  transfer: Transfer,
  change: number,
): void {
  const { account, currency } = transfer;
  if (side.kind === "main") {
    changePool(ctx, channelPools, { channel, currency }, account, -change);
    return;
  }
  changeSupply(ctx, currency, change);
  changePool(ctx, channelInflows, { channel, currency }, account, change);
}

export function send(ctx: Context, side: Side, channel: Id<"chan">, transfer: Transfer): void {
  const { account, currency, amount, deadline } = transfer;
  requireBridged(side, currency);
  check(deadline > ctx.now, "DEADLINE_PASSED");
  requireWithin(ctx, deadline, "transferTermMax");

  const { sent, pending } = ctx.get(channelOutboxes, channel) ?? { sent: 0, pending: [] };
  const own = pending.filter((it) => equalBytes(it.account, account));
  check(own.length < PENDING_TRANSFERS_MAX, "TOO_MANY_OPEN", { max: PENDING_TRANSFERS_MAX });

  const holder = holderOf(side, account);
  debit(ctx, holder, currency, amount);
  recordInflow(ctx, side, channel, transfer, -amount);
  // I-12: the account must stay open for a refund.
  addDependent(ctx, holder);

  const seq = sent + 1;
  ctx.put(sentTransfers, { channel, seq }, { ...transfer, sentAt: ctx.now, status: "PENDING" });
  ctx.put(channelOutboxes, channel, { sent: seq, pending: [...pending, { seq, account }] });
  ctx.emit(transferSent, { channel, seq, holder, currency, amount, deadline });
}

export function requireOpenLink(link: ChannelLink): ChannelLink {
  check(!link.isClosed, "WRONG_STATUS", { reason: "the channel is closed" });
  return link;
}

/** H-4: withdraws a removed member's free balances, except those that cannot move now. Returns how many. */
export function withdrawAll(ctx: Context, account: Id<"acct">): number {
  const link = requireLink(ctx);
  const { participant } = memberOf(link, account);
  const deadline = fromNow(ctx, "transferTermMax");
  const sent = link.currencies.filter((currency) => {
    const amount = balanceOf(ctx, participant, currency).free;
    const run = () =>
      send(ctx, { kind: "channel", link: requireOpenLink(link) }, link.id, {
        account,
        currency,
        amount,
        deadline,
      });
    return ctx.attempt(run, "apply") === undefined;
  });
  return sent.length;
}
