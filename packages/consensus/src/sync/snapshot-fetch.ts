import { bytesToKey, type Digest, type Epoch, equalBytes, must } from "@touchmark/core";
import { CHUNKS_PER_REQUEST_MAX, type MessageOf, type SetChange } from "../protocol/messages.ts";
import { PackedChunk } from "../protocol/packed-chunk.ts";
import { chunkDigests, type FinalSnapshot, snapshotOf } from "../protocol/snapshot.ts";
import { maxTime, minTime } from "../protocol/time.ts";
import type { PeerKey } from "../state/io.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import { SetChangePages } from "./set-change-pages.ts";

/** A lagging replica requests a snapshot after stalling this long. Doubles once all peers are tried. */
const STALL_TIMEOUT = 5_000_000_000n;
const STALL_TIMEOUT_MAX = 60_000_000_000n;
const RESPONSE_TIMEOUT = 1_000_000_000n;
/** How long the first offer of a snapshot waits for offers from other validators. */
const OFFER_TIMEOUT = 2n * RESPONSE_TIMEOUT;
/** After this many consecutive failures, assume that no peer serves the snapshot any more. */
const FAILURES_MAX = 4;

/** A fetched snapshot and the validator set changes that prove it. */
export interface FetchedSnapshot {
  readonly snapshot: FinalSnapshot;
  readonly changes: readonly SetChange[];
}

interface Offer {
  readonly from: PeerKey;
  readonly message: MessageOf<"snapshot">;
  /** The changes in the message, after those in the earlier pages. */
  readonly changes: readonly SetChange[];
}

/** A Byzantine peer can be the first to respond, with an old snapshot whose state no other peer still has. */
interface Offers {
  since: bigint;
  readonly peers: Map<string, PeerKey>;
  newest: Offer;
}

interface Download {
  readonly response: MessageOf<"snapshot">;
  readonly changes: readonly SetChange[];
  readonly digests: readonly Digest[];
  /** Received chunks by digest, including those reused from an abandoned download. */
  readonly chunks: Map<string, PackedChunk>;
  /** The indexes of the missing chunks, in ascending order. */
  readonly missing: Set<number>;
  peer: PeerKey;
  /** The other peers that offered a snapshot. They are tried next. */
  readonly fallbacks: PeerKey[];
  /** The indexes requested from `peer` and not yet received. */
  requested: Set<number>;
  requestedAt: bigint;
  failures: number;
}

/**
 * Y-1: downloads a snapshot of the consensus state, for a replica that has stalled or is too far behind to
 * fetch blocks. A snapshot consists of "chunks" of data and a "manifest" that lists their digests. A quorum
 * signs the manifest, and the replica traces those signers from its own validator set. Each chunk is checked
 * against the manifest on arrival, so a Byzantine peer can waste only one request.
 */
export class SnapshotFetch {
  private readonly state: ReplicaState;
  private readonly done: (fetched: FetchedSnapshot) => void;
  private height: number;
  private progressAt: bigint;
  private requestedAt: bigint | undefined;
  private reportedAt = 0n;
  private stallTimeout = STALL_TIMEOUT;
  /** The number of requests left in this round. */
  private requestsLeft = 0;
  /** The highest final height that any peer has reported. It is unverified, and only triggers requests. */
  private claimed = 0;
  /** No certificate of a later epoch can be verified, so each claim of a distant height prompts one request. */
  private hasDistantClaim = false;
  private turn = 0;
  private readonly pages: SetChangePages;
  private offers: Offers | undefined;
  private download: Download | undefined;
  /** Chunks from an abandoned download. The next snapshot usually shares most of them. */
  private leftover: ReadonlyMap<string, PackedChunk> = new Map();

  constructor(state: ReplicaState, done: (fetched: FetchedSnapshot) => void) {
    this.state = state;
    this.done = done;
    this.pages = new SetChangePages(state);
    this.height = state.delivered.height;
    this.progressAt = 0n;
  }

  tick(): void {
    const { state } = this;
    // The stall timer starts with the first input.
    if (this.progressAt === 0n || state.delivered.height > this.height) this.progressed();

    if (this.download !== undefined) {
      this.requestChunks(this.download);
      return;
    }
    if (this.offers !== undefined) {
      this.awaitOffers(this.offers);
      return;
    }

    if (!this.isBehind || state.now < this.nextRequestAt) return;
    this.requestSnapshot();
  }

