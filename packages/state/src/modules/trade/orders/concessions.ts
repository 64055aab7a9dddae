/** I-21: what the buyer or the maker gives up by agreeing to a proposal. It counts against the limits of staff. */

import { bytesToKey, equalBytes, type Id } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import {
  type Amendment,
  type Order,
  type OrderProposal,
  orderBonuses,
  type Ruling,
  type Terms,
} from "../../../records/orders.ts";
import type { Side } from "../../../shared/reputation/records.ts";
import { hasDefaulted } from "./lifecycle.ts";
import { makerEarnings, outcomeWithoutRuling, PAY_IN_FULL, pendingOutcome, settlementOf } from "./outcome.ts";
import { escrowTotal, orderTotal, shareOfDelivery } from "./terms.ts";

/** One side's money under an outcome. The two amounts never offset each other, because one can be a mere invoice. */
interface Position {
  readonly receives: number;
  readonly pays: number;
}

export function countConcession(
  ctx: Context,
  id: Id<"ordr">,
  order: Order,
  proposal: OrderProposal,
  step: "propose" | "approve",
): void {
  const { terms } = order;
  const side = equalBytes(ctx.acting, terms.buyer) ? "buyer" : "maker";
  const count = (amount: number) => ctx.countOutflow(ctx.acting, terms.currency, amount);

  if (proposal.kind === "amend") {
    count(side === "buyer" ? surcharge(terms, proposal.terms) : discount(terms, proposal.terms));
    return;
  }

  // A cancellation pays for no unit, and returns the bond.
  const agreed = proposal.kind === "settle" ? proposal.ruling : { ...PAY_IN_FULL, voidUnits: order.units };
  const positionUnder = (ruling: Ruling) => positionOf(ctx, id, order, side, ruling);
  const { receives, pays } = positionUnder(agreed);
  const alternatives = alternativesOf(order).map((it) => positionUnder(withBetterUnits(it, agreed, side)));

  count(Math.max(...alternatives.map((it) => it.receives)) - receives);

  // An approval makes its payments at once, and each of them counts by itself.
  if (step === "propose") count(pays - Math.min(...alternatives.map((it) => it.pays)));
}

function positionOf(ctx: Context, id: Id<"ordr">, order: Order, side: Side, ruling: Ruling): Position {
  const { payable, total, forfeited, arbiterFee } = settlementOf(order, ruling, ctx.now);
  const offered = ctx.get(orderBonuses, id)?.amount;
  const bonus = offered ? shareOfDelivery(offered, order.terms, payable.length, ruling.buyerBps) : 0;

  if (side === "buyer") return { receives: forfeited, pays: total + bonus + arbiterFee.buyer };
  return { receives: makerEarnings(order, ruling, ctx.now) + bonus, pays: forfeited + arbiterFee.maker };
}

/** The outcomes that a side can expect if it agrees to nothing. */
function alternativesOf(order: Order): readonly Ruling[] {
  if (order.ruling !== undefined) return [order.ruling.ruling];

  // The bond is not due while the maker can still ship.
  const pending = hasDefaulted(order) ? pendingOutcome(order) : { ...pendingOutcome(order), bondBps: 0 };
  if (order.dispute === undefined) return [pending];

  // The arbiter could still void every unit.
  return [pending, outcomeWithoutRuling(order), { ...pending, voidUnits: order.units }];
}

/**
 * Units do not offset each other. A maker could otherwise give away an undelivered unit at no cost, and a buyer could
 * pay for a void unit in place of a sound one.
 */
function withBetterUnits(alternative: Ruling, agreed: Ruling, side: Side): Ruling {
  if (side === "buyer") return { ...alternative, voidUnits: [...alternative.voidUnits, ...agreed.voidUnits] };

  const agreedVoid = new Set(agreed.voidUnits.map(bytesToKey));
  return { ...alternative, voidUnits: alternative.voidUnits.filter((it) => agreedVoid.has(bytesToKey(it))) };
}

/** How much more the buyer pays for the remaining units and their inspection. */
function surcharge(before: Terms, change: Amendment): number {
  const remaining = { ...before, quantity: change.quantity };
  const priceRise = orderTotal({ ...remaining, unitPrice: change.unitPrice }) - orderTotal(remaining);
  const feeRise = change.inspectionFee - before.inspectionFee;

  // A larger escrow counts when it is debited.
  const escrowRise = escrowTotal({ ...before, ...change }) - escrowTotal(before);
  return Math.max(0, priceRise) + Math.max(0, feeRise) - Math.max(0, escrowRise);
}

function discount(before: Terms, { unitPrice, quantity }: Amendment): number {
  // An amendment that raises the quantity is refused later.
  return (before.unitPrice - unitPrice) * Math.min(quantity, before.quantity);
}
