/**
 * Two corrections of the recorded stock: reversing a write-off, and counting. A batch is goods that were made or
 * imported together. A lot is one owner's quantity of a batch or a material.
 *
 * A write-off removes goods from a lot, and the ledger remembers how much of that its owner may still restore. Restored
 * goods keep their origin. Found stock is a surplus that no write-off explains. It has no certificates or serial
 * numbers, and can need a licence. Both go into new lots, so each surplus spreads a batch over more lots.
 *
 * A user counts a shelf, but the ledger counts one lot at a time. By default, the shelf is the caller's lots of the
 * batch, with the lots that were restored or found from them. If it left those out, the next count would add the same
 * surplus again. The count is compared with the sum of these lots, without the goods that a shipment's receiver
 * reported missing. The difference is divided among the lots, with the named lot last:
 *
 * - A shortage is written off, by default from found stock first. It never takes goods that a job has reserved.
 * - A surplus first restores each lot's write-offs. Only the rest becomes found stock, of the named lot.
 *
 * For example, 50 are on record after a write-off of 3. A count of 55 restores 3 and finds 2.
 *
 * A count is one transaction, so it applies to all lots or to none. Each operation states its lot's `left`, and in
 * `surpluses` how often the owner has restored or found stock of the batch. The ledger refuses the operation if `left`
 * has changed, and refuses a surplus if `surpluses` has changed. A concurrent movement or count therefore cannot make
 * the same correction apply twice.
 */
