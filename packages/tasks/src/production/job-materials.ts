/** Which lots a job reserves, and how much of them its units consume. */

import { InputError } from "@touchmark/client";
import { formatMeasurement, type NamedMeasurement, quantityIn, shortId } from "@touchmark/client/text";
import { type Id, Quantity } from "@touchmark/core";
import type { Lot, LotQuantities, Version } from "@touchmark/state";
import { onlyChoice } from "../records/related.ts";

type Material = Version["materials"][number];
type MaterialKind = Pick<Material, "class" | "unit">;

/** A quantity of a lot that a job can draw on. */
export interface Stock extends Pick<Lot, "class" | "unit"> {
  readonly lot: Id<"lot">;
  readonly available: number;
}

function isOf(material: MaterialKind, stock: MaterialKind): boolean {
  return stock.class === material.class && stock.unit === material.unit;
}

function totalOf(stocks: readonly Stock[]): number {
  return stocks.reduce((sum, it) => sum + it.available, 0);
}

/** Takes up to `wanted` from the stocks, in order. */
function draw(stocks: readonly Stock[], wanted: number): LotQuantities {
  let left = wanted;
  return stocks.flatMap(({ lot, available }) => {
    const quantity = Quantity.of(Math.min(available, left));
    left -= quantity;
    return quantity === 0 ? [] : [{ lot, quantity }];
  });
}

/**
 * Reserves the design's maximum for `pieces`, or what there is if that covers the minimum. It uses the chosen
 * lots of a material, or else the only owned lot that is large enough. A design without materials sets no
 * maximum, so all that is available in the chosen lots is reserved.
 */
export function planReservations(
  materials: readonly Material[],
  pieces: number,
  { chosen, owned }: { readonly chosen: readonly Stock[]; readonly owned: readonly Stock[] },
): LotQuantities {
  if (materials.length === 0) return draw(chosen, Number.POSITIVE_INFINITY);
  const unlisted = chosen.find((stock) => !materials.some((it) => isOf(it, stock)));
  if (unlisted !== undefined)
    throw new InputError(
      `the design does not list ${unlisted.class} in ${unlisted.unit} as a material`,
      `Leave out that lot. The design lists: ${materials.map((it) => `${it.class} in ${it.unit}`).join(", ")}.`,
      "MATERIAL_MISMATCH",
    );
  return materials.flatMap((material) => {
    const { class: name, unit, min, max } = material;
    const given = chosen.filter((it) => isOf(material, it));
    const fitting = owned.filter(
      (it) => isOf(material, it) && it.available > 0 && it.available >= min * pieces,
    );
    const describe = (it: Stock) => `${shortId("lot", it.lot)}  ${formatMeasurement(it.available, unit)}`;
    const only =
      given.length > 0
        ? undefined
        : onlyChoice(fitting, { plural: `lots of ${name}`, by: "its id" }, describe);
    const stocks = only === undefined ? given : [only];
    if (totalOf(stocks) >= min * pieces) return draw(stocks, max * pieces);
    const needed = `the job needs at least ${formatMeasurement(min * pieces, unit)} of ${name}`;
    throw new InputError(
      `${needed}, but ${given.length > 0 ? `the lots have ${formatMeasurement(totalOf(given), unit)}` : "none of your usable lots has that much"}`,
      "Choose several lots, or ask a supplier to transfer more material to you. A recalled lot is used only if you name it.",
      "QUANTITY_EXCEEDED",
    );
  });
}

/** Consumes the `used` total of each material. The default is the middle of the design's range. */
export function planConsumption(
  materials: readonly Material[],
  pieces: number,
  { reserved, used }: { readonly reserved: readonly Stock[]; readonly used: readonly NamedMeasurement[] },
): LotQuantities {
  if (materials.length === 0) return planUnlistedConsumption(pieces, reserved, used);
  const unknown = used.find(({ name }) => !materials.some((it) => it.class === name));
  if (unknown !== undefined)
    throw new InputError(
      `the design does not list the material ${JSON.stringify(unknown.name)}`,
      `Its materials are: ${materials.map((it) => it.class).join(", ")}.`,
      "MATERIAL_MISMATCH",
    );
  return materials.flatMap((material) => {
    const { class: name, unit } = material;
    const [min, max] = [material.min * pieces, material.max * pieces];
    const stocks = reserved.filter((it) => isOf(material, it));
    const given = used.find((it) => it.name === name)?.measurement;
    const middle = Math.max(min, Math.min(Math.floor((min + max) / 2), totalOf(stocks)));
    const total = given === undefined ? middle : quantityIn(given, unit);
    const text = (value: number) => formatMeasurement(value, unit);
    if (total < min || total > max)
      throw new InputError(
        `the design allows ${text(min)} to ${text(max)} of ${name} for this many pieces, not ${text(total)}`,
        "Give the total that was used for all pieces, and count the failed pieces as scrap.",
        "MASS_OUT_OF_BOUNDS",
      );
    return drawReserved(material, stocks, total);
  });
}

function drawReserved(
  { class: name, unit }: MaterialKind,
  stocks: readonly Stock[],
  total: number,
): LotQuantities {
  if (total <= totalOf(stocks)) return draw(stocks, total);
  throw new InputError(
    `the job has ${formatMeasurement(totalOf(stocks), unit)} of ${name} reserved, not ${formatMeasurement(total, unit)}`,
    "Record fewer pieces. Next time, reserve material for spare pieces when you start the job.",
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
  if (unknown !== undefined)
    throw new InputError(
      `the job has reserved no ${JSON.stringify(unknown.name)}`,
      "Name each lot when you start a job.",
      "MATERIAL_MISMATCH",
    );
  return (pieces === 0 ? [] : materialKindsOf(reserved)).flatMap((material) => {
    const { class: name, unit } = material;
    const given = used.find((it) => it.name === name)?.measurement;
    if (given === undefined)
      throw new InputError(
        `the design does not say how much ${name} a unit needs`,
        `Give the total for all pieces as ${name}=QUANTITY.`,
      );
    return drawReserved(
      material,
      reserved.filter((it) => isOf(material, it)),
      quantityIn(given, unit),
    );
  });
}
