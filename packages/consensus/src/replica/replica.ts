import { assertNever, type Height, must, Nanos, View } from "@touchmark/core";
import { Backoff } from "../agreement/backoff.ts";
import { Complaints } from "../agreement/complaints.ts";
import { Delivery } from "../agreement/delivery.ts";
import { diagnose } from "../agreement/diagnosis.ts";
import { FinalVoting } from "../agreement/final-voting.ts";
import { Inclusion } from "../agreement/inclusion.ts";
import { Instances } from "../agreement/instance.ts";
import { OpenChain } from "../agreement/open-chain.ts";
import { Pacemaker } from "../agreement/pacemaker.ts";
import { PostponedCommits } from "../agreement/postponed-commits.ts";
import { Proposer } from "../agreement/proposer.ts";
import { Resend, Stragglers } from "../agreement/retransmit.ts";
import { ViewChanger } from "../agreement/view-change.ts";
import { Voting } from "../agreement/voting.ts";
import { type HeartbeatMode, Sightings } from "../intake/sightings.ts";
import { type HeldBatch, type Lane, laneCapacity } from "../lanes/lane.ts";
import { type Evidence, LaneSet } from "../lanes/lane-set.ts";
import { PeerClocks } from "../lanes/peer-clocks.ts";
import type { OrderPoint } from "../order/point.ts";
import { type Admission, checkExecutionResult } from "../protocol/block.ts";
import type { Message, MessageOf } from "../protocol/messages.ts";
import type { Params } from "../protocol/params.ts";
import { RULES, type Rules } from "../protocol/rules.ts";
import type { FinalSnapshot } from "../protocol/snapshot.ts";
import { maxTime, minTime } from "../protocol/time.ts";
import { Epochs } from "../state/epochs.ts";
import type { Diagnosis, Effect, Input, ReplicaConfig, StateMachine } from "../state/io.ts";
import { ReplicaState } from "../state/replica-state.ts";
import { Archive } from "../sync/archive.ts";
import { CatchUp } from "../sync/catch-up.ts";
import { Checkpoints } from "../sync/checkpoints.ts";
import { LateConflicts } from "../sync/late-conflicts.ts";
import { Requests } from "../sync/requests.ts";
import { SyncServer } from "../sync/server.ts";
import { type FetchedSnapshot, SnapshotFetch } from "../sync/snapshot-fetch.ts";
import {
  type Checkpoint,
  type RecoveredState,
  type StartingPoint,
  startingPoint,
  type WalChunk,
} from "../wal/records.ts";
import { Inbox } from "./inbox.ts";
import { initializeFrom, WalRecovery } from "./restore.ts";
import { screenMessage } from "./screen.ts";

/**
 * The consensus protocol as a deterministic state machine with no network, disk or clock: `step` takes an
 * input and returns effects. Validators, joiners and followers all run the same replica.
 *
 * Y-1: adopting a snapshot starts a new `Incarnation` from a checkpoint, so snapshot sync and crash recovery
 * share one code path.
 */
export class Replica implements StateMachine<Input, Effect> {
  private readonly config: ReplicaConfig;
  readonly rules: Rules;
  private incarnation: Incarnation;
  private isObserver = false;
  /** S-2 (b): the latest sender check from the host, passed on to the next incarnation. */
  private admission: Admission = { accepts: () => false };

  constructor(config: ReplicaConfig, rules: Rules = RULES) {
    this.config = config;
    this.rules = rules;
    this.incarnation = new Incarnation(config, rules, { checkpoint: undefined, records: [] }, 0);
  }

  step(input: Input): readonly Effect[] {
    if (input.kind === "executed") this.admission = input.executed.admission;
    if (input.kind === "start") {
      this.isObserver = input.recovered.observeOnly;
      this.admission = input.recovered.admission;
      this.startIncarnation(input.recovered, input.now);
    }
    const effects = this.incarnation.step(input);
    const { successor } = this.incarnation;
    if (successor === undefined) return effects;
    const recovered: RecoveredState = {
      records: [{ kind: "checkpoint", checkpoint: successor }],
      stateHeight: successor.data.order.height,
      admission: this.admission,
      observeOnly: this.isObserver,
    };
    this.startIncarnation(recovered, input.now);
    return [...effects, ...this.incarnation.step({ kind: "start", now: input.now, recovered })];
  }

