/** State invariants of offers and orders. */

import { bytesToHex, bytesToKey, type Id } from "@touchmark/core";
import { holds, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { designVersions } from "../../src/records/designs.ts";
import { jobs } from "../../src/records/fabrication.ts";
import { licences } from "../../src/records/licences.ts";
import {
  isOrderEnded,
  type Order,
  offerSales,
  offers,
  orderBonuses,
  orderOutcomes,
  orders,
} from "../../src/records/orders.ts";
import { units } from "../../src/records/units.ts";

export function orderViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  const violations: string[] = [];
  const owned = new Map<string, number>();
  for (const [, { owner }] of readAll(reader, holds)) {
    if (owner.kind !== "object") continue;
    const name = bytesToKey(owner.id);
    owned.set(name, (owned.get(name) ?? 0) + 1);
  }
  for (const [id, order] of readAll(reader, orders)) {
    // `bonuses.ts` checks the hold of a bonus.
    const hasBonus = !isOrderEnded(order) && view.get(orderBonuses, id) !== undefined;
    const holdCount = (owned.get(bytesToKey(id)) ?? 0) - Number(hasBonus);
    const faults = [
      ...moneyFaults(view, order, holdCount),
      ...unitFaults(view, id, order),
      ...statusFaults(order),
      ...inspectionFaults(view, id, order),
      ...purchaseFaults(view, order),
      ...outcomeFaults(view, id, order),
    ];
    violations.push(...faults.map((it) => `order ${bytesToHex(id)}: ${it}`));
  }
  for (const [id, { status, quantity, firm, agreement }] of readAll(reader, offers)) {
    if (status === "OPEN" && (viewOf(reader).get(offerSales, id) ?? 0) >= quantity)
      violations.push(`offer ${bytesToHex(id)}: OPEN with no quantity left`);
    if (owned.has(bytesToKey(id)) !== (status === "OPEN" && firm && agreement.bond > 0))
      violations.push(`offer ${bytesToHex(id)}: its bonds do not match its status`);
  }
  return violations;
}

/** FI-1: payment terms leave only the royalties, the kit fee and the fund's share in escrow. */
function escrowPerUnit({ paymentTerms, unitPrice, table, fee, fundBps }: Order["terms"]): bigint {
  if (paymentTerms === undefined) return BigInt(unitPrice);
  const fund = (BigInt(unitPrice) * BigInt(fundBps) + 9_999n) / 10_000n;
  return table.reduce((sum, it) => sum + BigInt(it.amount), BigInt(fee) + fund);
}

/** shipping, and the tax on it and on the units, rounded half up. */
function chargesIn({ charges, quantity, unitPrice }: Order["terms"]): bigint {
  if (charges === undefined) return 0n;
  const taxable = BigInt(quantity) * BigInt(unitPrice) + BigInt(charges.shipping);
  return BigInt(charges.shipping) + (taxable * BigInt(charges.taxBps) + 5_000n) / 10_000n;
}

/** a rate-card order is paid in advance, and its part is licensed exactly while its maker is bound. */
function* purchaseFaults(view: StateView, order: Order): Iterable<string> {
  const { purchase, terms, committedAt } = order;
  const isPart = view.get(designVersions, terms.version)?.status === "UNLISTED";
  if ((purchase === undefined) !== (terms.charges === undefined))
    yield "has only one of purchase and charges";
  if (purchase === undefined) {
    if (isPart) yield "is for an unlisted part but not on a rate card";
    return;
  }
  if (terms.paymentTerms !== undefined) yield "is on a rate card and has payment terms";
  if ((purchase.checkUntil === undefined) !== (committedAt === undefined))
    yield "the period for checking the file does not match the acceptance";
  if (!isPart || committedAt === undefined) return;
  const licence = order.licence && view.get(licences, order.licence);
  if (licence === undefined || licence.quota < terms.quantity)
    yield "its part is not licensed for the quantity";
  if (licence?.status === "ACTIVE" && isOrderEnded(order)) yield "has ended, but its part is still licensed";
}

/** an order that has not shipped can be disputed only after it became overdue. */
function isStopped({ status, shippedAt, dispute }: Order): boolean {
  return status === "OVERDUE" || (dispute !== undefined && shippedAt === undefined);
}

function leftIn(view: StateView, hold: Id<"hold"> | undefined): bigint {
  return hold === undefined ? 0n : BigInt(view.get(holds, hold)?.left ?? -1);
}

