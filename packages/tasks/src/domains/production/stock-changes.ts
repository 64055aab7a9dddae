/** Finds the lots that a task takes stock from, and shows them to the user. */
import { InputError, op } from "@touchmark/client";
import { formatQuantity, type Measurement, quantityIn, shortId } from "@touchmark/client/text";
import {
  assert,
  decode,
  encode,
  equalBytes,
  type Id,
  idToText,
  isRejection,
  list,
  must,
  Quantity,
  trailing,
  tuple,
} from "@touchmark/core";
import {
  batches,
  countPositions,
  type Job,
  type Lot,
  type LotQuantities,
  type LotQuantity,
  listPositions,
  lots,
  type Positions,
  positionsSchema,
  toPositions,
} from "@touchmark/state";
import { field } from "../../fields/field.ts";
import type { Wanted } from "../../fields/production.ts";
import type { RecordOptions } from "../../fields/records.ts";
import { ofSameBatch } from "../../records/batch-identity.ts";
import { versionTitle } from "../../records/design-metadata.ts";
import { type Found, isIdPrefix, type Preference, resolve } from "../../records/names.ts";
import { resolveOwnOrAnyLot } from "../../records/production-names.ts";
import { findMine } from "../../records/related.ts";
import { STEP_OPS_MAX } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { type Entry, Field, type FieldContext } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import type { SummaryLine } from "../../runtime/summary.ts";
import { isAllMissing, quantityAtHand } from "./lists.ts";
import { findPieces } from "./pieces.ts";
import { readHeldLot, requireAtHand, requireNothingMissing } from "./unaccounted.ts";
import { type HeldLot, withUnaccounted } from "./whole-batch.ts";

type LotTest = (lot: HeldLot, id: Id<"lot">, client: TaskClient) => boolean | Promise<boolean>;

type LotCondition = NonNullable<RecordOptions<"lot", Lot>["where"]>;

type StockOptions = Preference<"lot", Lot> & Pick<RecordOptions<"lot", Lot>, "isWholeBatch">;

/** A batch number is not ambiguous here, because the task looks up the batch's other lots. Missing goods fit no task. */
export function batchStockField(applies: LotTest, { isWholeBatch, ...preference }: StockOptions = {}) {
  return field.record(lots, {
    isWholeBatch,
    takesBatchNumber: true,
    hint: "The batch number, the material or the lot's id",
    async where(record, { isMe, client }, id) {
      if (!isMe(record.owner)) return false;
      const lot = await readHeldLot(client, id, record);
      return !isAllMissing(lot) && (await applies(lot, id, client));
    },
    find: (text, { client }, where) => resolve(client, lots, text, { where, ...preference }),
  });
}

/** Like `batchStockField`, for a job's input or output, which the caller may have sold since. */
export function recordedLotField(
  hint = "The batch number or the lot's id",
  where: LotCondition = () => true,
) {
  return field.record(lots, {
    hint,
    where,
    find: (text, { client }) => resolveOwnOrAnyLot(client, text),
  });
}

export type LotOrBatch = Id<"lot"> | Omit<Wanted<"lot">, "quantity">;

/** Pass its value to `coveredLots`, with the same condition. */
export function lotOrBatchField(applies: LotTest, preference?: StockOptions) {
  const { kind, options } = batchStockField(applies, preference);
  return new Field<LotOrBatch>(
    {
      control: kind.control,
      argument: "lot",
      async parse(entries, context) {
        const id = await kind.parse(entries, context);
        return entries.some((it) => typeof it === "string" && !isIdPrefix("lot", it))
          ? { id, isByName: true }
          : id;
      },
    },
    options,
  );
}

/** A list of open lots, in which a batch number stands for all such lots of the batch. */
export function openLotsField(hint: string) {
  const { kind, options } = lotOrBatchField(isOpenLot);
  const parse = async (entries: readonly Entry[], context: FieldContext) => {
    const texts: string[] = [];
    for (const entry of entries) {
      const named = await kind.parse([entry], context);
      const find = async () =>
        (await coveredLots(context.client, named, isOpenLot)).map((it) => idToText("lot", it.id)).join();
      texts.push(...(await context.lookUp(`lots of ${entry}`, find)).split(","));
    }
    return await byId.parse([...new Set(texts)], context);
  };
  const byId = batchStockField(isOpenLot).list().kind;
  return new Field({ ...byId, parse }, { ...options, label: "Lots", hint, isList: true });
}

