/**
 * N-46: serves snapshots to peers that run state sync. At each checkpoint height (S-8), the server "pins" the
 * state: it keeps a cheap, read-only view of that moment.
 *
 * N-700: a request leases the pin and the later blocks. A lease belongs to the checkpoint and not to a peer, so
 * there are no slots that a hostile peer could occupy. The oldest lease alone determines the disk space.
 */
import { Height, isRejection, must } from "@touchmark/core";
import { type SecretHolder, Snapshot } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import {
  LEASE_AGE_MAX_MS,
  LISTS_BYTES_MAX,
  type SnapshotRequest,
  type SnapshotResponse,
} from "../sync/snapshot-protocol.ts";
import type { ChainStore } from "./chain-store.ts";

/** Y-1: consensus offers peers its latest two checkpoints, and each needs its snapshot. */
const SNAPSHOTS_RETAINED = 2;
/** Long enough for the syncing host to reboot. */
export const LEASE_MS = 600_000;

interface Checkpoint {
  readonly height: Height;
  readonly createdAt: number;
  /** Undefined once the pin is released. */
  snapshot: Snapshot | undefined;
  stateLeasedUntil: number;
  blocksLeasedUntil: number;
}

export class SnapshotServer {
  private readonly chain: SecretHolder;
  private readonly store: ChainStore;
  private readonly spareBytes: () => number;
  /** Every checkpoint since the oldest leased one, in height order. */
  private readonly checkpoints: Checkpoint[] = [];
  /**
   * The most spare disk space since the last checkpoint without leases. With a limit for each checkpoint, overlapping
   * leases could halve the space again and again.
   */
  private spareBytesMax = 0;

  /** `spareBytes` returns the free disk space above the reserve (N-551). */
  constructor(chain: SecretHolder, store: ChainStore, spareBytes: () => number) {
    this.chain = chain;
    this.store = store;
    this.spareBytes = spareBytes;
  }

  /** The blocks from this height on must not be pruned. */
  get firstNeeded(): Height {
    return this.checkpoints[0]?.height ?? Height.max;
  }

  /** Pins the state of a checkpoint height, which is possible only while that height is the latest. */
  pin(height: Height): void {
    if (height !== this.store.height || height === this.checkpoints.at(-1)?.height) return;
    const snapshot = new Snapshot(this.chain, this.store.state.pin());
    const createdAt = performance.now();
    this.checkpoints.push({ height, createdAt, snapshot, stateLeasedUntil: 0, blocksLeasedUntil: 0 });
    this.endLeases(createdAt, this.spareBytes());
  }

  /**
   * Answers a syncing peer. Every request renews the lease on the blocks of the newest checkpoint at or below its
   * height. The state is leased and served only at exactly the height of a checkpoint.
   */
  serve(request: SnapshotRequest): SnapshotResponse {
    const { height } = request;
    const { firstLanes = Height.max, height: latest } = this.store;
    const checkpoint = this.checkpoints.findLast((it) => it.height <= height);
    const until = performance.now() + LEASE_MS;
    if (checkpoint !== undefined) checkpoint.blocksLeasedUntil = until;

    if (request.kind === "lease" && !request.includesState) {
      return checkpoint !== undefined || firstLanes <= height + 1
        ? { kind: "leased", latest }
        : { kind: "unknown" };
    }

    if (checkpoint?.height !== height || checkpoint.snapshot === undefined) return { kind: "unknown" };
    checkpoint.stateLeasedUntil = until;
    if (request.kind === "lease") return { kind: "leased", latest };

    const { snapshot } = checkpoint;
    if (request.kind === "lists") return this.serveLists(snapshot, request.of);
    return { kind: "chunk", bytes: snapshot.chunk(request.at) };
  }

  private serveLists(snapshot: Snapshot, heights: readonly Height[]): SnapshotResponse {
    const lists: Uint8Array[] = [];
    let bytes = 0;
    for (const height of heights) {
      const list = snapshot.list(height);
      if (isRejection(list)) throw new NodeError("STORE_CORRUPT", { at: this.store.path, detail: `${list}` });
      if (list === undefined) return { kind: "unknown" };
      bytes += list.length;
      if (lists.length > 0 && bytes > LISTS_BYTES_MAX) break;
      lists.push(list);
    }
    return { kind: "lists", first: must(lists[0], "the first list"), others: lists.slice(1) };
  }

  private endLeases(now: number, spareBytes: number): void {
    for (const checkpoint of this.checkpoints.slice(0, -SNAPSHOTS_RETAINED)) {
      const isOverLimit =
        now > checkpoint.createdAt + LEASE_AGE_MAX_MS || spareBytes <= this.spareBytesMax / 2;
      if (!isOverLimit && now < checkpoint.stateLeasedUntil) continue;
      checkpoint.snapshot?.release();
      checkpoint.snapshot = undefined;
      if (checkpoint === this.checkpoints[0] && (isOverLimit || now >= checkpoint.blocksLeasedUntil)) {
        this.checkpoints.shift();
      }
    }
    const hasLeases = this.checkpoints.length > SNAPSHOTS_RETAINED;
    this.spareBytesMax = Math.max(spareBytes, hasLeases ? this.spareBytesMax : 0);
  }
}
