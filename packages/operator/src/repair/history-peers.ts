import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, encode, type Height, unpackList } from "@touchmark/core";
import {
  HISTORY_ITEMS_MAX,
  type HistoryPart,
  historyRequest,
} from "@touchmark/node/execution/history-protocol";

/** Limits the memory that a peer can fill with one part of a height. */
const PART_BYTES_MAX = 256 * 1024 * 1024;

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
    for (const from of this.connections.keys) {
      if (this.excluded.has(bytesToKey(from))) continue;
      const items = await download(this.connections, from, part, height);
      const value = items && accept(items);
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
  for (let bytes = 0; bytes <= PART_BYTES_MAX && items.length <= HISTORY_ITEMS_MAX; ) {
    const response = await connections.request(
      peer,
      encode(historyRequest, { part, height, from: items.length }),
    );
    const page = response && unpackList(response);
    if (response === undefined || page === undefined) return undefined;
    if (page.length === 0) return items;
    items = items.concat(page);
    bytes += response.length;
  }
  return undefined;
}