export function namedLot(named: LotOrBatch): Id<"lot"> {
  return "id" in named ? named.id : named;
}

export function isOpenLot(lot: Lot): boolean {
  return lot.status === "OPEN";
}

export function isQuarantined(lot: Lot): boolean {
  return lot.status === "QUARANTINED";
}

/** The caller's lots that meet a condition, oldest first. */
export async function findOwnLots(client: TaskClient, where: (lot: Lot) => boolean) {
  const found = await findMine(client, lots, (it, me) => equalBytes(it.owner, me) && where(it));
  return found.toSorted((a, b) => Number(a.record.registeredAt - b.record.registeredAt));
}

/**
 * An id covers only that lot. A name covers the caller's lots of the batch to which the action applies, oldest
 * first, unless all their goods are missing. If there are none, the result is the named lot, so that the ledger's refusal can say why.
 */
export async function coveredLots(
  client: TaskClient,
  named: LotOrBatch,
  applies: (lot: Lot) => boolean,
): Promise<readonly Found<"lot", HeldLot>[]> {
  const id = namedLot(named);
  const record = await client.require(lots, id);
  const isBatch = "id" in named && named.isByName && record.batch !== undefined;
  const isCandidate = (it: Lot) => it.version?.join() === record.version?.join() && applies(it);
  const found = isBatch ? await ofSameBatch(client, record, await findOwnLots(client, isCandidate)) : [];
  const atHand = (await withUnaccounted(client, found)).filter((it) => !isAllMissing(it.record));
  return atHand.length > 0 ? atHand : await withUnaccounted(client, [{ id, record }]);
}

/** Like `coveredLots`, among the inputs of a job. */
export async function coveredInputs<Input extends { readonly lot: Id<"lot"> }>(
  client: TaskClient,
  { id, isByName }: Wanted<"lot">,
  inputs: Iterable<Input>,
): Promise<readonly Input[]> {
  const named = isByName ? await getIfReadable(client, lots, id) : undefined;
  const found: Input[] = [];
  for (const input of inputs) {
    const record = named?.batch && (await getIfReadable(client, lots, input.lot));
    const isOfBatch = named && record && (await ofSameBatch(client, named, [{ record }])).length > 0;
    if (equalBytes(input.lot, id) || isOfBatch) found.push(input);
  }
  return found;
}

export function totalOf(portions: readonly { readonly quantity: number }[]): number {
  return portions.reduce((sum, it) => sum + it.quantity, 0);
}

/** Takes a quantity from the lots in their order. The last lot also gets any excess. */
export function allocate(available: LotQuantities, wanted: number): LotQuantities {
  const portions: LotQuantity[] = [];
  let missing = wanted;
  for (const source of available) {
    const quantity = Quantity.of(source === available.at(-1) ? missing : Math.min(missing, source.quantity));
    if (quantity > 0) portions.push({ lot: source.lot, quantity });
    missing -= quantity;
  }
  return portions;
}

/** Takes each piece from the lot that has it. */
export function allocatePieces(available: LotQuantities, wanted: number, pieces: Positions): LotQuantities {
  const named = listPositions(pieces);
  const portions = available.flatMap(({ lot, positions: held }) =>
    portionAt(
      lot,
      named.filter((at) => held?.some((it) => it.first <= at && at <= it.last)),
    ),
  );
  return requirePieces(portions, wanted, named.length);
}

function portionAt(lot: Id<"lot">, pieces: readonly number[]): LotQuantities {
  const positions = toPositions(pieces);
  return pieces.length === 0 ? [] : [{ lot, quantity: Quantity.of(countPositions(positions)), positions }];
}

function requirePieces(portions: LotQuantities, wanted: number, named: number): LotQuantities {
  if (named === wanted && totalOf(portions) === wanted) return portions;
  throw new InputError(
    `the quantity is ${wanted}, and ${totalOf(portions)} of the ${named} named pieces are available`,
    "Check the quantity and the serial numbers.",
    "PIECES_MISMATCH",
  );
}

