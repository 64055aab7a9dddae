/** PC-5: serves the proofs of pieces, which only a holder of the batch's seed can build. */
import { timingSafeEqual } from "node:crypto";
import { getLotPieces, getPiece, Problem, SLICE_PIECES_MAX } from "@touchmark/api";
import { decryptSerials } from "@touchmark/client/files";
import { inTurn } from "@touchmark/client/native/scheduler";
import { bytesToKey, type Id, must, utf8Length } from "@touchmark/core";
import {
  files,
  lots,
  PIECES_MAX,
  PieceTree,
  pageStart,
  parseToken,
  patternSerial,
  pieceLabels,
  piecePageKey,
  piecePlaces,
  pieceSecret,
  pieceSeeds,
  proveLabel,
  SERIAL_BYTES_MAX,
  type SerialisedBatch,
} from "@touchmark/state";
import { type Route, route } from "../../api/router.ts";
import type { Service } from "../../api/service.ts";
import type { ReadWholeFile } from "../../files/downloads.ts";

/** A cached piece takes about 150 bytes. */
const CACHED_PIECES_MAX = 4 * PIECES_MAX;
const CACHED_TREES_MAX = 256;

/** By batch, least recently used first. */
type TreeCache = Map<string, PieceTree>;
const caches = new WeakMap<Service, TreeCache>();

/** Reads and decrypts a batch's list of serial numbers. Returns undefined if it has no valid list. */
async function readSerialList(
  service: Service,
  { serials, seed, count }: SerialisedBatch,
  read: ReadWholeFile,
) {
  const record = serials.kind === "list" ? service.chain.view.get(files, serials.file) : undefined;
  const bytes = record && (await read(record));
  const lines = bytes && (await decryptSerials(service.hasher, seed, bytes, count));
  const isValid =
    lines?.length === count && lines.every((it) => it !== "" && utf8Length(it) <= SERIAL_BYTES_MAX);
  return isValid ? lines : undefined;
}

/** Returns the few values that `pick` takes from a batch's list of serial numbers, or undefined without a valid list. */
export function pickFromList<T>(
  service: Service,
  batch: SerialisedBatch,
  pick: (serials: readonly string[]) => T,
): Promise<T | undefined> {
  return service.files.downloads.withWholeFile(async (read) => {
    const serials = await readSerialList(service, batch, read);
    // Each line refers to the text of the whole list, and would keep it in memory.
    return serials && structuredClone(pick(serials));
  });
}

function remember(cache: TreeCache, key: string, tree: PieceTree): PieceTree {
  cache.delete(key);
  cache.set(key, tree);
  let pieces = [...cache.values()].reduce((sum, it) => sum + it.serials.length, 0);
  for (const [oldest, { serials }] of cache) {
    if (pieces <= CACHED_PIECES_MAX && cache.size <= CACHED_TREES_MAX) break;
    cache.delete(oldest);
    pieces -= serials.length;
  }
  return tree;
}

async function loadTree(service: Service, id: Id<"lot">, batch: SerialisedBatch): Promise<PieceTree> {
  const cache: TreeCache = caches.get(service) ?? new Map();
  caches.set(service, cache);
  const key = bytesToKey(id);
  const { serials, seed, count } = batch;
  // N-100: building a tree is expensive, so it needs its own turn.
  const build = (lines: () => readonly string[]) =>
    inTurn("api", () => remember(cache, key, cache.get(key) ?? new PieceTree(service.hasher, seed, lines())));

  const cached = cache.get(key);
  if (cached !== undefined) return remember(cache, key, cached);
  if (serials.kind === "pattern") {
    return await build(() => Array.from({ length: count }, (_, at) => patternSerial(serials, at)));
  }

  return await service.files.downloads.withWholeFile(async (read) => {
    // An earlier turn may have built the tree.
    const built = cache.get(key);
    if (built !== undefined) return built;
    const lines = await readSerialList(service, batch, read);
    if (lines !== undefined) return await build(() => lines);
    throw new Problem("FILE_UNAVAILABLE", "The batch's list of serial numbers is missing or invalid.");
  });
}

export const PIECE_ROUTES: readonly Route[] = [
  route(getPiece, async (service, { path, viewer }) => {
    const { hasher, chain } = service;
    const token = parseToken(path.token);
    const batch = token && chain.view.get(pieceSeeds, token.batch);
    if (token === undefined || batch === undefined) throw new Problem("PIECE_NOT_FOUND");

    const { position, secret } = token;
    // The secret is checked first, so that the time of the answer does not show the size of the batch.
    if (!timingSafeEqual(secret, pieceSecret(hasher, batch.seed, position)) || position >= batch.count) {
      throw new Problem("PIECE_NOT_FOUND");
    }

    const { pieces, siblings } = (await loadTree(service, token.batch, batch)).slice(position, position);
    const page = piecePageKey(hasher, batch.seed, token.batch, position);
    const key = { batch: token.batch, first: pageStart(position) };
    const runs = chain.view.get(pieceLabels, key);
    const label = runs && proveLabel(hasher, batch.seed, runs, position);

    const id = chain.view.get(piecePlaces, key)?.findLast((it) => it.first <= position)?.lot;
    if (id === undefined) throw new Problem("DATA_DAMAGED");
    const lot = viewer.canSeeEntry(lots, id, chain.view.get(lots, id)) ? id : undefined;
    return { serial: must(pieces[0], "the piece").serial, siblings, page, label, lot };
  }),
  route(getLotPieces, async (service, { path: { id }, query: { from }, viewer }) => {
    const { view } = service.chain;
    const lot = view.get(lots, id);
    if (lot === undefined || !viewer.canSeeEntry(lots, id, lot)) throw viewer.notFound();
    const batch = lot.batch && view.get(pieceSeeds, lot.batch);
    const range = lot.positions?.find((it) => it.last >= from);
    if (lot.batch === undefined || batch === undefined || range === undefined) {
      return { first: from, pieces: [], siblings: [] };
    }
    const first = Math.max(from, range.first);
    const tree = await loadTree(service, lot.batch, batch);
    return tree.slice(first, Math.min(range.last, first + SLICE_PIECES_MAX - 1));
  }),
];