  screen(message: Message): Message | undefined {
    return this.incarnation.screen(message);
  }

  leadership() {
    const { view, committee } = this.incarnation.state;
    return { view, leader: committee.keyOf(committee.leaderOf(view)) };
  }

  diagnose(): Diagnosis {
    return this.incarnation.diagnose();
  }

  inForce() {
    const { settings, params } = this.incarnation.state;
    return { version: settings.version, params };
  }

  needsBlock(): boolean {
    return this.incarnation.isBlockNeeded;
  }

  *completeChunks(): Iterable<WalChunk> {
    const { open, state } = this.incarnation;
    for (const chunk of open.engine.completeChunks) {
      yield { digest: chunk.digest(state.chain), bytes: () => chunk.bytes };
    }
  }

  private startIncarnation(recovered: RecoveredState, now: Nanos): void {
    // The replica has no source of randomness, but no client knows the nanosecond at which it started.
    const hashSeed = Number(BigInt.asIntN(32, now));
    this.incarnation = new Incarnation(this.config, this.rules, startingPoint(recovered), hashSeed);
  }
}

/** The delay before an overdue deadline is checked again. */
const OVERDUE_RETRY = 2_000_000n;
/** Y-1: a replica that is far behind cleans up after delivering a quarter of the transactions it holds. */
const CLEANUP_DIVISOR = 4;

/**
 * One run of a replica, from genesis or a checkpoint (Y-1) until it adopts a snapshot or stops. It creates
 * the protocol components, passes each input to them, and then lets each of them act (`advance`).
 * A component receives only components that were created before it, and reaches later ones through callbacks.
 */
export class Incarnation implements StateMachine<Input, Effect> {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly open: OpenChain;
  readonly instances = new Instances();
  readonly delivery: Delivery;
  private readonly requests: Requests;
  private readonly archive: Archive;
  private readonly backoff: Backoff;
  private readonly inclusion: Inclusion;
  private readonly views: ViewChanger;
  private readonly voting: Voting;
  private readonly finalVoting: FinalVoting;
  private readonly postponedCommits: PostponedCommits;
  private readonly clocks: PeerClocks;
  private readonly proposer: Proposer;
  private readonly pacemaker: Pacemaker;
  private readonly complaints: Complaints;
  private readonly sightings: Sightings;
  private readonly resend: Resend;
  private readonly stragglers: Stragglers;
  private readonly epochs: Epochs;
  private readonly catchUp: CatchUp;
  private readonly checkpoints: Checkpoints;
  private readonly snapshotFetch: SnapshotFetch;
  private readonly recovery: WalRecovery;
  private readonly inbox: Inbox;
  /** Cleared once replayed, so that the recovered records can be freed. */
  private start: StartingPoint | undefined;
  /** The number of transactions delivered since pending transactions were last cleaned up. */
  private deliveredSinceCleanup = 0;
  private wakeAt: Nanos | undefined;
  private wasClockConfirmed = false;
  /** Y-1: set when a snapshot has been fetched. The next incarnation starts from this checkpoint. */
  successor: Checkpoint | undefined;

