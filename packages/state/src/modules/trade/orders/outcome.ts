/**
 * the possible outcomes of an order, and their amounts. settlement.ts then moves the money and the units.
 *
 * An outcome says which units are void, which means that the buyer does not pay for them. It also divides the maker's
 * and the inspector's earnings, the bond and the arbiter's fee, and can waive the late penalty. Every outcome has the
 * type `Ruling`, even if no arbiter is involved:
 *
 * - The pending outcome applies after a notice, which is the period in which the parties can still dispute it.
 * - Buyer and maker can agree on another outcome, or an arbiter can rule.
 * - If a dispute ends without a ruling, the buyer pays only for the units that it has received, with no late penalty.
 *
 * A unit is tendered once it is handed or offered to the buyer, and received once the buyer has accepted it. It loses
 * both states if it returns to the maker. The pending outcome pays for tendered units too, so that a buyer cannot
 * avoid paying by ignoring a delivery. Each unit's late penalty depends on the time of its own tender.
 *
 * These must stay true:
 *
 * - These functions read only the order's record. Clients call them to show what will happen, and must get the amounts
 *   that the ledger will pay.
 * - The fund's share, the royalties and the kit fee are due in full for every unit that is not void. A late penalty or
 *   the buyer's share (`buyerBps`) comes out of the maker's pay, and never out of a designer's royalty.
 */

import { Amount, bytesToKey, type Id, type Nanos } from "@touchmark/core";
import { BPS, bpsOf } from "@touchmark/engine";
import type { Order, Ruling } from "../../../records/orders.ts";
import { type Division, dividePayment, escrowTotal, finalDeadline } from "./terms.ts";

/** Every unit is paid for, and the maker receives its share less the late penalty. */
export const PAY_IN_FULL: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };

type Units = Order["units"];

function without(all: Units, excluded: Units): Units {
  const keys = new Set(excluded.map(bytesToKey));
  return all.filter((it) => !keys.has(bytesToKey(it)));
}

function common(all: Units, others: Units): Units {
  return without(all, without(all, others));
}

/** the outcome that takes effect at the end of a notice, unless a party disputes it. */
export function pendingOutcome({ units, received, tendered, shippedAt }: Order): Ruling {
  const voidUnits = without(units, [...received, ...tendered.map((it) => it.unit)]);
  return { ...PAY_IN_FULL, voidUnits, bondBps: shippedAt === undefined ? BPS : 0 };
}

/** the outcome of a dispute on which no arbiter rules. It blames neither side. */
export function outcomeWithoutRuling({ units, received }: Order): Ruling {
  return { ...PAY_IN_FULL, voidUnits: without(units, received), waivedBps: BPS };
}

/** the state of the units on which a ruling relies. `tendered` need not repeat the received units. */
export interface SeenUnits {
  readonly received: Units;
  readonly tendered: Units;
}

function tenderedUnits({ tendered }: Order): Units {
  return tendered.map((it) => it.unit);
}

/** What an arbiter that reads the order now must name in its ruling. */
export function seenUnits(order: Order): SeenUnits {
  const { received } = order;
  return { received, tendered: without(tenderedUnits(order), received) };
}

/**
 * adapts a ruling to the units that have changed hands since the arbiter saw them. Refusing the ruling instead
 * would let a party block it until the term ends.
 */
export function adaptRuling(
  order: Order,
  signed: Ruling,
  seen: SeenUnits,
): { readonly ruling: Ruling; readonly spared?: Units } {
  const fromBuyer = without(seen.received, order.received);
  const fromCarrier = without(seen.tendered, tenderedUnits(order));
  const takenBack = [...fromBuyer, ...without(fromCarrier, fromBuyer)];
  const ruling = { ...signed, voidUnits: [...signed.voidUnits, ...without(takenBack, signed.voidUnits)] };

  const acceptedSince = without(order.received, seen.received);
  const spared = common(signed.voidUnits, acceptedSince);
  return spared.length === 0 ? { ruling } : { ruling, spared };
}

