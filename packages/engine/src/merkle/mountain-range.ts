/**
 * L-34: a Merkle mountain range, which commits to a list that only grows. It consists of one perfect tree for
 * each one bit of the list's size, largest first. The roots of these trees are its peaks.
 */
import { concatBytes, type Digest, equalBytes, type Hasher, must } from "@touchmark/core";

/** Sizes are safe integers, which have 53 bits. */
export const PEAKS_MAX = 53;

export interface MountainRange {
  readonly size: number;
  readonly peaks: readonly Digest[];
}

/** A leaf, and the range just before the leaf was appended. */
export interface AppendedLeaf {
  readonly before: MountainRange;
  readonly leaf: Digest;
}

export const EMPTY_RANGE: MountainRange = { size: 0, peaks: [] };

function parentOf(hasher: Hasher, left: Digest, right: Digest): Digest {
  return hasher.sha256(concatBytes(left, right));
}

/** Shifting a number would truncate it to 32 bits. */
function powerOfTwo(exponent: number): number {
  return Number(1n << BigInt(exponent));
}

function hasBit(value: number, bit: number): boolean {
  return Math.floor(value / powerOfTwo(bit)) % 2 === 1;
}

/** The root of the subtree of 2^levels leaves that ends with this leaf. */
function subtreeRoot(hasher: Hasher, { before, leaf }: AppendedLeaf, levels: number): Digest {
  const merged = before.peaks.slice(before.peaks.length - levels);
  return merged.reduceRight((right, left) => parentOf(hasher, left, right), leaf);
}

export function appendLeaf(hasher: Hasher, appended: AppendedLeaf): MountainRange {
  const { size, peaks } = appended.before;
  let levels = 0;
  while (hasBit(size, levels)) levels++;
  const kept = peaks.slice(0, peaks.length - levels);
  return { size: size + 1, peaks: [...kept, subtreeRoot(hasher, appended, levels)] };
}

/** The position and the depth of the tree that holds a leaf. `index` must be below `size`. */
function treeOf(size: number, index: number): { readonly peak: number; readonly levels: number } {
  let peak = 0;
  let levels = PEAKS_MAX - 1;
  for (; levels > 0 && hasBit(size, levels) === hasBit(index, levels); levels--) {
    if (hasBit(size, levels)) peak++;
  }
  return { peak, levels };
}

/**
 * The siblings from a leaf up to its peak. `leafAt` is called only for `index` and later leaves, so a node that
 * lacks the earlier ones can still prove this one.
 */
export function mountainPath(
  hasher: Hasher,
  { size, index }: { readonly size: number; readonly index: number },
  leafAt: (index: number) => AppendedLeaf,
): readonly Digest[] {
  const earlierPeaks = [...leafAt(index).before.peaks];
  return Array.from({ length: treeOf(size, index).levels }, (_, level) => {
    if (hasBit(index, level)) return must(earlierPeaks.pop(), "a peak for each one bit");
    const width = powerOfTwo(level);
    return subtreeRoot(hasher, leafAt((Math.floor(index / width) + 2) * width - 1), level);
  });
}

export function isInRange(
  hasher: Hasher,
  { size, peaks }: MountainRange,
  { index, leaf, path }: { readonly index: number; readonly leaf: Digest; readonly path: readonly Digest[] },
): boolean {
  if (index < 0 || index >= size) return false;
  const { peak, levels } = treeOf(size, index);
  const expected = peaks[peak];
  if (expected === undefined || path.length !== levels) return false;
  const root = path.reduce(
    (node, sibling, level) =>
      hasBit(index, level) ? parentOf(hasher, sibling, node) : parentOf(hasher, node, sibling),
    leaf,
  );
  return equalBytes(root, expected);
}
