/**
 * N-47: downloads the snapshot of a final height from several peers in parallel. A snapshot consists of "chunks"
 * of state entries, sorted by key hash, and a "list" of the transactions of each recent height. Chunks are
 * imported in order, and each is verified against the certified state root.
 */
import { bytesToKey, encode, type Height, must } from "@touchmark/core";
import { chunkEnd, claimedDepth, shareBefore } from "@touchmark/engine";
import {
  type ImportChunk,
  type ImportNeeds,
  type ImportProgress,
  type SnapshotRequest,
  type SnapshotResponse,
  snapshotRequest,
} from "./snapshot-protocol.ts";
import { type SyncNetwork, type SyncPeer, SyncPeers, TICK_MS } from "./sync-peers.ts";

/** The number of downloads ahead of the import. A connection allows twice as many requests. */
const PREFETCH = 8;
const RETRY_DELAY_MS = 200;
/** A slow peer is tried again after this time. */
const COST_TICKS = 60;
/** The size of the next chunks is estimated from this many earlier ones. */
const DEPTHS_KEPT = 8;
/** A smaller share does not count as progress. Otherwise tiny chunks could prolong a download for ever. */
const PROGRESS_MIN = 1 / 1_024;

export type ChunkImporter = (chunks: readonly ImportChunk[]) => Promise<ImportProgress>;

interface Received {
  readonly from: SyncPeer;
  readonly parts: readonly ImportChunk[];
  /** The depth in the tree that a chunk claims, which determines where it ends. */
  readonly depth: number;
}

interface Transfer {
  readonly request: SnapshotRequest;
  /** Resolves once the data has arrived, or is no longer wanted. */
  readonly done: PromiseWithResolvers<void>;
  received?: Received | undefined;
}

/** Extracts the chunks to import from a response. Returns none if it has another kind of data than was requested. */
function partsOf(request: SnapshotRequest, response: SnapshotResponse | undefined): readonly ImportChunk[] {
  if (request.kind === "chunk" && response?.kind === "chunk") return [response];
  if (request.kind !== "lists" || response?.kind !== "lists") return [];
  const lists = [response.first, ...response.others];
  return request.of.flatMap((of, i): readonly ImportChunk[] => {
    const bytes = lists[i];
    return bytes === undefined ? [] : [{ kind: "list", of, bytes }];
  });
}

export class SnapshotDownload {
  readonly height: Height;
  /** The imported fraction of the state entries, from 0 to 1. */
  share = 0;
  /** Whether everything has arrived, and the entries are being sorted into the database. */
  isSorting = false;
  private readonly network: SyncNetwork;
  private readonly peers: SyncPeers;
  /** The upcoming requests by their encoding, in the order of import. */
  private transfers = new Map<string, Transfer>();
  private depths: readonly number[] = [];
  private isStopped = false;

