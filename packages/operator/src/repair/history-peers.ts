import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, encode, type Height, unpackList } from "@touchmark/core";
import {
  HISTORY_ITEMS_MAX,
  type HistoryPart,
  historyRequest,
} from "@touchmark/node/execution/history-protocol";
import { PAGE_BYTES } from "@touchmark/node/execution/read-budget";

/** Limits the memory that a peer can fill with one part of a height. */
const PART_BYTES_MAX = 256 * 1024 * 1024;
/** A slower download counts as a failure when the peers are ranked. */
const SLOW_MS = 1_000;

export interface PeerConnections {
  readonly keys: readonly PeerKey[];
  /** Undefined if the request fails. */
  request(peer: PeerKey, body: Uint8Array): Promise<Uint8Array | undefined>;
  close(): Promise<void>;
}

export interface Fetched<T> {
  readonly value: T;
  readonly from: PeerKey;
}

/** N-407: fetches parts of the history. It connects at the first fetch, so a local repair needs no network. */
export class HistoryPeers {
  private readonly connect: () => Promise<PeerConnections>;
  private connections: PeerConnections | undefined;
  private readonly excluded = new Set<string>();
  /** The time that each peer has spent on failed or slow downloads. The peer with the least is asked first. */
  private readonly wastedMs = new Map<string, number>();

  constructor(connect: () => Promise<PeerConnections>) {
    this.connect = connect;
  }

  /** Asks each peer in turn, until `accept` returns a value for its untrusted items. */
  async fetch<T>(
    part: HistoryPart,
    height: Height,
    accept: (items: readonly Uint8Array[]) => T | undefined,
  ): Promise<Fetched<T> | undefined> {
    this.connections ??= await this.connect();
    const wastedBy = (peer: PeerKey) => this.wastedMs.get(bytesToKey(peer)) ?? 0;
    for (const from of this.connections.keys.toSorted((a, b) => wastedBy(a) - wastedBy(b))) {
      if (this.excluded.has(bytesToKey(from))) continue;
      const startedAt = performance.now();
      const items = await download(this.connections, from, part, height);
      const ms = performance.now() - startedAt;
      const value = items && accept(items);
      if (value === undefined || ms > SLOW_MS) {
        this.wastedMs.set(bytesToKey(from), wastedBy(from) + Math.max(ms, SLOW_MS));
      }
      if (value !== undefined) return { value, from };
    }
    return undefined;
  }

  exclude(peer: PeerKey): void {
    this.excluded.add(bytesToKey(peer));
  }

  async close(): Promise<void> {
    await this.connections?.close();
  }
}

async function download(connections: PeerConnections, peer: PeerKey, part: HistoryPart, height: Height) {
  let items: readonly Uint8Array[] = [];
  for (let bytes = 0; bytes <= PART_BYTES_MAX && items.length <= HISTORY_ITEMS_MAX;) {
    const response = await connections.request(
      peer,
      encode(historyRequest, { part, height, from: items.length }),
    );
    const page = response && unpackList(response);
    if (response === undefined || page === undefined) return undefined;
    items = items.concat(page);
    // Only a full page has a successor. A peer could otherwise send one item per request.
    if (response.length < PAGE_BYTES) return items;
    bytes += response.length;
  }
  return undefined;
}
