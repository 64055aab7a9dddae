/**
 * Helpers for an order's three holds: the escrow, the buyer's reserve for the arbiter's fee, and the maker's
 * bond. A hold with no money does not exist, so each helper accepts an absent hold.
 */

import { Amount, type Id, must } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { moveHold, postHold, releaseHold, takeHold } from "../payments/money.ts";
import { holds } from "../payments/records.ts";
import { paid } from "./events.ts";
import { changeOrder } from "./lifecycle.ts";
import { type Order, orders } from "./records.ts";

interface OrderHold {
  readonly payer: Id<"acct">;
  readonly currency: string;
  readonly amount: Amount;
  /** An existing hold of the same payer to draw from. If absent, the payer's free balance is debited. */
  readonly from: Id<"hold"> | undefined;
}

export function holdForOrder(
  ctx: Context,
  id: Id<"ordr">,
  { payer, currency, amount, from }: OrderHold,
): Id<"hold"> | undefined {
  if (amount === 0) return undefined;
  const owner = { kind: "object", id } as const;
  return from === undefined
    ? takeHold(ctx, { payer, currency, amount, owner })
    : moveHold(ctx, from, amount, { payer, owner });
}

export function holdBalance(ctx: Context, hold: Id<"hold"> | undefined): Amount {
  return (hold === undefined ? undefined : ctx.get(holds, hold)?.left) ?? Amount.of(0);
}

export function payFromHold(
  ctx: Context,
  hold: Id<"hold"> | undefined,
  to: Id<"acct">,
  amount: Amount,
): void {
  if (amount > 0) postHold(ctx, must(hold, "the hold for a non-zero payment"), to, amount);
}

/** Returns the remaining balance to the hold's payer. */
export function refundHold(ctx: Context, hold: Id<"hold"> | undefined): void {
  if (hold !== undefined && holdBalance(ctx, hold) > 0) releaseHold(ctx, hold);
}

interface Payment {
  readonly payee: Id<"acct">;
  readonly amount: Amount;
  readonly what: "inspection" | "line";
}

/** Pays a third party from the escrow of an open order. */
export function payThirdParty(ctx: Context, id: Id<"ordr">, { payee, amount, what }: Payment): Order {
  const order = ctx.require(orders, id);
  if (amount === 0) return order;
  const { escrow, terms } = order;
  payFromHold(ctx, escrow, payee, amount);
  ctx.emit(paid, { order: id, payee, currency: terms.currency, amount, what });
  return holdBalance(ctx, escrow) > 0 ? order : changeOrder(ctx, id, { escrow: undefined });
}
