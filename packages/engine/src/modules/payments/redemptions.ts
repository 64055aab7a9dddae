/** A redemption is a hold that the issuer locks, pays out through its bank, and then burns or refunds. */

import {
  Amount,
  addNanos,
  boolean,
  digestSchema,
  type Id,
  idSchema,
  Nanos,
  optional,
  trailing,
} from "@touchmark/core";
import { fromNow, isSameId, requireActing } from "../../execution/checks.ts";
import { addToCounter } from "../../execution/counter.ts";
import { type Context, event, operation, timer } from "../../execution/module.ts";
import { check, refuse } from "../../execution/refusal.ts";
import { postponeUntil } from "../../execution/timers/outages.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import {
  currencies,
  currencyIssuer,
  freezes,
  holds,
  lockId,
  openRedemptions,
} from "../../records/payments.ts";
import { either, named } from "../../store/visibility.ts";
import { closeObject, ESSENTIAL_OBJECTS, openObject } from "../identity/guards.ts";
import { burnHold, changeSupply, DEBIT_CODES, moneyFields, releaseHold, takeHold } from "./money.ts";

/** BK-3: for each account and currency. */
const OPEN_REDEMPTIONS_MAX = 10;

const holdId = idSchema("hold");
const fields = { ...moneyFields, hold: holdId, holder: acct } as const;
const parties = either(named("holder"), currencyIssuer);

const requested = event("pay.redeeming", 524, { ...fields, until: Nanos.schema }, parties);
const locked = event("currency.locked", 2700, fields, parties);
const honoured = event("currency.honoured", 503, fields, parties);
export const redemptionRefunded = event("currency.refunded", 2701, fields, parties);
const expired = event("pay.redemptionExpired", 504, fields, parties);

function requireRedemption(ctx: Context, id: Id<"hold">) {
  const hold = ctx.require(holds, id);
  const { owner } = hold;
  return owner.kind === "redemption" ? { ...hold, owner } : refuse("HOLD_OWNED");
}

function returnMoney(
  ctx: Context,
  hold: Id<"hold">,
  outcome: typeof expired | typeof redemptionRefunded,
): void {
  const { payer, currency } = ctx.require(holds, hold);
  const amount = releaseHold(ctx, hold);
  closeObject(ctx, payer);
  addToCounter(ctx, openRedemptions, { account: payer, currency }, -1);
  ctx.emit(outcome, { currency, amount, hold, holder: payer });
}

export const redemptionExpires = timer({
  name: "pay.redemptionExpires",
  number: 501,
  fields: { hold: holdId },
  description: "Return the money of a redemption that was not locked in time.",
  events: [expired],
  run: (ctx, { hold }) => returnMoney(ctx, hold, expired),
  refund: (ctx, { hold }) => returnMoney(ctx, hold, expired),
  postpone: (ctx, { hold }, by) => postponeUntil(ctx, holds, hold, by),
});

export const redeem = operation({
  name: "pay.redeem",
  number: 524,
  fields: { currency: currencyCode, amount: Amount.schema, payout: digestSchema },
  who: "The account holder",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Ask the issuer to pay money out to a bank account. `payout` is a salted digest of the IBAN and its holder's name. The money is put on hold, and returned to you if the issuer does not lock it in time (the `redemptionTerm` parameter).",
  codes: [...DEBIT_CODES, "BRIDGED_CURRENCY", "WITHDRAWAL_TOO_SMALL", "TOO_MANY_WITHDRAWALS"],
  events: [requested],
  alwaysAllowed: true,
  // BK-3: money that has left the ledger cannot be frozen or traced, so a stolen session must not withdraw it.
  by: ["key"],
  run(ctx, { currency, amount, payout }) {
    const { issuer, bridged, minWithdrawal } = ctx.require(currencies, currency);
    check(bridged !== true, "BRIDGED_CURRENCY");
    const until = fromNow(ctx, "redemptionTerm");
    const holder = ctx.acting;
    openObject(ctx, holder, ESSENTIAL_OBJECTS);
    const owner = { kind: "redemption", issuer, payout } as const;
    const hold = takeHold(ctx, { payer: holder, currency, amount, owner, until });
    check(amount >= minWithdrawal, "WITHDRAWAL_TOO_SMALL", { min: minWithdrawal, currency });
    const open = addToCounter(ctx, openRedemptions, { account: holder, currency }, 1);
    check(open <= OPEN_REDEMPTIONS_MAX, "TOO_MANY_WITHDRAWALS", { max: OPEN_REDEMPTIONS_MAX });
    ctx.setTimer(redemptionExpires, until, { hold });
    ctx.emit(requested, { currency, amount, hold, holder, until });
  },
});

