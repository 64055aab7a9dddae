/**
 * PC-1, PC-3: keeps each piece of a serialised batch in exactly one place. See
 * docs/spec/manufacturing/modules/pieces.md.
 */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, check, refuse, requireActing, type StateView } from "@touchmark/engine";
import { files } from "../../records/files.ts";
import {
  PAGE_PIECES,
  PAGE_RELEASES_MAX,
  PAGE_SERIALS,
  PATTERN_MAX,
  PIECES_MAX,
  type PiecePlace,
  type Pieces,
  POSITION_RANGES_MAX,
  type Positions,
  piecePages,
  piecePlaces,
  pieceSeeds,
  releasedSerials,
  type SerialPattern,
  serialLists,
  serialRanges,
  usedSerials,
} from "../../records/materials.ts";
import { SERIAL_BYTES_MAX, unitSerials } from "../../records/units.ts";
import { pageStart, piecePageKey } from "../warnings/piece-pages.ts";
import { patternOf, patternSerial } from "./piece-tokens.ts";
import { countPositions, lowestPositions, subtractPositions, unitePositions } from "./positions.ts";

/** The ranges of a lot in a shipment. The rest of POSITION_RANGES_MAX is left for the receiver's differences. */
export const SHIPPED_RANGES_MAX = 64;

/** Refuses with LIST_FULL. The lowest pieces can always be taken, because that adds no range. */
export function requireFewRanges(positions: Positions, max = POSITION_RANGES_MAX): Positions {
  check(positions.length <= max, "LIST_FULL", {
    max,
    reason: "the lot would have too many separate ranges of pieces: split it first",
  });
  return positions;
}

/**
 * Divides a lot's positions into those that an operation takes, by default the lowest, and the rest. Both are
 * undefined for a lot without serial numbers. Refuses with PIECES_MISMATCH.
 */
export function takePositions(
  held: Positions | undefined,
  quantity: number,
  named: Positions | undefined,
): { readonly taken: Positions | undefined; readonly left: Positions | undefined } {
  if (held === undefined) {
    check(named === undefined, "PIECES_MISMATCH", { reason: "the lot has no serial numbers" });
    return { taken: undefined, left: undefined };
  }
  const taken = named === undefined ? lowestPositions(held, quantity) : unitePositions(named);
  const count = countPositions(taken);
  check(count === quantity, "PIECES_MISMATCH", { reason: `${count} pieces, but a quantity of ${quantity}` });
  check(subtractPositions(taken, held).length === 0, "PIECES_MISMATCH", {
    reason: "a piece is not in the lot",
  });
  return { taken, left: requireFewRanges(subtractPositions(held, taken)) };
}

/** Returns the positions of the batch's first lot. Refuses with QUANTITY_EXCEEDED or PIECES_MISMATCH. */
export function serialiseBatch(
  ctx: Context,
  batch: Id<"lot">,
  version: Id<"vers">,
  count: number,
  pieces: Pieces,
): Positions {
  check(count <= PIECES_MAX, "QUANTITY_EXCEEDED", { max: PIECES_MAX, quantity: count });
  ctx.put(pieceSeeds, batch, { ...pieces, maker: ctx.acting, count });
  if (pieces.serials.kind === "pattern") claimSerials(ctx, version, pieces.serials, count);
  recordSerials(ctx, pieces, count);
  const positions = [{ first: 0, last: count - 1 }];
  movePieces(ctx, batch, positions, batch);
  // PC-9: a client cannot derive a page's key, so an absent page would prove nothing.
  for (let first = 0; first < count; first += PAGE_PIECES) {
    ctx.put(piecePages, piecePageKey(ctx.chain.hasher, pieces.seed, batch, first), {
      batch,
      first,
      root: undefined,
    });
  }
  return positions;
}

/** PC-7: with the counter as its last number, a serial number has only one prefix and one suffix. */
function requireCounterLast({ prefix, start, digits, suffix }: SerialPattern, count: number): void {
  const isWholeNumber = digits === PATTERN_MAX.digits || !/\d$/.test(prefix);
  check(isWholeNumber && !/\d/.test(suffix) && start + count <= PATTERN_MAX.start, "PIECES_MISMATCH", {
    reason: `a pattern must count with the last number of the serial number, up to ${PATTERN_MAX.digits} digits`,
  });
}

/** The pages of the maker that a pattern touches, each with the pattern's range in it. */
function* serialPages(maker: Id<"acct">, version: Id<"vers">, pattern: SerialPattern, count: number) {
  const { prefix, suffix, start } = pattern;
  const end = start + count;
  for (let base = start - (start % PAGE_SERIALS); base < end; base += PAGE_SERIALS) {
    const key = { maker, version, prefix, suffix, page: base / PAGE_SERIALS };
    const range = { first: Math.max(0, start - base), last: Math.min(PAGE_SERIALS, end - base) - 1 };
    yield { base, key, range };
  }
}

function overlaps(a: Positions[number], b: Positions[number]): boolean {
  return a.first <= b.last && b.first <= a.last;
}

/** PC-7: a maker could otherwise give recalled pieces new, clean passports. */
function claimSerials(ctx: Context, version: Id<"vers">, pattern: SerialPattern, count: number): void {
  requireCounterLast(pattern, count);
  for (const { base, key, range } of serialPages(ctx.acting, version, pattern, count)) {
    const used = ctx.get(usedSerials, key) ?? [];
    const overlap = used.find((it) => overlaps(it, range));
    if (overlap !== undefined) {
      refuse("DUPLICATE", {
        serial: patternSerial(pattern, base + Math.max(overlap.first, range.first) - pattern.start),
      });
    }
    ctx.put(usedSerials, key, unitePositions(used, [range]));
  }
}

