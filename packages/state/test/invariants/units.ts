/** State invariants of units (U-2, U-3, U-5). */
import { bytesToHex, type Id } from "@touchmark/core";
import { isSameId, type StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { isOrderOpen } from "../../src/modules/trade/orders/hooks.ts";
import { sealSlots, seals } from "../../src/records/seals.ts";
import {
  ASSEMBLY_DEPTH_MAX,
  hiddenParts,
  installedParts,
  type Unit,
  unitSerials,
  units,
} from "../../src/records/units.ts";
import { isEndOfLife } from "../../src/shared/digital-thread/transitions.ts";

export function unitViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  const violations: string[] = [];
  for (const [id, unit] of readAll(reader, units)) {
    const faults = [...statusFaults(view, unit), ...assemblyFaults(view, id, unit)];
    const { maker, serial } = unit;
    if (unit.batch === undefined && !isSameId(view.get(unitSerials, { maker, serial }), id))
      faults.push("the serial index points to another unit");
    violations.push(...faults.map((it) => `unit ${bytesToHex(id)}: ${it}`));
  }
  return violations;
}

function* statusFaults(
  view: StateView,
  { status, royalty, isRoyaltyUnpaid, order, offer, lien, seq }: Unit,
): Iterable<string> {
  const isUsed = status === "LIVE" || status === "INSTALLED" || status === "RETIRED";
  if (isUsed && royalty !== "PAID") yield `${status} with royalty ${royalty}`;
  if (isUsed && isOrderOpen(view, order)) yield `${status} while its order is open`;
  if (royalty === "DUE" && status !== "MADE") yield `${status} with royalty DUE`;
  if (isRoyaltyUnpaid && royalty !== "DUE") yield `shown as unpaid with royalty ${royalty}`;
  if (status === "MADE" && royalty === "PAID") yield "MADE with royalty PAID";
  if (offer !== undefined && status !== "MADE" && status !== "LIVE") yield `${status} with a pending offer`;
  if (lien !== undefined && status !== "LIVE") yield `${status} with a lien`;
  if (seq === 0) yield "empty digital thread";
}

function* assemblyFaults(view: StateView, id: Id<"unit">, unit: Unit): Iterable<string> {
  const { status, parent, slot, owner, custodian, height } = unit;
  const children = installedParts(view, id);
  if (children.filter((it) => !it.isShown).length !== (view.get(hiddenParts, id)?.length ?? 0))
    yield "U-25: its hidden parts are out of date";
  const isPart = status === "INSTALLED";
  const entry = parent && installedParts(view, parent).find((it) => it.slot === slot);
  if (isPart !== (entry !== undefined && isSameId(entry.unit, id)))
    yield `status ${status} does not match the parent's slots`;
  if (isPart !== (owner === undefined) || isPart !== (custodian === undefined))
    yield `status ${status} does not match the owner and custodian`;
  const parts = children.map((it) => view.get(units, it.unit));
  if (!parts.every((it) => isSameId(it?.parent, id))) yield "a part has a different parent";
  if (new Set(children.map((it) => it.slot)).size < children.length) yield "two parts share a slot";
  for (const { unit: part, problems } of children) {
    const { flag, partProblems = [] } = view.get(units, part) ?? {};
    const statuses = (view.get(sealSlots, part) ?? []).map((it) => view.get(seals, it.seal)?.status);
    const own = {
      FLAGGED_STOLEN: flag === "stolen",
      SEAL_SUSPECT: statuses.includes("SUSPECT"),
      SEAL_SUSPENDED: statuses.includes("SUSPENDED"),
    };
    for (const code of ["FLAGGED_STOLEN", "SEAL_SUSPECT", "SEAL_SUSPENDED"] as const)
      if (problems.includes(code) !== (own[code] || partProblems.includes(code)))
        yield `U-24: ${code} of a part is out of date`;
  }
  const expectedHeight = Math.max(0, ...parts.map((it) => (it?.height ?? 0) + 1));
  if (height !== expectedHeight || height > ASSEMBLY_DEPTH_MAX)
    yield `height is ${height}, expected ${expectedHeight} and within the limit`;
  if (isEndOfLife(unit) && children.length > 0) yield `${status} but still has parts`;
}