  private requestSnapshot(): void {
    const { state } = this;
    if (this.requestsLeft === 0) this.beginRound();
    this.requestsLeft--;
    this.hasDistantClaim = false;
    this.requestedAt = state.now;

    const epoch = this.pages.nextRequest();
    // A pass requests each page only once, so that request must reach a correct peer.
    const count = this.pages.knownEpoch > state.committee.epoch ? state.committee.f + 1 : 1;
    for (let i = 0; i < count; i++) {
      const peer = this.nextPeer();
      if (peer !== undefined) this.request(peer, epoch);
    }
  }

  private awaitOffers(offers: Offers): void {
    const { now } = this.state;
    if (now < offers.since + OFFER_TIMEOUT) {
      if (now >= (this.requestedAt ?? 0n) + RESPONSE_TIMEOUT) this.requestOffers(offers);
    } else if (this.isObsolete(offers)) this.offers = undefined;
    else this.startDownload(offers);
  }

  private isObsolete({ newest }: Offers): boolean {
    return this.pages.exceed(newest.changes);
  }

  private requestOffers(offers: Offers): void {
    this.requestedAt = this.state.now;
    // Repeated offers of an obsolete snapshot must not suspend paging. Any other offer confirms the pages.
    const epoch = this.isObsolete(offers) ? this.pages.nextRequest() : this.pages.knownEpoch;
    for (const peer of this.others) if (!offers.peers.has(bytesToKey(peer))) this.request(peer, epoch);
  }

  private request(peer: PeerKey, epoch: Epoch): void {
    const { state } = this;
    state.out.send(peer, { kind: "getSnapshot", epoch, height: state.delivered.height });
  }

  private beginRound(): void {
    this.requestsLeft = Math.max(this.others.length, 1);
    if (this.requestedAt === undefined || this.requestedAt < this.progressAt) return;
    this.stallTimeout = minTime(this.stallTimeout * 2n, STALL_TIMEOUT_MAX);
    const { now, out, delivered } = this.state;
    if (
      this.stallTimeout < STALL_TIMEOUT_MAX ||
      now < maxTime(this.progressAt, this.reportedAt) + STALL_TIMEOUT_MAX
    ) {
      return;
    }
    this.reportedAt = now;
    out.observe({ kind: "snapshotUnavailable", height: delivered.height });
  }

  private progressed(): void {
    const { state } = this;
    this.requestsLeft = 0;
    this.height = state.delivered.height;
    this.progressAt = state.now;
    this.stallTimeout = STALL_TIMEOUT;
    if (this.offers !== undefined && !this.isTooFar(this.offers.newest.message.manifest.height)) {
      this.offers = undefined;
    }
    if (this.download !== undefined && this.download.response.manifest.height <= this.height) {
      this.download = undefined;
    }
  }

  /** P-6: records the final height from a peer's ping. */
  onPeerHeight(height: number, epoch = this.state.committee.epoch): void {
    this.hasDistantClaim ||= epoch > this.state.committee.epoch && this.isTooFar(height);
    this.claimed = Math.max(this.claimed, height);
  }

  private get isBehind(): boolean {
    const { state } = this;
    return Math.max(state.highestFinalHeight, this.claimed) > state.delivered.height;
  }

  /** When to request a snapshot next. */
  private get nextRequestAt(): bigint {
    const since = this.requestedAt ?? 0n;
    if (this.isTooFar(this.state.highestFinalHeight) || this.hasDistantClaim || this.requestsLeft > 0) {
      return since + RESPONSE_TIMEOUT;
    }
    return maxTime(since, this.progressAt) + this.stallTimeout;
  }

  /** Whether peers may have pruned the blocks needed to reach this height. */
  private isTooFar(height: number): boolean {
    const { delivered, params } = this.state;
    return height > delivered.height + params.retainedHeights;
  }

  private get others(): readonly PeerKey[] {
    const { state } = this;
    return state.roster.filter((key) => !state.isSelf(key));
  }

  private nextPeer(): PeerKey | undefined {
    const { others } = this;
    const peer = others[this.turn % Math.max(others.length, 1)];
    this.turn++;
    return peer;
  }

  onSetChanges({ knownEpoch, changes }: MessageOf<"setChanges">): void {
    if (this.requestedAt === undefined || this.download !== undefined) return;
    if (this.pages.add(knownEpoch, changes)) {
      this.requestsLeft = this.others.length + this.pages.requestsPerPass;
    }
  }

