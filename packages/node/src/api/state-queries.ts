/** State queries for the ledger routes: pages of a keyspace and reads at a past height. */

import { Problem } from "@touchmark/api";
import { bytesToHex, concatBytes, type Height, hexToBytes } from "@touchmark/core";
import { decodeStored, KEYSPACE_NUMBER_BYTES, type Keyspace, storeKey } from "@touchmark/state";
import type { ChainReader } from "../execution/chain-reader.ts";
import { firstKeyOf } from "../storage/level-store.ts";

export interface EntryPage<K, V> {
  readonly items: readonly { readonly id: K; readonly record: V }[];
  readonly next: string | undefined;
}

export interface PageQuery {
  /** The `next` cursor of the previous page. */
  readonly after: string | undefined;
  readonly limit: number;
  /** Only return entries whose encoded key starts with these bytes. */
  readonly keyPrefix?: Uint8Array;
}

/** One page of a keyspace, ordered by store key. The order is stable but has no meaning. */
export async function entryPage<K, V>(
  chain: ChainReader,
  space: Keyspace<K, V>,
  { after, limit, keyPrefix = new Uint8Array() }: PageQuery,
): Promise<EntryPage<K, V>> {
  const number = firstKeyOf(space.number);
  const afterKey = after === undefined ? undefined : hexToBytes(after);
  if (after !== undefined && afterKey === undefined)
    throw new Problem("PARAMETER_INVALID", "`after` must be the `next` value of the previous page.");
  const found = await chain.entries({
    prefix: concatBytes(number, keyPrefix),
    after: afterKey && concatBytes(number, afterKey),
    limit: limit + 1,
  });
  const page = found.slice(0, limit);
  const last = page.at(-1);
  return {
    items: page.map(({ key, value }) => ({
      id: decodeStored(space.key, key.subarray(KEYSPACE_NUMBER_BYTES), space.name),
      record: decodeStored(space.value, value, space.name),
    })),
    next:
      found.length > limit && last !== undefined
        ? bytesToHex(last.key.subarray(KEYSPACE_NUMBER_BYTES))
        : undefined,
  };
}

export interface AsOf {
  readonly height: Height | undefined;
}

/** Reads a record from the latest state, or from the state after `height`. */
export async function recordAt<K, V>(
  chain: ChainReader,
  space: Keyspace<K, V>,
  key: K,
  { height }: AsOf,
): Promise<V | undefined> {
  if (height === undefined) return chain.view.get(space, key);
  const { earliestState } = chain;
  if (height > chain.height) throw new Problem("HEIGHT_NOT_FOUND", `The latest height is ${chain.height}.`);
  if (earliestState === undefined || height < earliestState) throw new Problem("STATE_PRUNED");
  const bytes = await chain.entryAt(storeKey(space, key), height);
  return bytes && decodeStored(space.value, bytes, space.name);
}
