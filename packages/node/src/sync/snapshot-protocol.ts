/**
 * N-46: the wire format of state sync. A snapshot's state entries are sorted by the hash of their key and
 * split into "chunks". A snapshot also has a "list" of the transactions of each recent height.
 */
import { binary, boolean, DIGEST_BYTES, Height, type ValueOf, variant } from "@touchmark/core";
import { SNAPSHOT_CHUNK_BYTES_MAX } from "@touchmark/state";

export const STATE_REQUEST = "state";

const keyHash = binary(DIGEST_BYTES);

export const snapshotRequest = variant({
  /** T-11: the chunk that contains this key hash. */
  chunk: [1, { height: Height.schema, at: keyHash }],
  /** L-13: the list of the transactions of height `of`, which the state needs to detect replays. */
  list: [2, { height: Height.schema, of: Height.schema }],
  /** N-700: asks the node to keep the blocks after this height, and optionally the state at this height. */
  lease: [3, { height: Height.schema, includesState: boolean }],
});
export type SnapshotRequest = ValueOf<typeof snapshotRequest>;

/** N-700: no lease keeps a checkpoint for longer than this. */
export const LEASE_AGE_MAX_MS = 24 * 3_600_000;

/** Must also fit a list of recent transactions, which can be larger than any state chunk. */
const CHUNK_BYTES_MAX: number = 8 * SNAPSHOT_CHUNK_BYTES_MAX;

export const snapshotResponse = variant({
  /** This node does not have the snapshot, or the requested part of it. */
  unknown: [1, {}],
  /** N-57: the peer has used its share of time. Retry soon. */
  busy: [2, {}],
  chunk: [3, { bytes: binary(0, CHUNK_BYTES_MAX) }],
  /** `latest` is the height that the node has executed. */
  leased: [4, { latest: Height.schema }],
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
