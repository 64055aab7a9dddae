/** The pieces of serialised batches: their serial numbers and their labels. */
import { getLotPieces } from "@touchmark/api";
import { InputError, ignoreDenial } from "@touchmark/client";
import {
  bytesSource,
  decryptSerials,
  downloadFile,
  encryptSerials,
  readAllBytes,
} from "@touchmark/client/files";
import { batchSubjectIn, pageUrl } from "@touchmark/client/light";
import {
  bytesToHex,
  DIGEST_BYTES,
  type Digest,
  equalBytes,
  type Id,
  must,
  toDigest,
  utf8ToBytes,
  type ValueOf,
} from "@touchmark/core";
import {
  batches,
  files,
  lots,
  type Pieces,
  type PieceToken,
  PieceTree,
  type Positions,
  patternOf,
  patternSerial,
  type SerialisedBatch,
  serialRanges,
  tokenToText,
  toPositions,
  unitSerials,
  verifyPieces,
} from "@touchmark/state";
import { field } from "../../fields/field.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { storeFile } from "../../shared/files/store-file.ts";
import { checkSerials, expandSerials } from "./serials.ts";

/** Pass its value to `expandSerials` or `positionsOf`. */
export function serialsField(hint = "A serial number, or a range such as SN-001..SN-500") {
  return field.text("Serial numbers", hint).list().flag("serial");
}

/** Each pattern costs one read, and random serial numbers can all have different patterns. */
const PATTERNS_CHECKED_MAX = 8;

/** PC-7: compares the serial numbers with the maker's earlier ranges, and the first one with its units. */
export async function findUsedSerial(client: TaskClient, serials: readonly string[]) {
  const maker = await client.me();
  const first = must(serials[0], "a serial number");
  if (await client.get(unitSerials, { maker, serial: first }).catch(ignoreDenial)) return first;
  const ranges = new Map<string, ValueOf<typeof serialRanges.value> | undefined>();
  for (const serial of serials) {
    const pattern = patternOf([serial]);
    if (pattern === undefined) continue;
    const { prefix, suffix, start } = pattern;
    const key = `${prefix}\n${suffix}`;
    if (!ranges.has(key) && ranges.size < PATTERNS_CHECKED_MAX) {
      ranges.set(key, await client.get(serialRanges, { maker, prefix, suffix }).catch(ignoreDenial));
    }
    if (ranges.get(key)?.some((it) => it.first <= start && start <= it.last)) return serial;
  }
  return undefined;
}

/** The `pieces` of a new batch. Serial numbers that follow no pattern are stored as a file, in a step of `run`. */
export async function preparePieces(
  client: TaskClient,
  run: Run,
  serials: readonly string[],
): Promise<Pieces> {
  const { hasher } = client;
  checkSerials(serials);
  const name = `seed ${bytesToHex(hasher.sha256(utf8ToBytes(serials.join("\n"))))}`;
  // A resumed run skips the check, which would find its own batch.
  const saved = await run.remember(name, async () => {
    const used = await findUsedSerial(client, serials);
    if (used === undefined) return crypto.getRandomValues(new Uint8Array(DIGEST_BYTES));
    throw new InputError(
      `you have already used the serial number ${used}`,
      "Use new serial numbers.",
      "DUPLICATE",
    );
  });
  return await piecesFromSeed(client, run, toDigest(saved), serials);
}

/** The seed must be random, and must be used for no other batch. */
export async function piecesFromSeed(
  client: TaskClient,
  run: Run,
  seed: Digest,
  serials: readonly string[],
): Promise<Pieces> {
  const { hasher } = client;
  const pattern = patternOf(serials);
  const { root } = new PieceTree(hasher, seed, serials);
  if (pattern !== undefined) return { seed, root, serials: pattern };
  const source = bytesSource(await encryptSerials(hasher, seed, serials));
  const { id: file } = await storeFile(client, { source, name: "the serial numbers", isPublic: true }, run);
  return { seed, root, serials: { kind: "list", file } };
}

