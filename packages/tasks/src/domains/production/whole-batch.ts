/** Finds all lots of a batch. The batch's page, a trace, a quarantine and a recall all start here. */
import { BATCH_QUERY_LOTS_MAX, listStockBatches, type StockBatch } from "@touchmark/api";
import { ignoreDenial, withinRateLimit } from "@touchmark/client";
import { equalBytes, type Id, idToText, Quantity } from "@touchmark/core";
import {
  batches,
  distinctIds,
  foundStock,
  type Lot,
  lots,
  type PublicLot,
  publicLots,
} from "@touchmark/state";
import { readerOf, unlessUnindexed } from "../../declarations/read-fields.ts";
import { field } from "../../fields/field.ts";
import { batchIdentity } from "../../records/batch-identity.ts";
import type { Found } from "../../records/names.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";

/** The batches that one scope includes because stock was found when they were counted. */
const COUNTED_BATCHES_MAX = 16;

export const singleLotField = field
  .flag("Only this lot", "Leave out the other lots of its batch")
  .flag("single-lot")
  .under("Details");

/** A proven lot, with the node's report of the goods in it that a receipt found missing. */
export type HeldLot = Lot & Pick<StockBatch["stock"][number], "unaccounted" | "missingFrom" | "isUnchecked">;

export const UNCHECKED_WARNING =
  "This node cannot tell whether the goods in quarantine are at hand, or went missing in a shipment. Check that they are there before you release or split them.";

type OwnLot = Found<"lot", HeldLot>;

export interface WholeBatch {
  /** The lots in which the company made, received or got back the goods, oldest first. All others come from these. */
  readonly entries: readonly OwnLot[];
  /** Oldest first. */
  readonly stock: readonly OwnLot[];
  /** False if the batch has more lots than a node lists. */
  readonly isComplete: boolean;
}

/** The node's unproven answer, by the id of each lot that belongs to one of the owner's batches. */
export async function readBatches(
  { api, signal }: TaskClient,
  owner: Id<"acct">,
  ids: readonly Id<"lot">[],
): Promise<ReadonlyMap<string, StockBatch>> {
  const found = new Map<string, StockBatch>();
  for (const some of batchesOf(ids, BATCH_QUERY_LOTS_MAX)) {
    const query = { owner, lots: some.map((it) => idToText("lot", it)).join(), signal };
    for (const batch of (await withinRateLimit(() => api.call(listStockBatches, query))).items) {
      for (const id of batch.named) found.set(idToText("lot", id), batch);
    }
  }
  return found;
}

/** Like `provenBatchesOf`, and also for the caller's raw material, whose origin only a node can read. */
export async function reportedBatchesOf(client: TaskClient, ids: readonly Id<"lot">[]) {
  const me = await readerOf(client);
  const found = me && (await readBatches(client, me, ids).catch(ignoreDenial));
  return ids.map((it) => idToText("lot", it)).map((it) => found?.get(it)?.key ?? it);
}

/** A split, a return and a merge within one batch all keep these. */
function originText({ class: material, unit, producedAt }: PublicLot): string {
  return JSON.stringify([material, unit, `${producedAt}`]);
}

/** Adds what the node reports as missing, which cannot exceed the proven quantity. */
function withReport({ id, record }: OwnLot, batch: StockBatch | undefined): OwnLot {
  if (record.status !== "QUARANTINED") return { id, record };

  const { unaccounted, missingFrom, isUnchecked } = batch?.stock.find((it) => equalBytes(it.id, id)) ?? {};
  if (isUnchecked) return { id, record: { ...record, isUnchecked } };
  if (unaccounted === undefined) return { id, record };
  return {
    id,
    record: { ...record, unaccounted: Quantity.of(Math.min(unaccounted, record.left)), missingFrom },
  };
}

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
  return stock.map((it) =>
    reported === undefined && quarantined.includes(it)
      ? { id: it.id, record: { ...it.record, isUnchecked: true } }
      : withReport(it, reported?.get(idToText("lot", it.id))),
  );
}

