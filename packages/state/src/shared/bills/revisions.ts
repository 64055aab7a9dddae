/** DV-6: lines that accept later revisions of their part. */
import { bytesToKey, type Id, Nanos } from "@touchmark/core";
import { type Context, distinctIds } from "@touchmark/engine";
import type { BillLine, BillLines } from "../../records/bills.ts";
import { designVersions, type Version } from "../../records/designs.ts";
import { orders } from "../../records/orders.ts";
import type { SupplyKind } from "./matching.ts";

/** Equal for the revisions of one part that have the same unit. A part's only author is its owner (PT-1). */
function familyOf({ part, authors }: Version): string {
  return JSON.stringify([authors.map((it) => bytesToKey(it.payee)), part?.number, part?.unit]);
}

/** The distinct versions that the supplies are, or stand for, in their order. */
export function versionsOfSupplies(supplies: readonly SupplyKind[]): readonly Id<"vers">[] {
  const ids = supplies.flatMap((it) => [it.version, it.mapped]).filter((it) => it !== undefined);
  return distinctIds(ids);
}

/** Adds to each line's substitutes the candidates that it accepts, if they were registered before `fixedAt`. */
export function withRevisions<L extends BillLine>(
  lines: readonly L[],
  candidates: readonly Id<"vers">[],
  versionOf: (id: Id<"vers">) => Version,
  fixedAt: bigint = Nanos.max,
): readonly L[] {
  const describe = (id: Id<"vers">) => {
    const record = versionOf(id);
    return { id, family: familyOf(record), index: record.earlierRevisions ?? 0, at: record.claimedAt };
  };
  const known = candidates.map(describe).filter((it) => it.at < fixedAt);
  return lines.map((line) => {
    const item: BillLine["item"] = line.item;
    if (!line.acceptsRevisions || item.kind !== "version") return line;
    const { family, index } = describe(item.version);
    const later = known.filter((it) => it.index > index && it.family === family).map((it) => it.id);
    return { ...line, item: { ...item, substitutes: [...item.substitutes, ...later] } };
  });
}

/** The lines as they apply to these supplies, in stock or for an escrow order. */
export function linesFor(
  ctx: Pick<Context, "require">,
  lines: BillLines,
  supplies: readonly SupplyKind[],
  order: Id<"ordr"> | undefined,
): BillLines {
  if (!lines.some((it) => it.acceptsRevisions)) return lines;
  const fixedAt = order && ctx.require(orders, order).placedAt;
  return withRevisions(lines, versionsOfSupplies(supplies), (id) => ctx.require(designVersions, id), fixedAt);
}