  constructor(config: ReplicaConfig, rules: Rules, start: StartingPoint, hashSeed: number) {
    const state = new ReplicaState(config, rules, hashSeed);
    this.state = state;
    this.start = start;
    this.lanes = new LaneSet(state.chain, state.table, laneCapacity(state.params), {
      held: (lane, held) => this.onHeld(lane, held),
      forked: (lane, evidence) => this.reportEvidence(lane, evidence),
    });
    this.clocks = new PeerClocks(state.params, (now) => state.lag.stallGrace(now));
    this.open = new OpenChain(state, this.lanes, initializeFrom(start.checkpoint, state, this.lanes));
    const { lanes, clocks, instances, open } = this;

    this.sightings = new Sightings({ state, lanes, clocks });
    this.requests = new Requests({ state, lanes });
    this.archive = new Archive({ state, lanes });
    this.checkpoints = new Checkpoints({ state, lanes });
    this.epochs = new Epochs({ state, lanes });
    const { sightings, requests, archive, checkpoints, epochs } = this;

    this.catchUp = new CatchUp(state, requests, (height) => this.hasDecidedCut(height));
    this.snapshotFetch = new SnapshotFetch(state, (fetched) => this.endWithSnapshot(fetched));
    this.backoff = new Backoff({ state, lanes });
    this.inclusion = new Inclusion({ state, lanes, backoff: this.backoff });
    this.pacemaker = new Pacemaker({ state, lanes, clocks, instances, open, backoff: this.backoff });
    this.complaints = new Complaints(state);
    this.delivery = new Delivery(
      { state, lanes, instances, open, requests, archive, checkpoints },
      {
        checkpoint: (snapshot) => this.persistCheckpoint(snapshot),
        delivered: (height, point, isBacklog) => this.onDelivered(height, point, isBacklog),
        resultAdded: (instance) => this.finalVoting.vote(instance),
        progressed: () => this.onProgress(),
      },
    );
    const { catchUp, snapshotFetch, inclusion, complaints, delivery } = this;

    this.finalVoting = new FinalVoting({ state, instances, open, checkpoints, delivery }, () =>
      this.sendBatchBeforeFinal(),
    );
    this.postponedCommits = new PostponedCommits({ state, instances, open, finalVoting: this.finalVoting });
    this.voting = new Voting({
      state,
      instances,
      open,
      requests,
      sightings,
      inclusion,
      delivery,
      postponedCommits: this.postponedCommits,
      chosenAt: (height) => this.views.chosenAt(height),
    });
    this.views = new ViewChanger(
      { state, open, delivery, voting: this.voting },
      { left: (view) => this.onViewLeft(view), entered: () => this.onViewEntered() },
    );
    const { voting, views } = this;

    this.proposer = new Proposer({ state, lanes, instances, open, requests, delivery, voting, views });
    this.resend = new Resend({ state, clocks, instances, views });
    this.stragglers = new Stragglers({ state, instances });
    const { proposer, resend } = this;

    // Messages and WAL records mostly go to the same components.
    const receivers = { state, lanes, instances, open, checkpoints, epochs, delivery, views, resend };
    this.recovery = new WalRecovery({ ...receivers, sightings, complaints, requests, proposer });
    this.inbox = new Inbox({
      ...receivers,
      clocks,
      requests,
      archive,
      catchUp,
      snapshotFetch,
      server: new SyncServer({ state, archive, checkpoints, epochs }),
      lateConflicts: new LateConflicts({ state, lanes, archive }),
      complaints,
      voting,
      reviewClock: () => this.reviewClock(),
    });
  }

  screen(message: Message): Message | undefined {
    const { state, instances, postponedCommits } = this;
    return screenMessage({ state, instances, postponedCommits }, message);
  }

  diagnose(): Diagnosis {
    const { state, lanes, clocks, instances, open, sightings, backoff, complaints, views } = this;
    return diagnose({ state, lanes, clocks, instances, open, sightings, backoff, complaints, views });
  }

  step(input: Input): readonly Effect[] {
    if (this.state.halted) return [];
    // Protocol time never goes backwards, even if the host's clock does.
    if (input.now > this.state.now) this.state.now = input.now;
    if (this.wakeAt !== undefined) this.measureLateness(this.wakeAt);
    const hasChanged = this.handle(input);
    if ((hasChanged || this.isDue) && !this.state.halted && this.successor === undefined) this.advance();
    return this.state.out.take();
  }

  /** Reads the view timer, because `hasPendingWork` can change the pacemaker and so must run within a step. */
  get isBlockNeeded(): boolean {
    const { viewActive, delivered, finalHeight } = this.state;
    const hasWork = this.pacemaker.deadlineAt !== undefined || this.sightings.hasUnordered;
    return hasWork || !viewActive || delivered.height > finalHeight;
  }

