import { bytesToKey, Height, Nanos, SECOND } from "@touchmark/core";
import {
  type LaneBatch,
  type Message,
  type MessageOf,
  SET_CHANGES_PER_MESSAGE,
} from "../protocol/messages.ts";
import type { Epochs } from "../state/epochs.ts";
import type { ArchiveRequest, PeerKey } from "../state/io.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Archive } from "./archive.ts";
import type { Checkpoints } from "./checkpoints.ts";

/** P-6: how many bytes of sync data each peer is served per second. */
const BYTES_PER_SECOND = 16 * 1024 * 1024;
/** Approximate encoded sizes, for quota accounting. */
const CUT_BYTES = 2_048;
const DIGEST_BYTES = 34;
const SIGHTING_BYTES = 43;
const MESSAGE_BYTES = 4_096;
/** The charge for batches from the host's archive, whose size is not known here. */
const ARCHIVED_BYTES = 256 * 1_024;
/** The assumed size of an old block. A peer must be able to fetch blocks much faster than the chain grows. */
const OLD_BLOCK_BYTES = 16 * 1_024;
/** Added to the size of a block, to limit a peer to about 1,000 disk reads per second. */
const DISK_READ_BYTES = 16 * 1_024;

export function estimateBytes(batches: readonly LaneBatch[]): number {
  return batches.reduce((sum, { sightings }) => sum + 200 + SIGHTING_BYTES * sightings.length, MESSAGE_BYTES);
}

interface SyncServerContext {
  readonly state: ReplicaState;
  readonly archive: Pick<Archive, "block" | "sizeAt">;
  readonly checkpoints: Pick<Checkpoints, "fetch" | "newest">;
  readonly epochs: Pick<Epochs, "changesSince" | "endOf">;
}

/** Y-1: serves batches, cuts, blocks and snapshots to peers that are behind, within a per-peer quota. */
export class SyncServer {
  private readonly context: SyncServerContext;
  private readonly quota = new PeerQuota(BYTES_PER_SECOND);
  private readonly snapshotSentAt = new Map<string, Nanos>();

  constructor(context: SyncServerContext) {
    this.context = context;
  }

  onGetBlock(from: PeerKey, { height }: MessageOf<"getBlock">): void {
    const { state } = this.context;
    if (!this.quota.allows(from, state.now)) return;
    const block = this.context.archive.block(height);
    if (block !== undefined) this.send(from, block, estimateBytes(block.batches));
    else if (height <= state.finalHeight) this.forwardToArchive(from, { kind: "getBlock", height });
  }

  /**
   * Y-1: starts block sync on a peer whose epoch is so old that this replica has forgotten its last certificate.
   * A single block would not show the peer that it is behind.
   */
  onPing(from: PeerKey, { epoch, height }: MessageOf<"ping">): void {
    const { state, epochs } = this.context;
    if (epoch >= state.committee.epoch || height >= state.finalHeight || epochs.endOf(epoch) !== undefined) {
      return;
    }
    // The blocks may be pruned. A follower gets no other ping, and needs a later height to request a snapshot.
    const progress = { epoch: state.committee.epoch, view: state.view, height: state.finalHeight };
    this.send(from, { kind: "ping", nonce: Nanos.min, ...progress }, MESSAGE_BYTES);
    for (const ahead of [2, 1]) {
      this.onGetBlock(from, { kind: "getBlock", height: Height.of(height + ahead) });
    }
  }

  /** Y-1: passes a request for data that is no longer in memory to the host's archive. */
  forwardToArchive(from: PeerKey, request: ArchiveRequest): void {
    const { state, archive } = this.context;
    const bytes =
      request.kind === "getBatches"
        ? ARCHIVED_BYTES
        : (archive.sizeAt(request.height) ?? OLD_BLOCK_BYTES) + DISK_READ_BYTES;
    if (this.quota.trySpend(from, state.now, bytes)) state.out.push({ kind: "serve", to: from, request });
  }

