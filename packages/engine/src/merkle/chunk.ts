/**
 * T-9: a chunk is a part of a snapshot that can be verified on its own. It holds all leaves whose key hashes
 * share a prefix. They form a complete subtree, so one Merkle path proves that none is missing.
 *
 * Chunks can have different depths. A sequence covers the whole tree if each chunk starts where the previous
 * one ends.
 */

import {
  type Brand,
  binary,
  byteAt,
  compareBytes,
  copyBytes,
  DIGEST_BYTES,
  type Digest,
  equalBytes,
  type Hasher,
  integer,
  isRejection,
  type Result,
  reject,
  toDigest,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  bitAt,
  EMPTY,
  isLeafDigest,
  KIND_BIT,
  type Leaf,
  NOT_KIND_BIT,
  type StateRoot,
  TREE_DEPTH_MAX,
} from "./digest.ts";
import { PairBatch } from "./pair-batch.ts";
import { computeRoot, lastSibling, pathFields, validatePath } from "./proof.ts";
import { BYTES_PER_ROW, Nodes, ROOT_SLOT, WORDS_PER_DIGEST, WORDS_PER_ROW } from "./rows.ts";

export const CHUNK_LEAVES_MAX = 65_536;

/** The first `depth` bits of a key hash, zero-padded to a whole byte. */
export interface Prefix {
  readonly depth: number;
  readonly bits: Uint8Array;
}

export const chunkProof = tuple({
  depth: integer(0, TREE_DEPTH_MAX),
  bits: binary(0, TREE_DEPTH_MAX / 8),
  ...pathFields,
});

export type ChunkProof = ValueOf<typeof chunkProof>;

export interface Chunk {
  readonly proof: ChunkProof;
  /** In key hash order. */
  readonly leaves: readonly Leaf[];
}

export type ProvenChunk = Brand<Chunk, "ProvenChunk">;

export type ChunkCode =
  | "CHUNK_FORM"
  | "CHUNK_TOO_MANY"
  /** A key hash does not start with the chunk's prefix. */
  | "CHUNK_PREFIX"
  /** The key hashes are not strictly ascending. */
  | "CHUNK_ORDER"
  /** The proof implies a node with fewer than two leaves below it, which a valid tree never has (T-3). */
  | "CHUNK_COLLAPSED"
  | "CHUNK_ROOT"
  /** The chunk leaves a gap after the previous one, or adds nothing. */
  | "CHUNK_GAP";

function bytesFor(depth: number): number {
  return (depth + 7) >> 3;
}

export function toPrefix(keyHash: Uint8Array, depth: number): Prefix {
  const bits = copyBytes(keyHash, 0, bytesFor(depth));
  const last = bits.length - 1;
  if (last >= 0) bits[last] = byteAt(bits, last) & (0xff << (8 * bits.length - depth));
  return { depth, bits };
}

function isPrefix(prefix: Prefix): boolean {
  const { depth, bits } = prefix;
  const isValidDepth = Number.isInteger(depth) && depth >= 0 && depth <= TREE_DEPTH_MAX;
  return isValidDepth && bits.length === bytesFor(depth) && equalBytes(toPrefix(bits, depth).bits, bits);
}

/**
 * T-3: the digest of the subtree that holds these leaves. The recursion is shallow, because key hashes are
 * random. Even crafted key hashes would cost at most 256 digests per leaf.
 */
function subtreeDigest(hasher: Hasher, leaves: readonly Leaf[], rootDepth: number): Digest {
  const rows = new Nodes();
  /** The slots of one height are hashed in bulk. Leaves have height 0. */
  const slotsByHeight: number[][] = [];

  const place = (slot: number, from: number, end: number, depth: number): number => {
    const first = leaves[from];
    if (first === undefined || from === end) return 0;

    const row = rows.allocate();
    rows.refs[slot] = row;
    let height = 0;
    if (end - from === 1) {
      rows.bytes.set(first.keyHash, row * BYTES_PER_ROW);
      rows.bytes.set(first.valueHash, row * BYTES_PER_ROW + DIGEST_BYTES);
    } else {
      let middle = from;
      while (middle < end && bitAt(leaves[middle]?.keyHash ?? EMPTY, depth) === 0) middle++;
      const leftHeight = place(2 * row, from, middle, depth + 1);
      const rightHeight = place(2 * row + 1, middle, end, depth + 1);
      height = 1 + Math.max(leftHeight, rightHeight);
    }

    if (height === slotsByHeight.length) slotsByHeight.push([]);
    slotsByHeight[height]?.push(slot);
    return height;
  };

  place(ROOT_SLOT, 0, leaves.length, rootDepth);
  return hashUpwards(hasher, rows, slotsByHeight);
}

/** Hashes the slots of each height, starting with the leaves, and returns the root's digest. */
function hashUpwards(hasher: Hasher, rows: Nodes, slotsByHeight: readonly (readonly number[])[]): Digest {
  const { refs, words, bytes } = rows;
  const batch = new PairBatch(hasher);
  for (const [height, slots] of slotsByHeight.entries()) {
    const flush = () => batch.flush(words, bytes, NOT_KIND_BIT, height === 0 ? KIND_BIT : 0);
    for (const slot of slots) {
      const isFull = batch.add(words, (refs[slot] ?? 0) * WORDS_PER_ROW, slot * WORDS_PER_DIGEST);
      if (isFull) flush();
    }
    flush();
  }
  return toDigest(copyBytes(bytes, 0, DIGEST_BYTES));
}

