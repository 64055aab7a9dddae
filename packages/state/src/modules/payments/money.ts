/**
 * L-22: how money moves. Every operation of every machine that touches money goes through these functions; no other
 * code writes balances and holds. So money is conserved by reading one page:
 *
 *   debit   free of an account falls    credit  free of an account rises
 *   take    free → held of the payer    post    held of the payer → free of the payee
 *   release held → free of the payer              move    held of the payer → held of another, for an object
 *
 * Guards that all debits of free money share: the currency is not paused, the account not frozen, the money there,
 * and, within a session or delegation, its limit. Credits and what is held already run on.
 */
import { Amount, assert, equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { RefusalCode } from "../../engine/codes.ts";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import type { StateView } from "../../store/keyspace.ts";
import { participants } from "../identity/records.ts";
import { type Balance, balances, currencies, type Hold, type HoldOwner, holds } from "./records.ts";

/** What a debit of free money can be refused with: `codes: [...DEBIT_CODES, …]`. */
export const DEBIT_CODES: readonly RefusalCode[] = [
  "INSUFFICIENT_FUNDS",
  "FROZEN",
  "CURRENCY_PAUSED",
  "AMOUNT_ZERO",
];

const EMPTY: Balance = { free: Amount.of(0), held: Amount.of(0), frozen: undefined };

export function balanceOf(state: StateView, account: Id<"acct">, currency: string): Balance {
  return balanceAt(state, { account, currency });
}

/** Whose money, and which. One object for a get and its put: the overlay then looks the leaf up once. */
interface Purse {
  readonly account: Id<"acct">;
  readonly currency: string;
}

function balanceAt(state: StateView, at: Purse): Balance {
  return state.get(balances, at) ?? EMPTY;
}

/**
 * From `before`, as `balanceOf` gave it, to `after`. No leaf where all is zero; a participant knows how many leaves it
 * has (I-12).
 */
export function putBalance(ctx: Context, at: Purse, before: Balance, after: Balance): void {
  const isEmpty = after.free === 0 && after.held === 0 && after.frozen === undefined;
  if (isEmpty) ctx.remove(balances, at);
  else ctx.put(balances, at, after);
  const change = Number(!isEmpty) - Number(before !== EMPTY);
  if (change === 0) return;
  const participant = ctx.need(participants, at.account);
  ctx.put(participants, at.account, { ...participant, balances: participant.balances + change });
}

/** a + b, or OVERFLOW: a sum past the largest amount would lose units. */
export function addAmounts(a: number, b: number): Amount {
  const sum = a + b;
  return Amount.is(sum) ? sum : refuse("OVERFLOW");
}

/** So much for each of so many, or OVERFLOW: the product may have more bits than a number holds. */
export function timesAmount(each: Amount, count: number): Amount {
  const product = Number(BigInt(each) * BigInt(count));
  return Amount.is(product) ? product : refuse("OVERFLOW");
}

function debitable(ctx: Context, at: Purse, amount: Amount): Balance {
  const { account, currency } = at;
  if (ctx.need(currencies, currency).paused) refuse("CURRENCY_PAUSED");
  const balance = balanceAt(ctx, at);
  if (balance.frozen !== undefined) refuse("FROZEN");
  if (balance.free < amount) refuse("INSUFFICIENT_FUNDS", { free: balance.free, amount });
  // L-8: what a timer or another party's operation moves was agreed to before.
  if (ctx.via !== "timer" && equalBytes(ctx.acting, account)) ctx.spend(currency, amount);
  return balance;
}

/** Takes free money out of an account; the caller puts it somewhere in the same operation. */
export function debit(ctx: Context, account: Id<"acct">, currency: string, amount: Amount): void {
  if (amount === 0) refuse("AMOUNT_ZERO");
  const at = { account, currency };
  const balance = debitable(ctx, at, amount);
  putBalance(ctx, at, balance, { ...balance, free: Amount.of(balance.free - amount) });
}

/** Puts free money into an account of an existing participant. Nothing happens for an amount of 0. */
export function credit(ctx: Context, account: Id<"acct">, currency: string, amount: Amount): void {
  if (amount === 0) return;
  const at = { account, currency };
  const balance = balanceAt(ctx, at);
  // I-12: whoever has closed has no balance.
  if (balance === EMPTY) check(ctx.need(participants, account).status !== "CLOSED", "CLOSED");
  putBalance(ctx, at, balance, { ...balance, free: addAmounts(balance.free, amount) });
}

/** Free money of one to another. */
export function transfer(
  ctx: Context,
  payment: {
    readonly from: Id<"acct">;
    readonly to: Id<"acct">;
    readonly currency: string;
    readonly amount: Amount;
  },
): void {
  debit(ctx, payment.from, payment.currency, payment.amount);
  credit(ctx, payment.to, payment.currency, payment.amount);
}

export interface NewHold {
  readonly payer: Id<"acct">;
  readonly currency: string;
  readonly amount: Amount;
  readonly owner: HoldOwner;
  readonly until?: Nanos;
}

/** Free → held. For a thing of another machine: `owner: { kind: "object", id }`; that machine keeps the id. */
export function takeHold(ctx: Context, { payer, currency, amount, owner, until }: NewHold): Id<"hold"> {
  if (amount === 0) refuse("AMOUNT_ZERO");
  const at = { account: payer, currency };
  const balance = debitable(ctx, at, amount);
  const free = Amount.of(balance.free - amount);
  putBalance(ctx, at, balance, { ...balance, free, held: addAmounts(balance.held, amount) });
  const id = ctx.newId("hold");
  ctx.put(holds, id, { payer, currency, left: amount, owner, until });
  return id;
}

/** More into a hold of an object. */
export function addToHold(ctx: Context, id: Id<"hold">, amount: Amount): void {
  if (amount === 0) return;
  const hold = ctx.need(holds, id);
  const at = { account: hold.payer, currency: hold.currency };
  const balance = debitable(ctx, at, amount);
  const free = Amount.of(balance.free - amount);
  const held = addAmounts(balance.held, amount);
  putBalance(ctx, at, balance, { ...balance, free, held });
  ctx.put(holds, id, { ...hold, left: addAmounts(hold.left, amount) });
}

/** Held → out: the hold has so much less, and is gone with its last unit. */
function drawHold(ctx: Context, id: Id<"hold">, amount: Amount): Hold {
  const hold = ctx.need(holds, id);
  if (amount > hold.left) refuse("INSUFFICIENT_FUNDS", { left: hold.left, amount });
  const at = { account: hold.payer, currency: hold.currency };
  const balance = balanceAt(ctx, at);
  const held = Amount.of(balance.held - amount);
  putBalance(ctx, at, balance, { ...balance, held });
  const left = Amount.of(hold.left - amount);
  if (left === 0) ctx.remove(holds, id);
  else ctx.put(holds, id, { ...hold, left });
  return hold;
}

/** Held of the payer → free of the payee. Nothing happens for an amount of 0. */
export function postHold(ctx: Context, id: Id<"hold">, to: Id<"acct">, amount: Amount): void {
  if (amount === 0) return;
  const { currency } = drawHold(ctx, id, amount);
  credit(ctx, to, currency, amount);
}

/** Held → free of the payer: all of it, or so much. Gives how much that was. */
export function releaseHold(ctx: Context, id: Id<"hold">, amount?: Amount): Amount {
  const back = amount ?? ctx.need(holds, id).left;
  if (back === 0) return back;
  const { payer, currency } = drawHold(ctx, id, back);
  const at = { account: payer, currency };
  const balance = balanceAt(ctx, at);
  putBalance(ctx, at, balance, { ...balance, free: addAmounts(balance.free, back) });
  return back;
}

/**
 * Held of one → held of another: it waits on, and nobody can spend it. Gives the hold that it went into: `into`, or a
 * new one of an object.
 */
export function moveHold(
  ctx: Context,
  id: Id<"hold">,
  amount: Amount,
  into: Id<"hold"> | Pick<NewHold, "payer" | "owner">,
): Id<"hold"> {
  const { currency } = drawHold(ctx, id, amount);
  const isThere = into instanceof Uint8Array;
  const to = isThere ? into : ctx.newId("hold");
  const before = isThere
    ? ctx.need(holds, into)
    : { ...into, currency, left: Amount.of(0), until: undefined };
  assert(before.currency === currency && amount > 0, "a hold has one currency, and never nothing");
  const at = { account: before.payer, currency };
  const balance = balanceAt(ctx, at);
  putBalance(ctx, at, balance, { ...balance, held: addAmounts(balance.held, amount) });
  ctx.put(holds, to, { ...before, left: addAmounts(before.left, amount) });
  return to;
}

/** Held → nothing: the issuer has paid it out. The caller lowers the supply. */
export function burnHold(ctx: Context, id: Id<"hold">): Amount {
  const { left } = ctx.need(holds, id);
  drawHold(ctx, id, left);
  return left;
}