import { InputError, op } from "@touchmark/client";
import { batchSubjectIn } from "@touchmark/client/light";
import { formatMeasurement, formatQuantity, measurementIn, quantityIn } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, Quantity, utf8Length } from "@touchmark/core";
import {
  BATCH_NUMBER_BYTES_MAX,
  countPositions,
  deliveredLots,
  designVersions,
  foundStock,
  type Lot,
  type LotQuantity,
  lots,
  type Op,
  partMappings,
  pieceSeeds,
  stockSurpluses,
  surplusKeyOf,
  toPositions,
  writeOffs,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { correctionReasonField, measurementField } from "../../fields/production.ts";
import { ofSameBatch } from "../../records/batch-identity.ts";
import type { Found } from "../../records/names.ts";
import { STEP_OPS_MAX } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { agreeTerms } from "./batches.ts";
import { quantityAtHand } from "./lists.ts";
import { serialsField, serialsOfBatch } from "./pieces.ts";
import { expandSerials } from "./serials.ts";
import {
  allocate,
  allocatePieces,
  batchNumberOf,
  batchStockField,
  coveredLots,
  findOwnLots,
  goodsLabel,
  type LotOrBatch,
  lotLabel,
  lotOrBatchField,
  namedLot,
  totalOf,
  withinOneStep,
} from "./stock-changes.ts";
import { withUnaccounted } from "./whole-batch.ts";

type OwnLot = Found<"lot", Lot>;

async function restorableOf(client: TaskClient, { id, record }: OwnLot): Promise<number> {
  return (await client.get(writeOffs, { owner: record.owner, lot: id }))?.quantity ?? 0;
}

/** A node lists only the pieces that are in a lot, so only the batch's maker can do without their labels. */
async function lostPositions(client: TaskClient, { batch }: Lot, texts: readonly string[]) {
  const pieces = batch && (await getIfReadable(client, pieceSeeds, batch));
  const known = new Map((pieces ? await serialsOfBatch(client, pieces) : []).map((it, at) => [it, at]));
  const positions = texts.flatMap((text) => {
    const label = batchSubjectIn(text);
    if (batch && label && "piece" in label && equalBytes(label.piece.batch, batch)) {
      return [label.piece.position];
    }
    return expandSerials([text]).map((serial) => {
      const position = known.get(serial);
      if (position !== undefined) return position;
      throw new InputError(
        `cannot find the piece ${serial} in this batch`,
        "Scan its label instead.",
        "PIECES_MISMATCH",
      );
    });
  });
  return toPositions(positions);
}

function hasWriteOffs(lot: Lot): boolean {
  return lot.lost > 0;
}

/** The write-offs that can still be reversed, in the lots that the name covers. */
async function findWriteOffs(client: TaskClient, lot: LotOrBatch, applies: (lot: Lot) => boolean) {
  const available: LotQuantity[] = [];
  for (const { id, record } of await coveredLots(client, lot, applies)) {
    const lost = await client.get(writeOffs, { owner: record.owner, lot: id });
    if (lost) available.push({ lot: id, quantity: lost.quantity, positions: lost.positions });
  }
  return available;
}

export const restoreLot = task({
  name: "production.lot.restore",
  operations: ["lot.restore"],
  title: "Reverse a write-off",
  summary: "Return goods to stock that you wrote off by mistake",
  examples: ['HEAT-71 --reason "Wrong bin" --as mia'],
  input: {
    lot: lotOrBatchField(
      async (it, lot, client) =>
        hasWriteOffs(it) && !!(await getIfReadable(client, writeOffs, { owner: it.owner, lot }))?.quantity,
    ).positional(),
    reason: correctionReasonField,
    quantity: measurementField("Quantity", "Leave it out for all that you wrote off").optional(),
    serials: serialsField(
      "Scanned labels or, for your own batch, serial numbers. Leave it out for the lowest",
    ).optional(),
  },
  corrects: ["lot.lost"],
  initial: {
    from: "lot",
    // The named pieces determine the quantity.
    omitted: (entriesOf) => (entriesOf("serials").length > 0 ? ["quantity"] : []),
    async read(client, lot) {
      const { unit } = await client.require(lots, namedLot(lot));
      return { quantity: formatMeasurement(totalOf(await findWriteOffs(client, lot, hasWriteOffs)), unit) };
    },
  },
  async execute(client, { lot, reason, serials, quantity: stated }, run) {
    const receipt = await run.submitOnly(async () => {
      const record = await client.require(lots, namedLot(lot));
      // Each delivery of an outside batch has its own positions.
      const applies = (it: Lot) =>
        hasWriteOffs(it) && (!serials || it.batch?.join() === record.batch?.join());
      const available = await findWriteOffs(client, lot, applies);

      const max = totalOf(available);
      const positions = serials && (await lostPositions(client, record, serials));
      const quantity = stated
        ? quantityIn(stated, record.unit)
        : Quantity.of(positions ? countPositions(positions) : max);
      if (max === 0 || quantity > max) {
        throw new InputError(
          `your remaining write-offs of this lot are ${formatQuantity(max, record.unit)}`,
          "If there is more on the shelf, count the lot.",
          "QUANTITY_EXCEEDED",
        );
      }

      const portions = positions
        ? allocatePieces(available, quantity, positions)
        : allocate(available, quantity);

      const lines: SummaryLine[] = [];
      for (const portion of portions) {
        lines.push({
          label: await lotLabel(client, portion.lot, record),
          value: formatQuantity(portion.quantity, record.unit),
        });
      }
      await client.confirm({ title: "Return to stock", lines });
      return withinOneStep(portions).map((it) => op("lot.restore", { ...it, reason }));
    });
    return { restoredLots: receipt.eventsOf("lot.restored").map((it) => it.into) };
  },
  report: ({ result: { restoredLots } }) =>
    `Reversed the write-off. The goods are in ${restoredLots.length > 1 ? "new lots" : "a new lot"}.`,
  output: (out) => ({ restoredLots: out.ids("Restored lots", "lot", (it) => it.result.restoredLots) }),
});

const COUNTABLE: readonly Lot["status"][] = ["OPEN", "BLOCKED", "QUARANTINED", "EXHAUSTED"];

const COUNT_FIELDS = {
  lot: batchStockField(
    async (it, lot, client) =>
      COUNTABLE.includes(it.status) &&
      (it.left > 0 || !(await getIfReadable(client, deliveredLots, { company: it.owner, lot }))),
    { isWholeBatch: true },
  ).positional(),
  quantity: measurementField(
    "Quantity",
    "What is on the shelf of the whole batch, such as 12kg",
  ).positional(),
  reason: correctionReasonField,
  isSingleLot: field
    .flag(
      "Only this lot",
      "Leave out your other lots of the batch, but not the stock that was restored or found from this one",
    )
    .flag("single-lot")
    .under("Details"),
  excludesSurplus: field
    .flag("Without earlier surplus", "Count only this lot, and leave out its restored or found stock too")
    .flag("without-surplus")
    .under("Details"),
};

/** CO-16: the batch number of the stock that is found when a batch is counted. */
export function foundNumberOf(counted: string): string | undefined {
  const number = `${counted}-FOUND`;
  return counted !== "" && utf8Length(number) <= BATCH_NUMBER_BYTES_MAX ? number : undefined;
}

/** The inverse of `foundNumberOf`. Any other batch number stays as it is. */
export function countedNumberOf(number: string): string {
  return number.replace(/(-FOUND)+$/, "");
}

/** The version and the batch number of a lot's found stock. */
async function foundStockOf(client: TaskClient, lot: Lot) {
  const { owner, version } = lot;
  if (version === undefined) return undefined;
  const { part } = await client.require(designVersions, version);
  return {
    version: (part && (await client.get(partMappings, { owner, version }))) ?? version,
    number: foundNumberOf(await batchNumberOf(client, lot)),
  };
}

/**
 * The caller's other lots of the batch, and the lots that came only from these or from the counted lot. Earlier counts
 * put their surplus there. Found stock comes first, so that a shortage removes it before goods with a known origin.
 */
async function otherLotsOnShelf(client: TaskClient, { id, record }: OwnLot): Promise<readonly OwnLot[]> {
  const versions = [record.version, (await foundStockOf(client, record))?.version];
  const candidates = await findOwnLots(client, ({ version, class: name }) =>
    version ? versions.some((it) => it !== undefined && equalBytes(it, version)) : name === record.class,
  );

  const shelf = new Map([[idToText("lot", id), { isFound: false }]]);
  const ofBatch = new Set(await ofSameBatch(client, record, candidates));
  const others: OwnLot[] = [];
  // A lot is newer than its sources, so one pass is enough.
  for (const candidate of candidates) {
    if (equalBytes(candidate.id, id)) continue;

    const { parents, status, left, lost } = candidate.record;
    const found = parents.length === 0 ? await getIfReadable(client, foundStock, candidate.id) : undefined;
    const sources = (found ? [found.counted] : parents).map((lot) => shelf.get(idToText("lot", lot)));
    const comesFromShelf = sources.length > 0 && !sources.includes(undefined);
    if (!ofBatch.has(candidate) && !comesFromShelf) continue;

    const isFound = found !== undefined || sources.some((source) => source?.isFound);
    shelf.set(idToText("lot", candidate.id), { isFound });

    if (!COUNTABLE.includes(status) || left + lost === 0) continue;
    if (isFound) others.unshift(candidate);
    else others.push(candidate);
  }
  return others;
}

/** The stock that was restored or found from this lot, newest first. */
async function surplusLotsOf(client: TaskClient, { id, record }: OwnLot): Promise<readonly OwnLot[]> {
  const { lots: ids = [] } = (await client.get(stockSurpluses, surplusKeyOf(id, record))) ?? {};
  const surplus: OwnLot[] = [];
  for (const lotId of ids) {
    const lot = await getIfReadable(client, lots, lotId);
    if (lot === undefined || !equalBytes(lot.owner, record.owner)) continue;
    const source = lot.parents[0] ?? (await client.get(foundStock, lotId))?.counted;
    if (source === undefined || !equalBytes(source, id)) continue;
    if (COUNTABLE.includes(lot.status) && lot.left + lot.lost > 0) {
      surplus.unshift({ id: lotId, record: lot });
    }
    surplus.unshift(...(await surplusLotsOf(client, { id: lotId, record: lot })));
  }
  return surplus;
}

/** CO-15: the ledger's count of surpluses, once the earlier operations of the transaction have restored these lots. */
async function surplusesAfter(client: TaskClient, { id, record }: OwnLot, restored: readonly OwnLot[]) {
  const key = surplusKeyOf(id, record);
  const { count = 0 } = (await client.get(stockSurpluses, key)) ?? {};
  return count + restored.filter((it) => equalBytes(surplusKeyOf(it.id, it.record).lot, key.lot)).length;
}

function countLines(unit: string, recorded: number, counted: number, found: number): readonly SummaryLine[] {
  const changes = { "Written off": recorded - counted, Restored: counted - found - recorded, Found: found };
  return [["On record", recorded] as const, ...Object.entries(changes).filter(([, it]) => it > 0)].map(
    ([label, it]) => ({ label, value: formatQuantity(it, unit) }),
  );
}

/** Found stock counts as made, and a buyer may not make its supplier's part. */
async function agreeFoundTerms(client: TaskClient, run: Run, version: Id<"vers">, found: number) {
  return await agreeTerms(client, run, version, found).catch(async (cause: unknown) => {
    if (!(cause instanceof InputError) || cause.code !== "LICENCE_GRANT_REQUIRED") throw cause;
    if ((await client.require(designVersions, version)).part === undefined) throw cause;
    throw new InputError(
      "you cannot record found stock of another company's part",
      "Map your own part to it, and count again.",
      cause.code,
      { cause, fix: suggest("part.map", undefined, { to: idToText("vers", version) }) },
    );
  });
}

async function planCount(client: TaskClient, run: Run, input: Values<typeof COUNT_FIELDS>) {
  const named = { id: input.lot, record: await client.require(lots, input.lot) };
  const { unit } = named.record;
  const findOthers = input.isSingleLot ? surplusLotsOf : otherLotsOnShelf;
  const others = input.excludesSurplus ? [] : await findOthers(client, named);
  const shelf = await withUnaccounted(client, [...others, named]);
  const counted = measurementIn(input.quantity, unit) === 0 ? 0 : quantityIn(input.quantity, unit);
  const recorded = shelf.reduce((sum, it) => sum + quantityAtHand(it.record), 0);

  let difference = counted - recorded;
  const ops: Op[] = [];
  const restored: OwnLot[] = [];
  for (const lot of shelf) {
    const { left, reserved } = lot.record;
    const isNamed = equalBytes(lot.id, named.id);
    const atHand = quantityAtHand(lot.record);
    const change = Math.max(reserved - atHand, Math.min(difference, await restorableOf(client, lot)));
    difference -= change;
    const found = isNamed ? Math.max(0, difference) : 0;

    // An approver sees only the operations, so they include the unchanged lots if one step can hold them all.
    const isUnchanged = change === 0 && !isNamed;
    if (isUnchanged && (atHand === 0 || shelf.length > STEP_OPS_MAX)) continue;

    const stock = found > 0 ? await foundStockOf(client, lot.record) : undefined;
    const terms = stock && (await agreeFoundTerms(client, run, stock.version, found));
    ops.push(
      op("lot.count", {
        lot: lot.id,
        reason: input.reason,
        recorded: left,
        quantity: Quantity.of(left + change + found),
        number: stock?.number,
        licence: terms?.licence,
        maxPerUnit: terms?.maxPerUnit,
        surpluses: await surplusesAfter(client, lot, restored),
      }),
    );
    if (change > 0) restored.push(lot);
  }

  if (difference < 0) {
    throw new InputError(
      `jobs have reserved ${formatQuantity(-difference, unit)} more than you counted`,
      "End those jobs first.",
      "LOT_RESERVED",
    );
  }

  await client.confirm({
    title: `Count ${formatQuantity(counted, unit)} of ${await goodsLabel(client, named.id, named.record)}`,
    lines: countLines(unit, recorded, counted, difference),
    notes: difference > 0 ? ["Found stock is a new lot, without certificates or serial numbers."] : [],
  });
  return ops;
}

export const countLot = task({
  name: "production.lot.count",
  operations: ["lot.count", "licence.take"],
  title: "Count the stock",
  summary: "Record how much of a batch or a lot is on the shelf",
  details:
    "A shortage is written off. A surplus undoes your earlier write-offs, and any more becomes found stock. To find more of a supplier's part, map it to your own part first.",
  examples: ['HEAT-71 55 --reason "Annual count" --as mia'],
  input: COUNT_FIELDS,
  corrects: ["lot.counted"],
  async execute(client, input, run): Promise<{ readonly newLots: readonly Id<"lot">[] }> {
    const receipt = await run.submitOnly(() => planCount(client, run, input));
    return {
      newLots: [...receipt.eventsOf("lot.restored"), ...receipt.eventsOf("lot.found")].map((it) => it.into),
    };
  },
  report: ({ result }) =>
    `Recorded the count.${result.newLots.length > 0 ? " The surplus is in new lots." : ""}`,
  output: (out) => ({ newLots: out.ids("New lots", "lot", (it) => it.result.newLots) }),
});
