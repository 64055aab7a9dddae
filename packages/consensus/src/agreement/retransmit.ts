import { bytesToKey, Height, Nanos, View } from "@touchmark/core";
import type { PeerClocks } from "../lanes/peer-clocks.ts";
import type { ValidatorIndex } from "../protocol/committee.ts";
import type { FinalityCertificate, LaneBatch, Message, MessageOf } from "../protocol/messages.ts";
import { minTime } from "../protocol/time.ts";
import type { PeerKey } from "../state/io.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Instance, Instances } from "./instance.ts";
import type { ViewChanger } from "./view-change.ts";

/** P-6: a skipped retransmission is reconsidered this often, because a whole interval is also the view timeout. */
const CHECKS_PER_INTERVAL = 4n;
/** P-9: a lost vote is still resent in time before the extended view timeout. */
const RETRANSMISSIONS_PER_GRACE = 2n;

interface LastResponse {
  readonly at: Nanos;
  /** The peer's epoch at the time. */
  readonly epoch: number;
}

interface ResendContext {
  readonly state: ReplicaState;
  readonly clocks: PeerClocks;
  readonly instances: Instances;
  readonly views: Pick<ViewChanger, "accepted" | "ownNewView" | "ownViewChange">;
}

/**
 * P-6: retransmission. The network may lose any message, so messages that still matter are sent again every
 * `resendInterval`. A peer that is behind receives the latest finality certificate and NEW-VIEW.
 */
export class Resend {
  private readonly context: ResendContext;
  /** This replica's votes and proposals for heights that are not yet final, by kind and height. */
  private readonly votes = new Map<string, { readonly height: number; readonly message: Message }>();
  /** P-15: the FINALs that the last retransmission skipped, and that no result has confirmed since. */
  private withheld: MessageOf<"final">[] = [];
  private newestBatch: LaneBatch | undefined;
  private lastAt: Nanos;
  private recheckAt: bigint | undefined;
  private retransmittedAt = 0n;
  private isNewEpoch = false;
  private readonly lastResponses = new Map<string, LastResponse>();
  private readonly nextNewViewAt = new Map<ValidatorIndex, bigint>();

  constructor(context: ResendContext) {
    this.context = context;
    this.lastAt = context.state.now;
  }

  /** Tracks a sent message for retransmission, replacing an earlier one of the same kind and height. */
  track(message: Message): void {
    // S-3: a replica with a lost or outdated WAL must not send signed messages, not even old ones.
    if (this.context.state.observing) return;
    if (message.kind === "batch") this.newestBatch = message.batch;
    else if (message.kind === "preprepare") this.trackVote(message, message.cut.height);
    else if (message.kind === "prepare" || message.kind === "commit" || message.kind === "final") {
      this.trackVote(message, message.height);
    }
  }

  private trackVote(message: Message, height: number): void {
    // P-11: a plain FINAL does not replace the one with a view. Either can complete a quorum.
    const slot = message.kind === "final" && message.view === undefined ? "plain" : message.kind;
    this.votes.set(`${slot}/${height}`, { height, message });
  }

  get nextAt(): Nanos {
    const dueAt = this.lastAt + this.context.state.params.resendInterval;
    return Nanos.of(minTime(dueAt, this.recheckAt ?? dueAt));
  }

