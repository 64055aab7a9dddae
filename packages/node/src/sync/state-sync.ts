import { existsSync, rmSync, writeFileSync } from "node:fs";
import type { Height } from "@touchmark/core";
import type { Log } from "../telemetry/log.ts";
import { type ChunkImporter, SnapshotDownload } from "./snapshot-download.ts";
import { type ImportNeeds, LEASE_AGE_MAX_MS } from "./snapshot-protocol.ts";
import { type SyncNetwork, SyncPeers, TICK_MS } from "./sync-peers.ts";

const LOG_INTERVAL_MS = 10_000;

export interface StateSyncOptions {
  /** The directory of the chain database. */
  readonly path: string;
  readonly retainedHeights: number;
  readonly network: SyncNetwork;
  readonly log: Pick<Log, "info">;
  finalHeight(): Height;
  networkHeight(): Height | undefined;
}

/**
 * N-47: the two phases of state sync, between which the node restarts. It downloads a snapshot, and then
 * catches up with the blocks that the chain has added meanwhile.
 */
export class StateSync {
  private readonly options: StateSyncOptions;
  /** N-701: this empty file exists until the node has caught up. */
  private readonly marker: string;
  private snapshot: SnapshotDownload | undefined;
  /** Set while the node is catching up. */
  private peers: SyncPeers | undefined;
  private readonly logTimer = setInterval(() => this.logProgress(), LOG_INTERVAL_MS).unref();

  constructor(options: StateSyncOptions) {
    this.options = options;
    this.marker = `${options.path}.syncing`;
  }

  /** N-701: a newer snapshot would be just as far behind at the end of its download. */
  get prefersBlocks(): boolean {
    return this.peers?.isStalled === false;
  }

  /** The height of the snapshot that is being downloaded. */
  get targetHeight(): Height | undefined {
    return this.snapshot?.height;
  }

  /** The downloaded fraction of the state. */
  get share(): number {
    return this.snapshot?.share ?? (this.peers === undefined ? 0 : 1);
  }

  /** Describes the current phase of the sync for an operator. Undefined if the node is not syncing. */
  get progress(): string | undefined {
    if (this.snapshot?.isSorting) return `sorting the downloaded state at height ${this.snapshot.height}`;
    if (this.snapshot !== undefined) {
      return `downloaded ${(100 * this.share).toFixed(1)}% of the state at height ${this.snapshot.height}`;
    }
    if (this.peers === undefined) return undefined;
    const height = this.options.finalHeight();
    const latest = Math.max(height, this.peers.reportedHeight ?? 0);
    return `catching up, at height ${height} of ${latest}`;
  }

  stop(): void {
    clearInterval(this.logTimer);
    this.snapshot?.stop();
    this.peers = undefined;
  }

  /** Resolves to whether the snapshot was imported. */
  async download(
    height: Height,
    needs: ImportNeeds | undefined,
    importChunks: ChunkImporter,
  ): Promise<boolean> {
    this.peers = undefined;
    this.snapshot = new SnapshotDownload(height, this.options.network);
    writeFileSync(this.marker, "");
    return await this.snapshot.run(needs, importChunks);
  }

  /** Lets the next start look for a newer snapshot at once. */
  abandon(): void {
    rmSync(this.marker, { force: true });
  }

  /** N-701: after a download, renews the leases on blocks until the node has caught up. Call at each start. */
  async catchUp(): Promise<void> {
    if (!existsSync(this.marker)) return;
    const { network, finalHeight, log } = this.options;
    const peers = new SyncPeers(network);
    this.peers = peers;
    for (let ms = 0; ms < LEASE_AGE_MAX_MS && !this.isCaughtUp(peers); ms += TICK_MS) {
      const height = finalHeight();
      peers.tick(height, false);
      await network.sleep(TICK_MS);
      if (this.peers === undefined) return;
      if (finalHeight() > height) peers.progressed();
    }
    this.peers = undefined;
    rmSync(this.marker, { force: true });
    log.info("catch-up after state sync has ended", { height: finalHeight() });
  }

  /** Needs both sources: peers can lie, and the node cannot verify the heights of later epochs. */
  private isCaughtUp({ reportedHeight }: SyncPeers): boolean {
    const { finalHeight, networkHeight, retainedHeights } = this.options;
    if (reportedHeight === undefined) return false;
    const latest = Math.max(networkHeight() ?? Number.POSITIVE_INFINITY, reportedHeight);
    return latest <= finalHeight() + retainedHeights / 2;
  }

  private logProgress(): void {
    const { progress } = this;
    if (progress !== undefined) this.options.log.info("state sync in progress", { progress });
  }
}