/** Missing goods are not free. */
export function requireFree(stock: readonly HeldLot[], quantity: number): void {
  const { unit } = must(stock[0], "a lot");
  const left = stock.reduce((sum, it) => sum + quantityAtHand(it), 0);
  const reserved = stock.reduce((sum, it) => sum + it.reserved, 0);
  if (quantity <= left - reserved) return;

  const missing = stock.reduce((sum, it) => sum + (it.unaccounted ?? 0), 0);
  const reasons = [
    reserved > 0 && `Jobs have reserved ${formatQuantity(reserved, unit)} more.`,
    missing > 0 && `Another ${formatQuantity(missing, unit)} are unaccounted for.`,
  ];
  throw new InputError(
    `the ${stock.length > 1 ? "batch" : "lot"} has ${formatQuantity(left - reserved, unit)} available, not ${formatQuantity(quantity, unit)}`,
    reasons.filter(Boolean).join(" ") || "Use a smaller quantity.",
    "QUANTITY_EXCEEDED",
  );
}

export interface Share {
  readonly quantity?: Measurement | undefined;
  readonly serials?: readonly string[] | undefined;
}

/** Takes the named pieces, or a quantity from the lots in their order. The default is all that is free. */
export async function takeShare(
  client: TaskClient,
  stock: readonly Found<"lot", HeldLot>[],
  { quantity, serials }: Share,
): Promise<LotQuantities> {
  const available = stock.map(({ id, record }) => ({
    lot: id,
    quantity: Quantity.of(quantityAtHand(record) - record.reserved),
  }));
  const pieces = serials && (await portionsOfPieces(client, stock, serials));
  const stated = quantity && quantityIn(quantity, must(stock[0], "a lot").record.unit);
  const wanted = stated ?? totalOf(pieces ?? available);
  requireFree(
    stock.map((it) => it.record),
    wanted,
  );
  if (pieces === undefined) return allocate(available, wanted);

  for (const lot of stock) requireAtHand(lot, totalOf(pieces.filter((it) => equalBytes(it.lot, lot.id))));
  return requirePieces(pieces, wanted, totalOf(pieces));
}

/** Each delivery of an outside batch has its own positions, so only the lot identifies a piece. */
async function portionsOfPieces(
  client: TaskClient,
  stock: readonly Found<"lot", Lot>[],
  serials: readonly string[],
): Promise<LotQuantities> {
  const ids = stock.map((it) => it.id);
  const pieces = await findPieces(client, ids, serials);
  return ids.flatMap((lot) =>
    portionAt(
      lot,
      pieces.filter((it) => equalBytes(it.lot, lot)).map((it) => it.position),
    ),
  );
}

const sharePlan = tuple({
  whole: list(lots.key, 0, STEP_OPS_MAX),
  split: list(
    tuple({ lot: lots.key, quantity: Quantity.schema, positions: trailing(positionsSchema) }),
    0,
    STEP_OPS_MAX,
  ),
});

/** Returns lots that hold exactly the share. It splits a lot of which the share takes only some, or that passes `mustSplit`. */
export async function separateShare(
  client: TaskClient,
  run: Run,
  share: Share,
  findStock: () => Promise<readonly Found<"lot", HeldLot>[]>,
  mustSplit: (lot: Found<"lot", Lot>) => boolean | Promise<boolean> = () => false,
): Promise<readonly Id<"lot">[]> {
  const saved = await run.remember("share", async () => {
    const stock = await findStock();
    return encode(sharePlan, await planShare(client, stock, share, mustSplit));
  });
  const plan = decode(sharePlan, saved);
  assert(!isRejection(plan), "a saved share is valid");
  if (plan.split.length === 0) return plan.whole;

  const receipt = await run.submit("split", () =>
    plan.split.map(({ lot, quantity, positions }) =>
      op("lot.split", { lot, quantities: [quantity], positions }),
    ),
  );
  return [...plan.whole, ...receipt.eventsOf("lot.split").map((it) => it.part)];
}

