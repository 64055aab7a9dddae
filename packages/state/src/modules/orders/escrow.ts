/** An order's three holds: what the buyer pays (E), its part of an arbiter's fee, and the maker's bond. */
import { Amount, type Id, must } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { moveHold, postHold, releaseHold, takeHold } from "../payments/money.ts";
import { holds } from "../payments/records.ts";
import { paid } from "./events.ts";
import { changeOrder } from "./lifecycle.ts";
import { type Order, orders } from "./records.ts";

interface NewMoney {
  readonly payer: Id<"acct">;
  readonly currency: string;
  readonly amount: Amount;
  /** A hold that has it already, of the same payer; else it comes from free money. */
  readonly from: Id<"hold"> | undefined;
}

/** Money held for the order; no hold where it is nothing. */
export function holdFor(
  ctx: Context,
  id: Id<"ordr">,
  { payer, currency, amount, from }: NewMoney,
): Id<"hold"> | undefined {
  if (amount === 0) return undefined;
  const owner = { kind: "object", id } as const;
  return from === undefined
    ? takeHold(ctx, { payer, currency, amount, owner })
    : moveHold(ctx, from, amount, { payer, owner });
}

/** What is left in a hold; nothing in none. */
export function leftIn(ctx: Context, hold: Id<"hold"> | undefined): Amount {
  return (hold === undefined ? undefined : ctx.get(holds, hold)?.left) ?? Amount.of(0);
}

/** So much of it to somebody. Nothing happens for an amount of 0. */
export function post(ctx: Context, hold: Id<"hold"> | undefined, to: Id<"acct">, amount: Amount): void {
  if (amount > 0) postHold(ctx, must(hold, "a hold where there is money"), to, amount);
}

/** What is left of it goes back to its payer. */
export function giveBack(ctx: Context, hold: Id<"hold"> | undefined): void {
  if (hold !== undefined && leftIn(ctx, hold) > 0) releaseHold(ctx, hold);
}

interface Payment {
  readonly payee: Id<"acct">;
  readonly amount: Amount;
  readonly what: "inspection" | "line";
}

/** While the order runs: out of its escrow to a third party. */
export function payOut(ctx: Context, id: Id<"ordr">, { payee, amount, what }: Payment): Order {
  const order = ctx.need(orders, id);
  if (amount === 0) return order;
  const { escrow, terms } = order;
  post(ctx, escrow, payee, amount);
  ctx.emit(paid, { order: id, payee, currency: terms.currency, amount, what });
  return leftIn(ctx, escrow) > 0 ? order : changeOrder(ctx, id, { escrow: undefined });
}