function validateLeaves(prefix: Prefix, leaves: readonly Leaf[]): Result<true, ChunkCode> {
  if (leaves.length > CHUNK_LEAVES_MAX) return reject("CHUNK_TOO_MANY", { leaves: leaves.length });
  for (const [at, { keyHash }] of leaves.entries()) {
    const before = leaves[at - 1];
    if (before !== undefined && compareBytes(before.keyHash, keyHash) >= 0) {
      return reject("CHUNK_ORDER", { at });
    }
    if (!equalBytes(toPrefix(keyHash, prefix.depth).bits, prefix.bits)) return reject("CHUNK_PREFIX", { at });
  }
  return true;
}

/** T-3: whether the chunk and its sibling hold fewer than two leaves, so that their parent cannot exist. */
function isCollapsed(proof: ChunkProof, siblingDepth: number, leaves: number): boolean {
  if (proof.depth === 0 || leaves > 1) return false;
  if (siblingDepth < proof.depth) return true;
  return leaves === 0 && isLeafDigest(lastSibling(proof));
}

/** T-9: verifies that the chunk holds exactly the leaves with its prefix under `root`. */
export function verifyChunk(hasher: Hasher, root: StateRoot, chunk: Chunk): Result<ProvenChunk, ChunkCode> {
  const { proof, leaves } = chunk;
  const siblingDepth = validatePath(proof);
  if (isRejection(siblingDepth) || !isPrefix(proof) || siblingDepth > proof.depth) {
    return reject("CHUNK_FORM", { depth: proof.depth });
  }

  const result = validateLeaves(proof, leaves);
  if (isRejection(result)) return result;
  if (isCollapsed(proof, siblingDepth, leaves.length)) {
    return reject("CHUNK_COLLAPSED", { depth: proof.depth });
  }

  const digest = subtreeDigest(hasher, leaves, proof.depth);
  const matchesRoot = equalBytes(computeRoot(hasher, proof.bits, proof.depth, digest, proof), root);
  if (!matchesRoot) return reject("CHUNK_ROOT", { leaves: leaves.length });
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: the checks above establish the brand
  return chunk as ProvenChunk;
}

/** The start of a snapshot's first chunk. */
export const FIRST_KEY_HASH: Uint8Array = new Uint8Array(TREE_DEPTH_MAX / 8);

/** The smallest key hash with this prefix. */
function prefixStart({ bits }: Prefix): Uint8Array {
  const first = new Uint8Array(TREE_DEPTH_MAX / 8);
  first.set(bits);
  return first;
}

/** The first key hash after the prefix's range, or undefined if the range extends to the end. */
function prefixEnd({ depth, bits }: Prefix): Uint8Array | undefined {
  const next = prefixStart({ depth, bits });
  for (let at = depth - 1; at >= 0; at--) {
    const mask = 0x80 >> (at & 7);
    const byte = byteAt(next, at >> 3);
    next[at >> 3] = byte ^ mask;
    if ((byte & mask) === 0) return next;
  }
  return undefined;
}

/** The first key hash after the chunk of this depth that contains `keyHash`. Undefined for the last chunk. */
export function chunkEnd(keyHash: Uint8Array, depth: number): Uint8Array | undefined {
  return prefixEnd(toPrefix(keyHash, depth));
}

/** The approximate fraction of all entries before a key hash. Undefined stands for the end of the range. */
export function shareBefore(keyHash: Uint8Array | undefined): number {
  return keyHash === undefined ? 1 : (byteAt(keyHash, 0) * 256 + byteAt(keyHash, 1)) / 65_536;
}

/** T-9: verifies a snapshot's chunks in order and tracks whether they cover the whole tree. */
export class ChunkSequence {
  readonly #hasher: Hasher;
  readonly #root: StateRoot;
  #next: Uint8Array | undefined;

  constructor(hasher: Hasher, root: StateRoot) {
    this.#hasher = hasher;
    this.#root = root;
    this.#next = FIRST_KEY_HASH;
  }

  /** Resumes a sequence from a saved value of `next`. */
  static from(hasher: Hasher, root: StateRoot, next: Uint8Array | undefined): ChunkSequence {
    const sequence = new ChunkSequence(hasher, root);
    sequence.#next = next;
    return sequence;
  }

  /** The first key hash not yet covered, or undefined if the sequence is complete. */
  get next(): Uint8Array | undefined {
    return this.#next;
  }

  get isComplete(): boolean {
    return this.#next === undefined;
  }

  /** A rejected chunk changes nothing, so the caller can try another. */
  accept(chunk: Chunk): Result<ProvenChunk, ChunkCode> {
    const proven = verifyChunk(this.#hasher, this.#root, chunk);
    if (isRejection(proven)) return proven;
    const { depth } = chunk.proof;
    const end = prefixEnd(chunk.proof);
    if (!this.#advances(prefixStart(chunk.proof), end)) return reject("CHUNK_GAP", { depth });
    this.#next = end;
    return proven;
  }

  /**
   * Whether the chunk extends the covered range without a gap. Overlap is allowed. Otherwise one peer could
   * send an unusually small chunk, and no other peer's next chunk would fit.
   */
  #advances(start: Uint8Array, end: Uint8Array | undefined): boolean {
    if (this.#next === undefined || compareBytes(start, this.#next) > 0) return false;
    return end === undefined || compareBytes(end, this.#next) > 0;
  }
}
