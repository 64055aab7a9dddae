/** the buyer states the price of a rate-card order, so the maker's client computes it again. */

import { InputError } from "@touchmark/client";
import {
  bytesSource,
  formatOf,
  type Geometry,
  inMillimetres,
  LENGTH_UNITS,
  type LengthUnit,
  MODEL_BYTES_MAX,
  MODEL_FORMATS,
  measureModel,
  readAllBytes,
} from "@touchmark/client/files";
import { formatSize } from "@touchmark/client/text";
import { Amount, type Id, idToText } from "@touchmark/core";
import {
  bpsOf,
  chargesOf,
  designVersions,
  type Order,
  type Purchase,
  rateCards,
  royaltiesAndKitFee,
  type Terms,
} from "@touchmark/state";
import { fetchFile, liveFile } from "../files/fetch-file.ts";
import { defaultFileName, resolveFile } from "../files/file-names.ts";
import { type PartDetails, readPartDetails } from "../messages/order-details.ts";
import { readMetadata } from "../records/design-metadata.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { type Obstacle, type PartSize, priceLines, quote } from "./quote.ts";

export interface PurchaseOrder extends Order {
  readonly purchase: Purchase;
}

export function isPurchase(order: Order): order is PurchaseOrder {
  return order.purchase !== undefined;
}

export interface OrderedPart {
  /** As the designer or the buyer states it. Undefined if neither does. */
  readonly size: PartSize | undefined;
  /** The unit of the file's coordinates. */
  readonly unit: LengthUnit;
  /** Only for the buyer's own file. */
  readonly details: PartDetails | undefined;
}

export async function readOrderedPart(
  client: TaskClient,
  id: Id<"ordr">,
  order: Order,
): Promise<OrderedPart> {
  const metadata = await readMetadata(client, order.terms.version);
  // A buyer's message must not replace the measurements of a published design.
  const isOwnPart = (await client.require(designVersions, order.terms.version)).status === "UNLISTED";
  const details = isOwnPart ? await readPartDetails(client, id) : undefined;
  if (details === undefined) return { size: metadata?.geometry, unit: metadata?.file.unit ?? "mm", details };
  const [width, depth, height] = details.size;
  const unit = LENGTH_UNITS.find((it) => it === details.unit) ?? "mm";
  return { size: { ...details, dimensions: { width, depth, height } }, unit, details };
}

/** For example "80 × 40 × 12.5 mm, 21.3 cm³". */
export function describeSize({ dimensions: { width, depth, height }, volume }: PartSize): string {
  const rounded = (value: number) => Math.round(value * 10) / 10;
  return `${[width, depth, height].map(rounded).join(" × ")} mm, ${rounded(volume / 1_000)} cm³`;
}

/** The lines of an order's total, as its buyer saw them at the checkout. */
export function orderPriceLines(terms: Terms): ReturnType<typeof priceLines> {
  const gross = Amount.of(terms.unitPrice * terms.quantity);
  const royalty = Amount.of(royaltiesAndKitFee(terms) * terms.quantity);
  const fund = bpsOf(gross, terms.fundBps);
  return priceLines({
    lines: { making: Amount.of(gross - royalty - fund), royalty, fund, ...chargesOf(terms) },
  });
}

export interface PriceCheck {
  /** For all units, without shipping and tax. */
  readonly ordered: Amount;
  /** The same by the maker's card. Undefined if the card gives no price. */
  readonly expected: Amount | undefined;
  /** Undefined if the buyer pays at least the card's price. */
  readonly warning: string | undefined;
}

const OBSTACLE_TEXTS: Readonly<Partial<Record<Obstacle, string>>> = {
  size: "The part is larger than your rate card allows.",
  material: "Your rate card no longer offers this material.",
  colour: "Your rate card no longer offers this colour.",
  country: "Your rate card no longer ships to this country.",
};

export async function checkPurchasePrice(
  client: TaskClient,
  { terms, purchase }: PurchaseOrder,
  size: PartSize | undefined,
): Promise<PriceCheck> {
  const { quantity, currency, fundBps } = terms;
  const ordered = Amount.of(terms.unitPrice * quantity);
  if (size === undefined) {
    return {
      ordered,
      expected: undefined,
      warning: "The part's size is not known, so its price cannot be checked.",
    };
  }
  const card = await client.require(rateCards, purchase.card);
  const part = { size, fundBps, royalty: { amount: royaltiesAndKitFee(terms), currency } };
  const price = quote({ ...card, status: "ACTIVE" }, part, { ...purchase, quantity });
  if (price.kind === "none") {
    const warning = OBSTACLE_TEXTS[price.reason] ?? "Your rate card gives no price for this order.";
    return { ordered, expected: undefined, warning };
  }
  const expected = Amount.of(price.unitPrice * quantity);
  if (ordered >= expected) return { ordered, expected, warning: undefined };
  const change =
    card.revision === purchase.revision ? "" : " You have changed the card since the order was placed.";
  const shortfall = await client.money(expected - ordered, currency);
  return {
    ordered,
    expected,
    warning: `The buyer pays ${shortfall} less than your rate card asks.${change}`,
  };
}

/** The file to make, and a name for it. The buyer chooses the name of its own part, so only safe characters stay. */
export async function orderedFile(client: TaskClient, id: Id<"ordr">, { details }: OrderedPart) {
  const file = await resolveFile(client, { text: idToText("ordr", id) });
  const name = details?.fileName.replace(/[^\p{L}\p{N}_. ]/gu, "_").replace(/^\./, "_") ?? "";
  // The same goes for its type: the maker must not be handed a program.
  const isModel = MODEL_FORMATS.includes(formatOf(name));
  return { file, name: isModel ? name : await defaultFileName(client, file) };
}

/** The buyer chooses the size, and the whole file is held in memory. */
export async function downloadModel(client: TaskClient, file: Id<"file">, run?: Run): Promise<Uint8Array> {
  const { size } = (await liveFile(client, file)).record;
  if (size > MODEL_BYTES_MAX) {
    throw new InputError(
      `the file is too large to measure: it has ${formatSize(size)}, and the limit is ${formatSize(MODEL_BYTES_MAX)}`,
      "Download it, and check it in your CAD program.",
      "MODEL_INVALID",
    );
  }
  let bytes: Uint8Array = new Uint8Array();
  const save = async (plaintext: AsyncIterable<Uint8Array>) => {
    bytes = await readAllBytes(plaintext);
  };
  await fetchFile(client, { file, save }, run);
  return bytes;
}

/** Downloads the order's file, and measures it in the unit that its price was based on. */
export async function measureOrderedFile(
  client: TaskClient,
  run: Run,
  id: Id<"ordr">,
  part: OrderedPart,
): Promise<{ readonly geometry: Geometry; readonly isVolumeVerified: boolean }> {
  const { file, name } = await orderedFile(client, id, part);
  const bytes = await downloadModel(client, file, run);
  const measured = await measureModel({ name, source: bytesSource(bytes) }, client.readModel);
  return {
    geometry: inMillimetres(measured, measured.unit ?? part.unit),
    isVolumeVerified: measured.isVolumeVerified,
  };
}