  tick(isBusy: () => boolean): boolean {
    const { state } = this.context;
    this.retryWithheld();

    if (state.now < this.nextAt) return false;
    const { resendInterval } = state.params;
    const before = state.now - resendInterval;
    const isProgressing =
      state.self !== undefined && state.viewActive && !this.isNewEpoch && state.batching.isProgressing;
    this.recheckAt = isProgressing ? state.now + resendInterval / CHECKS_PER_INTERVAL : undefined;
    if (isProgressing && this.lastAt > before) return false;
    this.lastAt = state.now;
    state.batching.refresh();
    for (const [peer, { at }] of this.lastResponses) if (at <= before) this.lastResponses.delete(peer);
    // Votes at final heights are obsolete. The WAL can hold thousands of them after a restart.
    for (const [key, { height }] of this.votes) {
      if (height <= state.highestFinalHeight) this.votes.delete(key);
    }
    // A follower always retransmits its latest certificate, because peers respond with any newer one.
    const isQuiet = state.self !== undefined && state.viewActive && this.votes.size === 0 && !isBusy();
    if (isQuiet && !this.isNewEpoch) return false;
    // A quorum has all that it needs. Any other validator stalls, retransmits, and then receives a response.
    if (isProgressing) return true;
    // P-9: the earlier copies are probably still in a queue, and more copies would only lengthen it.
    const pause = state.lag.stallGrace(state.now) / RETRANSMISSIONS_PER_GRACE;
    if (state.now < this.retransmittedAt + pause && !this.isNewEpoch) return true;
    this.retransmittedAt = state.now;
    this.isNewEpoch = false;
    this.retransmit();
    return true;
  }

  /** P-15: an abandoned certificate makes no height final. Peers therefore also need the last one that did. */
  private resendConfirmedFinality(): void {
    const { finality, finalHeight, highestFinalHeight, executedHeight, out } = this.context.state;

    // An executed height with a certificate stays unfinalized only if the certificate contradicts its result.
    const isHighestAbandoned = highestFinalHeight > finalHeight && highestFinalHeight <= executedHeight;
    if (isHighestAbandoned && finality !== undefined) out.broadcast({ kind: "finality", finality });
  }

  private retransmit(): void {
    const { state } = this.context;
    const { isResent, repeatsNewView } = state.rules.agreement;
    this.withheld = [];
    for (const { message } of this.votes.values()) if (isResent(message.kind)) this.resendVote(message);

    const finality = state.newestFinality;
    if (finality !== undefined) state.out.broadcast({ kind: "finality", finality });
    this.resendConfirmedFinality();

    if (state.observing) return;
    if (!state.viewActive && this.context.views.ownViewChange !== undefined) {
      state.out.broadcast(this.context.views.ownViewChange);
    }
    const { ownNewView } = this.context.views;
    // After a final height in this view, a quorum has the NEW-VIEW, and sends it to any validator without it.
    if (repeatsNewView && ownNewView?.view === state.view && finality?.view !== state.view) {
      state.out.broadcast(ownNewView);
    }
    if (this.newestBatch !== undefined && isResent("batch")) {
      state.out.broadcast({ kind: "batch", batch: this.newestBatch });
    }
  }

  /** P-15: another program may have signed a FINAL before a rollback. Such votes would halt the others again. */
  private resendVote(vote: Message): void {
    const { state, instances } = this.context;
    const isUnconfirmed = vote.kind === "final" && instances.find(vote.height)?.confirms(vote) !== true;
    if (isUnconfirmed) this.withheld.push(vote);
    else state.out.broadcast(vote);
  }

  /** A withheld FINAL does not wait for the next interval, which is also the view timeout. */
  private retryWithheld(): void {
    for (const vote of this.withheld.splice(0)) {
      if (vote.height > this.context.state.highestFinalHeight) this.resendVote(vote);
    }
  }

  /** S-7: pings measure clock offsets. On an idle network they also reveal peers that are behind. */
  ping(): boolean {
    const { state, clocks } = this.context;
    const nonce = this.sendsPings ? clocks.pingDue(state.now, this.waitsForClock) : undefined;
    if (nonce === undefined) return false;
    const { epoch } = state.committee;
    // During a view change, report the previous view, so that peers respond with the NEW-VIEW.
    const view = state.viewActive ? state.view : View.of(state.view - 1);
    const height = Height.of(state.highestFinalHeight);
    state.out.broadcast({ kind: "ping", nonce, epoch, view, height });
    return true;
  }

  get nextPing(): Nanos | undefined {
    return this.sendsPings ? this.context.clocks.nextPing(this.waitsForClock) : undefined;
  }

  private get waitsForClock(): boolean {
    return !this.context.clocks.isConfirmed && this.context.state.runsLane;
  }

  private get sendsPings(): boolean {
    const { state } = this.context;
    return state.committee.n > 1 || state.self === undefined;
  }

