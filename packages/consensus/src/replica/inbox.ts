import { bytesToKey, equalBytes, type Nanos, Seq } from "@touchmark/core";
import type { Complaints } from "../agreement/complaints.ts";
import type { Delivery } from "../agreement/delivery.ts";
import type { Instances } from "../agreement/instance.ts";
import type { OpenChain } from "../agreement/open-chain.ts";
import type { Resend } from "../agreement/retransmit.ts";
import type { ViewChanger } from "../agreement/view-change.ts";
import type { Voting } from "../agreement/voting.ts";
import { type Lane, positionOf } from "../lanes/lane.ts";
import type { LaneSet } from "../lanes/lane-set.ts";
import type { PeerClocks } from "../lanes/peer-clocks.ts";
import type {
  FinalityCertificate,
  LaneBatch,
  Message,
  MessageOf,
  Tip,
  Verified,
} from "../protocol/messages.ts";
import { pongDigest } from "../protocol/signing.ts";
import { signingEpoch } from "../protocol/verify.ts";
import type { Epochs } from "../state/epochs.ts";
import type { PeerKey } from "../state/io.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Archive } from "../sync/archive.ts";
import { BLOCKS_AHEAD, type CatchUp } from "../sync/catch-up.ts";
import type { Checkpoints } from "../sync/checkpoints.ts";
import type { LateConflicts } from "../sync/late-conflicts.ts";
import type { Requests } from "../sync/requests.ts";
import { estimateBytes, PeerQuota, type SyncServer } from "../sync/server.ts";
import type { SnapshotFetch } from "../sync/snapshot-fetch.ts";

/** The maximum number of small batches in one response: by default, what one cut can add to a lane. */
const SERVED_BATCHES_MAX = 512;
/** Towards that limit, a batch counts as one extra batch for every 128 sightings that it contains. */
const SERVED_SIGHTINGS = 128;
/** The maximum number of ancestors visited for one requested batch. */
const SERVED_WALK_MAX = 1_024;
/** S-7: the rate limit per peer for pongs, each of which costs a signature. */
const PONGS_PER_SECOND = 4;

/** Exceeds `BLOCKS_AHEAD`, because a peer may respond with a later block than was requested. */
const BLOCKS_ACCEPTED_AHEAD = 2 * BLOCKS_AHEAD;

type WantedBatch = MessageOf<"getBatches">["batches"][number];

/**
 * S-3: the newest batch to send for a request. A long gap is served from its lowest batch, so that the requester
 * can link every batch that it receives. It would discard most batches from the far end, and request them again.
 */
function lastToServe(lane: Lane | undefined, { above, id }: WantedBatch): Tip {
  const seq = above + SERVED_BATCHES_MAX;
  if (lane === undefined || lane.forked || id.seq <= Math.max(seq, lane.settled.seq)) return id;
  if (lane.find(bytesToKey(id.digest)) === undefined) return id;
  const held = lane.firstAt(seq);
  return held === undefined ? lane.settled : positionOf(held);
}

/** P-6: the highest view of this epoch that the sender may have entered, if the message shows it. */
function enteredView(message: Message, epoch: number): number | undefined {
  if (!("epoch" in message && "view" in message) || message.epoch !== epoch) return undefined;
  return message.kind === "viewChange" ? message.view - 1 : message.view;
}

interface InboxContext {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly clocks: PeerClocks;
  readonly instances: Instances;
  readonly open: Pick<OpenChain, "add" | "digestOf" | "find">;
  readonly requests: Pick<Requests, "expedite" | "gap" | "offered" | "onBlock" | "onCut">;
  readonly archive: Pick<Archive, "findBatch" | "findCut">;
  readonly checkpoints: Pick<Checkpoints, "onLateCertificate">;
  readonly epochs: Pick<Epochs, "endOf">;
  readonly catchUp: Pick<CatchUp, "onBlock">;
  readonly snapshotFetch: Pick<SnapshotFetch, "onChunk" | "onPeerHeight" | "onSetChanges" | "onSnapshot">;
  readonly server: Pick<
    SyncServer,
    "forwardToArchive" | "onGetBlock" | "onGetChunks" | "onGetSnapshot" | "onPing" | "sendBatch" | "sendCut"
  >;
  readonly lateConflicts: Pick<LateConflicts, "onConflict" | "onKnownBatch">;
  readonly complaints: Pick<Complaints, "onComplaint">;
  readonly delivery: Pick<Delivery, "adoptFinality" | "compare" | "onFinal">;
  readonly voting: Pick<Voting, "onCommitted" | "onPreprepare" | "onVote">;
  readonly views: Pick<ViewChanger, "onNewView" | "onViewChange">;
  readonly resend: Pick<Resend, "isBehind" | "sendNewView" | "sendProgress" | "track">;
  /** S-7: called after each new sample of a peer's clock. */
  reviewClock(): void;
}