  private measureLateness(wakeAt: Nanos): void {
    const { lag, now, params } = this.state;
    if (now <= wakeAt) return;
    // S-7: unless earlier stalls explain a late wake, the host was suspended or its clock jumped.
    if (now > wakeAt + params.clockAheadMax + lag.stallGrace(wakeAt)) {
      this.clocks.reset();
      this.reviewClock();
    }
    lag.onWake(now, wakeAt);
  }

  /** Whether the scheduled wake has been reached, or an earlier one is now needed. */
  private get isDue(): boolean {
    const { wakeAt } = this;
    return wakeAt === undefined || this.state.now >= wakeAt || this.resend.nextAt < wakeAt;
  }

  /** Returns false if the input enables no further work. */
  private handle(input: Input): boolean {
    switch (input.kind) {
      case "message":
        return this.inbox.receive(input.from, input.message);
      case "start":
        this.state.observing = input.recovered.observeOnly;
        this.sightings.setAdmission(input.recovered.admission);
        this.recovery.start(must(this.start, "starting point"));
        this.start = undefined;
        this.state.out.observe({ kind: "clock", status: "starting" });
        this.reviewClock();
        break;
      case "arrived":
        this.sightings.arrived(input.refs);
        // Until the bodies are verified, only their timeout can need a wake.
        return (this.wakeAt ?? Nanos.max) > this.state.now + this.state.params.verifyTimeout;
      case "checked":
        for (const it of input.bodies) this.requests.onBody(this.sightings.checked(it));
        break;
      case "tick":
        break;
      case "executed":
        checkExecutionResult(input.executed);
        if (!this.instances.find(input.executed.height)?.hasSentFinal) this.sendBatchBeforeFinal();
        if (!this.delivery.onExecuted(input.executed)) break;
        this.sightings.setAdmission(input.executed.admission);
        this.recovery.lanesAdmitted();
        if (!this.state.isFarBehind) this.sightings.retryWaiting();
        break;
      case "speculated":
        this.finalVoting.onSpeculated(input);
        break;
      default:
        assertNever(input);
    }
    return true;
  }

  /** S-7: decides from the latest samples whether the local clock is confirmed, and reports a change. */
  private reviewClock(): void {
    const { state, clocks } = this;
    clocks.review(state.committee, state.committee.indexOf(state.ownKey) !== undefined, state.now);
    const { isConfirmed } = clocks;
    const status = isConfirmed ? "confirmed" : "unconfirmed";
    if (isConfirmed !== this.wasClockConfirmed) state.out.observe({ kind: "clock", status });
    this.wasClockConfirmed = isConfirmed;
  }

  /** S-7: a lane that is less than the TTL ahead soon becomes usable again by itself. */
  private reportFutureLanes(): void {
    const { state, lanes } = this;
    const limit = maxTime(state.now, state.delivered.horizon) + state.params.ttl;
    for (const key of state.roster) {
      const head = lanes.get(key)?.newest.head;
      if (head !== undefined && head > limit) state.out.observe({ kind: "laneInFuture", lane: key, head });
    }
  }

  private persistCheckpoint(snapshot: FinalSnapshot): void {
    const checkpoint = this.checkpoints.record(snapshot, this.epochs.known);
    this.state.out.persist({ kind: "checkpoint", checkpoint });
  }

  /** Y-1: ends this incarnation. The next one starts from the fetched snapshot, as after a restart. */
  private endWithSnapshot({ snapshot, changes }: FetchedSnapshot): void {
    const checkpoint = this.checkpoints.record(snapshot, this.epochs.knownWith(changes));
    this.state.out.persist({ kind: "checkpoint", checkpoint });
    this.sightings.abandon();
    const txids = this.archive.abandon();
    if (txids.length > 0) this.state.out.push({ kind: "release", txids });
    this.successor = checkpoint;
  }

  private onHeld(lane: Lane, held: HeldBatch): void {
    const { out } = this.state;
    // S-3: a batch must be in the WAL before any vote that depends on it. Own batches already are.
    if (!this.recovery.isReplaying && !this.state.isSelf(lane.key)) {
      out.persist({ kind: "batch", batch: held.batch });
    }
    this.state.batching.onBatchHeld(lane.key, held.batch.head);
    this.complaints.trackDue(this.sightings.onBatchHeld(lane, held));
    // S-2 (d): request missing bodies, from the lane's owner first.
    for (const record of held.records) this.requests.sightedBody(record, lane.key);
  }

