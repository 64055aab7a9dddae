/** PC-1, PC-3, PC-4: each piece is in exactly one place, on which its page, the lots and the units agree. */
import { bytesToHex as hex, type Id } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import { isSameId } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import {
  type Lot,
  lots,
  PAGE_PIECES,
  type PiecePlace,
  piecePlaces,
  pieceSeeds,
  type SerialisedBatch,
} from "../../src/records/materials.ts";
import { deliveredLots } from "../../src/records/partners.ts";
import { units } from "../../src/records/units.ts";
import { pieceSecret, unitOfPiece } from "../../src/shared/stock/piece-tokens.ts";
import { listPositions } from "../../src/shared/stock/positions.ts";

interface Run {
  readonly lot: Id<"lot">;
  readonly status: PiecePlace["status"];
  readonly first: number;
  readonly last: number;
}

/** The places of a batch's pieces according to its pages, in order of position. */
function* runsOf(reader: Reader, batch: Id<"lot">, { count }: SerialisedBatch): Iterable<Run> {
  const view = viewOf(reader);
  for (let start = 0; start < count; start += PAGE_PIECES) {
    const places = view.get(piecePlaces, { batch, first: start }) ?? [];
    for (const [at, { first, lot, status }] of places.entries()) {
      const end = places[at + 1]?.first ?? Math.min(count, start + PAGE_PIECES);
      yield { lot, status, first, last: end - 1 };
    }
  }
}

function unitsOf(batch: Id<"lot">, { seed }: SerialisedBatch, run: Run): readonly Id<"unit">[] {
  if (run.status !== "UNIT") return [];
  return [...listPositions([run])].map((position) =>
    unitOfPiece(hasher, { batch, position, secret: pieceSecret(hasher, seed, position) }),
  );
}

/** Each unit that was a piece, with the lot that it left. */
export function* convertedPieces(reader: Reader): Iterable<readonly [unit: Id<"unit">, lot: Id<"lot">]> {
  for (const [batch, record] of readAll(reader, pieceSeeds))
    for (const run of runsOf(reader, batch, record))
      for (const unit of unitsOf(batch, record, run)) yield [unit, run.lot];
}

function sizeOf(runs: readonly Run[]): number {
  return runs.reduce((sum, it) => sum + it.last - it.first + 1, 0);
}

function* lotFaults(
  { positions = [], left, lost, reversed, consumed }: Lot,
  runs: readonly Run[],
): Iterable<string> {
  const withStatus = (...statuses: readonly Run["status"][]) =>
    runs.filter((it) => statuses.includes(it.status));
  const [held, paged] = [[...listPositions(positions)], [...listPositions(withStatus("IN_LOT"))]];
  if (held.length !== left) yield `has ${left} left, but ${held.length} pieces`;
  if (held.length !== paged.length || held.some((it, at) => it !== paged[at]))
    yield `holds the pieces [${held}], but the pages give it [${paged}]`;
  if (sizeOf(withStatus("LOST")) !== lost + (reversed ?? 0))
    yield `lost ${lost} pieces, which the pages do not show`;
  if (sizeOf(withStatus("CONSUMED", "UNIT")) !== consumed)
    yield `consumed ${consumed} pieces, which the pages do not show`;
}

function* batchFaults(reader: Reader, batch: Id<"lot">, record: SerialisedBatch): Iterable<string> {
  const runs = [...runsOf(reader, batch, record)];
  let placed = 0;
  for (const [id, lot] of readAll(reader, lots)) {
    if (!isSameId(lot.batch, batch)) continue;
    const own = runs.filter((it) => isSameId(it.lot, id));
    placed += sizeOf(own);
    const outside = viewOf(reader).get(deliveredLots, { company: lot.owner, lot: id })?.positions ?? [];
    if (listPositions(outside).join() !== listPositions(own.filter((it) => it.status === "DELIVERED")).join())
      yield `lot ${hex(id)} delivered other pieces than the pages show`;
    for (const fault of lotFaults(lot, own)) yield `lot ${hex(id)} ${fault}`;
  }
  if (placed !== record.count) yield `${placed} of ${record.count} pieces have a place`;
  const expected = runs.flatMap((it) => unitsOf(batch, record, it)).map((it) => hex(it));
  const actual = [...readAll(reader, units)]
    .filter(([, it]) => isSameId(it.batch, batch))
    .map(([id]) => hex(id));
  if (expected.sort().join() !== actual.sort().join()) yield "its units are not its converted pieces";
}

export function pieceViolations(reader: Reader): readonly string[] {
  return [...readAll(reader, pieceSeeds)].flatMap(([batch, record]) =>
    [...batchFaults(reader, batch, record)].map((it) => `batch ${hex(batch)}: ${it}`),
  );
}