/** the void units that a settlement scraps. The other void units stay the maker's. */
export function scrappedUnits({ received, ruling: issued }: Order, { voidUnits }: Ruling): Units {
  return without(common(voidUnits, received), issued?.spared ?? []);
}

function tenderTimes({ tendered }: Order, ids: readonly Id<"unit">[], otherwise: Nanos): readonly Nanos[] {
  const times = new Map(tendered.map(({ unit, at }) => [bytesToKey(unit), at]));
  return ids.map((it) => times.get(bytesToKey(it)) ?? otherwise);
}

/** Who gets what under an outcome. The rest of the escrow, the reserve and the bond returns to its payer. */
export interface Settlement {
  readonly ruling: Ruling;
  /** The units that the buyer pays for. */
  readonly payable: Units;
  readonly division: Division;
  /** What the inspector receives. */
  readonly inspection: Amount;
  /** What the buyer pays for units, shipping, tax and inspection, from the escrow or under an invoice. */
  readonly total: Amount;
  /** The part of the maker's bond that the buyer receives. */
  readonly forfeited: Amount;
  /** What each side pays the arbiter. Both amounts are zero unless an arbiter has ruled. */
  readonly arbiterFee: { readonly buyer: Amount; readonly maker: Amount };
}

export function settlementOf(order: Order, ruling: Ruling, now: Nanos): Settlement {
  const { terms, inspectionEarned } = order;
  const payable = without(order.units, ruling.voidUnits);

  // a buyer must not raise the penalty by accepting a unit at the end of a notice.
  const deadline = finalDeadline(terms);
  const times = tenderTimes(order, payable, order.ruling?.at ?? now).map((it) =>
    it < deadline ? it : deadline,
  );
  const division = dividePayment(terms, times, ruling);

  const { fund, royalties, kitFee, earned, charges } = division;
  const inspection = Amount.of(inspectionEarned - bpsOf(inspectionEarned, ruling.inspectionBps ?? 0));
  const extras = inspection + (charges === undefined ? 0 : charges.shipping + charges.tax);

  const fee = order.ruling === undefined ? Amount.of(0) : terms.arbiterFee;
  const buyerFee = bpsOf(fee, ruling.feeOnBuyerBps);

  return {
    ruling,
    payable,
    division,
    inspection,
    total: Amount.of(fund + royalties + kitFee + earned + extras),
    // The cover for the fee is never forfeited. A maker in default could otherwise dispute at the buyer's cost.
    forfeited: bpsOf(Amount.of(terms.bond - terms.arbiterFee), ruling.bondBps),
    arbiterFee: { buyer: buyerFee, maker: Amount.of(fee - buyerFee) },
  };
}

/** a confirmation settles at once only then, because the maker must have time to dispute any loss. */
export function paysMakerInFull({ division, ruling }: Settlement): boolean {
  return division.penalty === 0 && ruling.voidUnits.length === 0;
}

/** RP-1: whether the paid units, or all units if none is paid, reached the buyer by the due date. */
export function isOnTime(order: Order, payable: Units, now: Nanos): boolean {
  // Only an arbiter can excuse lateness, because a maker could buy its buyer's agreement.
  if (order.ruling?.ruling.waivedBps === BPS) return true;
  const { terms, units } = order;
  const times = tenderTimes(order, payable.length === 0 ? units : payable, now);
  return units.length === terms.quantity && times.every((it) => it <= terms.dueAt);
}

/** the part of the escrow that no outcome can pay out once production has stopped. */
export function overdueRefund({ terms, units, inspectionEarned: inspectionFee }: Order): Amount {
  const charges = units.length === 0 ? undefined : terms.charges;
  const kept = escrowTotal({ ...terms, quantity: units.length, inspectionFee, charges });
  return Amount.of(escrowTotal(terms) - kept);
}
