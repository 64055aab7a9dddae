/** Imports rows with serial numbers. The new pieces of a part that are otherwise alike become one batch. */
import { parseMeasurement, quantityIn } from "@touchmark/client/text";
import { DIGEST_BYTES, must, Quantity, toDigest } from "@touchmark/core";
import { PIECES_MAX, patternOf, pieceSeeds } from "@touchmark/state";
import { batchesOf, storageName, type TaskClient } from "@touchmark/tasks/internal";
import {
  checkSerials,
  findUsedSerial,
  piecesFromSeed,
  serialsOfBatch,
} from "@touchmark/tasks/internal/production";
import { checkEach, groupsOf, uniqueIn } from "../reading/row.ts";
import type { Change } from "./changes.ts";
import { previewOf } from "./quantities.ts";
import {
  asNewStock,
  type ImportedLot,
  importOf,
  readImportedLots,
  requireSameStock,
  type Stock,
} from "./stock-lots.ts";

const BATCH_COST = { stateBytes: 2_500, eventBytes: 200, quotaUnits: 7, openObjects: 1 };
const SHARED_SERIALS = 'If different parts share serial numbers, use the option "serials-per-part".';
const NATURAL_ORDER = new Intl.Collator("en", { numeric: true });

/** The rows of one part number, and what earlier imports have recorded for it. */
interface Series {
  readonly number: string;
  readonly items: readonly Stock[];
  readonly lotsBySerial: Map<string, ImportedLot>;
  batchCount: number;
}

/** A part's imported batches have consecutive references, so that a later import finds all their serial numbers. */
function nextReference({ number, batchCount }: Series): string {
  return `serials-${storageName(number)}-${batchCount}`;
}

async function readEarlierBatches(client: TaskClient, all: readonly Series[]): Promise<void> {
  for (let pending = all; pending.length > 0;) {
    const imported = await readImportedLots(client, pending.map(nextReference));
    const found = pending.flatMap((series, at) => (imported[at] ? [{ series, lot: imported[at] }] : []));
    const seeds = await client.getMany(
      pieceSeeds,
      found.map((it) => it.lot.id),
    );
    for (const [at, { series, lot }] of found.entries()) {
      const batch = seeds[at];
      if (batch === undefined) throw client.light.unproven("an imported batch has no serial numbers");
      for (const serial of await serialsOfBatch(client, batch)) series.lotsBySerial.set(serial, lot);
      series.batchCount++;
    }
    pending = found.map((it) => it.series);
  }
}

function batchChange(
  client: TaskClient,
  items: readonly Stock[],
  serials: readonly string[],
  reference: string,
): Change {
  const first = must(items[0], "a piece");
  const quantity = Quantity.of(items.length);
  return {
    rows: items.map((it) => it.row),
    op: importOf(first, reference, quantity),
    preview: items.map(({ row, part }) => previewOf(row, part, 1, `Serial number ${row.raw("serial")}`)),
    cost: { ...BATCH_COST, files: patternOf(serials) ? 0 : 1 },
    async complete(run) {
      const seed = await run.remember(storageName([reference, serials]), () =>
        crypto.getRandomValues(new Uint8Array(DIGEST_BYTES)),
      );
      return importOf(first, reference, quantity, await piecesFromSeed(client, run, toDigest(seed), serials));
    },
  };
}

function checkPiece({ row, part }: Stock): void {
  row.parse("serial", (it) => checkSerials([it]));
  if (part.unit !== "pcs") {
    row.fail("serial", "only a part that is counted in whole pieces has serial numbers");
  }
  const count = row.parse("quantity", (text) =>
    text ? quantityIn(parseMeasurement(row.amount("quantity")), "pcs") : 1,
  );
  if (count !== 1) row.fail("quantity", "a row with a serial number must have the quantity 1");
}

export async function planPieces(
  client: TaskClient,
  stock: readonly Stock[],
  isPerPart: boolean,
): Promise<readonly Change[]> {
  const serialOf = (it: Stock) => it.row.raw("serial");
  const requireUnique = uniqueIn("serial", isPerPart ? "List each piece once." : SHARED_SERIALS);
  const pieces = await checkEach(stock, (item) => {
    checkPiece(item);
    requireUnique(item.row, isPerPart ? `${item.part.number}: ${serialOf(item)}` : serialOf(item));
    return item;
  });

  const all = groupsOf(pieces, (it) => it.part.number).map(
    (items): Series => ({ number: items[0].part.number, items, lotsBySerial: new Map(), batchCount: 0 }),
  );
  await readEarlierBatches(client, all);

  const changes: Change[] = [];
  for (const series of all) {
    const added = await checkEach(series.items, (item) => {
      const known = series.lotsBySerial.get(serialOf(item));
      if (known === undefined) return asNewStock(item, client.now());
      requireSameStock(item, known);
      return undefined;
    });

    // Consecutive serial numbers in ascending order need no stored list.
    added.sort((a, b) => NATURAL_ORDER.compare(serialOf(a), serialOf(b)));
    const sameTerms = groupsOf(added, (it) => storageName(it.terms));
    for (const items of sameTerms.flatMap((it) => batchesOf(it, PIECES_MAX))) {
      const serials = items.map(serialOf);
      const used = isPerPart ? undefined : await findUsedSerial(client, serials);
      if (used !== undefined) {
        for (const { row } of items) {
          row.reject("serial", `its batch has ${used}, which you have already used. ${SHARED_SERIALS}`);
        }
        continue;
      }

      changes.push(batchChange(client, items, serials, nextReference(series)));
      series.batchCount++;
    }
  }
  return changes;
}
