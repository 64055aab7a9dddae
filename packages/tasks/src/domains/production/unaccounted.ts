/**
 * Goods that a receipt reported missing. They share their lot with any damaged or rejected goods. A split or a
 * write-off takes the goods at hand first, and the missing ones only after those.
 */
import { InputError, op } from "@touchmark/client";
import { formatMeasurement, formatQuantity } from "@touchmark/client/text";
import { type Id, idToText, Quantity } from "@touchmark/core";
import { type Lot, type LotQuantity, lots, type Op } from "@touchmark/state";
import { unlessUnindexed } from "../../declarations/read-fields.ts";
import type { Found } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { isAllMissing, quantityAtHand } from "./lists.ts";
import { type HeldLot, readBatches, readWholeBatch, withReport } from "./whole-batch.ts";

type OwnLot = Found<"lot", HeldLot>;

/** Adds the unaccounted quantities to lots of one owner. Only a lot in quarantine needs a request. */
export async function withUnaccounted(
  client: TaskClient,
  stock: readonly OwnLot[],
): Promise<readonly OwnLot[]> {
  const quarantined = stock.filter((it) => it.record.status === "QUARANTINED");
  const owner = quarantined[0]?.record.owner;
  if (owner === undefined) return stock;

  const ids = quarantined.map((it) => it.id);
  const reported = await readBatches(client, owner, ids).catch(unlessUnindexed);
  return stock.map((it) => withReport(it, reported?.get(idToText("lot", it.id))));
}

/** A page checks each of its tasks against the same record, and they share one request. */
const reports = new WeakMap<Lot, Promise<readonly OwnLot[]>>();

export async function readHeldLot(client: TaskClient, id: Id<"lot">, record: Lot): Promise<HeldLot> {
  const report = reports.get(record) ?? withUnaccounted(client, [{ id, record }]);
  reports.set(record, report);
  const [held] = await report.finally(() => reports.delete(record));
  return held?.record ?? record;
}

/** The lots of the batch that have missing goods, or only the named lot. Throws if there are none. */
export async function findMissingLots(client: TaskClient, id: Id<"lot">, isSingleLot: boolean) {
  const record = await client.require(lots, id);
  const stock = isSingleLot
    ? await withUnaccounted(client, [{ id, record }])
    : (await readWholeBatch(client, record.owner, id))?.stock;

  const missing = stock?.filter((it) => it.record.unaccounted !== undefined) ?? [];
  if (missing.length > 0) return missing;
  throw new InputError("none of these goods are unaccounted for", "Check the batch's page.", "NOT_FOUND");
}

/** The lots as if they held only their missing goods, or only the others, so that a share takes no more. */
export function limitedTo(part: "unaccounted" | "atHand", stock: readonly OwnLot[]): readonly OwnLot[] {
  return stock.map(({ id, record }) => {
    const left = part === "atHand" ? quantityAtHand(record) : (record.unaccounted ?? 0);
    return { id, record: { ...record, left: Quantity.of(left) } };
  });
}

/** Moves the goods at hand to a lot of their own, so that the next operation takes missing goods. */
export function separateGoodsAtHand({ id, record }: OwnLot): readonly Op[] {
  const quantity = Quantity.of(quantityAtHand(record));
  return quantity === 0 ? [] : [op("lot.split", { lot: id, quantities: [quantity], positions: undefined })];
}

/** Found goods get a lot of their own, which stays in quarantine. */
export function recordFound(lot: OwnLot, { quantity, positions }: LotQuantity): readonly Op[] {
  // The ledger splits no blocked lot. A release leaves it BLOCKED, and so still unusable.
  const isWholeBlockedLot = lot.record.isBlocked && quantity === lot.record.unaccounted;
  if (isWholeBlockedLot) return [op("lot.release", { lot: lot.id })];
  return [...separateGoodsAtHand(lot), op("lot.split", { lot: lot.id, quantities: [quantity], positions })];
}

/** A release would make the missing goods usable stock. */
export function requireNothingMissing({ id, record }: OwnLot): void {
  if (record.unaccounted === undefined) return;

  const lot = idToText("lot", id);
  const problem = `${formatQuantity(record.unaccounted, record.unit)} of this lot are unaccounted for`;
  if (isAllMissing(record)) {
    const advice = "If the goods have turned up, record them as found. Otherwise write them off.";
    const fix = suggest("production.lot.quarantine", lot, { isFound: "true" });
    throw new InputError(problem, advice, "WRONG_STATUS", { fix });
  }

  const atHand = formatMeasurement(quantityAtHand(record), record.unit);
  const fix = suggest("production.lot.split", lot, { quantities: atHand });
  throw new InputError(problem, `Split off the ${atHand} at hand, and release those.`, "WRONG_STATUS", {
    fix,
  });
}