/** Routes each verified message to the component that handles it, and responds to peers that are behind. */
export class Inbox {
  private readonly context: InboxContext;
  private readonly state: ReplicaState;
  private readonly pongs = new PeerQuota(PONGS_PER_SECOND);

  constructor(context: InboxContext) {
    this.context = context;
    this.state = context.state;
  }

  /** Returns false if the message enables no further work, such as a vote that completes no quorum. */
  receive(from: PeerKey, message: Verified): boolean {
    // P-6: the replica's own messages arrive once they are durable, and are then tracked for retransmission.
    if (this.state.isSelf(from)) this.onOwnMessage(message);
    // M-5: no component receives a signature of another epoch.
    const epoch = signingEpoch(message);
    if (epoch !== undefined && this.state.hasEnded(epoch)) {
      this.onEndedEpoch(from, message, epoch);
      return false;
    }
    // Y-1: a proof may start from a later set that earlier pages have proven.
    if (epoch !== undefined && epoch > this.state.committee.epoch && !("knownEpoch" in message)) return false;
    const view = enteredView(message, this.state.committee.epoch);
    if (view !== undefined) this.context.resend.sendNewView(from, view);
    switch (message.kind) {
      case "prepare":
        if (!this.checkSenderProgress(from, message.height, message.view)) return false;
        return this.context.voting.onVote(message);
      case "commit":
        // P-6: COMMITs from an earlier view still count. The other validators may have delivered the height
        // and be waiting only for this replica's FINAL, with their view timers stopped.
        this.checkSenderProgress(from, message.height, message.view);
        return this.context.voting.onVote(message);
      case "final": {
        // P-15: no correct replica relays a FINAL, and its signer may have abandoned it.
        if (this.state.committee.indexOf(from) !== message.validator) return false;

        const isCounted = this.checkSenderProgress(from, message.height, undefined);
        const isQuorum = isCounted && this.context.delivery.onFinal(message);
        this.context.delivery.compare(message);
        return isQuorum;
      }
      case "batch":
        return this.onBatch(from, message.batch);
      default:
        this.receiveOther(from, message);
        return true;
    }
  }

  /** P-6: the message shows only that its sender may be behind. A late response does not even show that. */
  private onEndedEpoch(from: PeerKey, message: Message, epoch: number): void {
    if (message.kind === "finality") this.checkSenderFinality(from, message.finality);
    else if ("epoch" in message && message.kind !== "pong") this.sendProgress(from, epoch);
  }

  private onOwnMessage(message: Message): void {
    const { state, lanes, resend } = this.context;
    if (message.kind === "batch") {
      const { lane, seq } = message.batch;
      // S-5: the host also returns settled batches that it has read from the archive.
      if (!state.isSelf(lane) || seq < (lanes.get(lane)?.settled.seq ?? 0)) return;
      // P-9: the time that the replica's own batch takes to come back shows how overloaded the host is.
      state.lag.onBatchReturned(seq, state.now);
    }
    resend.track(message);
  }

  private receiveOther(from: PeerKey, message: Verified): void {
    switch (message.kind) {
      case "preprepare":
        if (this.checkSenderProgress(from, message.cut.height, message.view)) {
          this.context.voting.onPreprepare(message);
        }
        break;
      case "committed":
        if (this.checkSenderProgress(from, message.height, undefined)) {
          this.context.voting.onCommitted(from, message);
        }
        break;
      case "viewChange":
        this.onViewChange(from, message);
        break;
      case "newView":
        this.context.views.onNewView(message);
        break;
      case "complaint":
        this.onComplaint(from, message);
        break;
      case "evidence":
        if (this.state.isMember(message.first.lane)) this.context.lanes.addEvidence(message);
        break;
      default:
        this.receiveSync(from, message);
    }
  }

