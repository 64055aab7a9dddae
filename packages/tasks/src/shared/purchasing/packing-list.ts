/** The packing list: the declared contents of each pallet and case. Its key is in the shipment's record. */
import { InputError } from "@touchmark/client";
import { bytesSource, downloadFile, type FileInput, readAllBytes } from "@touchmark/client/files";
import {
  type Digest,
  fromJson,
  idSchema,
  integer,
  isRejection,
  list,
  optional,
  type TupleOf,
  text,
  toJson,
  tuple,
  utf8ToBytes,
  type ValueOf,
  variant,
  where,
} from "@touchmark/core";
import {
  countPositions,
  isSscc,
  itemIndex,
  PATTERN_MAX,
  PIECES_MAX,
  type Positions,
  positionsSchema,
  SERIAL_BYTES_MAX,
  SHIPMENT_ITEMS_MAX,
  type Shipment,
  subtractPositions,
  unitePositions,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { liveFile } from "../files/fetch-file.ts";

export const CASES_MAX = 10_000;
export const PACKING_BYTES_MAX = 8 * 1024 * 1024;
const TAG_BYTES = 16;
const TEXT_BYTES_MAX = 1_024;
/** Each key encrypts only one list, so the nonce can be fixed. An interrupted upload then resumes with the same bytes. */
const CIPHER = { name: "AES-GCM", iv: new Uint8Array(12) };

const label = text(0, TEXT_BYTES_MAX);

const itemFields = {
  /** The part number, title or material. */
  description: label,
  /** The batch number, which may be empty. */
  batch: label,
  batchId: optional(idSchema("lot")),
  positions: optional(positionsSchema),
  serials: variant({
    pattern: [
      1,
      {
        prefix: label,
        start: integer(0, PATTERN_MAX.start),
        digits: integer(1, PATTERN_MAX.digits),
        suffix: label,
      },
    ],
    /** One for each position, or the serial number of a unit. */
    list: [2, { values: list(text(1, SERIAL_BYTES_MAX), 0, PIECES_MAX) }],
  }),
} as const;
export type PackedItem = TupleOf<typeof itemFields>;

const content = tuple({
  item: itemIndex,
  quantity: integer(1, Number.MAX_SAFE_INTEGER),
  positions: optional(positionsSchema),
});
/** Some or all of one of the shipment's items. */
export type Content = ValueOf<typeof content>;

const packageFields = {
  sscc: where(text(18, 18), isSscc),
  contents: list(content, 1, SHIPMENT_ITEMS_MAX),
} as const;
type Package = TupleOf<typeof packageFields>;

/** An outermost package. Its contents include those of its cases. */
export interface Pallet extends Package {
  readonly cases: readonly Package[];
}

export interface PackingList {
  readonly items: readonly PackedItem[];
  readonly pallets: readonly Pallet[];
}

/** The file is a JSON array of these entries. Each pallet is followed by its cases. */
const entrySchema = variant({ item: [1, itemFields], pallet: [2, packageFields], case: [3, packageFields] });

export function encodePackingList({ items, pallets }: PackingList): Uint8Array {
  const entries = [
    ...items.map((it) => toJson(entrySchema, { ...it, kind: "item" })),
    ...pallets.flatMap((pallet) => [
      toJson(entrySchema, { ...pallet, kind: "pallet" }),
      ...pallet.cases.map((it) => toJson(entrySchema, { ...it, kind: "case" })),
    ]),
  ];
  const bytes = utf8ToBytes(JSON.stringify(entries));
  if (bytes.length <= PACKING_BYTES_MAX) return bytes;
  throw new InputError("the packing list is too large", "Split the shipment.");
}

function entriesIn(bytes: Uint8Array): readonly unknown[] {
  try {
    const json: unknown = JSON.parse(new TextDecoder().decode(bytes));
    if (Array.isArray(json)) return json;
  } catch {
    // Invalid JSON gets the same error as JSON of another type.
  }
  throw mismatch("is not a JSON array");
}

export function decodePackingList(bytes: Uint8Array): PackingList {
  const items: PackedItem[] = [];
  const pallets: (Package & { readonly cases: Package[] })[] = [];
  for (const json of entriesIn(bytes)) {
    const entry = fromJson(entrySchema, json);
    if (isRejection(entry)) throw mismatch("has an invalid entry");
    const pallet = pallets.at(-1);
    if (entry.kind === "item") items.push(entry);
    else if (entry.kind === "pallet") pallets.push({ ...entry, cases: [] });
    else if (pallet !== undefined) pallet.cases.push(entry);
    else throw mismatch("has a case without a pallet");
  }
  return { items, pallets };
}

export function contentsOf(
  items: readonly { readonly quantity: number; readonly positions: Positions | undefined }[],
): Content[] {
  return items.map(({ quantity, positions }, item) => ({ item, quantity, positions }));
}

/** One entry for each item. */
export function mergeContents(contents: readonly Content[]): Content[] {
  return [...Map.groupBy(contents, (it) => it.item)].map(([item, parts]) => ({
    item,
    quantity: parts.reduce((sum, it) => sum + it.quantity, 0),
    positions: parts[0]?.positions && unitePositions(parts.flatMap((it) => it.positions ?? [])),
  }));
}

function isAscending(positions: Positions): boolean {
  return positions.every(({ first, last }, at) => first <= last && first > (positions[at - 1]?.last ?? -1));
}

/** What is left of `whole` without `parts`. Undefined if they overlap, or are not all in it. */
export function subtractContents(
  whole: readonly Content[],
  parts: readonly Content[],
): Content[] | undefined {
  const left = new Map(whole.map((it) => [it.item, it]));
  if (left.size < whole.length) return undefined;
  for (const { item, quantity, positions = [] } of parts) {
    if (!isAscending(positions) || countPositions(positions) !== (left.get(item)?.positions ? quantity : 0)) {
      return undefined;
    }
  }
  // Subtracting one part at a time would copy the remaining ranges for each part.
  for (const { item, quantity, positions = [] } of mergeContents(parts)) {
    const held = left.get(item);
    if (held === undefined || quantity > held.quantity) return undefined;
    const rest = held.positions && subtractPositions(held.positions, positions);
    if (rest && countPositions(rest) !== held.quantity - quantity) return undefined;
    left.set(item, { item, quantity: held.quantity - quantity, positions: rest });
  }
  return [...left.values()].filter((it) => it.quantity > 0);
}

function mismatch(problem: string): InputError {
  return new InputError(
    `the packing list ${problem}`,
    "Check the goods against the shipment's items instead, and tell the sender.",
    "FILE_MISMATCH",
  );
}

/** Throws unless the pallets hold exactly the shipment's items, with each piece and each code once. */
export function checkPackingList(
  { items, pallets }: PackingList,
  shipment: { readonly ssccs: readonly string[]; readonly items: readonly { readonly quantity: number }[] },
): void {
  const all = contentsOf(
    shipment.items.map(({ quantity }, at) => ({ quantity, positions: items[at]?.positions })),
  );
  if (items.length !== all.length || subtractContents(all, all) === undefined) {
    throw mismatch("has other items than the shipment");
  }
  if (pallets.map((it) => it.sscc).join() !== shipment.ssccs.join()) {
    throw mismatch("has other pallets than the shipment");
  }

  const codes = pallets.flatMap((it) => [it, ...it.cases]).map((it) => it.sscc);
  if (codes.length - pallets.length > CASES_MAX) throw mismatch(`has more than ${CASES_MAX} cases`);
  if (new Set(codes).size < codes.length) throw mismatch("repeats an SSCC");

  const onPallets = pallets.flatMap((it) => it.contents);
  if (pallets.length > 0 && subtractContents(all, onPallets)?.length !== 0) {
    throw mismatch("does not add up to the shipment's items");
  }
  for (const { sscc, contents, cases } of pallets) {
    const inCases = cases.flatMap((it) => it.contents);
    if (subtractContents(contents, inCases) === undefined) {
      throw mismatch(`has cases that do not match pallet ${sscc}`);
    }
  }
}

async function applyCipher(use: "encrypt" | "decrypt", key: Digest, bytes: Uint8Array): Promise<Uint8Array> {
  const imported = await crypto.subtle.importKey("raw", new Uint8Array(key), CIPHER.name, false, [use]);
  return new Uint8Array(await crypto.subtle[use](CIPHER, imported, new Uint8Array(bytes)));
}

export async function encryptPackingList(encoded: Uint8Array, key: Digest): Promise<FileInput> {
  const bytes = await applyCipher("encrypt", key, encoded);
  return { source: bytesSource(bytes), name: "the packing list", mediaType: "application/octet-stream" };
}

/** Downloads and checks the shipment's packing list, if it has one. It signs nothing. */
export async function readPackingList(
  client: TaskClient,
  shipment: Shipment,
): Promise<PackingList | undefined> {
  const { packingList: id, packingKey } = shipment;
  if (id === undefined || packingKey === undefined) return undefined;

  const { digest, size } = (await liveFile(client, id)).record;
  if (size > PACKING_BYTES_MAX + TAG_BYTES) throw mismatch("is too large");
  const { api, hasher, signal } = client;
  const stored = await readAllBytes(downloadFile(api, { id, digest, size }, { hasher, signal }));

  const packing = await applyCipher("decrypt", packingKey, stored)
    .then(decodePackingList)
    .catch(() => undefined);
  if (packing === undefined) throw mismatch("cannot be decoded");
  checkPackingList(packing, shipment);
  return packing;
}
