import { assert, binary, list, tuple, type ValueOf } from "@touchmark/core";
import { CHUNK_LEAVES_MAX, chunkProof } from "../merkle/chunk.ts";
import type { ChunkLimits } from "./outline.ts";

/** T-10: no leaf is larger: its keyspace's number and key, and its value. */
export const ENTRY_KEY_BYTES_MAX = 256;
export const ENTRY_VALUE_BYTES_MAX = 32_768;

/** T-10: a snapshot's chunk is the largest subtree with at most so many leaves, which take at most so many bytes. */
export const SNAPSHOT_LIMITS: ChunkLimits = { leaves: 1_024, bytes: 1_048_576 };
assert(SNAPSHOT_LIMITS.leaves <= CHUNK_LEAVES_MAX, "T-10: a snapshot's chunk is one of T-9");

export const snapshotLeaf = tuple({
  key: binary(3, ENTRY_KEY_BYTES_MAX),
  value: binary(0, ENTRY_VALUE_BYTES_MAX),
});
assert(snapshotLeaf.maxBytes <= SNAPSHOT_LIMITS.bytes, "T-10: every leaf fits a chunk");

/** A chunk as it is sent: keys and values in the order of the keys' hashes. */
export const snapshotChunk = tuple({
  proof: chunkProof,
  leaves: list(snapshotLeaf, 0, SNAPSHOT_LIMITS.leaves),
});
export type SnapshotChunk = ValueOf<typeof snapshotChunk>;

const LIST_HEADERS = 16;
/** Longer bytes aren't looked at. */
export const SNAPSHOT_CHUNK_BYTES_MAX: number = SNAPSHOT_LIMITS.bytes + chunkProof.maxBytes + LIST_HEADERS;