/** Divides a share into the lots that it takes whole, and the portions that must be split off. */
async function planShare(
  client: TaskClient,
  stock: readonly Found<"lot", HeldLot>[],
  share: Share,
  mustSplit: (lot: Found<"lot", Lot>) => boolean | Promise<boolean>,
) {
  const isAll = share.quantity === undefined && share.serials === undefined;
  if (isAll) for (const lot of stock) requireNothingMissing(lot);

  const portions = await takeShare(client, stock, share);
  const portionOf = ({ id }: Found<"lot", Lot>) => portions.find((it) => equalBytes(it.lot, id));

  const whole: Id<"lot">[] = [];
  const split: LotQuantity[] = [];
  for (const lot of withinOneStep(isAll ? stock : stock.filter(portionOf))) {
    const portion = portionOf(lot);
    const takesAll = isAll || portion?.quantity === lot.record.left;
    if (takesAll && !(await mustSplit(lot))) whole.push(lot.id);
    else if (portion !== undefined) split.push(portion);
    else throw new InputError("jobs have reserved all of the lot", "Cancel them first.", "LOT_RESERVED");
  }

  if (whole.length + split.length === 0) {
    throw new InputError("the quantity is zero", "Use a positive quantity.", "QUANTITY_ZERO");
  }
  return { whole, split };
}

/** What a job has reserved or, without a job, what is free. */
async function availableOf(client: TaskClient, wanted: Wanted<"lot">, job?: Job): Promise<LotQuantities> {
  return (await coveredLots(client, wanted, isOpenLot)).flatMap((own) => {
    const free = Quantity.of(own.record.left - own.record.reserved);
    const quantity = job ? job.lots.find((it) => equalBytes(it.lot, own.id))?.reserved : free;
    return quantity === undefined ? [] : [{ lot: own.id, quantity }];
  });
}

/** Takes from the oldest lot first. */
export async function takeWanted(
  client: TaskClient,
  wanted: Wanted<"lot">,
  job?: Job,
): Promise<LotQuantities> {
  const lot = await client.require(lots, wanted.id);
  const available = await availableOf(client, wanted, job);
  if (available.length === 0) {
    throw new InputError(
      "a lot is not one of the job's",
      "Record the output without it. Once the job has ended, amend the job to add the lot.",
      "MATERIAL_MISMATCH",
    );
  }

  const total = totalOf(available);
  const quantity = wanted.quantity ? quantityIn(wanted.quantity, lot.unit) : total;
  // A job that deviates can use more than it has reserved.
  const exceedsStock = quantity > total && job === undefined;
  if (quantity === 0 || exceedsStock) {
    throw new InputError(
      `only ${formatQuantity(total, lot.unit)} of ${(await batchNumberOf(client, lot)) || lot.class} is available`,
      "Use a smaller quantity, or name another lot.",
      "QUANTITY_EXCEEDED",
    );
  }

  return allocate(available, quantity);
}

/** The number of a lot's batch. Empty for raw material, and for a batch without a number. */
export async function batchNumberOf(client: TaskClient, { batch }: Lot): Promise<string> {
  return (batch && (await client.get(batches, batch))?.number) ?? "";
}

export async function lotLabel(client: TaskClient, id: Id<"lot">, lot: Lot): Promise<string> {
  return `${(await batchNumberOf(client, lot)) || lot.class} (${shortId("lot", id)})`;
}

/** For example "BRASS, batch H-1". Only its id identifies a lot without a batch number. */
export async function goodsLabel(client: TaskClient, id: Id<"lot">, lot: Lot): Promise<string> {
  const number = await batchNumberOf(client, lot);
  const name = lot.version ? await versionTitle(client, lot.version) : lot.class;
  return number ? `${name}, batch ${number}` : `${name} (${shortId("lot", id)})`;
}

/** Call it in the step that consumes or writes off the portions. */
export async function confirmRemoval(
  client: TaskClient,
  title: string,
  portions: LotQuantities,
): Promise<void> {
  const lines: SummaryLine[] = [];
  for (const { lot: id, quantity } of portions) {
    const lot = await client.require(lots, id);
    const value = `${formatQuantity(quantity, lot.unit)} of ${formatQuantity(lot.left, lot.unit)}${isOpenLot(lot) ? "" : `, ${lot.status.toLowerCase()}`}`;
    lines.push({ label: await goodsLabel(client, id, lot), value });
  }
  if (lines.length > 0) await client.confirm({ title, lines });
}

/** For a step that has one operation for each lot. */
export function withinOneStep<T>(stock: readonly T[]): readonly T[] {
  if (stock.length <= STEP_OPS_MAX) return stock;
  throw new InputError(
    `the goods are in ${stock.length} lots, and one step can change at most ${STEP_OPS_MAX}`,
    "Name each lot by its id, with the option for a single lot if the task has one.",
  );
}