  /** Whether the sender of a ping is missing a finality certificate or the current NEW-VIEW. */
  isBehind({ epoch, view, height }: MessageOf<"ping">): boolean {
    const { state } = this.context;
    if (epoch !== state.committee.epoch) return epoch < state.committee.epoch;
    return height < state.highestFinalHeight || (state.viewActive && view < state.view);
  }

  /**
   * Sends the latest finality certificate to a peer that is behind. Each peer gets at most one
   * response per `resendInterval`, plus one whenever it reaches a new epoch.
   */
  sendProgress(peer: PeerKey, epoch: number, epochEnd: FinalityCertificate | undefined): void {
    const { state } = this.context;
    if (state.isSelf(peer)) return;
    const key = bytesToKey(peer);
    const last = this.lastResponses.get(key);
    const isRecent = last !== undefined && state.now < last.at + state.params.resendInterval;
    if (isRecent && epoch <= last.epoch) return;
    this.lastResponses.set(key, { at: state.now, epoch });
    // A peer in an older epoch can only verify a certificate signed by that epoch's validators.
    const finality = epochEnd ?? state.newestFinality;
    if (finality !== undefined) state.out.send(peer, { kind: "finality", finality });
  }

  /** NEW-VIEW is by far the largest message, so only a validator in an older view receives it again. */
  sendNewView(peer: PeerKey, peerView: number): void {
    const { state, views } = this.context;
    if (peerView >= state.view || !state.viewActive || !state.rules.agreement.repeatsNewView) return;
    const index = state.committee.indexOf(peer);
    if (index === undefined || index === state.self || views.accepted === undefined) return;
    if (state.now < (this.nextNewViewAt.get(index) ?? 0n)) return;
    this.nextNewViewAt.set(index, state.now + state.params.resendInterval);
    state.out.send(peer, views.accepted);
  }

  /** E-1: retransmits at once in a new epoch, so that peers can reply if that epoch has also ended. */
  reset(): void {
    this.votes.clear();
    this.withheld = [];
    this.lastAt = Nanos.of(0n);
    this.isNewEpoch = true;
  }
}

interface StragglersContext {
  readonly state: ReplicaState;
  readonly instances: Instances;
}

/**
 * P-6: sends commit certificates to validators whose FINAL votes are overdue. A validator that missed a
 * PRE-PREPARE and a faulty peer's COMMIT cannot commit on its own. The others could wait for its FINAL
 * forever, because their view timers stop once they may not vote on further heights (P-2).
 */
export class Stragglers {
  private readonly context: StragglersContext;
  /** The height that is waiting for other validators' FINAL votes, and when to send its certificate next. */
  private awaited: { readonly height: Height; sendAt: bigint } | undefined;

  constructor(context: StragglersContext) {
    this.context = context;
  }

  tick(): void {
    const { batching, executedHeight, finalHeight, now, params, rules } = this.context.state;
    const instance = this.context.instances.find(finalHeight + 1);
    const isAwaited = instance?.hasSentFinal === true && executedHeight > finalHeight;
    if (!isAwaited || !rules.agreement.sendsCommitCertificates) {
      this.awaited = undefined;
      return;
    }
    if (this.awaited?.height !== instance.height) {
      this.awaited = { height: instance.height, sendAt: now + params.fetchAfter + batching.extension };
    }
    if (now < this.awaited.sendAt) return;
    this.awaited.sendAt = now + params.resendInterval;
    this.sendCertificates(instance);
  }

  private sendCertificates({ height: first, finals, finalSentIn }: Instance): void {
    const { committee, delivered, out, self } = this.context.state;
    const isSilent = (index: ValidatorIndex) => index !== self && !finals.has(index, finalSentIn);
    const silent = committee.indexes.filter(isSilent).map((index) => committee.keyOf(index));
    for (let height: number = first; height <= delivered.height; height++) {
      const committed = this.context.instances.find(height)?.committed;
      if (committed !== undefined) for (const key of silent) out.send(key, committed);
    }
  }

  get nextAt(): Nanos | undefined {
    return this.awaited === undefined ? undefined : Nanos.of(this.awaited.sendAt);
  }
}
