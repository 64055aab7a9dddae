/** PC-9: the salted Merkle tree with which a page proves the state of one label, and hides the others. */
import {
  concatBytes,
  DIGEST_BYTES,
  type Digest,
  equalBytes,
  type Hasher,
  ID_BYTES,
  type Id,
  lengthPrefixed,
  must,
  toDigest,
  u32ToBytes,
} from "@touchmark/core";
import { listRoot, listSiblings, sliceRoot } from "@touchmark/engine";
import { type LabelProof, type LabelRun, PAGE_PIECES } from "../../records/materials.ts";

export const PAIR_BYTES = 2 * DIGEST_BYTES;

/** Every input has a random seed or an id, so the chain id would add nothing. */
export function derive(hasher: Hasher, purpose: string, ...parts: readonly Uint8Array[]): Digest {
  return hasher.sha256(concatBytes(lengthPrefixed(`touchmark/v1-piece/${purpose}`), ...parts));
}

/** Derives `count` consecutive digests in one call, which is several times faster than one call for each. */
export function deriveSeries(hasher: Hasher, key: Digest, first: number, count: number): Uint8Array {
  const pairs = new Uint8Array(count * PAIR_BYTES);
  const view = new DataView(pairs.buffer);
  for (let at = 0; at < count; at++) {
    pairs.set(key, at * PAIR_BYTES);
    view.setUint32(at * PAIR_BYTES + DIGEST_BYTES, first + at);
  }
  return hasher.sha256Pairs(pairs);
}

/** The first position of the page that has this one. */
export function pageStart(position: number): number {
  return position - (position % PAGE_PIECES);
}

export function piecePageKey(hasher: Hasher, seed: Digest, batch: Id<"lot">, position: number): Digest {
  return derive(hasher, "page", seed, batch, u32ToBytes(Math.floor(position / PAGE_PIECES)));
}

/** One run for each position of the page. The last page is full too, so that it does not show the batch's size. */
export function expandRuns(runs: readonly LabelRun[]): readonly LabelRun[] {
  return runs.flatMap((run, at) => {
    const end = runs[at + 1]?.first ?? pageStart(run.first) + PAGE_PIECES;
    return Array.from({ length: end - run.first }, (_, offset) => ({ ...run, first: run.first + offset }));
  });
}

/** Each pair has a label's state, and space for its salt. */
function pairsOf(labels: readonly Pick<LabelRun, "lot" | "isVoid">[]): Uint8Array {
  const pairs = new Uint8Array(labels.length * PAIR_BYTES);
  for (const [at, { lot, isVoid }] of labels.entries()) {
    pairs.set(lot, at * PAIR_BYTES);
    pairs[at * PAIR_BYTES + ID_BYTES] = Number(isVoid);
  }
  return pairs;
}

function saltedPage(hasher: Hasher, seed: Digest, runs: readonly LabelRun[]) {
  const labels = expandRuns(runs);
  const pairs = pairsOf(labels);
  // Any change renews every salt, so two proofs do not show which siblings have changed.
  const key = derive(hasher, "salt", seed, pairs);
  const salts = deriveSeries(hasher, key, must(runs[0], "a run").first, PAGE_PIECES);
  const saltAt = (at: number) => salts.subarray(at * DIGEST_BYTES, (at + 1) * DIGEST_BYTES);
  for (let at = 0; at < PAGE_PIECES; at++) pairs.set(saltAt(at), at * PAIR_BYTES + DIGEST_BYTES);
  return { labels, saltAt, leaves: hasher.sha256Pairs(pairs) };
}

export function pageRoot(hasher: Hasher, seed: Digest, runs: readonly LabelRun[]): Digest {
  return listRoot(hasher, saltedPage(hasher, seed, runs).leaves);
}

export function proveLabel(
  hasher: Hasher,
  seed: Digest,
  runs: readonly LabelRun[],
  position: number,
): LabelProof {
  const { labels, saltAt, leaves } = saltedPage(hasher, seed, runs);
  const at = position % PAGE_PIECES;
  const { lot, isVoid } = must(labels[at], "a label");
  return {
    lot,
    isVoid,
    salt: toDigest(saltAt(at).slice()),
    siblings: listSiblings(hasher, leaves, at, at + 1),
  };
}

export function verifyLabel(hasher: Hasher, root: Digest, position: number, label: LabelProof): boolean {
  const pair = pairsOf([label]);
  pair.set(label.salt, DIGEST_BYTES);
  const slice = { count: PAGE_PIECES, first: position % PAGE_PIECES, siblings: label.siblings };
  const found = sliceRoot(hasher, { ...slice, items: [hasher.sha256(pair)] });
  return found !== undefined && equalBytes(found, root);
}
