/** I-21: what the buyer or the maker gives up by a proposal or a return. It counts against the limits of staff. */

import { type Amount, bytesToKey, equalBytes, type Id } from "@touchmark/core";
import { bpsOf, type Context, multiplyAmount } from "@touchmark/engine";
import {
  type Amendment,
  type Order,
  type OrderProposal,
  orderBonuses,
  type Ruling,
  type Terms,
} from "../../../records/orders.ts";
import type { Side } from "../../../shared/reputation/records.ts";
import { advanceShortfall } from "./financing.ts";
import { hasDefaulted } from "./lifecycle.ts";
import { outcomeWithoutRuling, PAY_IN_FULL, pendingOutcome, settlementOf } from "./outcome.ts";
import {
  escrowTotal,
  finalDeadline,
  makerShare,
  orderTotal,
  priceCoversDues,
  shareOfDelivery,
} from "./terms.ts";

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
    const change = proposal.terms;
    if (side === "buyer") {
      count(surcharge(order, change, ctx.get(orderBonuses, id)?.amount));
      return;
    }

    // A higher price offsets nothing, because the maker may miss the earlier dates and never earn it.
    // A discount causes the shortfall that it leaves, so only the larger of the two counts.
    count(Math.max(discount(terms, change), shortfallRise(ctx, order, change)));
    if (change.dueAt < terms.dueAt) count(highestPenalty(terms, change));

    // A maker that has not shipped by the final deadline forfeits its bond, and owes its advance.
    if (finalDeadline(change) < finalDeadline(terms)) {
      count(positionOf(ctx, id, order, "maker", pendingOutcome(order)).pays);
    }
    return;
  }

  // A cancellation pays for no unit, and returns the bond.
  const agreed = proposal.kind === "settle" ? proposal.ruling : { ...PAY_IN_FULL, voidUnits: order.units };
  const positionUnder = (ruling: Ruling) => positionOf(ctx, id, order, side, ruling);
  const { receives, pays } = positionUnder(agreed);
  const alternatives = alternativesOf(order).map((it) => positionUnder(withAgreedUnits(it, agreed)));

  count(Math.max(...alternatives.map((it) => it.receives)) - receives);

  // An approval makes its payments at once, and each of them counts by itself.
  if (step === "approve") return;

  // A cancellation costs the buyer only what the inspector has already earned.
  if (side === "buyer" && proposal.kind === "cancel") return;

  // The other side can approve at once, which ends the right to dispute even the pending outcome.
  count(pays);
}

/** The buyer no longer pays for a unit that the maker takes back, so the maker gives up that money. */
export function countReturn(ctx: Context, id: Id<"ordr">, before: Order, after: Order): void {
  // A ruling has already decided what the maker earns.
  if (before.ruling !== undefined) return;

  const receives = (order: Order) => positionOf(ctx, id, order, "maker", pendingOutcome(order)).receives;
  ctx.countOutflow(before.terms.maker, before.terms.currency, receives(before) - receives(after));
}

function positionOf(ctx: Context, id: Id<"ordr">, order: Order, side: Side, ruling: Ruling): Position {
  const { payable, division, total, forfeited, arbiterFee } = settlementOf(order, ruling, ctx.now);
  const offered = ctx.get(orderBonuses, id)?.amount;
  const bonus = offered ? shareOfDelivery(offered, order.terms, payable.length, ruling.buyerBps) : 0;

  if (side === "buyer") return { receives: forfeited, pays: total + bonus + arbiterFee.buyer };

  const { earned, charges } = division;
  return {
    receives: earned + (charges?.shipping ?? 0) + bonus,
    pays: forfeited + arbiterFee.maker + advanceShortfall(ctx, order, earned),
  };
}

/** The outcomes that a side can expect if it agrees to nothing. */
function alternativesOf(order: Order): readonly Ruling[] {
  if (order.ruling !== undefined) return [order.ruling.ruling];

  // The bond is not due while the maker can still ship.
  const pending = hasDefaulted(order) ? pendingOutcome(order) : { ...pendingOutcome(order), bondBps: 0 };
  const alternatives = [pending];

  // A shipped unit can still arrive, and an arbiter can make the buyer pay for one that it refused.
  if (order.shippedAt !== undefined) alternatives.push(PAY_IN_FULL);
  if (order.dispute !== undefined) alternatives.push(outcomeWithoutRuling(order));

  return alternatives;
}

/** Units do not offset each other. A maker could otherwise give away an undelivered unit at no cost. */
function withAgreedUnits(alternative: Ruling, agreed: Ruling): Ruling {
  const agreedVoid = new Set(agreed.voidUnits.map(bytesToKey));
  return { ...alternative, voidUnits: alternative.voidUnits.filter((it) => agreedVoid.has(bytesToKey(it))) };
}

/** How much more the buyer pays for the remaining units and their inspection. */
function surcharge(order: Order, change: Amendment, bonus: Amount | undefined): number {
  const { terms: before, inspectionEarned } = order;
  const { quantity, unitPrice } = change;

  // The whole bonus, shipping price and inspection fee now fall on the remaining units.
  const formerShare = (amount: Amount) =>
    shareOfDelivery(amount, before, Math.min(quantity, before.quantity), 0);
  const bonusRise = bonus === undefined ? 0 : bonus - formerShare(bonus);
  const charges = before.charges && { ...before.charges, shipping: formerShare(before.charges.shipping) };

  const priceRise =
    orderTotal({ ...before, quantity, unitPrice }) - orderTotal({ ...before, quantity, charges });

  // An amendment cannot take back what the inspector has already earned.
  const feeRise = change.inspectionFee - Math.max(formerShare(before.inspectionFee), inspectionEarned);

  // A larger escrow counts when it is debited.
  const escrowRise = escrowTotal({ ...before, ...change }) - escrowTotal(before);
  return bonusRise + Math.max(0, priceRise) + Math.max(0, feeRise) - Math.max(0, escrowRise);
}

function discount(before: Terms, { unitPrice, quantity }: Amendment): number {
  // An amendment that raises the quantity is refused later.
  return (before.unitPrice - unitPrice) * Math.min(quantity, before.quantity);
}

/** How much more of an advance the maker must repay itself, because the amended order earns less. */
function shortfallRise(ctx: Context, order: Order, change: Amendment): number {
  if (order.advance === undefined) return 0;

  // An amendment with more units, or with a price below the dues, is refused later.
  const amended = { ...order.terms, ...change };
  if (change.quantity > order.terms.quantity || !priceCoversDues(amended)) return 0;

  const shortfallUnder = (terms: Terms) => advanceShortfall(ctx, order, makerShare(terms));
  return shortfallUnder(amended) - shortfallUnder(order.terms);
}

/** Uses the cap, and not the penalty at the final deadline, because staff can postpone that deadline at no cost. */
function highestPenalty(before: Terms, change: Amendment): number {
  if (before.lateBpsPerDay === 0) return 0;

  // A rise in the price covers its own penalty.
  const unitPrice = change.unitPrice < before.unitPrice ? change.unitPrice : before.unitPrice;
  return bpsOf(multiplyAmount(unitPrice, Math.min(change.quantity, before.quantity)), before.lateCapBps);
}
