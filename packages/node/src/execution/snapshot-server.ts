/**
 * N-46: serves snapshots of the state to peers that run state sync. Consensus saves a checkpoint at some
 * heights (S-8). At each, the server "pins" the database: it keeps a cheap, read-only LevelDB view of that
 * moment. The pinned state is copied into chunks (T-11) only when a peer first requests it, in small steps
 * between blocks. Until the copy is complete, the response is "preparing".
 */
import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { compareBytes, Height } from "@touchmark/core";
import {
  copySnapshot,
  type PinnedReader,
  type SecretHolder,
  Snapshot,
  type SnapshotStore,
} from "@touchmark/state";
import { isDamage, reportDamage, unlessDamaged } from "../storage/damage-reports.ts";
import { hasReserve } from "../storage/disk-space.ts";
import { LevelStore } from "../storage/level-store.ts";
import { BOUNDARIES_MAX, type SnapshotRequest, type SnapshotResponse } from "../sync/snapshot-protocol.ts";

/** Y-1: consensus offers peers its latest two checkpoints, and each needs its snapshot. */
const SNAPSHOTS_RETAINED = 2;
/** An outdated snapshot is kept until no peer has read it for this long. */
const IDLE_TIMEOUT_MS = 60_000;
/**
 * The limit on copies, whether or not peers read them. Each is as large as the state, and a Byzantine
 * validator can cause a checkpoint every few seconds (S-8).
 */
export const COPIES_MAX = 4;

interface Copy {
  readonly store: LevelStore;
  readonly snapshot: Snapshot;
  lastReadAt: number;
}

export class SnapshotServer {
  private readonly chain: SecretHolder;
  private readonly source: SnapshotStore;
  private readonly directory: string;
  private readonly freeBytesMin: number;
  private readonly pinned = new Map<Height, PinnedReader>();
  private readonly copies = new Map<Height, Copy>();
  private preparing: Height | undefined;
  private isOpen = true;

  constructor(chain: SecretHolder, source: SnapshotStore, directory: string, freeBytesMin = 0) {
    this.freeBytesMin = freeBytesMin;
    this.chain = chain;
    this.source = source;
    this.directory = directory;
  }

  /** Reopens complete snapshots from an earlier run, and deletes incomplete ones. */
  async restore(): Promise<void> {
    const names = existsSync(this.directory) ? readdirSync(this.directory) : [];
    for (const name of names) {
      const height = Number(name);
      // A copy that cannot be read is deleted too, because the next request creates a new one.
      const store = Height.is(height) ? await this.open(height).catch(() => undefined) : undefined;
      const snapshot = store && unlessDamaged(() => Snapshot.open(store));
      if (store !== undefined && snapshot !== undefined && Height.is(height))
        this.copies.set(height, { store, snapshot, lastReadAt: performance.now() });
      else {
        await store?.close();
        this.remove(name);
      }
    }
    await this.removeOutdated();
  }

  /** Pins the store at a checkpoint height. Call after the block's state changes are written. */
  pin(height: Height): void {
    this.pinned.set(height, this.source.pin());
    for (const [old, reader] of this.pinned) {
      if (this.pinned.size <= SNAPSHOTS_RETAINED) break;
      this.pinned.delete(old);
      reader.release();
    }
    void this.removeOutdated();
  }

  serve(request: SnapshotRequest): SnapshotResponse {
    const copy = this.copies.get(request.height);
    if (copy !== undefined) {
      copy.lastReadAt = performance.now();
      return readSnapshot(copy.snapshot, request);
    }
    const pinned = this.pinned.get(request.height);
    if (pinned === undefined) return { kind: request.height === this.preparing ? "preparing" : "unknown" };
    // One copy at a time, because each takes as much disk space as the state.
    if (this.preparing === undefined) {
      this.preparing = request.height;
      this.pinned.delete(request.height);
      void this.prepare(request.height, pinned);
    }
    return { kind: "preparing" };
  }

  async close(): Promise<void> {
    this.isOpen = false;
    for (const reader of this.pinned.values()) reader.release();
    this.pinned.clear();
    while (this.preparing !== undefined) await nextTurn();
    for (const { store } of this.copies.values()) await store.close();
  }

  /** A failure, such as a full disk, loses only the snapshot and does not stop the node. */
  private async prepare(height: Height, from: PinnedReader): Promise<void> {
    let store: LevelStore | undefined;
    try {
      this.remove(`${height}`);
      store = await this.open(height);
      for (const _ of copySnapshot(this.chain, from, store)) {
        // N-551: a request from a peer must not fill the disk.
        if (!this.isOpen || !hasReserve(store.path, this.freeBytesMin)) break;
        await nextTurn();
      }
      const snapshot = Snapshot.open(store);
      if (snapshot !== undefined) this.copies.set(height, { store, snapshot, lastReadAt: performance.now() });
    } catch (error) {
      if (isDamage(error)) reportDamage(error);
      // The incomplete copy is deleted below.
    }
    if (!this.copies.has(height)) {
      await store?.close();
      this.remove(`${height}`);
    }
    this.preparing = undefined;
    if (this.isOpen) void this.removeOutdated();
  }

  private open(height: Height): Promise<LevelStore> {
    // No fsync: a copy that a crash leaves incomplete is discarded.
    return LevelStore.open({ path: join(this.directory, `${height}`), sync: false });
  }

  private async removeOutdated(): Promise<void> {
    const heights = [...this.copies.keys()].sort((a, b) => b - a);
    let retained = SNAPSHOTS_RETAINED;
    for (const height of heights.slice(SNAPSHOTS_RETAINED)) {
      const copy = this.copies.get(height);
      if (copy === undefined) continue;
      const isInUse = performance.now() < copy.lastReadAt + IDLE_TIMEOUT_MS;
      if (isInUse && ++retained <= COPIES_MAX) continue;
      this.copies.delete(height);
      await copy.store.close();
      this.remove(`${height}`);
    }
  }

  private remove(name: string): void {
    rmSync(join(this.directory, name), { recursive: true, force: true });
  }
}

function readSnapshot(snapshot: Snapshot, request: SnapshotRequest): SnapshotResponse {
  if (request.kind === "boundaries") {
    const all = [...snapshot.chunkStarts()];
    return {
      kind: "boundaries",
      at: all.filter((it) => compareBytes(it, request.from) >= 0).slice(0, BOUNDARIES_MAX),
    };
  }
  const bytes = request.kind === "chunk" ? snapshot.chunk(request.at) : snapshot.list(request.of);
  return bytes === undefined ? { kind: "unknown" } : { kind: "chunk", bytes };
}
