/** What must hold of units in every state (U-2, U-3, U-5). For tests and random walks: they read the whole store. */
import { bytesToHex, equalBytes } from "@touchmark/core";
import type { StateView } from "../../store/keyspace.ts";
import { type Reader, readAll, viewOf } from "../../store/reader.ts";
import { isOrderOpen } from "../orders/progress.ts";
import { ASSEMBLY_DEPTH_MAX, type Unit, unitSerials, units } from "./records.ts";
import { isOver } from "./unit.ts";

/** A name for what is wrong, and where. */
type Violation = string;

export function unitViolations(reader: Reader): readonly Violation[] {
  const view = viewOf(reader);
  const violations: Violation[] = [];
  for (const [id, unit] of readAll(reader, units)) {
    const faults = [...debtFaults(view, unit), ...placeFaults(view, id, unit)];
    const { maker, serial } = unit;
    if (!isSame(view.get(unitSerials, { maker, serial }), id)) faults.push("its serial is another's");
    violations.push(...faults.map((it) => `unit ${bytesToHex(id)}: ${it}`));
  }
  return violations;
}

function* debtFaults(
  view: StateView,
  { status, royalty, order, offer, lien, seq }: Unit,
): Iterable<Violation> {
  const isUsed = status === "LIVE" || status === "INSTALLED" || status === "RETIRED";
  if (isUsed && royalty !== "PAID") yield `${status}, and ${royalty}`;
  if (isUsed && isOrderOpen(view, order)) yield `${status}, and its order waits for it`;
  if (royalty === "DUE" && status !== "MADE") yield `owes, and is ${status}`;
  if (status === "MADE" && royalty === "PAID") yield "paid, and can't be used";
  if (offer !== undefined && status !== "MADE" && status !== "LIVE") yield `offered, and ${status}`;
  if (lien !== undefined && status !== "LIVE") yield `pledged, and ${status}`;
  if (seq === 0) yield "nothing was told of it";
}

function* placeFaults(view: StateView, id: Uint8Array, unit: Unit): Iterable<Violation> {
  const { status, parent, slot, owner, custodian, children, height } = unit;
  const isPart = status === "INSTALLED";
  const whole = parent === undefined ? undefined : view.get(units, parent);
  const place = whole?.children.find((it) => it.slot === slot);
  if (isPart !== (place !== undefined && isSame(place.unit, id)))
    yield `${status}, and what it is in says otherwise`;
  if (isPart !== (owner === undefined) || isPart !== (custodian === undefined))
    yield `${status}, and its holders say otherwise`;
  const parts = children.map((it) => view.get(units, it.unit));
  if (!parts.every((it) => isSame(it?.parent, id))) yield "a part of it is elsewhere";
  if (new Set(children.map((it) => it.slot)).size < children.length) yield "two parts are in one slot";
  const below = Math.max(0, ...parts.map((it) => (it?.height ?? 0) + 1));
  if (height !== below || height > ASSEMBLY_DEPTH_MAX) yield `${height} generations, and ${below} are there`;
  if (isOver(unit) && children.length > 0) yield `${status}, and has parts`;
}

function isSame(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && equalBytes(a, b);
}
