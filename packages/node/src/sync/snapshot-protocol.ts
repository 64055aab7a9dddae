/**
 * N-46: the wire format of state sync. A snapshot's state entries are sorted by the hash of their key and
 * split into "chunks". A snapshot also has a "list" of the transactions of each recent height.
 */
import { binary, DIGEST_BYTES, Height, list, type ValueOf, variant } from "@touchmark/core";
import { SNAPSHOT_CHUNK_BYTES_MAX } from "@touchmark/state";

export const STATE_REQUEST = "state";

const keyHash = binary(DIGEST_BYTES);

export const snapshotRequest = variant({
  /** T-11: the chunk that contains this key hash. */
  chunk: [1, { height: Height.schema, at: keyHash }],
  /** L-13: the list of the transactions of height `of`, which the state needs to detect replays. */
  list: [2, { height: Height.schema, of: Height.schema }],
  /** The start of each chunk from this key hash on. An untrusted hint that allows parallel downloads. */
  boundaries: [3, { height: Height.schema, from: keyHash }],
});
export type SnapshotRequest = ValueOf<typeof snapshotRequest>;

export const BOUNDARIES_MAX = 4_096;
/** Must also fit a list of recent transactions, which can be larger than any state chunk. */
const CHUNK_BYTES_MAX: number = 8 * SNAPSHOT_CHUNK_BYTES_MAX;

export const snapshotResponse = variant({
  /** This node does not have the snapshot, or the requested part of it. */
  unknown: [1, {}],
  /** The snapshot is being prepared. Retry soon. */
  preparing: [2, {}],
  chunk: [3, { bytes: binary(0, CHUNK_BYTES_MAX) }],
  boundaries: [4, { at: list(keyHash, 0, BOUNDARIES_MAX) }],
});
export type SnapshotResponse = ValueOf<typeof snapshotResponse>;

/** What a state import needs next. */
export interface ImportNeeds {
  /** The start of the next chunk. Undefined once all chunks are imported. */
  readonly chunk: Uint8Array | undefined;
  /** The heights whose lists of recent transactions are needed, after all chunks. */
  readonly lists: readonly Height[];
}

/** Snapshot data as received from a peer. */
export type ImportChunk =
  | { readonly kind: "chunk"; readonly bytes: Uint8Array }
  | { readonly kind: "list"; readonly of: Height; readonly bytes: Uint8Array };
