/** Payments between participants: transfers, holds that are paid out later, and freezes by the issuer. */

import { Amount, digestSchema, equalBytes, type Id, idSchema, Nanos } from "@touchmark/core";
import { requireWithin } from "../../execution/checks.ts";
import { type Context, event, operation, timer } from "../../execution/module.ts";
import { check, refuse } from "../../execution/refusal.ts";
import { postponeUntil } from "../../execution/timers/outages.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct, participants } from "../../records/identity.ts";
import {
  type Balance,
  currencyIssuer,
  freezes,
  type Hold,
  type HoldOwner,
  holds,
} from "../../records/payments.ts";
import { approvalRequestFields } from "../../records/staff.ts";
import { either, named } from "../../store/visibility.ts";
import {
  addDependent,
  closeObject,
  openObject,
  removeDependent,
  requireNotClosed,
} from "../identity/guards.ts";
import { requireIssuer } from "./currency.ts";
import * as money from "./money.ts";
import { moneyFields } from "./money.ts";

export const transferred = event(
  "pay.transferred",
  520,
  { ...moneyFields, from: acct, to: acct },
  named("from", "to"),
);
const holdCreated = event(
  "pay.held",
  521,
  { ...moneyFields, hold: idSchema("hold"), payer: acct, payee: acct, until: Nanos.schema },
  named("payer", "payee"),
);
export const holdPosted = event(
  "pay.posted",
  522,
  { ...moneyFields, hold: idSchema("hold"), payer: acct, payee: acct },
  named("payer", "payee"),
);
export const holdReleased = event(
  "pay.released",
  523,
  { ...moneyFields, hold: idSchema("hold"), payer: acct },
  named("payer"),
);
const accountFrozen = event(
  "pay.frozen",
  525,
  { currency: currencyCode, account: acct, order: digestSchema },
  either(named("account"), currencyIssuer),
);
const accountUnfrozen = event(
  "pay.unfrozen",
  526,
  { currency: currencyCode, account: acct },
  either(named("account"), currencyIssuer),
);

export const transfer = operation({
  name: "pay.transfer",
  number: 520,
  fields: { to: acct, currency: currencyCode, amount: Amount.schema },
  who: "The account holder",
  rights: { staff: ["finance", "integration"], session: "daily", essential: "basic" },
  staffCost: { counted: "The amount" },
  description:
    "Transfer money to another participant. You need enough money that is not on hold, your account must not be frozen and the currency must not be paused.",
  codes: [...money.DEBIT_CODES, "SAME_PARTY"],
  events: [transferred],
  run(ctx, { to, currency, amount }) {
    const from = ctx.acting;
    if (equalBytes(from, to)) refuse("SAME_PARTY");
    money.transfer(ctx, { from, to, currency, amount });
    ctx.emit(transferred, { currency, amount, from, to });
  },
});

export const holdExpires = timer({
  name: "pay.holdExpires",
  number: 500,
  fields: { hold: idSchema("hold") },
  description: "Return the money left in a hold to the payer.",
  events: [holdReleased],
  run(ctx, { hold: id }) {
    refundHold(ctx, id, ctx.require(holds, id));
  },
  postpone: (ctx, { hold: id }, by) => postponeUntil(ctx, holds, id, by),
  refund: (ctx, { hold: id }) => refundHold(ctx, id, ctx.require(holds, id)),
});

function refundHold(ctx: Context, id: Id<"hold">, { payer, currency, owner }: Hold): void {
  const amount = money.releaseHold(ctx, id);
  closeObject(ctx, payer);
  if (owner.kind === "parties") removeDependent(ctx, owner.payee);
  ctx.emit(holdReleased, { currency, amount, hold: id, payer });
}

export const cap = operation({
  name: "pay.cap",
  number: 3340,
  fields: { cost: approvalRequestFields.cost },
  who: "An integration server, acting for its company",
  // Essential, because a server adds it to any transaction.
  rights: { staff: ["integration"], session: "scoped", essential: true },
  staffCost: { none: "It only restricts its own transaction" },
  isUnlogged: true,
  description:
    "Refuse this transaction if it costs the company more than `cost`, or anything at all without `cost`.",
  events: [],
  run: (ctx, { cost }) => ctx.capCost(cost),
});

export const hold = operation({
  name: "pay.hold",
  number: 521,
  fields: { currency: currencyCode, amount: Amount.schema, releaser: acct, payee: acct, until: Nanos.schema },
  who: "The payer",
  rights: { staff: ["finance", "integration"], session: "scoped", essential: false },
  staffCost: { counted: "The amount" },
  description:
    "Set money aside for a payee, to be paid out by the participant named in `releaser`. Whatever is left returns to you at `until`, which must be within the `holdMax` parameter from now.",
  codes: [...money.DEBIT_CODES, "SAME_PARTY"],
  events: [holdCreated],
  run(ctx, { currency, amount, releaser, payee, until }) {
    const payer = ctx.acting;
    check(!equalBytes(payer, payee), "SAME_PARTY");
    ctx.require(participants, releaser);
    addDependent(ctx, payee);
    requireWithin(ctx, until, "holdMax");
    openObject(ctx, payer);
    const owner = { kind: "parties", releaser, payee } as const;
    const id = money.takeHold(ctx, { payer, currency, amount, owner, until });
    ctx.setTimer(holdExpires, until, { hold: id });
    ctx.emit(holdCreated, { currency, amount, hold: id, payer, payee, until });
  },
});

