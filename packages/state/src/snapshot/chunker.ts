import {
  assert,
  binary,
  DIGEST_BYTES,
  type Digest,
  digestSchema,
  type Hasher,
  list,
  must,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { CHUNK_LEAVES_MAX, type ChunkProof, chunkProof, prefixStart, toPrefix } from "../merkle/chunk.ts";
import {
  bitAt,
  EMPTY,
  type Leaf,
  leafDigest,
  nodeDigest,
  type StateRoot,
  toStateRoot,
} from "../merkle/digest.ts";
import { toPath } from "../merkle/proof.ts";

/** T-10: the size limits of a state entry. The key includes its keyspace number. */
export const ENTRY_KEY_BYTES_MAX = 256;
export const ENTRY_VALUE_BYTES_MAX = 32_768;

/** T-10: the maximum number of entries and bytes in a snapshot chunk. */
export const SNAPSHOT_LIMITS: ChunkLimits = { leaves: 1_024, bytes: 1_048_576 };
assert(SNAPSHOT_LIMITS.leaves <= CHUNK_LEAVES_MAX, "a snapshot chunk must not exceed CHUNK_LEAVES_MAX");

export const snapshotEntry = tuple({
  key: binary(3, ENTRY_KEY_BYTES_MAX),
  value: binary(0, ENTRY_VALUE_BYTES_MAX),
});
assert(snapshotEntry.maxBytes <= SNAPSHOT_LIMITS.bytes, "every state entry must fit in a chunk");

/** The wire format of a chunk. Entries are in key hash order. */
export const snapshotChunk = tuple({
  proof: chunkProof,
  leaves: list(snapshotEntry, 0, SNAPSHOT_LIMITS.leaves),
  /** L-59: the digest of the secret that salts the leaves, unless it is that of the genesis. */
  secret: trailing(digestSchema),
});
export type SnapshotChunk = ValueOf<typeof snapshotChunk>;

const FRAMING_BYTES = 18 + DIGEST_BYTES;
/** Longer input is rejected without being decoded. */
export const SNAPSHOT_CHUNK_BYTES_MAX: number = SNAPSHOT_LIMITS.bytes + chunkProof.maxBytes + FRAMING_BYTES;

/**
 * T-10: splits the state's Merkle tree into chunks for download. The chunks are the largest subtrees within
 * these limits, so every server produces the same chunks for the same state.
 *
 * Leaves are streamed in key hash order without building the tree. Each finished subtree is reduced to its
 * digest, and only the tree nodes above the chunks are kept.
 */
export interface ChunkLimits {
  readonly leaves: number;
  readonly bytes: number;
}

/** A subtree that fits in one chunk. */
interface SmallSubtree {
  readonly kind: "small";
  /** The digest of the subtree when rooted at `depth`. A single leaf has the same digest at every depth. */
  readonly digest: Digest;
  readonly depth: number;
  readonly leaves: number;
  readonly bytes: number;
  readonly first: Uint8Array;
}

/** A subtree too large for one chunk. An undefined child is an empty subtree. */
interface LargeSubtree {
  readonly kind: "large";
  readonly digest: Digest;
  readonly depth: number;
  readonly left: Subtree | undefined;
  readonly right: Subtree | undefined;
  readonly first: Uint8Array;
}

type Subtree = SmallSubtree | LargeSubtree;

/** A finished left subtree whose right sibling is still being read. Their parent is at depth `splitsAt`. */
interface PendingSubtree {
  readonly part: Subtree;
  readonly splitsAt: number;
}

export interface PlannedChunk {
  /** The first key hash of the chunk's range. */
  readonly start: Uint8Array;
  readonly proof: ChunkProof;
  readonly leaves: number;
}

export class Chunker {
  private readonly hasher: Hasher;
  private readonly limits: ChunkLimits;
  /** Ordered by increasing depth. */
  private readonly waiting: PendingSubtree[] = [];
  private last: SmallSubtree | undefined;

  constructor(hasher: Hasher, limits: ChunkLimits) {
    this.hasher = hasher;
    this.limits = limits;
  }

  /** Adds the next leaf. `bytes` is the encoded size of its entry. */
  push(leaf: Leaf, bytes: number): void {
    const first = leaf.keyHash;
    const part: SmallSubtree = {
      kind: "small",
      digest: leafDigest(this.hasher, leaf),
      depth: 0,
      leaves: 1,
      bytes,
      first,
    };
    if (this.last !== undefined) {
      const splitsAt = firstDifference(this.last.first, first);
      this.waiting.push({ part: this.close(this.last, splitsAt), splitsAt });
    }
    this.last = part;
  }

  /** Finishes the stream and returns the root and the chunks. */
  end(): { readonly root: StateRoot; readonly chunks: Iterable<PlannedChunk> } {
    const root = this.last && this.lift(this.close(this.last, -1), 0);
    return { root: toStateRoot(root?.digest ?? EMPTY), chunks: chunksOf(root) };
  }

  /** Joins `last` with every waiting subtree whose parent is deeper than `openAt`. */
  private close(last: Subtree, openAt: number): Subtree {
    let part = last;
    while ((this.waiting.at(-1)?.splitsAt ?? -1) > openAt) {
      const left = must(this.waiting.pop(), "a waiting subtree");
      part = this.join(left.part, part, left.splitsAt);
    }
    return part;
  }

  private join(before: Subtree, after: Subtree, depth: number): Subtree {
    const [left, right] = [this.lift(before, depth + 1), this.lift(after, depth + 1)];
    const digest = nodeDigest(this.hasher, left.digest, right.digest);
    const { first } = left;
    if (left.kind === "large" || right.kind === "large")
      return { kind: "large", digest, depth, left, right, first };
    const [leaves, bytes] = [left.leaves + right.leaves, left.bytes + right.bytes];
    const isSmall = leaves <= this.limits.leaves && bytes <= this.limits.bytes;
    if (isSmall) return { kind: "small", digest, depth, leaves, bytes, first };
    return { kind: "large", digest, depth, left, right, first };
  }

  /** T-3: moves a subtree up to `depth`, adding a node with an empty sibling at each level. */
  private lift(from: Subtree, depth: number): Subtree {
    if (from.kind === "small" && from.leaves === 1) return { ...from, depth };
    let part = from;
    for (let at = from.depth - 1; at >= depth; at--) {
      const isRight = bitAt(from.first, at) === 1;
      const digest = isRight
        ? nodeDigest(this.hasher, EMPTY, part.digest)
        : nodeDigest(this.hasher, part.digest, EMPTY);
      if (part.kind === "small") part = { ...part, digest, depth: at };
      else {
        const sides = isRight ? { left: undefined, right: part } : { left: part, right: undefined };
        part = { kind: "large", digest, depth: at, ...sides, first: part.first };
      }
    }
    return part;
  }
}

function firstDifference(a: Uint8Array, b: Uint8Array): number {
  let byte = 0;
  while (a[byte] === b[byte]) byte++;
  return 8 * byte + Math.clz32(must(a[byte], "a key hash byte") ^ must(b[byte], "a key hash byte")) - 24;
}

/** A subtree to visit, with its prefix and the sibling digests on its path. */
interface Visit {
  readonly part: Subtree | undefined;
  readonly bits: Uint8Array;
  readonly siblings: readonly Uint8Array[];
}

/** T-9: yields chunks that cover the whole key hash range, in order. */
function* chunksOf(root: Subtree | undefined): Generator<PlannedChunk> {
  const pending: Visit[] = [{ part: root, bits: new Uint8Array(EMPTY.length), siblings: [] }];
  for (let visit = pending.pop(); visit !== undefined; visit = pending.pop()) {
    const { part, bits, siblings: path } = visit;
    const depth = path.length;
    if (part?.kind === "large") {
      const { left, right } = part;
      const rightBits = bits.slice();
      rightBits[depth >> 3] = (rightBits[depth >> 3] ?? 0) | (0x80 >> (depth & 7));
      pending.push({ part: right, bits: rightBits, siblings: [...path, left?.digest ?? EMPTY] });
      pending.push({ part: left, bits, siblings: [...path, right?.digest ?? EMPTY] });
    } else {
      const prefix = toPrefix(bits, depth);
      const proof = { ...prefix, ...toPath(path) };
      yield { start: prefixStart(prefix), proof, leaves: part?.leaves ?? 0 };
    }
  }
}
