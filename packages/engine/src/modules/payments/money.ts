/**
 * L-22: the only code that changes the amounts in balances and holds. All modules move money through these functions.
 *
 * A balance belongs to one account and one currency, and has a free and a held amount. A hold sets money aside for a
 * purpose, such as an order's escrow. That money stays in the held amount of the hold's payer until it is posted (paid
 * to someone), released (returned to the payer), moved to another hold or burnt. The hold's `owner` says what controls
 * it, and need not be the payer.
 *
 *   free --takeHold--> held --postHold--> the payee's free amount
 *   free <-releaseHold-+
 *
 * These must stay true:
 *
 * - Money is conserved: a currency's supply equals all free and held money, plus the pools. A pool is the money that is
 *   locked here for use in a channel, which is a separate private chain. `debit`, `credit`, `creditHold`, `burnHold`
 *   and `changeSupply` each break this equation, so the caller must restore it in the same handler. Nothing here checks
 *   that it does.
 * - An account's held amount equals the sum of its holds. The node stops if it finds less than it must draw.
 * - An empty hold is deleted, so a record that keeps a hold's id must expect the hold to be gone.
 * - An operation debits only the participant that it acts for, or an account that governance controls. A sender could
 *   otherwise measure another's balance from refusals. Any other payer must fund a hold in advance. A timer has no
 *   sender, and may debit any account.
 *
 * Debiting free money requires an unpaused currency, an unfrozen account and, in a session or delegation, a sufficient
 * spending limit. `payCommitment` skips the limit, because its amount has already counted. Pauses and freezes do not
 * affect credits or existing holds, so they never stop a payment from escrow.
 */

import { Amount, assert, equalBytes, type Id, type IdKind, type Nanos } from "@touchmark/core";
import { FatalError } from "../../execution/fault.ts";
import { chainSpace } from "../../execution/genesis.ts";
import type { Context } from "../../execution/module.ts";
import { refuse } from "../../execution/refusal.ts";
import type { RefusalCode } from "../../records/catalog.ts";
import { channelLink } from "../../records/channel-link.ts";
import { currencyCode } from "../../records/fields.ts";
import { participants } from "../../records/identity.ts";
import {
  ACCOUNT_CURRENCIES_MAX,
  accountCurrencies,
  type Balance,
  balances,
  currencies,
  type Hold,
  type HoldOwner,
  holds,
  supplies,
} from "../../records/payments.ts";
import { SINGLETON_KEY, type StateView } from "../../store/keyspace.ts";
import { requireNotClosed } from "../identity/guards.ts";

export const moneyFields = { currency: currencyCode, amount: Amount.schema } as const;

/** The refusal codes that an operation must declare if it debits free money. */
export const DEBIT_CODES: readonly RefusalCode[] = [
  "INSUFFICIENT_FUNDS",
  "FROZEN",
  "CURRENCY_PAUSED",
  "AMOUNT_ZERO",
];

/** DEBIT_CODES for an operation that never debits zero, for example because it skips an empty hold. */
export const HOLDING_CODES: readonly RefusalCode[] = DEBIT_CODES.filter((it) => it !== "AMOUNT_ZERO");

const EMPTY_BALANCE: Balance = { free: Amount.of(0), held: Amount.of(0), frozen: undefined };

/** The participant that holds the community fund. */
export function fundAccount(ctx: Context): Id<"acct"> {
  return ctx.require(chainSpace, SINGLETON_KEY).fund;
}

/** For a payment that can outlive its payee's account. If the account is closed, the fund receives it. */
export function payeeOrFund(ctx: Context, payee: Id<"acct">): Id<"acct"> {
  return ctx.require(participants, payee).status === "CLOSED" ? fundAccount(ctx) : payee;
}

export function balanceOf(state: StateView, account: Id<"acct">, currency: string): Balance {
  return balanceAt(state, { account, currency });
}

/** Pass the same key object to `get` and `put`: the state remembers its last lookup and can reuse it. */
interface BalanceKey {
  readonly account: Id<"acct">;
  readonly currency: string;
}

function balanceAt(state: StateView, key: BalanceKey): Balance {
  return state.get(balances, key) ?? EMPTY_BALANCE;
}

/** `before` must be the object returned by `balanceOf`, because it is compared by identity. */
export function putBalance(ctx: Context, key: BalanceKey, before: Balance, after: Balance): void {
  const { free, held, frozen } = after;
  ctx.put(balances, key, { free, held, frozen, revision: (before.revision ?? 0) + 1 });
  if (before !== EMPTY_BALANCE) return;
  const codes = ctx.get(accountCurrencies, key.account) ?? [];
  if (codes.length === ACCOUNT_CURRENCIES_MAX) refuse("OVERFLOW");
  ctx.put(accountCurrencies, key.account, [...codes, key.currency]);
}

/** Returns the new supply. The caller moves the same amount into or out of the balances. */
export function changeSupply(ctx: Context, currency: string, change: number): Amount {
  const { supply: before, revision = 0 } = ctx.require(supplies, currency);
  const supply =
    change < 0 ? subtractCovered(before, Amount.of(-change), "the supply") : addAmounts(before, change);
  ctx.put(supplies, currency, { supply, revision: revision + 1 });
  return supply;
}

