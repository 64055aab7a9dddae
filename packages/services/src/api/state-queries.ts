/** State queries for the ledger routes: pages of a keyspace and reads at a past height. */

import { createCipheriv, createDecipheriv, createHmac } from "node:crypto";
import { Problem } from "@touchmark/api";
import { inTurn } from "@touchmark/client/native/scheduler";
import { bytesToHex, concatBytes, encode, type Height, hexToBytes, type Id, idSchema } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { PAGE_BYTES } from "@touchmark/node/execution/read-budget";
import { requireSaltSource } from "@touchmark/node/execution/secret-at-height";
import {
  decodeStored,
  type Keyspace,
  type SecretHolder,
  type StoredEntry,
  storeKey,
  storeKeyPrefix,
} from "@touchmark/state";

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

/** One scan loads at most this much, even if every record has its largest size. */
const SCAN_BYTES_MAX = 8 * PAGE_BYTES;

/** W-3: the header of a two-element array. */
const PAIR_HEADER = Uint8Array.of(0x92);

/** The start of each key that is a pair with this account first. */
export function pairPrefix(account: Id<"acct">): Uint8Array {
  return concatBytes(PAIR_HEADER, encode(idSchema("acct"), account));
}

/** One page of a keyspace, ordered by store key. The order is stable but has no meaning. */
export async function entryPage<K, V>(
  chain: ChainReader,
  space: Keyspace<K, V>,
  { after, limit, keyPrefix = new Uint8Array() }: PageQuery,
): Promise<EntryPage<K, V>> {
  const start = storeKeyPrefix(space);
  const afterKey = after === undefined ? undefined : hexToBytes(after);
  if (after !== undefined && afterKey === undefined) {
    throw new Problem("PARAMETER_INVALID", "`after` must be the `next` value of the previous page.");
  }
  const prefix = concatBytes(start, keyPrefix);
  const scanned = Math.min(limit + 1, Math.ceil(SCAN_BYTES_MAX / space.value.maxBytes));
  // Decoding comes last, so that a request that waits for its next scan holds little of the heap.
  const entries: StoredEntry[] = [];
  const decoded = ({ key, value }: StoredEntry) => ({
    id: decodeStored(space.key, key, space.name),
    record: decodeStored(space.value, value, space.name),
  });
  for (let [last, bytes] = [afterKey, 0]; ;) {
    const range = { prefix, after: last && concatBytes(start, last), limit: scanned };
    const found = await inTurn("storage", () => chain.entries(range));
    for (const { key, value } of found) {
      if (entries.length === limit || bytes >= PAGE_BYTES) {
        return { items: entries.map(decoded), next: last && bytesToHex(last) };
      }
      last = key.subarray(start.length);
      bytes += value.length;
      entries.push({ key: last, value });
    }
    if (found.length < scanned) return { items: entries.map(decoded), next: undefined };
  }
}

/** AES key wrap with padding (RFC 5649), which is deterministic and authenticated. */
const CURSOR_CIPHER = "id-aes256-wrap-pad";
const CURSOR_IV = Buffer.from("a65959a6", "hex");
const INVALID_AFTER = "`after` must be the `next` value of the previous page.";

/** A key for one purpose, which changes when the ledger secret rotates. */
export function derivedKey(chain: ChainReader, salts: SecretHolder, purpose: string): Uint8Array {
  const { secret } = requireSaltSource(salts, chain.view, chain.height);
  return createHmac("sha256", secret).update(purpose).digest();
}

/**
 * N-174: encrypts the hex cursors of a list that skips hidden records. A cursor can be a hidden id, and a caller
 * that could choose where a page starts would find such ids by bisection. All nodes derive the same key.
 */
export function cursorCipher(chain: ChainReader, salts: SecretHolder, invalidText = INVALID_AFTER) {
  const key = () => derivedKey(chain, salts, "list cursor");
  return {
    encrypt: (cursor: string) => createCipheriv(CURSOR_CIPHER, key(), CURSOR_IV).update(cursor, "hex", "hex"),
    decrypt(cursor: string): string {
      const decipher = createDecipheriv(CURSOR_CIPHER, key(), CURSOR_IV);
      try {
        return decipher.update(cursor, "hex", "hex");
      } catch {
        // OpenSSL's error for a forged cursor means nothing to the caller.
      }
      throw new Problem("PARAMETER_INVALID", invalidText);
    },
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
  const bytes = await inTurn("storage", () => chain.entryAt(storeKey(space, key), height));
  return bytes && decodeStored(space.value, bytes, space.name);
}
