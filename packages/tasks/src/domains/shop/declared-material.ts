/** J-7: the lot that a maker records when it marks an order as made. */

import { InputError } from "@touchmark/client";
import { formatQuantity, quantityIn, shortId } from "@touchmark/client/text";
import { Quantity } from "@touchmark/core";
import { designVersions, type Lot, lots, materialLine } from "@touchmark/state";
import { field } from "../../fields/field.ts";
import { measurementField } from "../../fields/production.ts";
import { despiteWarningsField } from "../../fields/warnings.ts";
import type { Found } from "../../records/names.ts";
import { onlyChoice } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { type PurchaseOrder, readOrderedPart } from "../../shared/pricing/price-check.ts";
import { type StockLot, stockLots } from "../production/job-lots.ts";
import { ownLotField } from "../production/lots.ts";

/** About the density of a printed plastic part. */
export const ESTIMATED_MG_PER_MM3 = 1;

export const MATERIAL_FIELDS = {
  lot: ownLotField(["OPEN"], {
    hint: "The lot that you used. Leave it out for your only lot of the ordered material",
  }).optional(),
  used: measurementField("Material used", "The total, such as 150g. Leave it out for an estimate").optional(),
  withoutLot: field.flag("Without a lot", "Record no lot. A recall of the material then misses the units"),
  acknowledgeWarnings: despiteWarningsField,
};

type Material = Values<typeof MATERIAL_FIELDS>;

/** The maker's lots of the ordered material, oldest first. */
export async function lotsForPurchase(
  client: TaskClient,
  { terms, purchase }: PurchaseOrder,
): Promise<readonly StockLot[]> {
  const { materials } = await client.require(designVersions, terms.version);
  const fits = (it: Lot) =>
    it.left > it.reserved && it.class.toLowerCase() === purchase.material.toLowerCase();
  return (await stockLots(client, materials.map(materialLine)))
    .filter((it) => fits(it.record))
    .toSorted((a, b) => Number(a.record.registeredAt - b.record.registeredAt));
}

async function chooseLot(client: TaskClient, order: PurchaseOrder, { lot, withoutLot }: Material) {
  if (lot !== undefined && withoutLot) {
    throw new InputError("the request both names a lot and asks for none", "Give only one of them.");
  }
  if (lot !== undefined || withoutLot) return lot;
  const stock = await lotsForPurchase(client, order);
  const plural = `lots of ${order.purchase.material}`;
  const only = onlyChoice(
    stock.filter((it) => !it.isRecalled),
    { plural, by: "its id" },
    ({ id, record }) => `${shortId("lot", id)}  ${formatQuantity(record.left, record.unit)}`,
  );
  if (only !== undefined || stock.length === 0) return only?.id;
  // Recording no lot would hide that the units are probably recalled.
  throw new InputError(
    `all your ${plural} are recalled or blocked`,
    "Name the lot that you used and acknowledge the recall. For other material, mark the order without a lot.",
    "LOT_RECALLED",
  );
}

/** The middle of the design's range, or else the mass of the part's volume. */
async function estimate(
  client: TaskClient,
  { id, record }: Found<"ordr", PurchaseOrder>,
  lot: Lot,
  count: number,
): Promise<Quantity> {
  const { materials } = await client.require(designVersions, record.terms.version);
  const range = materials.find((it) => it.class === lot.class && it.unit === lot.unit);
  const size = lot.unit === "mg" ? (await readOrderedPart(client, id, record)).size : undefined;

  let each = 1;
  if (range) each = (range.min + range.max) / 2;
  else if (size) each = size.volume * ESTIMATED_MG_PER_MM3;
  return Quantity.of(Math.max(1, Math.min(Math.ceil(each * count), lot.left - lot.reserved)));
}

/** The `consumed` field of a declaration of `count` units, and its description. */
export async function declaredMaterial(
  client: TaskClient,
  order: Found<"ordr", PurchaseOrder>,
  input: Material,
  count: number,
) {
  const lot = await chooseLot(client, order.record, input);
  if (lot === undefined) {
    return { consumed: [], text: "No lot, so a recall of the material cannot reach the buyer" };
  }
  const record = await client.require(lots, lot);
  const quantity = input.used
    ? quantityIn(input.used, record.unit)
    : await estimate(client, order, record, count);
  const amount = `${formatQuantity(quantity, record.unit)}${input.used ? "" : " (estimated)"}`;
  return { consumed: [{ lot, quantity }], text: `${amount} of ${record.class} from ${shortId("lot", lot)}` };
}
