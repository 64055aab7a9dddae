/** RM-7, RM-9: the oracle's model of material shares and recycled content. */

import { show } from "./encoding.ts";
import type { OracleContext } from "./model.ts";

/** The recycled basis points of a mixture of quantities, each with its own basis points. */
export function mixedBps(
  parts: readonly (readonly [quantity: bigint, bps: bigint | undefined])[],
): bigint | undefined {
  let [total, recycled] = [0n, 0n];
  for (const [quantity, bps = 0n] of parts) [total, recycled] = [total + quantity, recycled + quantity * bps];
  return total === 0n || recycled < total ? undefined : recycled / total;
}

export function noteShares(
  { model }: OracleContext,
  unit: string,
  version: string,
  consumed: readonly { readonly lot: string; readonly quantity: bigint }[],
  pieces: bigint,
): void {
  if (consumed.length === 0) return;
  const bill = model.versions.get(version)?.bill ?? [];
  const classes = new Map(
    bill.flatMap(({ item }) => (item.kind === "class" ? [[show(item), item] as const] : [])),
  );
  const materials = [...classes.values()].map(({ class: name, unit: measure }) => {
    const parts = consumed.flatMap(({ lot, quantity: used }) => {
      const record = model.lots.get(lot);
      return record?.class === name && record.unit === measure ? [[used, record.recycledBps] as const] : [];
    });
    const quantity = parts.reduce((sum, [it]) => sum + it, 0n) / pieces;
    return { share: { class: name, in: measure, quantity }, bps: mixedBps(parts) };
  });
  const recycled = materials.flatMap(({ share, bps }) =>
    bps === undefined ? [] : [{ class: share.class, bps }],
  );
  model.laterLife.shares.set(
    unit,
    materials.map((it) => it.share),
  );
  if (recycled.length > 0) model.laterLife.recycledContent.set(unit, recycled);
}
