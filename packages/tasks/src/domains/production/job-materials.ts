/** Which lots a job reserves, and how much of them its units consume. */

import { InputError } from "@touchmark/client";
import { formatQuantity, type NamedMeasurement, quantityIn, shortId } from "@touchmark/client/text";
import { type Id, Nanos, Quantity } from "@touchmark/core";
import {
  acceptedBy,
  type Lot,
  type LotQuantities,
  matchBill,
  maximumOf,
  minimumOf,
  type Supply,
  suppliedBy,
} from "@touchmark/state";
import type { NamedLine } from "../../records/bill-lines.ts";
import { totalOf } from "./stock-changes.ts";

type LotDates = Partial<Pick<Lot, "bestBefore" | "producedAt">>;
type MaterialKind = Pick<Lot, "class" | "unit">;

/** A quantity of a lot that a job can draw on. */
export type Stock = Supply & MaterialKind & LotDates & { readonly lot: Id<"lot"> };

type Target = (line: NamedLine) => bigint;

function isOf(material: MaterialKind, stock: MaterialKind): boolean {
  return stock.class === material.class && stock.unit === material.unit;
}

/** Takes up to `wanted` from the stocks, in order. */
function draw(stocks: readonly Stock[], wanted: number): LotQuantities {
  let left = wanted;
  return stocks.flatMap(({ lot, quantity: available }) => {
    const quantity = Quantity.of(Math.min(available, left));
    left -= quantity;
    return quantity === 0 ? [] : [{ lot, quantity }];
  });
}

function sumOf(lines: readonly NamedLine[], target: Target): number {
  return lines.reduce((sum, it) => sum + Number(target(it)), 0);
}

function namesOf(lines: readonly NamedLine[]): string {
  return [...new Set(lines.map((it) => `${it.name} in ${it.unit}`))].join(", ");
}

/** Takes what each line needs, and then what it wants. Throws one error that lists every shortage. */
function allocate(
  lines: readonly NamedLine[],
  stocks: readonly Stock[],
  needed: Target,
  wanted: Target,
  advice: string,
): LotQuantities {
  const match = matchBill(lines, stocks, [needed, wanted]);
  const short = match.lines.filter((it) => it.filled < needed(it.line));
  if (short.length > 0) {
    throw new InputError(
      `the job needs at least ${describeShortages(lines, short, needed)}`,
      advice,
      "QUANTITY_EXCEEDED",
    );
  }

  return match.supplies
    .filter((it) => it.taken > 0)
    .map((it) => ({ lot: it.supply.lot, quantity: Quantity.of(it.taken) }));
}

/** Lines with the same name and unit are one shortage. */
function describeShortages(
  lines: readonly NamedLine[],
  short: readonly { readonly line: NamedLine; readonly filled: bigint }[],
  needed: Target,
): string {
  const shortages = new Map<string, string>();
  for (const { name, unit } of short.map((it) => it.line)) {
    const isSame = (line: NamedLine) => line.name === name && line.unit === unit;
    const missing = short
      .filter((it) => isSame(it.line))
      .reduce((sum, it) => sum + Number(needed(it.line) - it.filled), 0);
    const total = formatQuantity(sumOf(lines.filter(isSame), needed), unit);
    shortages.set(`${name} ${unit}`, `${total} of ${name} (${formatQuantity(missing, unit)} missing)`);
  }
  return [...shortages.values()].join(", ");
}

/** The earliest expiry comes first, and then the oldest lot. */
export function byExpiryThenAge(a: LotDates, b: LotDates): number {
  const expiry = (it: LotDates) => it.bestBefore ?? Nanos.max;
  return Number(expiry(a) - expiry(b) || (a.producedAt ?? 0n) - (b.producedAt ?? 0n));
}

/** Parts come before their substitutes. */
function inOrderOfUse(lines: readonly NamedLine[], stocks: readonly Stock[]): readonly Stock[] {
  const isPreferred = acceptedBy(lines.map((it) => ({ ...it, item: { ...it.item, substitutes: [] } })));
  return stocks.toSorted((a, b) => Number(isPreferred(b)) - Number(isPreferred(a)) || byExpiryThenAge(a, b));
}

/**
 * Reserves the bill's maximum for `output`, or what there is if that covers the minimum. Owned lots are added only
 * for the required lines that no chosen lot matches. Without lines there is no maximum, so all that is available in
 * the chosen lots is reserved.
 */
