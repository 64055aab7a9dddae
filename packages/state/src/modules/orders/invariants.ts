/**
 * What must hold of offers and orders in every state. For tests and random walks: they read the whole store.
 */
import { bytesToHex, bytesToKey, type Id } from "@touchmark/core";
import type { StateView } from "../../store/keyspace.ts";
import { type Reader, readAll, viewOf } from "../../store/reader.ts";
import { jobs } from "../fabrication/records.ts";
import { holds } from "../payments/records.ts";
import { units } from "../units/records.ts";
import { type Order, offers, orders } from "./records.ts";

/** A name for what is wrong, and where. */
type Violation = string;

export function orderViolations(reader: Reader): readonly Violation[] {
  const view = viewOf(reader);
  const violations: Violation[] = [];
  const owned = new Map<string, number>();
  for (const [, { owner }] of readAll(reader, holds)) {
    if (owner.kind !== "object") continue;
    const name = bytesToKey(owner.id);
    owned.set(name, (owned.get(name) ?? 0) + 1);
  }
  for (const [id, order] of readAll(reader, orders)) {
    const holdsOfIt = owned.get(bytesToKey(id)) ?? 0;
    const faults = [
      ...moneyFaults(view, order, holdsOfIt),
      ...unitFaults(view, id, order),
      ...statusFaults(order),
    ];
    violations.push(...faults.map((it) => `order ${bytesToHex(id)}: ${it}`));
  }
  for (const [id, { status, qtyLeft }] of readAll(reader, offers))
    if (status === "OPEN" && qtyLeft === 0) violations.push(`offer ${bytesToHex(id)}: OPEN for nothing`);
  return violations;
}

function isFinal({ status }: Order): boolean {
  return status === "SETTLED" || status === "CANCELLED";
}

/** each hold has what is still owed out of it, and none is left behind. */
function* moneyFaults(view: StateView, order: Order, owned: number): Iterable<Violation> {
  const { terms, status, escrow, reserve, bond, isInspectionPaid, shippedAt, deliveredAt } = order;
  const isBound = !isFinal(order) && status !== "PLACED";
  const owed = terms.lines
    .filter(({ when }) => (when === "shipped" ? shippedAt : deliveredAt) === undefined)
    .reduce(
      (sum, { amount }) => sum + BigInt(amount),
      BigInt(terms.qty) * BigInt(terms.unitPrice) + (isInspectionPaid ? 0n : BigInt(terms.inspectionFee)),
    );
  const expected = [
    ["escrow", escrow, isFinal(order) ? 0n : owed],
    ["reserve", reserve, isFinal(order) ? 0n : BigInt(terms.arbiterFee)],
    ["bond", bond, isBound ? BigInt(terms.bond) : 0n],
  ] as const;
  for (const [name, hold, amount] of expected) {
    const left = hold === undefined ? 0n : BigInt(view.get(holds, hold)?.left ?? -1);
    if (left !== amount) yield `its ${name} has ${left} and should have ${amount}`;
  }
  const named = [escrow, reserve, bond].filter((it) => it !== undefined).length;
  if (named !== owned) yield `${owned} holds are its own, and it knows of ${named}`;
}

/** what is made for it is no more than was ordered, and nobody's yet. */
function* unitFaults(view: StateView, id: Id<"ordr">, order: Order): Iterable<Violation> {
  if (isFinal(order)) return;
  const { terms, units: made, received, jobs: open, status } = order;
  const names = new Set(made.map(bytesToKey));
  if (names.size !== made.length) yield "a unit counts twice";
  if (!received.every((unit) => names.has(bytesToKey(unit)))) yield "received what wasn't made for it";
  for (const unit of made.map((it) => view.get(units, it))) {
    if (unit?.order === undefined || bytesToKey(unit.order) !== bytesToKey(id)) yield "a unit isn't its own";
    else if (unit.royalty !== "DUE" || unit.status !== "MADE")
      yield `a unit is ${unit.royalty} and ${unit.status}`;
  }
  const coming = open
    .map((it) => view.get(jobs, it))
    .reduce((sum, job) => sum + (job ? job.qty - job.made : 0), 0);
  if (made.length + coming > terms.qty) yield `${made.length} made, ${coming} coming, ${terms.qty} ordered`;
  const isWhole = made.length === terms.qty;
  const isMaking = status === "PLACED" || status === "ACCEPTED" || status === "MAKING";
  if (isMaking === isWhole) yield `${made.length} of ${terms.qty} made, and ${status}`;
}

function* statusFaults(order: Order): Iterable<Violation> {
  const { status, until, dispute, ruling, quota, licence, jobs: open } = order;
  if ((until === undefined) !== isFinal(order)) yield `${status}, and its end says otherwise`;
  if (status === "DISPUTED" && dispute === undefined) yield "disputed without a dispute";
  if (status === "RULED" && ruling === undefined) yield "ruled without a ruling";
  if (isFinal(order) && (quota > 0 || open.length > 0)) yield "over, and still has jobs or quota";
  if (licence === undefined && quota > 0) yield "quota of no licence";
}
