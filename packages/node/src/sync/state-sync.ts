/**
 * N-47: state sync. Downloads the snapshot of a final height from several peers in parallel. A snapshot
 * consists of "chunks" of state entries, sorted by key hash, and a "list" of the transactions of each recent
 * height. Chunks are imported in order, and each is verified against the certified state root.
 *
 * A peer that sends an invalid chunk or lacks the snapshot is not asked again. A peer that is still preparing
 * the snapshot is asked again later. Peers also say where chunks start, which is used only for prefetching.
 */
import type { PeerKey } from "@touchmark/consensus";
import { byteAt, bytesToKey, compareBytes, decode, encode, type Height, isRejection } from "@touchmark/core";
import {
  type ImportChunk,
  type ImportNeeds,
  type SnapshotRequest,
  type SnapshotResponse,
  snapshotRequest,
  snapshotResponse,
} from "./snapshot-protocol.ts";

/** Concurrent requests for chunks (in total) or lists (per peer). A connection allows twice as many. */
const PREFETCH = 8;
const RETRY_DELAY_MS = 500;
/** Preparing a large snapshot takes minutes, but unresponsive peers must not stall the sync forever. */
const STALL_TIMEOUT_MS = 900_000;

export interface StateSyncOptions {
  /** The connected peers. */
  readonly peers: () => readonly PeerKey[];
  /** Rejects if the peer does not respond in time. */
  readonly request: (peer: PeerKey, body: Uint8Array) => Promise<Uint8Array>;
  /** Resolves to the rejection code, if the chunk is invalid, and to what the import still needs. */
  readonly importChunk: (chunk: ImportChunk) => Promise<{
    readonly rejection: string | undefined;
    readonly needs: ImportNeeds | undefined;
  }>;
  readonly listener: {
    /** The fraction downloaded, from 0 to 1. */
    progress(share: number): void;
    rejected(from: PeerKey, code: string): void;
  };
  readonly sleep: (ms: number) => Promise<void>;
}

interface Download {
  readonly from: PeerKey;
  readonly bytes: Uint8Array;
}

/** No connected peer has the snapshot any more. */
export class SnapshotUnavailable extends Error {}

export class StateSync {
  private readonly height: Height;
  private readonly options: StateSyncOptions;
  /** Peers that sent invalid data or do not have the snapshot. */
  private readonly excluded = new Set<string>();
  private readonly prefetched = new Map<string, Promise<Download>>();
  private hints: readonly Uint8Array[] = [];
  private turn = 0;
  private isStopped = false;

  constructor(height: Height, options: StateSyncOptions) {
    this.height = height;
    this.options = options;
  }

  stop(): void {
    this.isStopped = true;
  }

  async run(initial: ImportNeeds): Promise<void> {
    let needs: ImportNeeds | undefined = initial;
    while (needs !== undefined && !this.isStopped) needs = await this.next(needs);
  }

  private async next({ chunk, lists }: ImportNeeds): Promise<ImportNeeds | undefined> {
    const [of] = lists;
    const { from, bytes } = chunk === undefined ? await this.fetchList(lists) : await this.fetchChunk(chunk);
    const received: ImportChunk =
      chunk === undefined && of !== undefined ? { kind: "list", of, bytes } : { kind: "chunk", bytes };
    const { rejection, needs } = await this.options.importChunk(received);
    if (rejection === undefined) return needs;
    this.excluded.add(bytesToKey(from));
    this.options.listener.rejected(from, rejection);
    return needs ?? { chunk, lists };
  }

  /** There is one list per recent height, so fetching them one at a time would be too slow. */
  private fetchList(lists: readonly Height[]): Promise<Download> {
    const { height } = this;
    const peers = this.options.peers().length - this.excluded.size;
    const upcoming = lists.slice(0, PREFETCH * Math.max(peers, 1));
    return this.fetchFirst(upcoming.map((of) => ({ kind: "list", height, of })));
  }

  private async fetchChunk(at: Uint8Array): Promise<Download> {
    const { height } = this;
    // Key hashes are uniformly distributed, so the start of a chunk shows the progress.
    this.options.listener.progress((byteAt(at, 0) * 256 + byteAt(at, 1)) / 65_536);
    if (!this.hints.some((it) => compareBytes(it, at) > 0))
      this.hints = (await this.requestAny({ kind: "boundaries", height, from: at }, "boundaries")).at;
    const upcoming = [at, ...this.hints.filter((it) => compareBytes(it, at) > 0)].slice(0, PREFETCH);
    return this.fetchFirst(upcoming.map((it) => ({ kind: "chunk", height, at: it })));
  }

  /** Returns the response to the first request, and prefetches the others. */
  private fetchFirst(requests: readonly SnapshotRequest[]): Promise<Download> {
    const upcoming = new Map(
      requests.map((request) => [bytesToKey(encode(snapshotRequest, request)), request]),
    );
    for (const name of this.prefetched.keys()) if (!upcoming.has(name)) this.prefetched.delete(name);
    for (const [name, request] of upcoming) {
      if (this.prefetched.has(name)) continue;
      const download = this.requestAny(request, "chunk");
      // A failure is handled when the response is awaited.
      download.catch(() => undefined);
      this.prefetched.set(name, download);
    }
    const [name] = upcoming.keys();
    const download = name && this.prefetched.get(name);
    if (!download) throw new SnapshotUnavailable("the import is incomplete but needs no chunk");
    this.prefetched.delete(name);
    return download;
  }

  /** Tries the peers in turn until one gives a response of the expected kind. */
  private async requestAny<Kind extends "chunk" | "boundaries">(
    request: SnapshotRequest,
    expectedKind: Kind,
  ): Promise<Extract<SnapshotResponse, { kind: Kind }> & { readonly from: PeerKey }> {
    const body = encode(snapshotRequest, request);
    const since = performance.now();
    while (!this.isStopped) {
      if (performance.now() - since > STALL_TIMEOUT_MS)
        throw new SnapshotUnavailable("timed out waiting for a peer to serve the snapshot");
      const peers = this.options.peers();
      const candidates = peers.filter((it) => !this.excluded.has(bytesToKey(it)));
      if (peers.length > 0 && candidates.length === 0)
        throw new SnapshotUnavailable(`no peer has the snapshot of height ${this.height}`);
      const from = candidates[this.turn++ % Math.max(candidates.length, 1)];
      const response = from && (await this.requestFrom(from, body));
      if (from === undefined || response === undefined || response.kind === "preparing")
        await this.options.sleep(RETRY_DELAY_MS);
      else if (isKind(response, expectedKind)) return { ...response, from };
      else this.excluded.add(bytesToKey(from));
    }
    throw new SnapshotUnavailable("the node is stopping");
  }

  /** Returns undefined if the request fails or the response is malformed. */
  private async requestFrom(peer: PeerKey, body: Uint8Array): Promise<SnapshotResponse | undefined> {
    try {
      const response = decode(snapshotResponse, await this.options.request(peer, body));
      if (!isRejection(response)) return response;
      this.excluded.add(bytesToKey(peer));
      this.options.listener.rejected(peer, response.code);
    } catch {
      // The caller tries the next peer.
    }
    return undefined;
  }
}

function isKind<Kind extends SnapshotResponse["kind"]>(
  response: SnapshotResponse,
  kind: Kind,
): response is Extract<SnapshotResponse, { kind: Kind }> {
  return response.kind === kind;
}
