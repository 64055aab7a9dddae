/** The fields that name a purchase order and its lines. */

import { InputError } from "@touchmark/client";
import { parseMeasurement, quantityIn } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must, Quantity } from "@touchmark/core";
import {
  designVersions,
  PURCHASE_LINES_MAX,
  type PurchaseOrder,
  partSources,
  purchaseOrders,
  type UnitPrice,
  unitOfVersion,
} from "@touchmark/state";
import { dateEntry, quantityEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { PURCHASE_LINE } from "../../fields/structures.ts";
import { versionField } from "../../fields/version.ts";
import type { Deadline, TaskClient } from "../../runtime/client.ts";
import type { FieldContext, Viewer } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { parseUnitPrice, purchaseCurrency, unitPriceEntry } from "../../shared/purchasing/prices.ts";
import { readableLines } from "../../shared/purchasing/purchase-lines.ts";

export function purchaseField(
  where: (order: PurchaseOrder, viewer: Viewer) => boolean | Promise<boolean>,
  texts: { readonly label?: string; readonly hint?: string } = {},
) {
  return field.record(purchaseOrders, {
    label: "Purchase order",
    hint: "The buyer's reference, or the order's id",
    ...texts,
    where,
    display: async (id, { client }) => (await client.require(purchaseOrders, id)).reference,
  });
}

export interface LineInput {
  readonly version: Id<"vers">;
  readonly quantity: Quantity;
  readonly price?: UnitPrice | undefined;
  readonly due?: Deadline | undefined;
  /** The index of an existing line. Needed only if several lines have this part. */
  readonly line?: number | undefined;
}

interface OrderContext extends Pick<PurchaseOrder, "supplier" | "lines"> {
  readonly currency: string | undefined;
}

/** Replaces the caller's own part with the supplier's part to which it is mapped. */
async function suppliedVersion(
  client: TaskClient,
  id: Id<"vers">,
  { supplier, lines }: OrderContext,
): Promise<Id<"vers">> {
  if (supplier === undefined || lines.some((it) => equalBytes(it.version, id))) return id;
  for (const source of (await getIfReadable(client, partSources, id)) ?? []) {
    if (source.kind !== "version") continue;
    const { authors } = await client.require(designVersions, source.version);
    if (authors.some((it) => equalBytes(it.payee, supplier))) return source.version;
  }
  return id;
}

/** The order's own part with this number, of any owner. Undefined unless exactly one matches. */
async function orderedPart(
  client: TaskClient,
  name: string,
  { lines }: OrderContext,
): Promise<Id<"vers"> | undefined> {
  let found: Id<"vers"> | undefined;
  for (const { version } of lines) {
    if ((await getIfReadable(client, designVersions, version))?.part?.number !== name) continue;
    if (found !== undefined && !equalBytes(found, version)) return undefined;
    found = version;
  }
  return found;
}

async function parsePart(
  name: string,
  context: FieldContext,
  order: OrderContext,
): Promise<Pick<LineInput, "version" | "line">> {
  const number = /^line (\d+)$/.exec(name)?.[1];
  if (number === undefined) {
    return {
      version:
        (await orderedPart(context.client, name, order)) ??
        (await suppliedVersion(context.client, await versionField().kind.parse([name], context), order)),
    };
  }
  const line = Number(number) - 1;
  const version = order.lines[line]?.version;
  if (version !== undefined) return { version, line };
  throw new InputError(`the order has no line ${number}`, "Name a part, or one of the order's lines.");
}

const LINE = /^(.+)=(.+?)(?: at (.+?))?(?: by (.+))?$/s;

/** Lines such as "R100K=5000 at 0.0042 by 2027-02-01". "line 2" instead of a part names an existing line. */
export function linesField(hint: string, orderOf: (context: FieldContext) => Promise<OrderContext>) {
  const parse = async (text: string, context: FieldContext): Promise<LineInput> => {
    const [, name, amount, price, due] = LINE.exec(text.trim()) ?? [];
    if (name === undefined || amount === undefined) {
      throw new InputError(
        `invalid line ${JSON.stringify(text)}`,
        'Write PART=QUANTITY, as in "R100K=5000".',
      );
    }

    const { client } = context;
    const order = await orderOf(context);
    const part = await parsePart(name.trim(), context, order);
    const unit = unitOfVersion(await client.require(designVersions, part.version));
    const measurement = parseMeasurement(amount);
    return {
      ...part,
      quantity: measurement.digits === 0n ? Quantity.of(0) : quantityIn(measurement, unit),
      price:
        price === undefined
          ? undefined
          : parseUnitPrice(price, await purchaseCurrency(client, order.currency), unit),
      due: due === undefined ? undefined : await field.deadline("Due date").kind.parse([due], context),
    };
  };
  return field
    .parsed<LineInput>("Lines", hint, { argument: "part=quantity", parse })
    .structured(PURCHASE_LINE)
    .list(PURCHASE_LINES_MAX)
    .flag("line");
}

/** The index of the order's line that the input names. Undefined if no line has its part. */
export function findLine({ lines }: PurchaseOrder, { line, version }: LineInput): number | undefined {
  if (line !== undefined) return line;
  const found = lines.flatMap((it, index) => (equalBytes(it.version, version) ? [index] : []));
  if (found.length <= 1) return found[0];
  const names = found.map((it) => `"line ${it + 1}"`).join(" or ");
  throw new InputError("several lines have this part", `Write ${names} instead of the part.`, "AMBIGUOUS");
}

/** The order's lines as entries of `linesField`, without the cancelled ones. */
export async function lineEntries(client: TaskClient, order: PurchaseOrder): Promise<readonly string[]> {
  const lines = await readableLines(client, order);
  const currency = await purchaseCurrency(client, order.currency);

  const entries = lines.map(async ({ version, quantity, price, dueAt }, index) => {
    if (quantity === 0) return [];
    const unit = unitOfVersion(await client.require(designVersions, version));
    const isRepeated = lines.filter((it) => equalBytes(it.version, version)).length > 1;
    const part = isRepeated ? `line ${index + 1}` : idToText("vers", version);
    const priceText = price && unitPriceEntry(price, currency, unit);
    return `${part}=${quantityEntry(quantity, unit)}${priceText ? ` at ${priceText}` : ""} by ${dateEntry(dueAt)}`;
  });
  return (await Promise.all(entries)).flat();
}

/** What the supplier has not despatched yet, as one PART=QUANTITY for each part. */
export async function openPartEntries(
  client: TaskClient,
  { lines }: PurchaseOrder,
): Promise<readonly string[]> {
  const openLines = lines.filter((it) => undespatched(it) > 0);
  const byPart = Map.groupBy(openLines, (it) => idToText("vers", it.version));

  const entries = [...byPart].map(async ([part, ofPart]) => {
    const { version } = must(ofPart[0], "a line");
    const open = ofPart.reduce((sum, it) => sum + undespatched(it), 0);
    return `${part}=${quantityEntry(open, unitOfVersion(await client.require(designVersions, version)))}`;
  });
  return await Promise.all(entries);
}

export function undespatched({ quantity, inTransit, received }: PurchaseOrder["lines"][number]): number {
  return quantity - inTransit - received;
}