  constructor(height: Height, network: SyncNetwork) {
    this.height = height;
    this.network = network;
    this.peers = new SyncPeers(network);
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Resolves to false if the download was stopped, or if no peer serves the snapshot. */
  async run(initial: ImportNeeds | undefined, importChunks: ChunkImporter): Promise<boolean> {
    void this.renewLeases();
    let needs = initial;
    while (needs !== undefined && !this.isStopped) {
      this.recordProgress(needs);
      if (needs.chunk === undefined && needs.lists.length === 0) {
        this.isSorting = true;
        // The leases must continue, because the node still needs the blocks after the snapshot.
        this.peers.progressed();
        ({ needs } = await importChunks([{ kind: "sort" }]));
        continue;
      }
      this.prefetch(needs);
      await must([...this.transfers.values()][0], "the next part of the snapshot").done.promise;
      if (!this.isStopped) needs = await this.importAll(this.takeReceived(needs), importChunks);
    }
    this.stop();
    return needs === undefined;
  }

  /**
   * Removes the leading transfers that have arrived, and requests the ones after them. On a busy host, one call to
   * the importing thread for each chunk would leave that thread idle for much of the time.
   */
  private takeReceived(needs: ImportNeeds): readonly Received[] {
    // The claimed depths may have revealed gaps. Each chunk must start where the previous one claims to end.
    this.prefetch(needs);
    const taken: Received[] = [];
    let chunk: Uint8Array | undefined;
    for (const [name, { request, received }] of this.transfers) {
      if (received === undefined) break;
      this.transfers.delete(name);
      taken.push(received);
      chunk = request.kind === "chunk" ? chunkEnd(request.at, received.depth) : undefined;
    }
    this.prefetch({ chunk, lists: [] });
    return taken;
  }

  private async importAll(taken: readonly Received[], importChunks: ChunkImporter) {
    const parts = taken.flatMap((received) => received.parts.map((part) => ({ ...received, part })));
    const { rejection, needs } = await importChunks(parts.map((it) => it.part));
    for (const { part, depth } of parts.slice(0, rejection?.index)) {
      if (part.kind === "list") this.peers.progressed();
      else this.depths = [...this.depths, depth].slice(-DEPTHS_KEPT);
    }
    if (rejection !== undefined) {
      this.peers.exclude(must(parts[rejection.index], "the rejected part").from, rejection.code);
    }
    return needs;
  }

  private async renewLeases(): Promise<void> {
    for (let tick = 0; !this.isStopped && !this.peers.isStalled; tick++) {
      this.peers.tick(this.height, true);
      if (tick % COST_TICKS === 0) for (const peer of this.peers.sources) peer.cost = 0;
      await this.network.sleep(TICK_MS);
    }
    this.stop();
  }

  private recordProgress({ chunk }: ImportNeeds): void {
    const share = shareBefore(chunk);
    if (share < this.share + PROGRESS_MIN) return;
    this.share = share;
    this.peers.progressed();
  }

  /** Key hashes are uniform within a region (T-20), so the next chunks are about as wide as the widest recent one. */
  private get expectedDepth(): number {
    return this.depths.length === 0 ? 0 : Math.min(...this.depths);
  }

  /** Requests the next parts. If a chunk is narrower than expected, a later call requests the gap after it. */
  private prefetch({ chunk, lists }: ImportNeeds): void {
    const { height, transfers: earlier } = this;
    this.transfers = new Map();
    const want = (request: SnapshotRequest): Transfer => {
      const name = bytesToKey(encode(snapshotRequest, request));
      const transfer: Transfer = earlier.get(name) ?? { request, done: Promise.withResolvers() };
      this.transfers.set(name, transfer);
      if (!earlier.has(name)) transfer.done.resolve(this.fetch(name, transfer));
      return transfer;
    };
    if (lists.length > 0) want({ kind: "lists", height, of: lists });
    // Gaps do not count towards the limit at first, so that they do not displace downloads that have started.
    for (let at = chunk, count = 0; at !== undefined && count < PREFETCH;) {
      const depth: number = want({ kind: "chunk", height, at }).received?.depth ?? this.expectedDepth;
      if (depth <= this.expectedDepth || this.transfers.size > 2 * PREFETCH) count++;
      at = chunkEnd(at, depth);
    }
  }

  /** Tries the peers, fastest first, for as long as the transfer is wanted. */
  private async fetch(name: string, transfer: Transfer): Promise<void> {
    const tried = new Set<SyncPeer>();
    const waitOf = ({ cost, pending }: SyncPeer) => (cost + 1) * (pending + 1);
    while (!this.isStopped && transfer.received === undefined && this.transfers.get(name) === transfer) {
      const [from] = this.peers.sources.filter((it) => !tried.has(it)).sort((a, b) => waitOf(a) - waitOf(b));
      if (from === undefined) {
        tried.clear();
        await this.network.sleep(RETRY_DELAY_MS);
        continue;
      }
      tried.add(from);
      transfer.received = await this.fetchFrom(from, transfer.request);
    }
  }

  private async fetchFrom(from: SyncPeer, request: SnapshotRequest): Promise<Received | undefined> {
    const startedAt = this.network.now();
    from.pending++;
    const response = await this.peers.request(from, request);
    from.pending--;
    const parts = partsOf(request, response);
    const [first] = parts;
    const depth = (first?.kind === "chunk" ? claimedDepth(first.bytes) : undefined) ?? this.expectedDepth;
    const shortfall = request.kind === "lists" ? request.of.length / Math.max(1, parts.length) : 1;
    // Late responses and small ones both raise the cost. A few good responses do not make up for a bad one.
    from.cost = Math.max(from.cost / 2, (this.network.now() - startedAt + 1) * 2 ** depth * shortfall);
    return first && { from, parts, depth };
  }
}