/** Every serial number of a batch that the caller made, wherever its pieces are now. */
export async function serialsOfBatch(
  client: TaskClient,
  { seed, serials, count }: SerialisedBatch,
): Promise<readonly string[]> {
  if (serials.kind === "pattern") return Array.from({ length: count }, (_, at) => patternSerial(serials, at));
  const { api, hasher, signal } = client;
  const { digest, size } = await client.require(files, serials.file);
  const stored = await readAllBytes(
    downloadFile(api, { id: serials.file, digest, size }, { hasher, signal }),
  );
  const list = await decryptSerials(hasher, seed, stored, count);
  if (list === undefined) throw client.light.unproven("the list of serial numbers does not match its batch");
  return list;
}

/** The pieces that are in the lot, verified against the batch's root. */
async function readPieces(client: TaskClient, id: Id<"lot">) {
  const { batch, positions } = await client.require(lots, id);
  const root = batch && (await client.get(batches, batch))?.root;
  if (batch === undefined || positions === undefined || root === undefined) {
    throw new InputError(
      "the lot has no serial numbers",
      "Choose a lot of a serialised batch.",
      "PIECES_MISMATCH",
    );
  }

  const found: (PieceToken & { readonly serial: string; readonly lot: Id<"lot"> })[] = [];
  for (const { first, last } of positions) {
    for (let from = first; from <= last;) {
      const slice = await client.api.call(getLotPieces, { id, from, signal: client.signal });
      if (slice.first !== from || !verifyPieces(client.hasher, root, slice)) {
        throw client.light.unproven("the pieces do not match the lot");
      }
      for (const piece of slice.pieces.slice(0, last - from + 1)) {
        found.push({ ...piece, lot: id, batch, position: from });
        from += 1;
      }
    }
  }
  return found;
}

export interface LotPiece {
  readonly position: number;
  readonly serial: string;
  readonly token: string;
  readonly url: string;
}

/** `base` is the URL of a node, a resolver or a static passport. */
export async function piecesOfLot(
  client: TaskClient,
  lot: Id<"lot">,
  base = client.linkUrl,
): Promise<readonly LotPiece[]> {
  return (await readPieces(client, lot)).map((piece) => {
    const token = tokenToText(piece);
    return { position: piece.position, serial: piece.serial, token, url: pageUrl(base, token) };
  });
}

/** Each text is a serial number, a range of them, or a scanned label. */
export async function findPieces(client: TaskClient, ids: readonly Id<"lot">[], texts: readonly string[]) {
  // Only some deliveries of an outside batch may have serial numbers.
  const records = ids.length > 1 ? await client.getMany(lots, ids) : [];
  const serialised = ids.filter((_, at) => records[at]?.positions !== undefined);
  const read = serialised.length > 0 ? serialised : ids;
  const pieces = (await Promise.all(read.map((it) => readPieces(client, it)))).flat();

  const bySerial = new Map(pieces.map((it) => [it.serial, it]));
  const byPosition = new Map(pieces.map((it) => [`${it.batch} ${it.position}`, it]));
  const byLabel = (text: string) => {
    const label = batchSubjectIn(text);
    if (label === undefined || !("piece" in label)) return undefined;
    const piece = byPosition.get(`${label.piece.batch} ${label.piece.position}`);
    return piece && equalBytes(piece.secret, label.piece.secret) ? piece : undefined;
  };

  return expandSerials(texts).map((text) => {
    const piece = bySerial.get(text) ?? byLabel(text);
    if (piece !== undefined) return piece;
    throw new InputError(
      `the lot has no piece ${JSON.stringify(text)}`,
      "Check the serial number. The piece may be in another lot, used up, or already a unit.",
      "PIECES_MISMATCH",
    );
  });
}

export async function positionsOf(
  client: TaskClient,
  lot: Id<"lot">,
  serials: readonly string[],
): Promise<Positions> {
  return toPositions((await findPieces(client, [lot], serials)).map((it) => it.position));
}
