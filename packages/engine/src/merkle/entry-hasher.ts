/**
 * T-13: turns state entries into salted leaves. With the key hash h and d = H(value):
 *
 *     salt       = H(secret ‖ H(h ‖ d))
 *     value hash = H(salt ‖ d)
 *
 * Each of the three extra hashes covers exactly 64 bytes, so a batch of entries takes three bulk calls.
 */
import { concatBytes, copyBytes, DIGEST_BYTES, type Digest, type Hasher } from "@touchmark/core";
import { ChangeList } from "./changes.ts";
import {
  blindedKeyHashOf,
  isBlindedKey,
  type KeyHash,
  keyHashOf,
  LEAF_BYTES,
  type Leaf,
  preimageOf,
  toKeyHash,
  toValueHash,
} from "./digest.ts";
import type { LedgerSecret } from "./ledger-secret.ts";
import { PositionCache } from "./position-cache.ts";
import { copyDigest, WORDS_PER_DIGEST, WORDS_PER_ROW } from "./rows.ts";

export interface TreeKeying {
  readonly hasher: Hasher;
  readonly secret: LedgerSecret;
}

/** An undefined value removes the entry. */
export interface EntryChange {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

/** Entries per bulk call. The buffers of one batch fit in the CPU cache. */
const BATCH_ENTRIES = 256;

/** T-19: it depends on the whole key, so it helps to find no other entry. */
export function blindingOf({ hasher, secret }: TreeKeying, key: Uint8Array, spare?: Uint8Array): Digest {
  return hasher.sha256(preimageOf(key, secret), spare);
}

/** The key hash of a plain or blinded entry. */
export function positionOf(keying: TreeKeying, key: Uint8Array, spare?: Uint8Array): KeyHash {
  const { hasher } = keying;
  if (!isBlindedKey(key)) return keyHashOf(hasher, key, spare);
  return blindedKeyHashOf(hasher, blindingOf(keying, key, spare), key, spare);
}

/** The salt of one entry, for its presence proof. */
export function entrySalt(keying: TreeKeying, key: Uint8Array, value: Uint8Array): Digest {
  const { hasher, secret } = keying;
  const entry = hasher.sha256(concatBytes(positionOf(keying, key), hasher.sha256(value)));
  return hasher.sha256(concatBytes(secret, entry));
}

export class EntryHasher {
  readonly #keying: TreeKeying;
  readonly #positions = new PositionCache((key, spare) => positionOf(this.#keying, key, spare));
  readonly #spare = new Uint8Array(DIGEST_BYTES);
  /** Rows of (secret, entry digest). The left half never changes. */
  readonly #saltInputs = new Uint32Array(BATCH_ENTRIES * WORDS_PER_ROW);
  /** Rows of (salt, unsalted value digest). */
  readonly #valueInputs = new Uint32Array(BATCH_ENTRIES * WORDS_PER_ROW);
  readonly #digests = new Uint32Array(BATCH_ENTRIES * WORDS_PER_DIGEST);
  readonly #digestBytes = new Uint8Array(this.#digests.buffer);

  constructor({ hasher, secret }: TreeKeying) {
    this.#keying = { hasher, secret };
    const rows = new Uint8Array(this.#saltInputs.buffer);
    for (let row = 0; row < BATCH_ENTRIES; row++) rows.set(secret, row * LEAF_BYTES);
  }

  /** Replaces the contents of `changes` with the leaf changes of these entries, in the same order. */
  changesOf(entries: Iterable<EntryChange>, changes: ChangeList = new ChangeList()): ChangeList {
    changes.clear();
    for (const entry of entries) this.addUnsalted(entry, changes);
    return this.salt(changes);
  }

  /** The next call of any method may overwrite the result. */
  positionOf(key: Uint8Array): KeyHash {
    return this.#positions.get(key);
  }

  /** Adds a change that has d in place of its value hash. Call `salt` once, after the last one. */
  addUnsalted({ key, value }: EntryChange, changes: ChangeList): void {
    const { hasher } = this.#keying;
    const position = this.positionOf(key);
    if (value === undefined) changes.remove(position, key);
    else changes.put(position, toValueHash(hasher.sha256(value, this.#spare)), key);
  }

  salt(changes: ChangeList): ChangeList {
    let first = 0;
    while (first < changes.length && changes.removals[first] === 1) first++;
    for (; first < changes.length; first += BATCH_ENTRIES) {
      this.#saltRows(changes.words, first, Math.min(BATCH_ENTRIES, changes.length - first));
    }
    return changes;
  }

  /** Also fills `changes`, as `changesOf` does. */
  leavesOf(
    entries: Iterable<EntryChange & { readonly value: Uint8Array }>,
    changes?: ChangeList,
  ): readonly Leaf[] {
    const { rows, length } = this.changesOf(entries, changes);
    const digestAt = (at: number) => copyBytes(rows, at, at + DIGEST_BYTES);
    return Array.from({ length }, (_, row) => ({
      keyHash: toKeyHash(digestAt(row * LEAF_BYTES)),
      valueHash: toValueHash(digestAt(row * LEAF_BYTES + DIGEST_BYTES)),
    }));
  }

  /** Replaces d with the value hash in `count` rows. The result in the row of a removal is never read. */
  #saltRows(rows: Uint32Array, first: number, count: number): void {
    const saltInputs = this.#saltInputs;
    const valueInputs = this.#valueInputs;
    const digests = this.#digests;
    const valueAt = (i: number) => (first + i) * WORDS_PER_ROW + WORDS_PER_DIGEST;

    this.#hashRows(rows, first, count);
    for (let i = 0; i < count; i++) {
      copyDigest(saltInputs, i * WORDS_PER_ROW + WORDS_PER_DIGEST, digests, i * WORDS_PER_DIGEST);
    }

    this.#hashRows(saltInputs, 0, count);
    for (let i = 0; i < count; i++) {
      copyDigest(valueInputs, i * WORDS_PER_ROW, digests, i * WORDS_PER_DIGEST);
      copyDigest(valueInputs, i * WORDS_PER_ROW + WORDS_PER_DIGEST, rows, valueAt(i));
    }

    this.#hashRows(valueInputs, 0, count);
    for (let i = 0; i < count; i++) copyDigest(rows, valueAt(i), digests, i * WORDS_PER_DIGEST);
  }

  /** Writes the digest of each row to `#digests`. */
  #hashRows(rows: Uint32Array, first: number, count: number): void {
    const inputs = new Uint8Array(rows.buffer, first * LEAF_BYTES, count * LEAF_BYTES);
    // A proof checks a single entry (T-17), and on some processors a bulk call takes twice as long as one hash.
    if (count === 1) this.#digestBytes.set(this.#keying.hasher.sha256(inputs, this.#spare));
    else this.#keying.hasher.sha256Pairs(inputs, this.#digestBytes.subarray(0, count * DIGEST_BYTES));
  }
}
