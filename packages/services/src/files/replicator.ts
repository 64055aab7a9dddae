import type { PeerKey } from "@touchmark/consensus";
import { bytesToHex } from "@touchmark/core";
import pLimit from "p-limit";
import type { BlockList } from "./block-list.ts";
import { type Content, nameOf, SMALL_FILE_BYTES } from "./content.ts";
import { type FilePeers, PeerFailed } from "./file-peers.ts";
import type { FileTelemetry } from "./file-telemetry.ts";
import type { LocalCopies } from "./local-copies.ts";
import type { PartialFiles } from "./partial-files.ts";
import { REQUESTS_PER_PEER } from "./peer-queues.ts";

const QUEUE_MAX = 1_024;
const FETCHES_PER_QUEUE = 2;
/** A peer has this long, plus the time at the slowest rate, so that it cannot hold a fetch by trickling. */
const ATTEMPT_BASE_MS = 15_000;
const SLOWEST_BYTES_PER_MS = 128;

export interface ReplicatorOptions {
  readonly local: LocalCopies;
  readonly partials: PartialFiles;
  readonly blocked: BlockList;
  readonly peers: FilePeers;
  readonly telemetry: FileTelemetry;
  readonly signal: AbortSignal;
  replicates(): Promise<boolean>;
  /** Called when a file is still missing although a peer has it. */
  onIncomplete(): void;
}

/** F-3, N-184: fetches missing files from peers. Small files have their own queue and never wait for large ones. */
export class Replicator {
  private readonly options: ReplicatorOptions;
  private readonly small = pLimit(FETCHES_PER_QUEUE);
  private readonly large = pLimit(FETCHES_PER_QUEUE);
  private readonly pending = new Map<string, Promise<void>>();

  constructor(options: ReplicatorOptions) {
    this.options = options;
  }

  get size(): number {
    return this.pending.size;
  }

  /** Queues a fetch, unless one is pending. The file must have a final record. */
  want(file: Content): void {
    const name = nameOf(file);
    if (this.pending.has(name)) return;
    const queue = file.size <= SMALL_FILE_BYTES ? this.small : this.large;
    if (queue.pendingCount >= QUEUE_MAX) {
      this.options.onIncomplete();
      return;
    }
    const done = queue(() => this.fetch(file))
      .catch((error: unknown) => this.options.telemetry.failed(error))
      .finally(() => this.pending.delete(name));
    this.pending.set(name, done);
  }

  /** Resolves when the fetches that are pending now have ended. */
  async idle(): Promise<void> {
    await Promise.all(this.pending.values());
  }

  private async fetch(file: Content): Promise<void> {
    const { local, blocked, peers, partials, signal, replicates, onIncomplete } = this.options;
    if (signal.aborted || blocked.has(file.digest)) return;
    if (!(await replicates())) return;
    if (await local.has(file)) return;

    const holders = await peers.holders(file);
    for (const peer of holders) {
      const isResumed = (await partials.sizeOf(nameOf(file))) > 0;
      let result = await this.fetchFrom(peer, file);
      // The wrong bytes may have come from an earlier peer, so this one gets an attempt of its own.
      if (result === "mismatch" && isResumed) result = await this.fetchFrom(peer, file);
      if (result === "stored" || signal.aborted || blocked.has(file.digest)) return;
      if (result === "mismatch") this.reportCorrupt(peer, file);
    }
    if (holders.length > 0) onIncomplete();
  }

  private async fetchFrom(peer: PeerKey, file: Content): Promise<"stored" | "mismatch" | "interrupted"> {
    const { local, peers, partials, telemetry, signal } = this.options;
    const name = nameOf(file);
    const range = { start: await partials.sizeOf(name), end: file.size };
    const startedAt = performance.now();
    let fetched = 0;
    try {
      for await (const chunk of peers.read(peer, file, range, REQUESTS_PER_PEER)) {
        await partials.append(name, chunk);
        telemetry.transferred.inc({ kind: "fetch" }, chunk.length);
        fetched += chunk.length;
        const isSlow = performance.now() - startedAt > ATTEMPT_BASE_MS + fetched / SLOWEST_BYTES_PER_MS;
        if (isSlow || signal.aborted) return "interrupted";
      }
    } catch (error) {
      if (error instanceof PeerFailed) return "interrupted";
      throw error;
    }
    return (await local.commit(file, name)) ? "stored" : "mismatch";
  }

  /** N-185: no penalty, because an honest peer can have a damaged disk, and a ban would also stop its votes. */
  private reportCorrupt(peer: PeerKey, file: Content): void {
    const { telemetry } = this.options;
    telemetry.corrupt.inc({ source: "peer" });
    telemetry.log("warn", "a peer sent a corrupt copy of a file", {
      file: nameOf(file),
      from: bytesToHex(peer),
    });
  }
}
