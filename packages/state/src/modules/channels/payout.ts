/** H-13: the pool of a closed channel is divided by agreement, by the arbiter, or by default. */
import {
  addNanos,
  bytesToKey,
  compareBytes,
  encode,
  equalBytes,
  type Id,
  must,
  type Nanos,
} from "@touchmark/core";
import {
  acct,
  type Context,
  channelId,
  check,
  choice,
  credit,
  event,
  includesId,
  moneyFields,
  operation,
  payeeOrFund,
  refuse,
  removeDependent,
  split,
  timer,
} from "@touchmark/engine";
import {
  type Dispute,
  deadlineExtended,
  extendDispute,
  requireArbiter,
} from "../../shared/arbitration/disputes.ts";
import { isUnanimous, requireChannel, requireMember } from "./guards.ts";
import { poolOf } from "./pool.ts";
import {
  type Channel,
  type ChannelPayouts,
  type ChannelPool,
  channelParties,
  channelPayouts,
  channelPools,
  channels,
  payoutProposals,
} from "./records.ts";
import { memberAccounts } from "./registration.ts";

const BASES = ["empty", "agreement", "ruling", "default"] as const;
const payoutProposed = event(
  "channel.payoutProposed",
  2040,
  { channel: channelId, by: acct },
  channelParties,
);
const paidOut = event(
  "channel.paidOut",
  2041,
  { channel: channelId, to: acct, ...moneyFields },
  channelParties,
);
const settled = event("channel.settled", 2042, { channel: channelId, basis: choice(BASES) }, "public");
export const PAYOUT_EVENTS = [paidOut, settled] as const;

/** Divides the amount in proportion to the net amounts. A negative one counts as zero. */
export function payoutsByDeposits(currency: string, { amount, deposits }: ChannelPool): ChannelPayouts {
  if (amount === 0) return [];
  const shares = deposits
    .filter((it) => it.net > 0)
    .sort((a, b) => compareBytes(a.account, b.account))
    .map(({ account, net }) => ({ name: account, weight: net }));
  return split(amount, shares)
    .filter((it) => it.amount > 0)
    .map((it) => ({ account: it.name, currency, amount: it.amount }));
}

function defaultPayouts(ctx: Context, channel: Id<"chan">): ChannelPayouts {
  const { currencies } = ctx.require(channels, channel);
  return currencies.flatMap(({ code }) => {
    const { amount, deposits, claim } = poolOf(ctx, { channel, currency: code });
    // No member is owed anything if other participants of the channel hold all the money.
    return payoutsByDeposits(code, { amount, deposits: claim?.owed.length ? claim.owed : deposits });
  });
}

function payPool(ctx: Context, id: Id<"chan">, payouts: ChannelPayouts, basis: (typeof BASES)[number]): void {
  const channel = ctx.require(channels, id);
  for (const { account, currency, amount } of payouts) {
    const to = payeeOrFund(ctx, account);
    credit(ctx, to, currency, amount);
    ctx.emit(paidOut, { channel: id, to, currency, amount });
  }
  for (const { code } of channel.currencies) ctx.remove(channelPools, { channel: id, currency: code });
  for (const account of memberAccounts(channel)) {
    ctx.remove(payoutProposals, { channel: id, account });
    removeDependent(ctx, account);
  }
  if (channel.closure !== undefined) ctx.cancelTimer(payoutDue, channel.closure.ruleBy, { channel: id });
  ctx.put(channels, id, { ...channel, status: "SETTLED" });
  ctx.emit(settled, { channel: id, basis });
}

function disputeOf(ctx: Context, id: Id<"chan">): Dispute {
  const channel = ctx.require(channels, id);
  const appoint = (arbiter: Id<"acct">) => ctx.put(channels, id, { ...channel, arbiter });
  return { case: { kind: "channel", id }, sides: channel.accounts, arbiter: channel.arbiter, appoint };
}

export const payoutDue = timer({
  name: "channel.payoutDue",
  number: 2001,
  fields: { channel: channelId },
  description:
    "Pay out a closed channel's pool by the proven balances, or else by net deposits, because nobody has divided it.",
  events: [...PAYOUT_EVENTS, deadlineExtended],
  run(ctx, { channel }): void {
    if (extendDispute(ctx, payoutDue, { channel }, disputeOf(ctx, channel))) return;
    payPool(ctx, channel, defaultPayouts(ctx, channel), "default");
  },
  postpone(ctx, { channel: id }, by) {
    const channel = ctx.require(channels, id);
    const { reason, agreeBy, ruleBy } = must(
      channel.closure,
      "the closure of a channel that awaits its payout",
    );
    const closure = { reason, agreeBy: addNanos(agreeBy, by), ruleBy: addNanos(ruleBy, by) };
    ctx.put(channels, id, { ...channel, closure });
    return closure.ruleBy;
  },
  refund: (ctx, { channel }) => payPool(ctx, channel, defaultPayouts(ctx, channel), "default"),
});

