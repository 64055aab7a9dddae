/**
 * N-472: payments for custom modules. Each one emits a built-in event, so statements and clients that lack the
 * module account for the money.
 */
import type { Amount, Id, IdKind } from "@touchmark/core";
import type { Context } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import type { Manifest } from "../../records/manifest.ts";
import { type Hold, holds } from "../../records/payments.ts";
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
  const owner = { kind: "object", id, operation: ctx.handler.number } as const;
  return takeHold(ctx, { payer: ctx.acting, currency, amount, owner });
}

/** A name has the form NOUN.verb, and each noun belongs to one module (N-471). */
function moduleOf(ctx: Context, handlerName: string | undefined): Manifest | undefined {
  const noun = handlerName?.split(".")[0] ?? "";
  return ctx.catalog.manifests.find((it) => Object.hasOwn(it.commands, noun));
}

/** A module may take a hold's id from its sender, who could name another module's escrow. */
function requireOwnHold(ctx: Context, { owner }: Hold): void {
  const number = owner.kind === "object" ? owner.operation : undefined;
  const isOwn =
    number !== undefined && moduleOf(ctx, ctx.operationOf(number)?.name) === moduleOf(ctx, ctx.handler.name);
  check(isOwn, "NOT_YOURS", { reason: "this module did not create the hold" });
}

/** Pays `amount`, by default all that remains. If the payee has closed its account, the community fund gets it. */
export function payFromEscrow(ctx: Context, hold: Id<"hold">, to: Id<"acct">, amount?: Amount): void {
  const record = ctx.require(holds, hold);
  requireOwnHold(ctx, record);
  const { payer, currency, left } = record;
  const payment = { currency, amount: amount ?? left, hold, payer, payee: payeeOrFund(ctx, to) };
  if (payment.amount === 0) return;
  requireHeld(ctx, hold, payment.amount);
  postHold(ctx, hold, payment.payee, payment.amount);
  ctx.emit(holdPosted, payment);
}

/** Returns all that remains to the payer. A hold that has been paid out in full no longer exists, and is ignored. */
export function refundEscrow(ctx: Context, hold: Id<"hold">): void {
  const record = ctx.get(holds, hold);
  if (record !== undefined) requireOwnHold(ctx, record);
  refundHold(ctx, hold);
}

/** Like `refundEscrow`, for built-in modules. It refunds a hold of any module. */
export function refundHold(ctx: Context, hold: Id<"hold">): void {
  const record = ctx.get(holds, hold);
  if (record === undefined) return;
  const { payer, currency } = record;
  ctx.emit(holdReleased, { currency, amount: releaseHold(ctx, hold), hold, payer });
}