  sendCut(to: PeerKey, cut: MessageOf<"cut">): void {
    this.send(to, cut, CUT_BYTES);
  }

  sendBatch(to: PeerKey, batch: LaneBatch): boolean {
    return this.send(to, { kind: "batch", batch }, estimateBytes([batch]));
  }

  /** Returns false if the peer's quota is exhausted. */
  private send(to: PeerKey, message: Message, bytes: number): boolean {
    const { now, out } = this.context.state;
    if (!this.quota.trySpend(to, now, bytes)) return false;
    out.send(to, message);
    return true;
  }

  /** Y-1: sends the newest snapshot, with the validator set changes since the peer's epoch, or their next page. */
  onGetSnapshot(from: PeerKey, request: MessageOf<"getSnapshot">): void {
    const { state } = this.context;
    const snapshot = this.context.checkpoints.newest;
    if (snapshot === undefined || snapshot.manifest.height <= request.height || state.isSelf(from)) return;
    if (request.epoch > snapshot.manifest.epoch || !this.quota.allows(from, state.now)) return;
    if (this.snapshotSentAt.size >= PEERS_MAX) this.snapshotSentAt.clear();
    const sentAt = this.snapshotSentAt.get(bytesToKey(from));
    if (sentAt !== undefined && state.now < sentAt + state.params.resendInterval) return;
    const known = this.context.epochs.changesSince(request.epoch);
    if (known === undefined) return;
    this.snapshotSentAt.set(bytesToKey(from), state.now);
    const { manifest, finality } = snapshot;
    const changes = known.filter((it) => it.finality.height < manifest.height);
    if (changes.length > SET_CHANGES_PER_MESSAGE) {
      const page = changes.slice(0, SET_CHANGES_PER_MESSAGE);
      this.send(
        from,
        { kind: "setChanges", knownEpoch: request.epoch, changes: page },
        MESSAGE_BYTES * page.length,
      );
      return;
    }
    this.context.checkpoints.fetch(manifest.height);
    const bytes = DIGEST_BYTES * manifest.remembered.length + MESSAGE_BYTES * (2 + changes.length);
    this.send(from, { kind: "snapshot", knownEpoch: request.epoch, changes, finality, manifest }, bytes);
  }

  onGetChunks(from: PeerKey, { height, indexes }: MessageOf<"getChunks">): void {
    const snapshot = this.context.checkpoints.fetch(height);
    for (const index of indexes) {
      const chunk = snapshot?.chunks[index];
      if (chunk === undefined || !this.quota.allows(from, this.context.state.now)) return;
      this.send(
        from,
        { kind: "chunk", height, index, entries: chunk.entries() },
        SIGHTING_BYTES * chunk.length,
      );
    }
  }
}

const PEERS_MAX = 1_024;

interface QuotaWindow {
  since: Nanos;
  spent: number;
}

/** P-6: a per-peer quota with a fixed one-second window. It bounds the cost of serving any one peer. */
export class PeerQuota {
  private readonly perSecond: number;
  private readonly byPeer = new Map<string, QuotaWindow>();

  /** The last response in a window may exceed the quota. */
  constructor(perSecond: number) {
    this.perSecond = perSecond;
  }

  allows(peer: PeerKey, now: Nanos): boolean {
    return this.windowOf(peer, now).spent < this.perSecond;
  }

  /** Charges `amount` and returns true, unless the quota is already exhausted. */
  trySpend(peer: PeerKey, now: Nanos, amount: number): boolean {
    if (!this.allows(peer, now)) return false;
    this.windowOf(peer, now).spent += amount;
    return true;
  }

  private windowOf(peer: PeerKey, now: Nanos): QuotaWindow {
    const key = bytesToKey(peer);
    let window = this.byPeer.get(key);
    if (window === undefined) {
      if (this.byPeer.size >= PEERS_MAX) this.byPeer.clear();
      window = { since: now, spent: 0 };
      this.byPeer.set(key, window);
    }
    if (now - window.since >= SECOND) {
      window.since = now;
      window.spent = 0;
    }
    return window;
  }
}