  /** S-5: persists and broadcasts evidence. The host submits it to the chain. */
  private reportEvidence(lane: Lane, evidence: Evidence): void {
    const message: MessageOf<"evidence"> = { kind: "evidence", ...evidence };
    // Persisted so that a restart reports the evidence again, until it is on chain.
    if (!this.recovery.isReplaying) this.state.out.persist({ kind: "evidence", evidence: message });
    this.state.out.observe({ kind: "equivocation", lane: this.state.committee.indexOf(lane.key) });
    this.state.out.push({ kind: "evidence", against: lane.key, evidence: message });
    if (this.state.self !== undefined) this.state.out.broadcast(message);
  }

  private onDelivered(height: Height, point: OrderPoint, isBacklog: boolean): void {
    const { state } = this;
    const instance = this.instances.find(height);
    const proposal = instance?.proposalOf(state.committee.leaderOf(state.view), state.view);

    this.backoff.onDelivered();
    this.inclusion.onDelivered();
    this.pacemaker.onDelivered();
    const own = state.rosterAt(height).findIndex((key) => state.isSelf(key));
    this.sightings.coveredLive = point.liveAfter[own] ?? 0;

    // Y-1: a cleanup visits every pending transaction, and a replayed WAL makes very many of them pending.
    this.deliveredSinceCleanup += point.transactions.length + 1;
    const cleansUp = !state.isFarBehind || this.deliveredSinceCleanup >= state.table.size / CLEANUP_DIVISOR;
    if (cleansUp) {
      this.deliveredSinceCleanup = 0;
      this.sightings.onDelivered();
    }

    // P-8: heights delivered during catch-up do not reflect on the leader.
    if (state.highestFinalHeight > height) {
      if (cleansUp) this.complaints.forgetResolved();
      return;
    }
    const completedAt = proposal?.incompleteAt ?? proposal?.arrivedAt;
    this.complaints.onDelivered(point.full || isBacklog, completedAt, this.backoff.inclusionDelay);
  }

  private hasDecidedCut(height: number): boolean {
    const instance = this.instances.find(height);
    const digest = instance?.finality?.digest ?? instance?.committed?.digest;
    return digest !== undefined && this.open.find(digest) !== undefined;
  }

  private onProgress(): void {
    this.pacemaker.restart();
    this.voting.forgetFinal(this.state.finalHeight);
  }

  private onViewLeft(view: View): void {
    this.backoff.viewFailed(view);
    this.pacemaker.viewLeft();
    this.inclusion.viewFailed();
    this.complaints.enterView();
    this.complaints.trackDue(this.sightings.dueSoon);
  }

  private onViewEntered(): void {
    this.pacemaker.viewEntered();
    this.inclusion.enterView();
    this.proposer.enterView();
    this.complaints.enterView();
    this.complaints.trackDue(this.sightings.dueSoon);
  }

  /** P-5, P-12: complains if the view timer has expired, and leaves the view once a quorum complains. */
  private reviewView(): void {
    const { state, views } = this;
    const isTimedOut = state.self !== undefined && this.pacemaker.tick(views.quorumHasLeft);
    const reason = this.complaints.review(isTimedOut, (validator) => views.hasLeft(validator));
    if (reason !== undefined) views.leaveFor(View.of(state.view + 1), reason);
  }

  /** Performs all work that has become possible. Each step may enable the next. */
  private advance(): void {
    const { state } = this;
    this.delivery.deliverReady();
    const { params } = state;
    if (this.epochs.advance()) this.onEpoch(params);
    if (state.executedHeight === state.delivered.height) state.isReplayingBlocks = false;
    this.proposer.proposeReady();
    this.voting.voteReady();
    this.finalVoting.advance();
    this.catchUp.tick();
    this.sendDue();
    this.runTimers();
    const released = this.archive.release();
    if (released.length > 0) state.out.push({ kind: "release", txids: released });
  }