  private receiveSync(from: PeerKey, message: Message): void {
    const { committee } = this.state;
    const { server, snapshotFetch } = this.context;
    switch (message.kind) {
      case "offer":
        // V-2: only validators may offer batches, so that any f + 1 offers include a correct one.
        if (committee.indexOf(from) !== undefined) this.context.requests.offered(message.batches, from);
        break;
      case "getBatches":
        this.serveBatches(from, message);
        break;
      case "getCut":
        this.serveCut(from, message);
        break;
      case "cut":
        this.onCut(message);
        break;
      case "getBlock":
        server.onGetBlock(from, message);
        break;
      case "getSnapshot":
        if (message.height < this.state.finalHeight) this.sendProgress(from, message.epoch);
        server.onGetSnapshot(from, message);
        break;
      case "snapshot":
        snapshotFetch.onSnapshot(from, message);
        break;
      case "setChanges":
        snapshotFetch.onSetChanges(message);
        break;
      case "getChunks":
        server.onGetChunks(from, message);
        break;
      case "chunk":
        snapshotFetch.onChunk(from, message);
        break;
      case "block":
        this.onBlock(from, message);
        break;
      case "finality":
        this.checkSenderFinality(from, message.finality);
        this.context.delivery.adoptFinality(message.finality);
        break;
      case "ping":
        this.pong(from, message.nonce);
        if (this.context.resend.isBehind(message)) this.sendProgress(from, message.epoch);
        server.onPing(from, message);
        snapshotFetch.onPeerHeight(message.height, message.epoch);
        break;
      case "pong":
        // S-7: a pong does not identify its recipient, so it is accepted only directly from its signer.
        if (committee.indexOf(from) !== message.validator) break;
        this.context.clocks.onPong(from, message.nonce, message.time, this.state.now);
        this.context.reviewClock();
        break;
      default:
        break;
    }
  }

  private checkSenderProgress(from: PeerKey, height: number, view: number | undefined): boolean {
    const { state } = this.context;
    const isBehind = height <= state.finalHeight || (view !== undefined && view < state.view);
    // P-6: a message for an older view or final height shows that its sender is behind.
    if (isBehind || height <= state.highestFinalHeight) this.sendProgress(from, state.committee.epoch);
    return !isBehind;
  }

  /** A peer in a past epoch receives that epoch's last certificate, which it can verify. */
  private sendProgress(from: PeerKey, epoch: number): void {
    const isPast = epoch < this.state.committee.epoch && this.state.rules.agreement.respondsToPastEpochs;
    const end = isPast ? this.context.epochs.endOf(epoch) : undefined;
    this.context.resend.sendProgress(from, epoch, end);
  }

  /** Returns false if the batch changes nothing, as is usual for duplicates and out-of-order batches. */
  private onBatch(from: PeerKey, batch: LaneBatch): boolean {
    const { state, lanes, requests, lateConflicts } = this.context;
    // M-5: a former validator's lane is kept only for its return.
    if (!state.isMember(batch.lane) && !state.isSelf(batch.lane)) {
      state.out.observe({ kind: "ignored", message: "batch", reason: "UNKNOWN_LANE" });
      return false;
    }

    const { version } = lanes;
    const added = lanes.add(batch, state.committee.epoch, state.now, state.isSelf(batch.lane));
    if (added.kind === "conflict") lateConflicts.onConflict(added.lane, batch, added.settled);
    if (added.kind === "known") lateConflicts.onKnownBatch(batch);
    if (added.kind === "invalid") {
      state.out.observe({ kind: "ignored", message: "batch", reason: added.reason });
    }

    // S-3: request the missing predecessor from the sender, unless it arrives shortly.
    const isRequested = added.kind === "unlinked" && requests.gap(added.lane, [from]);
    return isRequested || lanes.version !== version;
  }

  private onComplaint(from: PeerKey, message: MessageOf<"complaint">): void {
    const { committee, view } = this.state;
    if (message.view < view) this.sendProgress(from, message.epoch);
    // P-12: a complaint has no timestamp, so any other peer could replay an expired one.
    else if (committee.indexOf(from) === message.validator) this.context.complaints.onComplaint(message);
  }

  private onViewChange(from: PeerKey, message: MessageOf<"viewChange">): void {
    const { state } = this.context;
    const isBehind = (state.viewActive && message.view <= state.view) || message.view < state.view;
    if (isBehind) this.sendProgress(from, message.epoch);
    this.context.views.onViewChange(message);
  }

  /** S-3: serves each requested batch with its ancestors, so that a gap closes in a few round trips. */
  private serveBatches(from: PeerKey, request: MessageOf<"getBatches">): void {
    let budget = SERVED_BATCHES_MAX;
    // Requests within one gap share ancestors. Send each batch once.
    const served = new Set<string>();
    const onDisk: WantedBatch[] = [];
    const runs = request.batches.map((wanted) => this.runInMemory(wanted, served, onDisk));
    if (onDisk.length > 0) {
      this.context.server.forwardToArchive(from, { kind: "getBatches", batches: onDisk });
    }
    for (const batch of runs.flat()) {
      if (budget <= 0 || !this.context.server.sendBatch(from, batch)) return;
      budget -= 1 + Math.floor(batch.sightings.length / SERVED_SIGHTINGS);
    }
  }

