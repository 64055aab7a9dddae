/**
 * N-46: the wire format of state sync. A snapshot's state entries are sorted by the hash of their key and
 * split into "chunks". A snapshot also has a "list" of the transactions of each recent height.
 */
import { binary, boolean, DIGEST_BYTES, Height, list, type ValueOf, variant } from "@touchmark/core";
import { SNAPSHOT_CHUNK_BYTES_MAX } from "@touchmark/engine";

export const STATE_REQUEST = "state";

/** A busy chain has thousands of recent heights, and most of their lists are far cheaper than a request. */
export const LISTS_PER_REQUEST_MAX = 64;
/** Only a single list can make a response larger than this. */
export const LISTS_BYTES_MAX: number = 512 * 1024;

const keyHash = binary(DIGEST_BYTES);

export const snapshotRequest = variant({
  /** T-11: the chunk that contains this key hash. */
  chunk: [1, { height: Height.schema, at: keyHash }],
  /** L-13: the lists of the transactions of the heights `of`, which the state needs to detect replays. */
  lists: [2, { height: Height.schema, of: list(Height.schema, 1, LISTS_PER_REQUEST_MAX) }],
  /** N-700: asks the node to keep the blocks after this height, and optionally the state at this height. */
  lease: [3, { height: Height.schema, includesState: boolean }],
});
export type SnapshotRequest = ValueOf<typeof snapshotRequest>;

/** N-700: no lease keeps a checkpoint for longer than this. */
export const LEASE_AGE_MAX_MS = 24 * 3_600_000;

/** A list of recent transactions can be larger than any state chunk. */
const SINGLE_LIST_BYTES_MAX: number = 8 * SNAPSHOT_CHUNK_BYTES_MAX;

export const snapshotResponse = variant({
  /** This node does not have the snapshot, or the requested part of it. */
  unknown: [1, {}],
  /** N-57: the peer has used its share of time. Retry soon. */
  busy: [2, {}],
  chunk: [3, { bytes: binary(0, SNAPSHOT_CHUNK_BYTES_MAX) }],
  /** `latest` is the height that the node has executed. */
  leased: [4, { latest: Height.schema }],
  /** The first of the requested lists, and as many of the next ones as fit in `LISTS_BYTES_MAX`. */
  lists: [
    5,
    {
      first: binary(0, SINGLE_LIST_BYTES_MAX),
      others: list(binary(0, LISTS_BYTES_MAX), 0, LISTS_PER_REQUEST_MAX - 1),
    },
  ],
});
export type SnapshotResponse = ValueOf<typeof snapshotResponse>;

/** What a state import needs next. If that is neither a chunk nor a list, it still has entries to sort. */
export interface ImportNeeds {
  /** The start of the next chunk. Undefined once all chunks are imported. */
  readonly chunk: Uint8Array | undefined;
  /** The heights whose lists of recent transactions are needed, after all chunks. */
  readonly lists: readonly Height[];
}

export interface ImportProgress {
  /** The first invalid chunk. The import has ignored the later ones. */
  readonly rejection: { readonly index: number; readonly code: string } | undefined;
  /** Undefined once the import is complete. */
  readonly needs: ImportNeeds | undefined;
}

/** Snapshot data as received from a peer, or one step of sorting the entries. */
export type ImportChunk =
  | { readonly kind: "sort" }
  | { readonly kind: "chunk"; readonly bytes: Uint8Array }
  | { readonly kind: "list"; readonly of: Height; readonly bytes: Uint8Array };