  private onEpoch(previous: Params): void {
    const { params, rules } = this.state;
    // E-11: a backoff outlasts its epoch, unless a vote has replaced the timeout that it started from.
    if (params.viewTimeout !== previous.viewTimeout) this.backoff.reset();

    this.delivery.epochStarted();
    this.clocks.keepOnly(this.state.committee.keys);
    this.reviewClock();

    this.instances.clear();
    this.open.clear();
    this.open.engine.startEpoch(params, rules.order);

    this.views.reset();
    this.proposer.enterView();
    this.inclusion.enterView();
    this.complaints.reset();
    this.sightings.epochStarted();
    this.complaints.trackDue(this.sightings.dueSoon);
    this.pacemaker.viewEntered();
    this.voting.forgetPersisted();
    this.resend.reset();

    this.recovery.apply();
    this.delivery.deliverReady();
  }

  /** P-10: the batch precedes the FINAL vote, so that the leader holds it when the height becomes final. */
  private sendBatchBeforeFinal(): void {
    const { isFarBehind, params, batching } = this.state;
    if (!isFarBehind && params.batchingDelay > 0n && !batching.isLate) this.sendBatch(true);
  }

  private sendBatch(isWithFinal: boolean): void {
    const { state } = this;
    if (!state.runsLane) return;
    const batch = this.sightings.batchDue(state.committee.epoch, this.heartbeatMode, isWithFinal);
    if (batch === undefined) return;
    // S-3: the batch is durable before it is sent, so no peer ever sees two with one sequence number.
    state.out.persist({ kind: "batch", batch });
    state.out.broadcast({ kind: "batch", batch });
    state.lag.onBatchSent(batch.seq, state.now);
  }

  /** Sends the next own batch, pings and offers, if due. */
  private sendDue(): void {
    const { state } = this;
    this.sendBatch(false);
    if (this.resend.ping() && (this.clocks.isConfirmed || !state.runsLane)) this.reportFutureLanes();

    const batches = this.sendsOffers ? this.inclusion.takeDueOffers() : [];
    if (batches.length === 0) return;
    state.out.send(state.leaderKey, {
      kind: "offer",
      epoch: state.committee.epoch,
      view: state.view,
      batches,
    });
  }

  /** V-2: only validators other than the leader send offers, and only in an active view. */
  private get sendsOffers(): boolean {
    const { state } = this;
    return state.self !== undefined && state.viewActive && !state.isLeader;
  }

  private get heartbeatMode(): HeartbeatMode {
    const { state, pacemaker } = this;
    if (state.isNeededForEpochChange(state.delivered.height + 1)) return "always";
    return pacemaker.isTimerDue || pacemaker.isIdleBlockDue ? "always" : "forTransactions";
  }

  private runTimers(): void {
    const { state } = this;
    this.requests.tick();
    // Y-1: an archive node needs every block, so it never fetches a snapshot.
    if (this.state.config.archives !== true) this.snapshotFetch.tick();
    this.backoff.tick();
    this.complaints.tick();
    this.postponedCommits.tick();
    this.stragglers.tick();
    this.reviewView();

    const complaint = this.complaints.own;
    const isBusy = () =>
      complaint !== undefined || this.pacemaker.hasPendingWork || this.sightings.hasUnordered;
    if (this.resend.tick(isBusy)) {
      this.inclusion.offerAgain();
      if (complaint !== undefined) state.out.broadcast(complaint);
    }

    this.scheduleWake();
  }

  private scheduleWake(): void {
    const { state } = this;
    const earliest = [
      this.requests.next,
      this.pacemaker.nextAt,
      this.proposer.nextAt,
      this.sightings.nextBatch(this.heartbeatMode),
      this.sendsOffers ? this.inclusion.nextOffer : undefined,
      this.resend.nextPing,
      this.postponedCommits.nextAt,
      this.stragglers.nextAt,
    ].reduce<Nanos>((min, time) => minTime(min, time ?? min), this.resend.nextAt);
    // Overdue work that was not done is blocked on something else. Check again shortly instead of spinning.
    const at = earliest > state.now ? earliest : Nanos.of(state.now + OVERDUE_RETRY);
    if (at === this.wakeAt) return;
    this.wakeAt = at;
    state.out.push({ kind: "wake", at });
  }
}
