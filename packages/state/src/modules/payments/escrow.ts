/**
 * N-472: payments for custom modules. Each one emits a built-in event, so statements and clients that lack the
 * module account for the money.
 */
import type { Amount, Id, IdKind } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import { holds } from "../../records/payments.ts";
import { payeeOrFund, postHold, releaseHold, requireHeld, takeHold, transfer } from "./money.ts";
import { holdPosted, holdReleased, transferred } from "./transfers.ts";

/** The events that an operation or timer must declare if it calls the functions in this file. */
export const MONEY_EVENTS = [transferred, holdPosted, holdReleased] as const;

interface Debit {
  readonly currency: string;
  readonly amount: Amount;
}

/** Pays from the acting participant's free balance. */
export function pay(ctx: Context, to: Id<"acct">, { currency, amount }: Debit): void {
  const payment = { currency, amount, from: ctx.acting, to };
  transfer(ctx, payment);
  ctx.emit(transferred, payment);
}

/** Moves the acting participant's money into a hold for the record `id`. Only the module can end that hold. */
export function takeEscrow(ctx: Context, id: Id<IdKind>, { currency, amount }: Debit): Id<"hold"> {
  return takeHold(ctx, { payer: ctx.acting, currency, amount, owner: { kind: "object", id } });
}

/** Pays `amount`, by default all that remains. If the payee has closed its account, the community fund gets it. */
export function payFromEscrow(ctx: Context, hold: Id<"hold">, to: Id<"acct">, amount?: Amount): void {
  const { payer, currency, left } = ctx.require(holds, hold);
  const payment = { currency, amount: amount ?? left, hold, payer, payee: payeeOrFund(ctx, to) };
  if (payment.amount === 0) return;
  requireHeld(ctx, hold, payment.amount);
  postHold(ctx, hold, payment.payee, payment.amount);
  ctx.emit(holdPosted, payment);
}

/** Returns all that remains to the payer. A hold that has been paid out in full no longer exists, and is ignored. */
export function refundEscrow(ctx: Context, hold: Id<"hold">): void {
  const record = ctx.get(holds, hold);
  if (record === undefined) return;
  const { payer, currency } = record;
  ctx.emit(holdReleased, { currency, amount: releaseHold(ctx, hold), hold, payer });
}
