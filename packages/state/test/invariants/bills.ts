/** State invariants of bills of materials and sub-orders (BM-1 to BM-4). */
import { bytesToHex, type Id } from "@touchmark/core";
import { type Bill, bills, subOrders } from "../../src/records/bills.ts";
import { designVersions } from "../../src/records/designs.ts";
import { orders } from "../../src/records/orders.ts";
import { rfqs } from "../../src/records/rfqs.ts";
import { installedParts, units } from "../../src/records/units.ts";
import type { StateView } from "../../src/store/keyspace.ts";
import { type Reader, readAll, viewOf } from "./reader.ts";

function hexOf(id: Uint8Array | undefined): string {
  return id === undefined ? "none" : bytesToHex(id);
}

function* billFaults(view: StateView, id: Id<"vers">, { lines, height, versions }: Bill): Iterable<string> {
  const levels: (readonly Id<"vers">[])[] = [];
  for (let level = lines.map((it) => it.version); level.length > 0 && levels.length <= height; ) {
    levels.push(level);
    level = level.flatMap((it) => view.get(bills, it)?.lines.map((line) => line.version) ?? []);
  }
  const sorted = (ids: readonly Id<"vers">[]) => [...new Set(ids.map(hexOf))].sort().join();
  if (view.get(designVersions, id)?.hasBill !== true) yield "its version does not name it";
  if (levels.length !== height) yield `height ${height} does not match its parts`;
  if (sorted(levels.flat()) !== sorted(versions.map((it) => it.version)))
    yield "its versions do not match its parts";
}

/** Whether the unit has exactly the versions of its bill. */
function hasItsParts(view: StateView, id: Id<"unit">): boolean {
  const unit = view.get(units, id);
  const lines = unit && view.get(bills, unit.version)?.lines;
  if (unit === undefined || lines === undefined) return true;
  const wanted = lines.flatMap(({ version, qty }) => new Array<string>(qty).fill(hexOf(version)));
  const found = installedParts(view, id).map((it) => hexOf(view.get(units, it.unit)?.version));
  return wanted.sort().join() === found.sort().join();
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
  for (const [id, bill] of readAll(reader, bills))
    violations.push(...[...billFaults(view, id, bill)].map((it) => `bill ${hexOf(id)}: ${it}`));
  for (const [id, { terms, hasBill, shippedAt, until, units: made }] of readAll(reader, orders)) {
    if ((hasBill === true) !== (view.get(bills, terms.version) !== undefined))
      violations.push(`order ${hexOf(id)}: hasBill does not match its version`);
    if (shippedAt !== undefined && until !== undefined && !made.every((it) => hasItsParts(view, it)))
      violations.push(`order ${hexOf(id)}: in delivery without its parts`);
  }
  for (const [id, { parent }] of readAll(reader, units)) {
    const assembly = parent && view.get(units, parent);
    if (assembly && view.get(bills, assembly.version) !== undefined && !hasItsParts(view, id))
      violations.push(`unit ${hexOf(id)}: installed without its own parts`);
  }
  return violations;
}
