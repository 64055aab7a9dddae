import {
  assert,
  binary,
  DIGEST_BYTES,
  decodeFirst,
  digestSchema,
  isRejection,
  list,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { CHUNK_LEAVES_MAX, chunkProof } from "../merkle/chunk.ts";

export interface ChunkLimits {
  readonly leaves: number;
  readonly bytes: number;
}

/** T-10: the size limits of a state entry. The key includes its keyspace number. */
export const ENTRY_KEY_BYTES_MAX = 256;
export const ENTRY_VALUE_BYTES_MAX = 51_200;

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

/** The depth that an encoded chunk claims, without the cost of decoding its entries. Undefined if it is malformed. */
export function claimedDepth(chunk: Uint8Array): number | undefined {
  const read: typeof chunkProof.read = (reader) => {
    reader.listLength();
    return chunkProof.read(reader);
  };
  const proof = decodeFirst({ read }, chunk);
  return isRejection(proof) ? undefined : proof.depth;
}

const FRAMING_BYTES = 18 + DIGEST_BYTES;
/** Longer input is rejected without being decoded. */
export const SNAPSHOT_CHUNK_BYTES_MAX: number = SNAPSHOT_LIMITS.bytes + chunkProof.maxBytes + FRAMING_BYTES;