  onSnapshot(from: PeerKey, message: MessageOf<"snapshot">): void {
    const { state } = this;
    const { height } = message.manifest;
    const isAwaitingOffers = this.requestedAt !== undefined && this.download === undefined;
    if (!isAwaitingOffers || height <= state.delivered.height) return;

    const earlier = this.pages.before(message.knownEpoch);
    if (earlier === undefined) return;
    // Prefer block sync while it is making progress.
    if (!this.isTooFar(height) && state.now < this.progressAt + STALL_TIMEOUT) return;

    const changes = [...earlier, ...message.changes];
    // If the changes fill a page, a newer snapshot can only be requested from its end.
    this.pages.add(message.knownEpoch, message.changes);

    const offer = { from, message, changes };
    const isFirst = this.offers === undefined;
    const offers: Offers = this.offers ?? { since: state.now, peers: new Map(), newest: offer };
    this.offers = offers;
    offers.peers.set(bytesToKey(from), from);
    if (height > offers.newest.message.manifest.height) {
      // The other peers need time to respond from the last page.
      if (this.isObsolete(offers) && !this.pages.exceed(changes)) offers.since = state.now;
      offers.newest = offer;
    }

    // The newest offer of f + 1 validators is at least as new as that of a correct one.
    const { keys, f } = state.committee;
    const offerCount = keys.filter((key) => offers.peers.has(bytesToKey(key))).length;
    if (offerCount > f) this.startDownload(offers);
    else if (isFirst && !this.isObsolete(offers)) this.requestOffers(offers);
  }

  /**
   * Starts to download the newest offer, and reuses matching chunks of an earlier attempt. The other peers that
   * made an offer become fallbacks.
   */
  private startDownload({ peers, newest: { from, message, changes } }: Offers): void {
    const { state } = this;
    this.offers = undefined;
    const fallbacks = [...peers.values()].filter((it) => !equalBytes(it, from));

    const digests = chunkDigests(message.manifest);
    const chunks = new Map<string, PackedChunk>();
    const missing = new Set<number>();
    digests.forEach((digest, index) => {
      const key = bytesToKey(digest);
      const known = this.leftover.get(key);
      if (known === undefined) missing.add(index);
      else chunks.set(key, known);
    });
    this.leftover = new Map();

    const requested = new Set<number>();
    const initial = { response: message, changes, digests, chunks, missing, requested };
    this.download = { ...initial, peer: from, fallbacks, requestedAt: state.now, failures: 0 };
    this.requestChunks(this.download);
  }

  private requestChunks(download: Download): void {
    const { state } = this;
    if (download.missing.size === 0) {
      this.complete(download);
      return;
    }
    if (download.requested.size > 0) {
      if (state.now < download.requestedAt + RESPONSE_TIMEOUT) return;
      this.switchPeer(download);
      if (this.download !== download) return;
    }
    const indexes = [...download.missing].slice(0, CHUNKS_PER_REQUEST_MAX);
    download.requested = new Set(indexes);
    download.requestedAt = state.now;
    state.out.send(download.peer, { kind: "getChunks", height: download.response.manifest.height, indexes });
  }

  /** Switches to the next peer, and abandons the snapshot after repeated failures. */
  private switchPeer(download: Download): void {
    const fallback = download.fallbacks.shift();
    download.peer = fallback ?? this.nextPeer() ?? download.peer;
    download.requested.clear();
    if (fallback !== undefined || ++download.failures < FAILURES_MAX) return;
    this.download = undefined;
    this.leftover = download.chunks;
    this.stallTimeout = STALL_TIMEOUT;
  }

  onChunk(from: PeerKey, { height, index, entries }: MessageOf<"chunk">): void {
    const { download, state } = this;
    if (
      download === undefined ||
      download.response.manifest.height !== height ||
      !download.requested.has(index)
    ) {
      return;
    }
    if (bytesToKey(from) !== bytesToKey(download.peer)) return;

    const digest = download.digests[index];
    const chunk = PackedChunk.of(entries);
    if (digest === undefined || !equalBytes(digest, chunk.digest(state.chain))) {
      state.out.observe({ kind: "ignored", message: "chunk", reason: "Y-1 DIGEST" });
      this.switchPeer(download);
      return;
    }

    download.chunks.set(bytesToKey(digest), chunk);
    download.missing.delete(index);
    download.requested.delete(index);
    download.failures = 0;
  }

  private complete({ response, changes, digests, chunks }: Download): void {
    this.download = undefined;
    const { finality, manifest } = response;
    const inOrder = digests.map((digest) => must(chunks.get(bytesToKey(digest)), "chunk"));
    const snapshot = snapshotOf(this.state.chain, manifest, inOrder);
    this.done({ snapshot: { ...snapshot, finality }, changes });
  }
}