export function startPayout(ctx: Context, channel: Id<"chan">, ruleBy: Nanos): void {
  if (defaultPayouts(ctx, channel).length === 0) payPool(ctx, channel, [], "empty");
  else ctx.setTimer(payoutDue, ruleBy, { channel });
}

export function requireUnpaid(ctx: Context, { status, closure }: Channel): NonNullable<Channel["closure"]> {
  if (status !== "CLOSED" || closure === undefined) return refuse("WRONG_STATUS", { expected: "CLOSED" });
  check(ctx.now <= closure.ruleBy, "DEADLINE_PASSED");
  return closure;
}

/** Returns the payouts sorted, so that members can agree without listing them in the same order. */
function requireDivision(
  ctx: Context,
  id: Id<"chan">,
  channel: Channel,
  payouts: ChannelPayouts,
): ChannelPayouts {
  const requirePayouts = (condition: boolean, reason: string) =>
    check(condition, "PAYOUTS_INVALID", { reason });

  const sorted = channel.currencies.flatMap(({ code }) => {
    const inCurrency = payouts
      .filter((it) => it.currency === code)
      .sort((a, b) => compareBytes(a.account, b.account));
    const total = inCurrency.reduce((sum, it) => sum + BigInt(it.amount), 0n);
    const { amount } = poolOf(ctx, { channel: id, currency: code });
    requirePayouts(total === BigInt(amount), `the ${code} amounts must add up to the pool`);

    const payees = new Set(inCurrency.map((it) => bytesToKey(it.account)));
    requirePayouts(payees.size === inCurrency.length, "an account is listed twice for one currency");
    return inCurrency;
  });
  requirePayouts(sorted.length === payouts.length, "a currency is not one of the channel's");

  const accounts = new Set(channel.accounts.map(bytesToKey));
  for (const { account, amount } of sorted) {
    requirePayouts(accounts.has(bytesToKey(account)), "a payee has never been a member");
    requirePayouts(amount > 0, "an amount is zero");
  }
  return sorted;
}

const payoutFields = { channel: channelId, payouts: channelPayouts } as const;

export const settle = operation({
  name: "channel.settle",
  number: 2040,
  fields: payoutFields,
  who: "A member of the closed channel, on the main chain",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Agree to a division of the whole pool among current and former members, replacing your earlier proposal. The pool is paid out when every member agrees to the same division.",
  codes: ["MAIN_CHAIN_ONLY", "NOT_A_MEMBER", "PAYOUTS_INVALID"],
  events: [payoutProposed, ...PAYOUT_EVENTS],
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { channel: id, payouts }) {
    const channel = requireChannel(ctx, id);
    requireMember(ctx, channel);
    requireUnpaid(ctx, channel);
    const division = requireDivision(ctx, id, channel, payouts);
    ctx.put(payoutProposals, { channel: id, account: ctx.acting }, division);
    ctx.emit(payoutProposed, { channel: id, by: ctx.acting });
    const encoded = encode(channelPayouts, division);
    const agrees = (account: Id<"acct">) => {
      const proposal = ctx.get(payoutProposals, { channel: id, account });
      return proposal !== undefined && equalBytes(encode(channelPayouts, proposal), encoded);
    };
    if (isUnanimous(ctx, id, channel, agrees)) payPool(ctx, id, division, "agreement");
  },
});

export const rule = operation({
  name: "channel.rule",
  number: 2041,
  fields: payoutFields,
  who: "The channel's arbiter, on the main chain",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Divide the whole pool of a closed channel among its current and former members. You can rule after the members' time to agree (the `payoutAgreementTerm` parameter), for the period in `rulingTerm`.",
  codes: ["MAIN_CHAIN_ONLY", "PAYOUTS_INVALID", "STILL_WAITING"],
  events: PAYOUT_EVENTS,
  alwaysAllowed: true,
  by: ["key"],
  run(ctx, { channel: id, payouts }) {
    const channel = requireChannel(ctx, id);
    requireArbiter(ctx, channel.arbiter);
    // An arbiter that joined the channel later would rule on its own share.
    check(!includesId(channel.accounts, ctx.acting), "NOT_INDEPENDENT");
    const { agreeBy } = requireUnpaid(ctx, channel);
    check(ctx.now > agreeBy, "STILL_WAITING", { until: agreeBy });
    payPool(ctx, id, requireDivision(ctx, id, channel, payouts), "ruling");
  },
});