/** A node can leave out lots, but must not add other goods. `named` is only the public record of a sold lot. */
export async function proveBatch(
  client: TaskClient,
  owner: Id<"acct">,
  named: PublicLot & Partial<Pick<Lot, "batch" | "owner">>,
  reported: StockBatch,
): Promise<WholeBatch> {
  const read = async (ids: readonly Id<"lot">[]) =>
    (await client.getMany(lots, ids)).flatMap((record, at) => {
      const id = ids[at];
      return id && record && equalBytes(record.owner, owner) ? [{ id, record }] : [];
    });
  const [entries, stock] = await Promise.all([
    read(reported.entries),
    read(reported.stock.map((it) => it.id)),
  ]);

  const all = [...entries, ...stock].map((it) => it.record);
  const compared = named.owner ? [...all, { ...named, owner }] : all;
  const lotsByOrigin = new Map(compared.map((lot) => [lot.batch?.join() ?? originText(lot), lot]));
  const identities = new Set<string>();
  for (const lot of lotsByOrigin.values()) {
    identities.add((await batchIdentity(client, lot)) ?? originText(lot));
  }

  const fits = named.owner !== undefined || all.some((it) => originText(it) === originText(named));
  if (identities.size > 1 || (!fits && reported.isComplete)) {
    throw client.light.unproven("the lots that the node named are not of one batch");
  }

  return { entries, stock: stock.map((it) => withReport(it, reported)), isComplete: reported.isComplete };
}

/** The owner's lots of the batch to which a lot belongs. Undefined if it has had none, or if the node cannot say. */
export async function readWholeBatch(
  client: TaskClient,
  owner: Id<"acct">,
  id: Id<"lot">,
): Promise<WholeBatch | undefined> {
  const reported = (await readBatches(client, owner, [id]).catch(unlessUnindexed))?.get(idToText("lot", id));
  if (reported === undefined) return undefined;
  const own = await getIfReadable(client, lots, id);
  const named = own ?? (await client.get(publicLots, id));
  if (named === undefined) return undefined;
  // The id on a batch's label proves the batch, although its buyers cannot read that lot.
  const isLabel = own === undefined && (await client.get(batches, id)) !== undefined;
  return await proveBatch(client, owner, isLabel ? { ...named, batch: id, owner } : named, reported);
}

export interface BatchScope {
  /** A trace from these lots reaches all of the company's goods of the batch. Oldest first. */
  readonly entries: readonly Id<"lot">[];
  /** The ledger spreads a recall of these lots to the whole batch, at every holder. */
  readonly origins: readonly Id<"lot">[];
  /** False if some of the batch may be missing. */
  readonly isComplete: boolean;
}

/** BA-4: the marks of a company's first lot with a number also reach its later imports with that number. */
function originsOf(entries: readonly OwnLot[]): readonly Id<"lot">[] {
  const [first] = entries;
  if (first?.record.parents.length === 0) return [first.id];
  return entries.map(({ id, record }) => record.batch ?? id);
}

/** What a defect in one lot puts in doubt: its whole batch and, for found stock, the batch that was counted. */
export async function findBatchScope(client: TaskClient, id: Id<"lot">): Promise<BatchScope> {
  const [me, named] = await Promise.all([readerOf(client), getIfReadable(client, lots, id)]);
  // An auditor holds none of the goods, and traces those of their owner.
  let batch = me && (await readWholeBatch(client, me, id));
  if (batch === undefined && named !== undefined) batch = await readWholeBatch(client, named.owner, id);
  if (batch === undefined) {
    return { entries: [id], origins: [named?.batch ?? id], isComplete: named?.parents.length === 0 };
  }

  const { entries, origins, isComplete } = await withCountedBatches(client, batch);
  const oldestFirst = entries.toSorted((a, b) => Number(a.record.registeredAt - b.record.registeredAt));
  return {
    entries: entries.length > 0 ? oldestFirst.map((it) => it.id) : [id],
    origins: origins.length > 0 ? distinctIds(origins) : [id],
    isComplete: isComplete && entries.length > 0,
  };
}

/** The entries and origins of a batch, and of every batch in whose count some of it was found. */
async function withCountedBatches(client: TaskClient, first: WholeBatch) {
  const entries: OwnLot[] = [];
  const origins: Id<"lot">[] = [];
  const queue = [first];
  const seen = new Set<string>();
  let isComplete = true;

  // The loop also visits the batches that it adds.
  for (const batch of queue) {
    isComplete &&= batch.isComplete;
    const original: OwnLot[] = [];
    for (const entry of batch.entries.filter((lot) => !seen.has(idToText("lot", lot.id)))) {
      seen.add(idToText("lot", entry.id));
      entries.push(entry);

      const { parents, owner } = entry.record;
      const found = parents.length === 0 ? await getIfReadable(client, foundStock, entry.id) : undefined;
      if (found === undefined) {
        original.push(entry);
        continue;
      }

      const counted =
        queue.length < COUNTED_BATCHES_MAX && (await readWholeBatch(client, owner, found.counted));
      if (counted) queue.push(counted);
      else isComplete = false;
    }
    origins.push(...originsOf(original));
  }

  return { entries, origins, isComplete };
}