  /** Returns the wanted batches that are in memory and not yet `served`. Adds older ones to `onDisk`. */
  private runInMemory({ above, id }: WantedBatch, served: Set<string>, onDisk: WantedBatch[]): LaneBatch[] {
    const lane = this.context.lanes.get(id.lane);
    const run: LaneBatch[] = [];
    const last = lastToServe(lane, { above, id });
    let { digest } = last;
    for (let { seq } = last; seq > above && run.length < SERVED_WALK_MAX; seq = Seq.of(seq - 1)) {
      const key = bytesToKey(digest);
      if (served.has(key)) break;
      served.add(key);
      const batch = lane?.find(key)?.batch ?? this.context.archive.findBatch(key);
      if (batch === undefined) {
        if (seq <= (lane?.settled.seq ?? 0)) onDisk.push({ above, id: { lane: id.lane, seq, digest } });
        break;
      }
      run.push(batch);
      digest = batch.prev;
    }
    // S-5: send a faulty owner's batches newest first. A receiver at capacity accepts only batches that a
    // cut needs, and each accepted batch tells it that the previous one is needed too.
    return lane?.forked === true ? run : run.reverse();
  }

  private serveCut(from: PeerKey, request: MessageOf<"getCut">): void {
    const { epoch } = this.state.committee;
    const open = this.context.open.find(request.digest)?.cut;
    const archived = this.context.archive.findCut(request.height, request.digest);
    const found = open === undefined ? archived : ({ kind: "cut", epoch, cut: open } as const);
    if (found !== undefined) this.context.server.sendCut(from, found);
    else if (request.height <= this.state.finalHeight) this.context.server.forwardToArchive(from, request);
  }

  private onCut(message: MessageOf<"cut">): void {
    const { state } = this;
    const { height } = message.cut;
    if (message.epoch !== state.committee.epoch || height <= state.delivered.height) return;
    // Cuts are requested only when a certificate refers to them. Ignore any other cut.
    const instance = this.context.instances.find(height);
    const digest = this.context.open.digestOf(message.cut);
    const isDecided = [instance?.decided, instance?.finality?.digest, instance?.implied].some(
      (it) => it !== undefined && equalBytes(it, digest),
    );
    if (!isDecided && instance?.certificates.references(digest) !== true) return;
    this.context.open.add(message.cut, digest);
    this.context.requests.onCut(digest);
  }

  private checkSenderFinality(from: PeerKey, finality: FinalityCertificate): void {
    // P-6: a peer whose latest certificate is old is behind.
    if (finality.height < this.state.finalHeight) {
      // E-1: a peer that has an epoch's last certificate is already in the next epoch.
      const isEnd = this.context.epochs.endOf(finality.epoch)?.height === finality.height;
      this.sendProgress(from, isEnd ? finality.epoch + 1 : finality.epoch);
    }
  }

  /** Y-1: handles a final block fetched during catch-up. */
  private onBlock(from: PeerKey, message: MessageOf<"block">): void {
    const { state, open, lanes, requests, catchUp } = this.context;
    const { height } = message.cut;
    if (height <= state.delivered.height) {
      // The cut and the batches have overtaken the block, but a snapshot still needs its certificate.
      this.context.delivery.adoptFinality(message.finality);
      this.context.checkpoints.onLateCertificate(message.finality);
      return;
    }
    if (height > state.delivered.height + BLOCKS_ACCEPTED_AHEAD) return;
    if (requests.onBlock(height, from)) catchUp.onBlock(height, estimateBytes(message.batches));
    open.add(message.cut, message.finality.digest);
    for (const batch of message.batches) {
      this.onBatch(batch.lane, batch);
      requests.expedite(lanes.get(batch.lane)?.firstAt(batch.seq)?.records ?? []);
    }
    this.context.delivery.adoptFinality(message.finality);
  }

  private pong(from: PeerKey, nonce: Nanos): void {
    const { state } = this.context;
    if (state.self === undefined || state.isSelf(from) || !this.pongs.trySpend(from, state.now, 1)) return;
    const { epoch } = state.committee;
    const time = state.now;
    const signature = state.signer.sign(pongDigest(state.chain, { epoch, nonce, time }));
    state.out.send(from, { kind: "pong", nonce, time, validator: state.self, epoch, signature });
  }
}
