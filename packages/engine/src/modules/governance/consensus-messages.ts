/**
 * The signed consensus messages that can serve as evidence, in the formats of docs/spec/chain/lanes.md and
 * docs/spec/chain/agreement.md. This package must not import consensus, so the formats are repeated here and
 * tested against that package's golden vectors.
 */
import {
  binary,
  concatBytes,
  type Digest,
  digestSchema,
  domainDigest,
  Epoch,
  encode,
  Height,
  list,
  Nanos,
  Seq,
  SIGNATURE_BYTES,
  tuple,
  txidSchema,
  u64ToBytes,
  type ValueOf,
  View,
} from "@touchmark/core";
import type { ChainHasher } from "../../execution/module.ts";
import { choice } from "../../records/fields.ts";
import { publicKey } from "../../records/identity.ts";

/** The most sightings that consensus allows in a batch. Two such batches do not fit in one transaction. */
const SIGHTINGS_MAX = 1_024;

const body = {
  epoch: Epoch.schema,
  lane: publicKey,
  seq: Seq.schema,
  prev: digestSchema,
  head: Nanos.schema,
  sightings: list(tuple({ txid: txidSchema, timestamp: Nanos.schema }), 0, SIGHTINGS_MAX),
} as const;
const signature = binary(SIGNATURE_BYTES);
const batchBody = tuple(body);

/** S-1: a signed lane batch. */
export const signedBatch = tuple({ ...body, signature });
export type SignedBatch = ValueOf<typeof signedBatch>;

const signedVote = tuple({ digest: digestSchema, signature });
const PHASES = ["preprepare", "prepare", "commit"] as const;

/** Two votes by one validator in the same phase, epoch, view and height. */
export const doubleVote = tuple({
  key: publicKey,
  phase: choice(PHASES),
  epoch: Epoch.schema,
  view: View.schema,
  height: Height.schema,
  first: signedVote,
  second: signedVote,
});
export type DoubleVote = ValueOf<typeof doubleVote>;

/** M-1: the digest that identifies a batch and that its validator signs. */
export function batchDigest({ chainId, hasher }: ChainHasher, batch: SignedBatch): Digest {
  const { signature: _, ...unsigned } = batch;
  return domainDigest(hasher, { type: "batch", chainId, epoch: batch.epoch }, encode(batchBody, unsigned));
}

/** M-1: the digest that a validator signs in a vote. */
export function voteDigest(
  { chainId, hasher }: ChainHasher,
  { phase, epoch, view, height }: Pick<DoubleVote, "phase" | "epoch" | "view" | "height">,
  digest: Digest,
): Digest {
  const fields = concatBytes(u64ToBytes(BigInt(view)), u64ToBytes(BigInt(height)), digest);
  return domainDigest(hasher, { type: phase, chainId, epoch }, fields);
}

/** S-1: timestamps must strictly increase and not exceed `head`. Signing any other batch is misbehaviour. */
export function hasInvalidTimestamps({ sightings, head }: SignedBatch): boolean {
  return sightings.some(({ timestamp }, i) => {
    const previous = sightings[i - 1];
    return timestamp > head || (previous !== undefined && timestamp <= previous.timestamp);
  });
}
