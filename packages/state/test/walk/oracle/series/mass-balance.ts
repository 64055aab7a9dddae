/** BM-6: the ledger searches for a division of the lots. The oracle tests Hall's condition on each set of lines. */
import type { BillLine, BillLines } from "../../../../src/records/bills.ts";
import { show } from "../encoding.ts";
import type { LotQuantity, Model, OracleContext } from "../model.ts";
import { laterRevisions, ownerOf } from "./parts.ts";

function lotLines(model: Model, version: string): BillLines {
  return model.versions.get(version)?.bill.filter((it) => !it.isInstalled) ?? [];
}

function matchingLines(model: Model, version: string, id: string): BillLines {
  const lot = model.lots.get(id);
  const mapped = model.series.mappings.get(`${ownerOf(model, version)} ${lot?.version}`);
  return lotLines(model, version).filter(({ item, acceptsRevisions }) =>
    item.kind === "class"
      ? item.class === lot?.class && item.unit === lot.unit
      : [item.version, ...item.substitutes]
          .map(show)
          .concat(acceptsRevisions ? laterRevisions(model, show(item.version)) : [])
          .some((it) => it === lot?.version || it === mapped),
  );
}

/** J-1: a bill without materials accepts every lot. */
export function checkMaterials(ctx: OracleContext, version: string, lots: readonly LotQuantity[]): void {
  if (lotLines(ctx.model, version).length === 0) return;
  for (const { lot } of lots)
    ctx.check(matchingLines(ctx.model, version, lot).length > 0, "MATERIAL_MISMATCH");
}

function minimum({ min, per, isOptional }: BillLine, output: bigint): bigint {
  if (isOptional || min === 0) return 0n;
  const rounded = (BigInt(min) * output) / BigInt(per);
  return rounded === 0n ? 1n : rounded;
}

function maximum({ max, per }: BillLine, output: bigint): bigint {
  return (BigInt(max) * output + BigInt(per) - 1n) / BigInt(per);
}

function subsetsOf([first, ...rest]: BillLines): readonly BillLines[] {
  return first === undefined ? [[]] : subsetsOf(rest).flatMap((it) => [it, [first, ...it]]);
}

function sum(values: readonly bigint[]): bigint {
  return values.reduce((a, b) => a + b, 0n);
}

export function checkMass(
  ctx: OracleContext,
  version: string,
  consumed: readonly LotQuantity[],
  output: bigint,
): void {
  const all = lotLines(ctx.model, version);
  if (all.length === 0) return;
  const supplies = consumed.map((it) => ({ ...it, lines: matchingLines(ctx.model, version, it.lot) }));
  for (const subset of subsetsOf(all)) {
    const isInSubset = (line: BillLine) => subset.includes(line);
    const available = sum(supplies.filter((it) => it.lines.some(isInSubset)).map((it) => it.quantity));
    const confined = sum(supplies.filter((it) => it.lines.every(isInSubset)).map((it) => it.quantity));
    ctx.check(available >= sum(subset.map((it) => minimum(it, output))), "MASS_OUT_OF_BOUNDS");
    ctx.check(confined <= sum(subset.map((it) => maximum(it, output))), "MASS_OUT_OF_BOUNDS");
  }
}