export function planReservations(
  lines: readonly NamedLine[],
  output: number,
  { chosen, owned }: { readonly chosen: readonly Stock[]; readonly owned: readonly Stock[] },
): LotQuantities {
  if (lines.length === 0) return draw(chosen, Number.POSITIVE_INFINITY);

  const isInBill = acceptedBy(lines);
  const unlisted = chosen.find((it) => !isInBill(it));
  if (unlisted !== undefined) {
    const item = unlisted.version ? "the part" : `${unlisted.class} in ${unlisted.unit}`;
    throw new InputError(
      `the bill does not list ${item} of lot ${shortId("lot", unlisted.lot)}`,
      `Leave out that lot. The bill lists: ${namesOf(lines)}.`,
      "MATERIAL_MISMATCH",
    );
  }

  const hasChoice = suppliedBy(chosen);
  const open = lines.filter((it) => !it.isOptional && !hasChoice(it));
  return allocate(
    [...lines.filter(hasChoice), ...open],
    [...chosen, ...inOrderOfUse(open, owned.filter(acceptedBy(open)))],
    (it) => minimumOf(it, output),
    (it) => maximumOf(it, output),
    "Get more stock, name further lots, map your part to the supplier's, or make less. Lots that are recalled, expired or in quarantine are never chosen for you.",
  );
}

/** Divides each `used` total among the lines that have its name. */
function statedTotals(lines: readonly NamedLine[], output: number, used: readonly NamedMeasurement[]) {
  const totals = new Map<NamedLine, bigint>();
  for (const { name, measurement } of used) {
    const unit = lines.find((it) => it.name === name)?.unit;
    if (unit === undefined) {
      throw new InputError(
        `the bill does not list the material ${JSON.stringify(name)}`,
        `It lists: ${namesOf(lines)}.`,
        "MATERIAL_MISMATCH",
      );
    }
    const named = lines.filter((it) => it.name === name && it.unit === unit);
    const min = sumOf(named, (it) => minimumOf(it, output));
    const max = sumOf(named, (it) => maximumOf(it, output));
    const total = quantityIn(measurement, unit);
    const text = (value: number) => formatQuantity(value, unit);
    if (total < min || total > max) {
      throw new InputError(
        `the bill allows ${text(min)} to ${text(max)} of ${name} for this many pieces, not ${text(total)}`,
        "Give the total that was used for all pieces, and count the failed pieces as scrap. For a part, you can record a deviation with the quantity of each lot.",
        "MASS_OUT_OF_BOUNDS",
      );
    }
    let left = total - min;
    for (const line of named) {
      const extra = Math.min(left, Number(maximumOf(line, output) - minimumOf(line, output)));
      totals.set(line, minimumOf(line, output) + BigInt(extra));
      left -= extra;
    }
  }
  return totals;
}

const RESERVE_MORE =
  "Record fewer pieces. Next time, reserve material for spare pieces when you start the job.";

/** Consumes the `used` total of each material. The default is the middle of each line's range. */
export function planConsumption(
  lines: readonly NamedLine[],
  output: number,
  { reserved, used }: { readonly reserved: readonly Stock[]; readonly used: readonly NamedMeasurement[] },
): LotQuantities {
  if (lines.length === 0) return planUnlistedConsumption(output, reserved, used);
  const stated = statedTotals(lines, output, used);
  const middle: Target = (it) =>
    (minimumOf({ ...it, isOptional: false }, output) + maximumOf(it, output)) / 2n;
  return allocate(
    lines,
    reserved,
    (it) => stated.get(it) ?? minimumOf(it, output),
    (it) => stated.get(it) ?? middle(it),
    RESERVE_MORE,
  );
}

function drawReserved(
  { class: name, unit }: MaterialKind,
  stocks: readonly Stock[],
  total: number,
): LotQuantities {
  if (total <= totalOf(stocks)) return draw(stocks, total);
  throw new InputError(
    `the job has ${formatQuantity(totalOf(stocks), unit)} of ${name} reserved, not ${formatQuantity(total, unit)}`,
    RESERVE_MORE,
    "QUANTITY_EXCEEDED",
  );
}

/** The different materials among these lots. */
export function materialKindsOf(lots: readonly MaterialKind[]): readonly MaterialKind[] {
  return lots.filter((lot, at) => lots.findIndex((it) => isOf(it, lot)) === at);
}

/** A design without materials has no range to take a default from, so each reserved material needs a total. */
function planUnlistedConsumption(
  pieces: number,
  reserved: readonly Stock[],
  used: readonly NamedMeasurement[],
): LotQuantities {
  const unknown = used.find(({ name }) => !reserved.some((it) => it.class === name));
  if (unknown !== undefined) {
    throw new InputError(
      `the job has reserved no ${JSON.stringify(unknown.name)}`,
      "Name each lot when you start a job.",
      "MATERIAL_MISMATCH",
    );
  }
  return (pieces === 0 ? [] : materialKindsOf(reserved)).flatMap((material) => {
    const { class: name, unit } = material;
    const given = used.find((it) => it.name === name)?.measurement;
    if (given === undefined) {
      throw new InputError(
        `the design does not say how much ${name} a unit needs`,
        `Give the total for all pieces as ${name}=QUANTITY.`,
      );
    }
    return drawReserved(
      material,
      reserved.filter((it) => isOf(material, it)),
      quantityIn(given, unit),
    );
  });
}
