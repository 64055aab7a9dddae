import type { PeerKey } from "@touchmark/consensus";
import { bytesToKey, decode, encode, type Height, isRejection } from "@touchmark/core";
import {
  type SnapshotRequest,
  type SnapshotResponse,
  snapshotRequest,
  snapshotResponse,
} from "./snapshot-protocol.ts";

/** Leases are renewed once per tick. Timeouts count ticks, so a suspended host does not abandon its download. */
export const TICK_MS = 1_000;
/** The time without progress after which a sync has failed. */
const STALL_TICKS = 120;
/** The same if every connected peer has refused. It lets the other peers connect after a restart. */
const REFUSED_TICKS = 10;

export interface SyncNetwork {
  /** The connected peers. */
  peers(): readonly PeerKey[];
  /** Rejects if the peer does not respond in time. */
  request(peer: PeerKey, body: Uint8Array): Promise<Uint8Array>;
  /** Reports a peer that has sent invalid data. */
  rejected(from: PeerKey, code: string): void;
  /** Milliseconds on a monotonic clock. */
  now(): number;
  sleep(ms: number): Promise<void>;
}

/** What a syncing node knows about one peer. */
export class SyncPeer {
  readonly key: PeerKey;
  /** The height that the peer reported with its last lease. It is not verified. */
  latest: Height | undefined;
  /** Cleared by the next lease, because the peer may only have been behind. */
  hasRefused = false;
  isExcluded = false;
  isRenewing = false;
  /** The number of downloads in flight. */
  pending = 0;
  /** The time that the whole state would take from this peer. Zero until it is measured. */
  cost = 0;

  constructor(key: PeerKey) {
    this.key = key;
  }
}

/** N-700: the peers of a node that is syncing, and the leases that it holds on them. */
export class SyncPeers {
  private readonly network: SyncNetwork;
  /** Includes disconnected peers, so that reconnecting resets neither an exclusion nor a cost. */
  private readonly byKey = new Map<string, SyncPeer>();
  private connected: readonly SyncPeer[] = [];
  private stalledTicks = 0;

  constructor(network: SyncNetwork) {
    this.network = network;
  }

  /** The peers that may have what this node needs. */
  get sources(): readonly SyncPeer[] {
    return this.connected.filter((it) => !it.hasRefused && !it.isExcluded);
  }

  /** The median of the heights that the sources report, because a minority may lie. */
  get reportedHeight(): Height | undefined {
    const heights = this.sources.flatMap((it) => it.latest ?? []).sort((a, b) => a - b);
    return heights[Math.floor(heights.length / 2)];
  }

  get isStalled(): boolean {
    return this.stalledTicks > (this.sources.length === 0 ? REFUSED_TICKS : STALL_TICKS);
  }

  progressed(): void {
    this.stalledTicks = 0;
  }

  /** Renews the lease on every connected peer. */
  tick(height: Height, includesState: boolean): void {
    const peers = this.network.peers().map((key) => this.byKey.get(bytesToKey(key)) ?? new SyncPeer(key));
    for (const peer of peers) this.byKey.set(bytesToKey(peer.key), peer);
    this.connected = peers;
    // A node that is offline gains nothing by starting again.
    this.stalledTicks = peers.length === 0 ? 0 : this.stalledTicks + 1;
    for (const peer of peers) {
      if (!peer.isRenewing && !peer.isExcluded) {
        void this.renew(peer, { kind: "lease", height, includesState });
      }
    }
  }

  exclude(peer: SyncPeer, code: string): void {
    peer.isExcluded = true;
    this.network.rejected(peer.key, code);
  }

  /** Returns undefined if the request fails or the response is malformed. */
  async request(peer: SyncPeer, request: SnapshotRequest): Promise<SnapshotResponse | undefined> {
    const bytes = await this.network
      .request(peer.key, encode(snapshotRequest, request))
      .catch(() => undefined);
    if (bytes === undefined) return undefined;
    const response = decode(snapshotResponse, bytes);
    if (isRejection(response)) return void this.exclude(peer, response.code);
    if (response.kind === "unknown") peer.hasRefused = true;
    return response;
  }

  private async renew(peer: SyncPeer, lease: SnapshotRequest): Promise<void> {
    peer.isRenewing = true;
    const response = await this.request(peer, lease);
    peer.isRenewing = false;
    if (response?.kind !== "leased") return;
    peer.hasRefused = false;
    peer.latest = response.latest;
  }
}