/** each hold contains exactly the amount still owed from it, and no hold is orphaned. */
function* moneyFaults(view: StateView, order: Order, owned: number): Iterable<string> {
  const { terms, status, escrow, reserve, bond, inspectionEarned } = order;
  const isBonded = !isOrderEnded(order) && status !== "PLACED";
  const priceOf = (quantity: number) =>
    quantity === 0 ? 0n : BigInt(quantity) * escrowPerUnit(terms) + chargesIn({ ...terms, quantity });
  const full = priceOf(terms.quantity) + BigInt(terms.inspectionFee);
  const reduced = priceOf(order.units.length) + BigInt(inspectionEarned);
  // The record of a shipped order does not show whether it was overdue before its delivery or its dispute.
  const mayBeReduced = order.shippedAt !== undefined && status !== "SHIPPED";
  const isReduced = isStopped(order) || (mayBeReduced && leftIn(view, escrow) === reduced);
  const owed = isReduced ? reduced : full;
  const expected = [
    ["escrow", escrow, isOrderEnded(order) ? 0n : owed],
    ["reserve", reserve, isOrderEnded(order) ? 0n : BigInt(terms.arbiterFee)],
    ["bond", bond, isBonded ? BigInt(terms.bond) : 0n],
  ] as const;
  for (const [name, hold, amount] of expected) {
    const left = leftIn(view, hold);
    if (left !== amount) yield `${name} holds ${left}, expected ${amount}`;
  }
  const referenced = [escrow, reserve, bond, order.proposal?.hold].filter((it) => it !== undefined).length;
  if (referenced !== owned) yield `owns ${owned} holds but references ${referenced}`;
}

/** made and planned units never exceed the quantity, and their royalties stay due until settlement. */
function* unitFaults(view: StateView, id: Id<"ordr">, order: Order): Iterable<string> {
  if (isOrderEnded(order)) return;
  const { terms, units: made, received, jobs: open, status } = order;
  const names = new Set(made.map(bytesToKey));
  if (names.size !== made.length) yield "a unit is listed twice";
  if (!received.every((unit) => names.has(bytesToKey(unit))))
    yield "a received unit was not made for this order";
  if (!order.tendered.every((it) => names.has(bytesToKey(it.unit))))
    yield "a tendered unit was not made for this order";
  for (const unit of made.map((it) => view.get(units, it))) {
    if (unit?.order === undefined || bytesToKey(unit.order) !== bytesToKey(id))
      yield "a unit belongs to another order";
    else if (unit.royalty !== "DUE" || unit.status !== "MADE")
      yield `a unit is ${unit.royalty} and ${unit.status}, expected DUE and MADE`;
  }
  const planned = open
    .map((it) => view.get(jobs, it))
    .reduce((sum, job) => sum + (job ? job.quantity - job.made : 0), 0);
  if (made.length + planned > terms.quantity)
    yield `${made.length} made and ${planned} planned exceed the ${terms.quantity} ordered`;
  const isComplete = made.length === terms.quantity;
  const isMaking = status === "PLACED" || status === "ACCEPTED" || status === "MAKING";
  if (isStopped(order) && (planned > 0 || order.quota > 0)) yield "is overdue, but can still get units";
  if (isMaking === isComplete && !(isStopped(order) && order.shippedAt === undefined))
    yield `status ${status} with ${made.length} of ${terms.quantity} units made`;
}

/** the inspector earns at most its fee, and is paid what it has earned. */
function* inspectionFaults(view: StateView, id: Id<"ordr">, order: Order): Iterable<string> {
  const { terms, inspectionEarned: earned } = order;
  if (earned > terms.inspectionFee) yield `the inspector has earned ${earned} of ${terms.inspectionFee}`;
  const outcome = view.get(orderOutcomes, id);
  if (outcome?.kind !== "settled") return;
  // Only an arbiter can reduce the inspector's pay.
  const min = order.ruling === undefined ? earned : 0;
  if (outcome.inspection < min || outcome.inspection > earned)
    yield `the inspector was paid ${outcome.inspection}, but had earned ${earned}`;
}

function* statusFaults(order: Order): Iterable<string> {
  const { status, until, dispute, ruling, quota, licence, jobs: open } = order;
  if ((until === undefined) !== isOrderEnded(order)) yield `status ${status} does not match the deadline`;
  if (!isOrderEnded(order) && (order.committedAt === undefined) !== (status === "PLACED"))
    yield `status ${status} does not match the time at which the maker committed`;
  if (status === "DISPUTED" && dispute === undefined) yield "DISPUTED without a dispute record";
  if (dispute !== undefined && status !== "DISPUTED" && status !== "RULED" && !isOrderEnded(order))
    yield `status ${status} with a dispute record`;
  if (status === "RULED" && ruling === undefined) yield "RULED without a ruling";
  if (isOrderEnded(order) && (quota > 0 || open.length > 0)) yield "ended but still has jobs or quota";
  if (licence === undefined && quota > 0) yield "has quota but no licence";
}

/** an order has an outcome exactly if it has ended, and the outcome matches its status. */
function* outcomeFaults(view: StateView, id: Id<"ordr">, order: Order): Iterable<string> {
  const kind = view.get(orderOutcomes, id)?.kind;
  if (kind?.toUpperCase() !== (isOrderEnded(order) ? order.status : undefined))
    yield `status ${order.status} with the outcome ${kind}`;
}
