/**
 * L-15: a binary Merkle tree over a list of digests, with proofs for consecutive items. A level of odd length
 * is padded with a zero digest. Lists and levels are concatenated digests.
 */
import { concatBytes, DIGEST_BYTES, type Digest, type Hasher, toDigest, ZERO_DIGEST } from "@touchmark/core";

/** A proof has at most two siblings per level, and a list has fewer than 2^32 items. */
export const LIST_SIBLINGS_MAX = 64;

/** Consecutive items of a list. */
export interface ListSlice {
  /** The length of the whole list. */
  readonly count: number;
  /** The index of the first item. */
  readonly first: number;
  readonly items: readonly Digest[];
  /** From the leaves upwards. Within a level, the left sibling comes first. */
  readonly siblings: readonly Digest[];
}

function parentsOf(hasher: Hasher, level: Uint8Array): Uint8Array {
  return hasher.sha256Pairs(
    level.length % (2 * DIGEST_BYTES) === 0 ? level : concatBytes(level, ZERO_DIGEST),
  );
}

export function digestAt(level: Uint8Array, index: number): Digest {
  return toDigest(level.slice(index * DIGEST_BYTES, (index + 1) * DIGEST_BYTES));
}

export function listRoot(hasher: Hasher, list: Uint8Array): Digest {
  let level = list;
  while (level.length > DIGEST_BYTES) level = parentsOf(hasher, level);
  return level.length === 0 ? ZERO_DIGEST : toDigest(level);
}

/** The siblings that prove the items from index `first` up to, but not including, `end`. */
export function listSiblings(
  hasher: Hasher,
  list: Uint8Array,
  first: number,
  end: number,
): readonly Digest[] {
  const siblings: Digest[] = [];
  let level = list;
  let from = first;
  let to = end;
  while (level.length > DIGEST_BYTES) {
    if (from % 2 === 1) siblings.push(digestAt(level, from - 1));
    if (to % 2 === 1 && to * DIGEST_BYTES < level.length) siblings.push(digestAt(level, to));
    [level, from, to] = [parentsOf(hasher, level), Math.floor(from / 2), Math.ceil(to / 2)];
  }
  return siblings;
}

/** The root that a slice leads to. Undefined if the slice has the wrong shape, or omits a whole list. */
export function sliceRoot(hasher: Hasher, { count, first, items, siblings }: ListSlice): Digest | undefined {
  if (first + items.length > count || (items.length === 0 && count > 0)) return undefined;
  let level: Uint8Array = new Uint8Array(items.length * DIGEST_BYTES);
  for (const [i, item] of items.entries()) level.set(item, i * DIGEST_BYTES);
  let used = 0;
  const take = () => siblings[used++] ?? ZERO_DIGEST;
  for (let [width, from] = [count, first]; width > 1; width = Math.ceil(width / 2)) {
    const to = from + level.length / DIGEST_BYTES;
    const left = from % 2 === 1 ? [take()] : [];
    const right = to % 2 === 1 && to < width ? [take()] : [];
    level = parentsOf(hasher, concatBytes(...left, level, ...right));
    from = Math.floor(from / 2);
  }
  return used === siblings.length ? listRoot(hasher, level) : undefined;
}