interface PaymentHold extends Hold {
  readonly owner: Extract<HoldOwner, { kind: "parties" }>;
  readonly until: Nanos;
}

/** Returns a hold created by `pay.hold`. Refuses other holds with HOLD_OWNED. */
function requirePaymentHold(ctx: Context, id: Id<"hold">): PaymentHold {
  const record = ctx.require(holds, id);
  const { owner, until } = record;
  if (owner.kind !== "parties" || until === undefined) return refuse("HOLD_OWNED");
  return { ...record, owner, until };
}

export const post = operation({
  name: "pay.post",
  number: 522,
  fields: { hold: idSchema("hold"), amount: Amount.schema },
  who: "The participant that the hold names as `releaser`",
  rights: { staff: ["finance", "integration"], session: "scoped", essential: true },
  staffCost: { counted: "The amount, if the company is the payer" },
  description: "Pay all or part of a hold to its payee before the hold expires.",
  codes: ["HOLD_OWNED", "NOT_RELEASER", "AMOUNT_ZERO", "INSUFFICIENT_FUNDS"],
  events: [holdPosted],
  alwaysAllowed: true,
  objects: (fields) => [fields.hold],
  run(ctx, { hold: id, amount }) {
    const { owner, until, currency, left, payer } = requirePaymentHold(ctx, id);
    check(equalBytes(owner.releaser, ctx.acting), "NOT_RELEASER");
    check(ctx.now <= until, "DEADLINE_PASSED");
    check(amount > 0, "AMOUNT_ZERO");
    money.requireHeld(ctx, id, amount);
    money.postHold(ctx, id, owner.payee, amount);
    if (amount === left) {
      closeObject(ctx, payer);
      removeDependent(ctx, owner.payee);
      ctx.cancelTimer(holdExpires, until, { hold: id });
    }
    ctx.emit(holdPosted, { currency, amount, hold: id, payer, payee: owner.payee });
  },
});

export const voidHold = operation({
  name: "pay.void",
  number: 523,
  fields: { hold: idSchema("hold") },
  who: "The payee, a releaser other than the payer, or the payer after expiry",
  rights: { staff: [], withApproval: ["finance", "integration"], session: "scoped", essential: true },
  staffCost: { counted: "The rest of the hold, if the company is its payee and it has not expired" },
  description: "Return the money left in a hold to the payer.",
  codes: ["HOLD_OWNED", "NOT_RELEASER", "HOLD_NOT_DUE"],
  events: [holdReleased],
  alwaysAllowed: true,
  objects: (fields) => [fields.hold],
  run(ctx, { hold: id }) {
    const record = requirePaymentHold(ctx, id);
    const { owner, until, payer } = record;
    // Even a payer that is the releaser must wait for expiry, because the payee may already have delivered.
    if (equalBytes(payer, ctx.acting)) {
      // The expiry timer can run late (L-11), so an expired hold may still exist.
      check(ctx.now > until, "HOLD_NOT_DUE");
    } else {
      const mayVoid = equalBytes(owner.releaser, ctx.acting) || equalBytes(owner.payee, ctx.acting);
      check(mayVoid, "NOT_RELEASER");
    }

    // I-21: the payee gives up the money, unless the hold can no longer be paid.
    if (ctx.now <= until) ctx.countOutflow(owner.payee, record.currency, record.left);

    ctx.cancelTimer(holdExpires, until, { hold: id });
    refundHold(ctx, id, record);
  },
});

function requireFreezableBalance(ctx: Context, code: string, account: Id<"acct">): Balance {
  requireIssuer(ctx, code);
  requireNotClosed(ctx, account);
  return money.balanceOf(ctx, account, code);
}

export const freeze = operation({
  name: "pay.freeze",
  number: 525,
  fields: { currency: currencyCode, account: acct, order: digestSchema },
  who: "The currency's issuer",
  rights: { staff: [], session: "never", essential: true },
  description:
    "Freeze an account in your currency, citing the digest of a legal order. The account can no longer be debited, and its redemptions cannot be locked. Credits and other holds are unaffected.",
  codes: ["FROZEN"],
  events: [accountFrozen],
  by: ["key"],
  run(ctx, { currency, account, order }) {
    const balance = requireFreezableBalance(ctx, currency, account);
    check(balance.frozen === undefined, "FROZEN");
    money.putBalance(ctx, { account, currency }, balance, { ...balance, frozen: order });
    ctx.put(freezes, { account, currency }, true);
    ctx.emit(accountFrozen, { currency, account, order });
  },
});

export const unfreeze = operation({
  name: "pay.unfreeze",
  number: 526,
  fields: { currency: currencyCode, account: acct },
  who: "The currency's issuer",
  rights: { staff: [], session: "never", essential: false },
  description: "Unfreeze a frozen account in your currency.",
  codes: ["NOT_FROZEN"],
  events: [accountUnfrozen],
  by: ["key"],
  run(ctx, { currency, account }) {
    const balance = requireFreezableBalance(ctx, currency, account);
    check(balance.frozen !== undefined, "NOT_FROZEN");
    money.putBalance(ctx, { account, currency }, balance, { ...balance, frozen: undefined });
    ctx.remove(freezes, { account, currency });
    ctx.emit(accountUnfrozen, { currency, account });
  },
});