/** Adds two amounts. Refuses with OVERFLOW rather than lose precision. */
export function addAmounts(a: number, b: number): Amount {
  const sum = a + b;
  return Amount.is(sum) ? sum : refuse("OVERFLOW");
}

/** Multiplies an amount by a count. Refuses with OVERFLOW rather than lose precision. */
export function multiplyAmount(unitAmount: Amount, count: number): Amount {
  const product = Number(BigInt(unitAmount) * BigInt(count));
  return Amount.is(product) ? product : refuse("OVERFLOW");
}

/** L-51: `total` includes `part` unless money has been created or lost, and the node must then stop. */
function subtractCovered(total: Amount, part: Amount, name: string): Amount {
  if (part > total) {
    throw new FatalError(`money invariant broken: ${name} is ${total}, but must include ${part}`);
  }
  return Amount.of(total - part);
}

/** Governance spends the fund's money (I-13), and pays out a channel's removed members (H-4). */
function isGoverned(ctx: Context, account: Id<"acct">): boolean {
  const members = ctx.get(channelLink, SINGLETON_KEY)?.members ?? [];
  return (
    equalBytes(account, fundAccount(ctx)) ||
    members.some((it) => it.isRemoved && equalBytes(it.participant, account))
  );
}

function requireDebitable(ctx: Context, key: BalanceKey, amount: Amount): Balance {
  const { account, currency } = key;
  const isOwn = ctx.via !== "timer" && equalBytes(ctx.acting, account);
  // L-94: a sender that can make such a debit fail can measure the balance with refused transactions.
  assert(
    isOwn || ctx.via === "timer" || isGoverned(ctx, account),
    "an operation must debit only its sender: have the payer fund a hold in advance",
  );

  if (ctx.require(currencies, currency).paused) refuse("CURRENCY_PAUSED");
  const balance = balanceAt(ctx, key);
  if (balance.frozen !== undefined) refuse("FROZEN");
  if (balance.free < amount) {
    // L-38: the sender reads the details. It may be a delegate.
    const isHolder = isOwn && ctx.delegate === undefined;
    refuse(
      "INSUFFICIENT_FUNDS",
      isHolder ? { free: balance.free, amount, currency } : { account, amount, currency },
    );
  }

  // L-8: spending limits apply only to the sender's own account. Other debits were authorised earlier.
  if (isOwn) ctx.spend(currency, amount);
  return balance;
}

/** Takes free money out of an account. The caller must credit or burn it in the same operation. */
export function debit(ctx: Context, account: Id<"acct">, currency: string, amount: Amount): void {
  if (amount === 0) refuse("AMOUNT_ZERO");
  const key = { account, currency };
  const balance = requireDebitable(ctx, key, amount);
  putBalance(ctx, key, balance, { ...balance, free: Amount.of(balance.free - amount) });
}

/** Adds free money to an existing participant's account. Does nothing if the amount is zero. */
export function credit(ctx: Context, account: Id<"acct">, currency: string, amount: Amount): void {
  if (amount === 0) return;
  const key = { account, currency };
  const balance = balanceAt(ctx, key);
  // I-12: an account closes without free money, so free money saves reading the participant. Held money proves
  // nothing, because ledger version 1 could withhold royalties in a closed account's name. If that version also
  // paid the account, it still accepts payments in that currency.
  if (balance.free === 0) requireNotClosed(ctx, account);
  putBalance(ctx, key, balance, { ...balance, free: addAmounts(balance.free, amount) });
}

interface Payment {
  readonly from: Id<"acct">;
  readonly to: Id<"acct">;
  readonly currency: string;
  readonly amount: Amount;
}

export function transfer(ctx: Context, { from, to, currency, amount }: Payment): void {
  debit(ctx, from, currency, amount);
  credit(ctx, to, currency, amount);
}

/**
 * PO-5: pays an amount that counted against the acting participant's limits when it committed to it. Returns
 * false, and changes nothing, if the amount cannot be debited.
 */
export function payCommitment(ctx: Context, to: Id<"acct">, currency: string, amount: Amount): boolean {
  const key = { account: ctx.acting, currency };
  const balance = balanceAt(ctx, key);
  const isBlocked = ctx.require(currencies, currency).paused || balance.frozen !== undefined;
  if (isBlocked || balance.free < amount) return false;
  putBalance(ctx, key, balance, { ...balance, free: Amount.of(balance.free - amount) });
  credit(ctx, to, currency, amount);
  return true;
}

function moveToHeld(ctx: Context, key: BalanceKey, amount: Amount): void {
  const balance = requireDebitable(ctx, key, amount);
  const free = Amount.of(balance.free - amount);
  putBalance(ctx, key, balance, { ...balance, free, held: addAmounts(balance.held, amount) });
}

export interface NewHold {
  readonly payer: Id<"acct">;
  readonly currency: string;
  readonly amount: Amount;
  readonly owner: HoldOwner;
  readonly until?: Nanos;
}