export const lock = operation({
  name: "currency.lock",
  number: 2700,
  fields: { hold: holdId, lock: lockId, atBank: trailing(boolean) },
  who: "The currency's issuer",
  rights: { staff: [], session: "bank", essential: true },
  description:
    "Lock a redemption before you instruct the bank to pay it. It then no longer expires. A redemption can be locked only once. `lock` is a random value that identifies this attempt. If the holder's balance is frozen, the lock is refused unless `atBank` states that the bank already has the payment.",
  codes: ["HOLD_OWNED", "REDEMPTION_LOCKED", "FROZEN"],
  events: [locked],
  alwaysAllowed: true,
  by: ["key", "session"],
  run(ctx, { hold: id, lock: chosen, atBank }) {
    const hold = requireRedemption(ctx, id);
    const { owner, until } = hold;
    requireActing(ctx, owner.issuer);
    if (until === undefined) return refuse("REDEMPTION_LOCKED");
    check(ctx.now <= until, "DEADLINE_PASSED");
    // BK-8: a recovery can lose the lock of a payment that has left, and a freeze cannot bring that money back.
    const isFrozen = ctx.get(freezes, { account: hold.payer, currency: hold.currency }) === true;
    check(!isFrozen || atBank === true, "FROZEN");
    // BK-4: the bank may pay at any later time, so a timer that returned the money could pay the holder twice.
    ctx.cancelTimer(redemptionExpires, until, { hold: id });
    ctx.put(holds, id, { ...hold, owner: { ...owner, lock: { id: chosen, at: ctx.now } }, until: undefined });
    ctx.emit(locked, { currency: hold.currency, amount: hold.left, hold: id, holder: hold.payer });
  },
});

export const honour = operation({
  name: "currency.honour",
  number: 503,
  fields: { hold: holdId },
  who: "The currency's issuer",
  rights: { staff: [], session: "bank", essential: true },
  description:
    "Confirm that the bank has paid a locked redemption. The held money is destroyed, reducing the supply.",
  codes: ["HOLD_OWNED", "REDEMPTION_NOT_LOCKED"],
  events: [honoured],
  alwaysAllowed: true,
  by: ["key", "session"],
  run(ctx, { hold }) {
    const { payer, currency, owner } = requireRedemption(ctx, hold);
    requireActing(ctx, owner.issuer);
    check(owner.lock !== undefined, "REDEMPTION_NOT_LOCKED");
    const amount = burnHold(ctx, hold);
    changeSupply(ctx, currency, -amount);
    closeObject(ctx, payer);
    addToCounter(ctx, openRedemptions, { account: payer, currency }, -1);
    ctx.emit(honoured, { currency, amount, hold, holder: payer });
  },
});

export const refund = operation({
  name: "currency.refund",
  number: 2701,
  fields: { hold: holdId, lock: optional(lockId) },
  who: "The currency's issuer",
  rights: { staff: [], session: "bank", essential: true },
  description:
    "Return a redemption's money to its holder, because you decline it or the bank has rejected the payment. If the redemption is locked, `lock` must be the value that locked it.",
  codes: ["HOLD_OWNED", "REDEMPTION_LOCKED", "REDEMPTION_NOT_LOCKED"],
  events: [redemptionRefunded],
  alwaysAllowed: true,
  by: ["key", "session"],
  run(ctx, { hold, lock: expected }) {
    const { owner, until } = requireRedemption(ctx, hold);
    requireActing(ctx, owner.issuer);
    // BK-5: an issuer that has read an old state cannot decline a redemption that is already at the bank.
    if (owner.lock === undefined) check(expected === undefined, "REDEMPTION_NOT_LOCKED");
    else check(isSameId(owner.lock.id, expected), "REDEMPTION_LOCKED");
    if (until !== undefined) ctx.cancelTimer(redemptionExpires, until, { hold });
    returnMoney(ctx, hold, redemptionRefunded);
  },
});

/** BK-6: executes `redemption.release`, which refunds a lock that its issuer has abandoned. */
export function releaseRedemption(ctx: Context, hold: Id<"hold">): void {
  const { at } = requireRedemption(ctx, hold).owner.lock ?? refuse("REDEMPTION_NOT_LOCKED");
  check(ctx.now > addNanos(at, ctx.parameter("redemptionTerm")), "LOCK_TOO_RECENT");
  returnMoney(ctx, hold, redemptionRefunded);
}
