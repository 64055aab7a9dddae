/** State invariants of bills of materials and sub-orders (BM-1 to BM-4). */
import { bytesToHex, type Id } from "@touchmark/core";
import type { StateView } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { rfqs } from "../../src/modules/trade/rfq-records.ts";
import { type BillLines, bills, subOrders, versionsOfLine } from "../../src/records/bills.ts";
import { designVersions } from "../../src/records/designs.ts";
import { orders } from "../../src/records/orders.ts";
import { installedParts, units } from "../../src/records/units.ts";

function hexOf(id: Uint8Array | undefined): string {
  return id === undefined ? "none" : bytesToHex(id);
}

function installedLines(view: StateView, version: Id<"vers"> | undefined): BillLines {
  return (version && view.get(bills, version))?.lines.filter((it) => it.isInstalled) ?? [];
}

/** Tries every assignment of the parts to the lines. */
function canAssign(
  lines: BillLines,
  [part, ...rest]: readonly string[],
  assigned: readonly number[] = [],
): boolean {
  const count = (line: number) => assigned.filter((it) => it === line).length;
  if (part === undefined) return lines.every((it, at) => it.isOptional || count(at) >= it.min);
  return lines.some(
    (it, at) =>
      count(at) < it.max &&
      versionsOfLine(it).map(hexOf).includes(part) &&
      canAssign(lines, rest, [...assigned, at]),
  );
}

function hasItsParts(view: StateView, id: Id<"unit">): boolean {
  const lines = installedLines(view, view.get(units, id)?.version);
  const found = installedParts(view, id).map((it) => hexOf(view.get(units, it.unit)?.version));
  return lines.length === 0 || canAssign(lines, found);
}

function* linkFaults(reader: Reader): Iterable<string> {
  const view = viewOf(reader);
  const listed = [...readAll(reader, subOrders)].flatMap(([parent, entries]) => {
    const maker = hexOf(view.get(orders, parent)?.terms.maker);
    return entries.flatMap(({ version, rfq, order }) =>
      [rfq, order].flatMap((id) =>
        id ? [`${hexOf(id)} for ${hexOf(parent)} of ${hexOf(version)} by ${maker}`] : [],
      ),
    );
  });
  const linked = [
    ...[...readAll(reader, orders)].map(([id, { parent, terms }]) => ({ id, parent, ...terms })),
    ...[...readAll(reader, rfqs)].map(([id, it]) => ({ id, ...it, ...it.agreement })),
  ].flatMap(({ id, parent, version, buyer }) =>
    parent ? [`${hexOf(id)} for ${hexOf(parent)} of ${hexOf(version)} by ${hexOf(buyer)}`] : [],
  );
  for (const it of [...listed, ...linked].filter((link) => listed.includes(link) !== linked.includes(link)))
    yield `sub-order ${it} is linked on one side only`;
}

export function billViolations(reader: Reader): readonly string[] {
  const view = viewOf(reader);
  const violations = [...linkFaults(reader)];
  for (const [id, { hasBill }] of readAll(reader, designVersions))
    if ((hasBill === true) !== installedLines(view, id).length > 0)
      violations.push(`version ${hexOf(id)}: hasBill does not match its bill`);
  for (const [id, { terms, hasBill, shippedAt, until, units: made }] of readAll(reader, orders)) {
    if ((hasBill === true) !== installedLines(view, terms.version).length > 0)
      violations.push(`order ${hexOf(id)}: hasBill does not match its version`);
    if (shippedAt !== undefined && until !== undefined && !made.every((it) => hasItsParts(view, it)))
      violations.push(`order ${hexOf(id)}: in delivery without its parts`);
  }
  for (const [id, { parent }] of readAll(reader, units)) {
    const assembly = parent && view.get(units, parent);
    if (installedLines(view, assembly?.version).length > 0 && !hasItsParts(view, id))
      violations.push(`unit ${hexOf(id)}: installed without its own parts`);
  }
  return violations;
}
