import { isRejection, must, type Prng } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { decodeTransaction, envelopeSchema, registry } from "@touchmark/state";
import type { BenchChain, Bodies } from "./bench-chain.ts";

const NS_PER_MS = 1e6;
const envelope = envelopeSchema(registry);

/** Decodes the transactions without verifying their signatures. */
export function metadataOf(bodies: Bodies) {
  return bodies.map((bytes) => {
    const transaction = decodeTransaction(envelope, nativeHasher, bytes);
    const { txid, sender, validUntil } = must(
      isRejection(transaction) ? undefined : transaction,
      "a transaction",
    );
    return { txid, sender, validUntil, bytes: bytes.length };
  });
}

/** Runs the next block. Returns nanoseconds per transfer. */
export function nextBlock(chain: BenchChain, prng: Prng, transactions: number): number {
  const bodies = chain.draw(prng, { transactions, ops: 1 });
  const metadata = metadataOf(bodies);
  const startedAt = performance.now();
  chain.run(bodies, metadata);
  return ((performance.now() - startedAt) * NS_PER_MS) / transactions;
}
