/** Which lots are one batch for their owner. The ledger has a record for each delivery of an outside batch. */
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { batchDetails, batches, type Lot, lots } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";

/**
 * Equal for lots with the same maker, part, number and outside supplier, and undefined for raw material. It is
 * proven, and includes the maker because any member can choose any number.
 */
export async function batchIdentity(client: TaskClient, { batch, owner }: Pick<Lot, "batch" | "owner">) {
  const record = batch && (await client.get(batches, batch));
  if (batch === undefined || record === undefined) return undefined;
  const { maker, version, number, origin, isReversed } = record;
  if (number === "" || isReversed) return idToText("lot", batch);
  const isOwnImport = origin === "imported" && equalBytes(maker, owner);
  const details = isOwnImport ? await getIfReadable(client, batchDetails, batch) : undefined;
  return JSON.stringify([maker.join(), version.join(), details?.supplier?.join(), number]);
}

/** The `candidates` of the same batch as `lot`, in their order. Raw material has none. */
export async function ofSameBatch<T extends { readonly record: Lot }>(
  client: TaskClient,
  lot: Lot,
  candidates: readonly T[],
): Promise<readonly T[]> {
  const { batch, version } = lot;
  if (batch === undefined || version === undefined) return [];
  const results = new Map([[idToText("lot", batch), true]]);
  const found: T[] = [];
  let identity: string | undefined;
  for (const candidate of candidates) {
    const { record } = candidate;
    if (!record.batch || !record.version || !equalBytes(record.version, version)) continue;

    const key = idToText("lot", record.batch);
    if (!results.has(key)) {
      identity ??= await batchIdentity(client, lot);
      results.set(key, identity === (await batchIdentity(client, record)));
    }
    if (results.get(key)) found.push(candidate);
  }
  return found;
}

/** One text for each lot. Only the lots of one numbered batch have the same. */
export async function provenBatchesOf(
  client: TaskClient,
  ids: readonly Id<"lot">[],
): Promise<readonly string[]> {
  const identities: string[] = [];
  for (const id of ids) {
    const lot = await getIfReadable(client, lots, id);
    identities.push((lot && (await batchIdentity(client, lot))) ?? idToText("lot", id));
  }
  return identities;
}
