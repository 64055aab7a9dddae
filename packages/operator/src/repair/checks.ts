/** N-407: the checks on the parts of a height, whether they come from the damaged directory or from a peer. */
import {
  batchDigest,
  blockHash,
  type Chain,
  Committee,
  type Cut,
  cutDigest,
  type FinalityCertificate,
  type LaneBatch,
  MessageVerifier,
  type ValidatorKey,
} from "@touchmark/consensus";
import { bytesToKey, equalBytes, isRejection, Nanos, ZERO_DIGEST } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import type { BlockRecord } from "@touchmark/node/execution/tables";
import { validUntilOf } from "@touchmark/state";

export interface Lanes {
  readonly cut: Cut;
  readonly batches: readonly LaneBatch[];
}

/** The hash covers the transactions and their times. The state root covers `timersUntil`. */
export function isConsistentBlock(chain: Chain, block: BlockRecord): boolean {
  const { epoch, digest, parentBlockHash, transactions, horizon, timersUntil } = block;
  const lastTime = transactions.at(-1)?.time ?? Nanos.min;
  return (
    timersUntil === (lastTime > horizon ? lastTime : horizon) &&
    equalBytes(block.blockHash, blockHash(chain, epoch, digest, parentBlockHash, transactions))
  );
}

export function areBodiesOf(
  chain: Chain,
  { transactions }: BlockRecord,
  bodies: readonly Uint8Array[],
): boolean {
  return (
    bodies.length === transactions.length &&
    transactions.every(({ txid }, i) => equalBytes(chain.hasher.sha256(bodies[i] ?? new Uint8Array()), txid))
  );
}

/** No hash covers the `expired` flags, but they follow from the bodies. */
export function withExpiryFlags(block: BlockRecord, bodies: readonly Uint8Array[]): BlockRecord {
  const transactions = block.transactions.map((it, i) => {
    return { ...it, expired: it.time > (validUntilOf(bodies[i] ?? new Uint8Array()) ?? Nanos.max) };
  });
  return { ...block, transactions };
}

export function isSignedBy(
  chain: Chain,
  finality: FinalityCertificate,
  validators: readonly ValidatorKey[],
): boolean {
  const verifier = new MessageVerifier(
    chain,
    () => new Committee(finality.epoch, validators),
    nativeVerifier,
  );
  return !isRejection(verifier.verify({ kind: "finality", finality }));
}

/**
 * Whether the cut is the block's, and the batches are exactly those from its tips back to the previous cut.
 * Without a previous cut, a lane may start at any batch.
 */
export function areLanesOf(
  chain: Chain,
  block: BlockRecord,
  { cut, batches }: Lanes,
  previous: Cut | undefined,
): boolean {
  if (!equalBytes(cutDigest(chain, block.epoch, cut), block.digest)) return false;
  const unvisited = new Map(batches.map((it) => [bytesToKey(batchDigest(chain, it)), it]));
  if (unvisited.size < batches.length) return false;
  const starts = new Set([ZERO_DIGEST, ...(previous?.tips.map((it) => it.digest) ?? [])].map(bytesToKey));
  for (const tip of cut.tips) {
    let key = bytesToKey(tip.digest);
    for (
      let batch = unvisited.get(key);
      batch !== undefined && !starts.has(key);
      batch = unvisited.get(key)
    ) {
      unvisited.delete(key);
      key = bytesToKey(batch.prev);
    }
    if (previous !== undefined && !starts.has(key)) return false;
  }
  return unvisited.size === 0;
}

/** A batch's digest does not cover its signature. */
export function isSignedBatch(chain: Chain, batch: LaneBatch): boolean {
  const { lane: publicKey, signature } = batch;
  return nativeVerifier.verify({
    algorithm: "ed25519",
    publicKey,
    message: batchDigest(chain, batch),
    signature,
  });
}