/** The page that would record this serial number, or undefined if no pattern can give it. */
function pageOfSerial(maker: Id<"acct">, version: Id<"vers">, serial: string) {
  const pattern = patternOf([serial]);
  return pattern && [...serialPages(maker, version, pattern, 1)][0];
}

/** PC-7: whether a new unit can have this serial number. Only a batch can reuse a reversed one, and inherit its marks. */
export function isSerialFree(
  state: StateView,
  maker: Id<"acct">,
  version: Id<"vers">,
  serial: string,
): boolean {
  if (state.get(unitSerials, { maker, serial }) !== undefined) return false;
  const page = pageOfSerial(maker, version, serial);
  if (page === undefined) return true;
  const taken = [
    ...(state.get(usedSerials, page.key) ?? []),
    ...(state.get(releasedSerials, page.key) ?? []),
  ];
  return !taken.some((it) => overlaps(it, page.range));
}

/** PC-7: units and patterns share one register. */
export function claimUnitSerial(ctx: Context, maker: Id<"acct">, version: Id<"vers">, serial: string): void {
  check(isSerialFree(ctx, maker, version, serial), "DUPLICATE", { serial });
  const page = pageOfSerial(maker, version, serial);
  if (page !== undefined) {
    ctx.put(usedSerials, page.key, unitePositions(ctx.get(usedSerials, page.key) ?? [], [page.range]));
  }
}

/** CO-6: frees the batch's pattern. If a page is full the numbers stay used, so that no limit prevents a reversal. */
export function releaseSerials(ctx: Context, batch: Id<"lot">, version: Id<"vers">, lot: Id<"lot">): void {
  const { serials, count = 0 } = ctx.get(pieceSeeds, batch) ?? {};
  if (serials?.kind !== "pattern") return;
  const pages = [...serialPages(ctx.acting, version, serials, count)];
  if (pages.some((it) => ctx.get(releasedSerials, it.key)?.length === PAGE_RELEASES_MAX)) return;

  for (const { key, range } of pages) {
    ctx.put(releasedSerials, key, [...(ctx.get(releasedSerials, key) ?? []), { ...range, lot }]);
    const used = subtractPositions(ctx.get(usedSerials, key) ?? [], [range]);
    if (used.length > 0) ctx.put(usedSerials, key, used);
    else ctx.remove(usedSerials, key);
  }

  const { prefix, suffix, start } = serials;
  const key = { maker: ctx.acting, prefix, suffix };
  const ranges = subtractPositions(ctx.require(serialRanges, key), [
    { first: start, last: start + count - 1 },
  ]);
  ctx.put(serialRanges, key, ranges.slice(-POSITION_RANGES_MAX));
}

/** CO-6: the reversed lots that had any of these serial numbers. A lot can occur more than once. */
export function formerLotsOf(
  ctx: Context,
  version: Id<"vers">,
  { serials }: Pieces,
  count: number,
): readonly Id<"lot">[] {
  if (serials.kind !== "pattern") return [];
  return [...serialPages(ctx.acting, version, serials, count)].flatMap(({ key, range }) =>
    (ctx.get(releasedSerials, key) ?? []).filter((it) => overlaps(it, range)).map((it) => it.lot),
  );
}

/** The authentication tag of an encrypted list. */
const LIST_TAG_BYTES = 16;

function recordSerials(ctx: Context, { serials }: Pieces, count: number): void {
  if (serials.kind === "pattern") {
    const { prefix, suffix, start } = serials;
    const key = { maker: ctx.acting, prefix, suffix };
    const used = unitePositions(ctx.get(serialRanges, key) ?? [], [
      { first: start, last: start + count - 1 },
    ]);
    ctx.put(serialRanges, key, used.slice(-POSITION_RANGES_MAX));
    return;
  }
  const { registrant, status, size } = ctx.require(files, serials.file);
  requireActing(ctx, registrant);
  check(status === "LIVE", "WRONG_STATUS", { reason: "the list of serial numbers was removed" });
  // Nodes read the whole file to prove one piece.
  check(size <= count * (SERIAL_BYTES_MAX + 1) + LIST_TAG_BYTES, "QUANTITY_EXCEEDED", {
    reason: "the list of serial numbers is too large for the batch",
  });
  ctx.put(serialLists, serials.file, true);
}

/** Records that the pieces are now in `lot`, or how they left it. Does nothing without positions. */
export function movePieces(
  ctx: Context,
  batch: Id<"lot"> | undefined,
  positions: Positions | undefined,
  lot: Id<"lot">,
  status: PiecePlace["status"] = "IN_LOT",
): void {
  if (batch === undefined || positions === undefined) return;
  const { count } = ctx.require(pieceSeeds, batch);
  for (const range of positions) {
    for (let first = range.first; first <= range.last;) {
      const pageEnd = Math.min(count, pageStart(first) + PAGE_PIECES);
      const end = Math.min(pageEnd, range.last + 1);
      const key = { batch, first: pageStart(first) };
      const before = ctx.get(piecePlaces, key) ?? [];
      ctx.put(piecePlaces, key, overwrite(before, { first, lot, status }, end, pageEnd));
      first = end;
    }
  }
}

/** Gives `place` to the positions from its first up to, but not including, `end`. */
function overwrite(places: readonly PiecePlace[], place: PiecePlace, end: number, pageEnd: number) {
  const resumed = end < pageEnd ? places.findLast((it) => it.first <= end) : undefined;
  const all = [
    ...places.filter((it) => it.first < place.first),
    place,
    ...(resumed === undefined ? [] : [{ ...resumed, first: end }]),
    ...places.filter((it) => it.first > end),
  ];
  return all.filter((it, at) => {
    const previous = all[at - 1];
    return previous?.status !== it.status || !equalBytes(previous.lot, it.lot);
  });
}