/** Moves free money into a new hold. To escrow money for a record, pass `owner: { kind: "object", id }`. */
export function takeHold(ctx: Context, { payer, currency, amount, owner, until }: NewHold): Id<"hold"> {
  if (amount === 0) refuse("AMOUNT_ZERO");
  moveToHeld(ctx, { account: payer, currency }, amount);
  const id = ctx.newId("hold");
  ctx.put(holds, id, { payer, currency, left: amount, owner, until });
  return id;
}

/** Holds the acting participant's money for the record `id`. An amount of zero needs no hold. */
export function holdFor(
  ctx: Context,
  id: Id<IdKind>,
  currency: string,
  amount: Amount,
): Id<"hold"> | undefined {
  if (amount === 0) return undefined;
  return takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id } });
}

/** Moves more of the payer's free money into an existing hold. */
export function addToHold(ctx: Context, id: Id<"hold">, amount: Amount): void {
  if (amount === 0) return;
  const hold = ctx.require(holds, id);
  moveToHeld(ctx, { account: hold.payer, currency: hold.currency }, amount);
  ctx.put(holds, id, { ...hold, left: addAmounts(hold.left, amount) });
}

/** Call before drawing an amount that the hold need not cover, such as one that a sender has chosen. */
export function requireHeld(ctx: Context, id: Id<"hold">, amount: Amount): void {
  const { left } = ctx.require(holds, id);
  if (amount > left) refuse("INSUFFICIENT_FUNDS", { left, amount });
}

/** Takes money out of a hold and deletes the hold once it is empty. Returns the hold as it was before. */
function drawHold(ctx: Context, id: Id<"hold">, amount: Amount): Hold {
  const hold = ctx.require(holds, id);
  assert(amount <= hold.left, "a hold must cover the amount that is drawn from it");
  const key = { account: hold.payer, currency: hold.currency };
  const balance = balanceAt(ctx, key);
  const held = subtractCovered(balance.held, amount, "the held balance");
  putBalance(ctx, key, balance, { ...balance, held });
  const left = Amount.of(hold.left - amount);
  if (left === 0) ctx.remove(holds, id);
  else ctx.put(holds, id, { ...hold, left });
  return hold;
}

/** Pays money from a hold into the payee's free balance. Does nothing if the amount is zero. */
export function postHold(ctx: Context, id: Id<"hold">, to: Id<"acct">, amount: Amount): void {
  if (amount === 0) return;
  const { payer, currency } = passOnHold(ctx, id, to, amount);
  if (!equalBytes(payer, to)) ctx.countOutflow(payer, currency, amount);
}

/** I-21: like `postHold`, for money that its payer gave up when it funded the hold. It counts against no limit. */
export function passOnHold(ctx: Context, id: Id<"hold">, to: Id<"acct">, amount: Amount): Hold {
  const hold = drawHold(ctx, id, amount);
  credit(ctx, to, hold.currency, amount);
  return hold;
}

/** Returns `amount`, by default all that remains, from a hold to the payer. Returns the amount released. */
export function releaseHold(ctx: Context, id: Id<"hold">, amount?: Amount): Amount {
  const released = amount ?? ctx.require(holds, id).left;
  if (released === 0) return released;
  const { payer, currency } = drawHold(ctx, id, released);
  const key = { account: payer, currency };
  const balance = balanceAt(ctx, key);
  putBalance(ctx, key, balance, { ...balance, free: addAmounts(balance.free, released) });
  return released;
}

/** Moves money from one hold into another, existing or new. Returns the id of the receiving hold. */
export function moveHold(
  ctx: Context,
  id: Id<"hold">,
  amount: Amount,
  into: Id<"hold"> | Pick<NewHold, "payer" | "owner">,
): Id<"hold"> {
  const { payer, currency } = drawHold(ctx, id, amount);
  // I-21: the new hold has other terms, such as a payee that a staff member chose.
  ctx.countOutflow(payer, currency, amount);
  return creditHold(ctx, currency, amount, into);
}

/** Like `credit`, but adds the money to a hold, existing or new. Returns the hold's id. */
export function creditHold(
  ctx: Context,
  currency: string,
  amount: Amount,
  into: Id<"hold"> | Pick<NewHold, "payer" | "owner">,
): Id<"hold"> {
  const isExisting = into instanceof Uint8Array;
  const to = isExisting ? into : ctx.newId("hold");
  const before = isExisting
    ? ctx.require(holds, into)
    : { ...into, currency, left: Amount.of(0), until: undefined };
  assert(
    before.currency === currency && amount > 0,
    "money moved between holds must be a positive amount in the same currency",
  );

  const key = { account: before.payer, currency };
  const balance = balanceAt(ctx, key);
  putBalance(ctx, key, balance, { ...balance, held: addAmounts(balance.held, amount) });
  ctx.put(holds, to, { ...before, left: addAmounts(before.left, amount) });
  return to;
}

/** Destroys the money in a hold that the issuer has paid out. The caller reduces the supply. */
export function burnHold(ctx: Context, id: Id<"hold">): Amount {
  const { left } = ctx.require(holds, id);
  drawHold(ctx, id, left);
  return left;
}
