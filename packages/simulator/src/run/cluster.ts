/**
 * Runs a simulated cluster according to a *plan*, which lists its hosts, faults and client transactions.
 * *Healing* is the moment at which all faults are repaired. After that, the cluster submits extra *filler*
 * transactions until the chain reaches the plan's target height.
 */
import type { Rules } from "@touchmark/consensus";
import { assert, must, type Prng } from "@touchmark/core";
import { ADVERSARIES } from "../adversaries/registry.ts";
import { withRetiredKeys } from "../adversaries/retired-keys.ts";
import { type Ending, type Fault, networkFaultToText, type Plan, type Submission } from "../plan/plan.ts";
import { CORRECT_HOST, type PlantedFault, rulesWith } from "../planted-faults/planted-faults.ts";
import type { CreateAdversary } from "../world/adversary.ts";
import { NO_HOST, type RunListener } from "../world/events.ts";
import { type CreateReplica, Host } from "../world/host.ts";
import type { ModelState } from "../world/model-state.ts";
import { MILLIS, type SimTime, toNanos, toSimTime } from "../world/time.ts";
import { acceptsSender, createSender, type SenderKind, type SimTransaction } from "../world/transactions.ts";
import { type Failure, World } from "../world/world.ts";

export interface ClusterSetup {
  readonly plan: Plan;
  readonly createReplica: CreateReplica;
  /** Defaults to `RULES`. */
  readonly rules?: Rules | undefined;
  readonly plantedFault?: PlantedFault | undefined;
  /** Resolves the adversary names in the plan. Defaults to `ADVERSARIES`. */
  readonly adversaries?: ReadonlyMap<string, CreateAdversary>;
}

/** A "known later" sender is an unknown sender until a random height in this range. */
const KNOWN_LATER_MIN = 3;
const KNOWN_LATER_MAX = 12;
/** Interval of the filler transactions that drive the chain to its target height. */
const FILLER_INTERVAL = 100 * MILLIS;
/** While faults are active, how often a joiner resubmits its request to enter the validator set (E-2). */
const READY_INTERVAL = 10 * FILLER_INTERVAL;
const FILLER_BYTES = 200;
/** Limit on pending filler transactions, so that they cannot overload a slow cluster. */
const FILLER_MAX = 8;
/** A correct joiner must be ready within this multiple of the run's target height. */
const HEIGHTS_TO_JOIN = 5;
/** The run stops waiting for a Byzantine joiner at this multiple of the target height. */
const HEIGHTS_FOR_BYZANTINE = 2;
/** Otherwise a run with short epochs would never end if one host were stuck. */
const EXTENDED_EPOCHS_MAX = 32;
/** A run that exceeds this many scheduler entries is reported as a livelock. */
const ENTRIES_MAX = 2_000_000;

/** Executes a plan on a simulated cluster. The same plan and protocol always produce the same events. */
export class Cluster {
  readonly plan: Plan;
  readonly world: World;
  readonly hosts: readonly Host[];
  private readonly prng: Prng;
  /** Transactions that a correct host received and that no host has delivered yet. */
  private readonly outstanding = new Map<string, SimTransaction>();
  /** The run must get past this height, so that progress made before healing does not count. */
  private heightAtHealing = 0;
  private ending: Ending;
  private lastSubmissionAt: SimTime = 0;

  constructor(setup: ClusterSetup) {
    const { plan, plantedFault } = setup;
    this.plan = plan;
    this.ending = plan;

    const { quorum, verifier } = { ...CORRECT_HOST, ...plantedFault?.hostBehaviour };
    this.world = new World({
      ...plan,
      hosts: plan.hosts.length,
      quorum,
      verifier,
      rules: rulesWith(plantedFault, setup.rules),
    });
    this.prng = this.world.prng.fork("cluster");
    this.listen(this.deliveryListener());
    this.world.accuse = (by, accused) => this.submitExtra([by], "accuser", this.world.keys.indexOf(accused));

    const { createReplica, adversaries = ADVERSARIES } = setup;
    this.hosts = plan.hosts.map((traits, number) => {
      const strategy = traits.adversary === undefined ? undefined : adversaries.get(traits.adversary);
      assert(
        strategy !== undefined || traits.adversary === undefined,
        `unknown adversary ${traits.adversary} in the plan`,
      );
      const createAdversary = strategy && withRetiredKeys(strategy);
      return new Host(this.world, number, { traits, createReplica, createAdversary, plantedFault });
    });
    for (const host of this.hosts) this.world.register(host);

    this.schedule();
  }

  get now(): SimTime {
    return this.world.scheduler.now;
  }

  get failures(): readonly Failure[] {
    return this.world.failures;
  }

  /** Must be called before the run starts. */
  listen(listener: RunListener): void {
    this.world.events.listen(listener);
  }

  /** Runs until the given time, or until `done` returns true. */
  run(until: SimTime, done?: () => boolean): void {
    this.world.scheduler.run(until, () => this.isRunaway || done?.() === true);
  }

  /** Runs until all expected work has finished or the deadline has passed. */
  runToEnd(ending: Ending = this.plan): void {
    this.ending = ending;
    const { healedAt, deadline } = ending;

    const healing = Math.min(healedAt, deadline);
    while (this.now < healing && !this.isRunaway) {
      if (this.plan.joiners > 0) this.declareReady();
      this.run(Math.min(this.now + READY_INTERVAL, healing));
    }

    this.heightAtHealing = this.newestState.height;
    let { epoch } = this.newestState;
    const lastExtendedEpoch = epoch + EXTENDED_EPOCHS_MAX;
    let until = deadline;
    while (this.now < until && !this.isFinished && !this.isRunaway) {
      if (this.needsMoreHeights && this.backlog < FILLER_MAX) this.submitFiller();
      this.declareReady();
      this.run(Math.min(this.now + FILLER_INTERVAL, until));
      if (this.newestState.epoch === epoch || epoch > lastExtendedEpoch) continue;
      // P-5: views restart at 0 in each epoch, so the first f leaders may be faulty again. Extend the
      // deadline.
      ({ epoch } = this.newestState);
      until = Math.max(until, this.now + deadline - healedAt);
    }

    this.checkEnd(until);
  }

  /** Transactions that can still be ordered: not expired, and stored on at least one reliable host. */
  private get pending(): readonly SimTransaction[] {
    const { reliable } = this;
    const now = toNanos(this.now);
    return [...this.outstanding.values()].filter(
      (it) => it.metadata.validUntil >= now && reliable.some(({ bodies }) => bodies.expects(it)),
    );
  }

  /** The number of pending transactions that do not have to wait for a later height. */
  private get backlog(): number {
    const { height } = this.newestState;
    return this.pending.filter((it) => acceptsSender(it.metadata.sender, height)).length;
  }

  /** Whether more heights are needed, either to reach the target or for a joiner to enter. */
  private get needsMoreHeights(): boolean {
    const { targetHeight } = this.ending;
    if (this.lowestFinal < targetHeight || this.isStalled) return true;
    const { height, ready } = this.newestState;
    // E-1: once a joiner is ready, keep going until it enters the validator set, `window` heights later.
    return !this.hasEveryJoiner && (ready.length > 0 || height < HEIGHTS_TO_JOIN * targetHeight);
  }

  /**
   * Whether no block has been executed since healing. Always false before the last planned submission,
   * because that transaction may still lead to a block.
   */
  private get isStalled(): boolean {
    if (this.now < this.lastSubmissionAt) return false;
    return this.ending.targetHeight > 0 && this.newestState.height <= this.heightAtHealing;
  }

  private checkEnd(deadline: SimTime): void {
    this.checkHeights(deadline);
    for (const { key } of this.newestState.joiners) {
      const host = this.hosts.find((it) => it.key === key);
      if (host === undefined || !host.isCorrect || host.hasLostWal) continue;
      const detail = `an admitted joiner never entered the validator set and is at height ${host.deliveredHeight}`;
      this.world.failures.push({ host: host.number, property: "progress", detail });
    }
    if (this.isRunaway) {
      const detail = `more than ${ENTRIES_MAX} scheduler entries after ${this.now} ns of simulated time`;
      this.world.failures.push({ host: NO_HOST, property: "runaway", detail });
    }
  }

  /**
   * Reports a failure if the run reached its deadline below its target height although a quorum could vote.
   */
  private checkHeights(deadline: SimTime): void {
    const { running, ending } = this;
    const { length } = this.newestState.validators;
    const canVote = running.length >= length - Math.floor((length - 1) / 3);
    const isPastDeadline = this.now >= deadline && deadline > ending.healedAt;
    if (!isPastDeadline || !canVote) return;
    const fail = (host: number, detail: string): void => {
      this.world.failures.push({ host, property: "progress", detail });
    };
    if (this.isStalled) fail(NO_HOST, `no height above ${this.heightAtHealing} was delivered after healing`);
    const behind = running.find((it) => it.finalHeight < ending.targetHeight);
    if (behind === undefined) return;
    fail(behind.number, `final height is ${behind.finalHeight}, expected at least ${ending.targetHeight}`);
  }

  private get isRunaway(): boolean {
    return this.world.scheduler.count > ENTRIES_MAX;
  }

  get newestState(): ModelState {
    const states = this.hosts.map((it) => it.executor.newest);
    return states.reduce((a, b) => (b.height > a.height ? b : a));
  }

  /** The hosts that must make progress: correct, in the newest validator set, and with an intact WAL. */
  get reliable(): readonly Host[] {
    const { validators } = this.newestState;
    const present = this.hosts.filter((it) => this.plan.absent?.includes(it.number) !== true);
    return present.filter((it) => it.isCorrect && !it.hasLostWal && validators.includes(it.key));
  }

  /** E-2: whether all planned joiners have entered the validator set. */
  private get hasEveryJoiner(): boolean {
    const { height, validators } = this.newestState;
    const joiners = this.plan.setChanges.flatMap((it) => it.joiner ?? []);
    return joiners.every((number) => {
      const host = this.hosts[number];
      // S-3: a joiner that lost its WAL never signs again. A Byzantine joiner may never enter.
      const isLost = host?.hasLostWal === true;
      const isAwaited = host?.isCorrect === true || height < HEIGHTS_FOR_BYZANTINE * this.ending.targetHeight;
      return isLost || !isAwaited || validators.includes(this.world.keyAt(number));
    });
  }

  private get running(): readonly Host[] {
    return this.reliable.filter((it) => it.isUp);
  }

  get lowestFinal(): number {
    return Math.min(...this.reliable.map((it) => it.finalHeight));
  }

  private get isFinished(): boolean {
    if (this.now < this.lastSubmissionAt || this.isStalled) return false;
    if (this.lowestFinal < this.ending.targetHeight) return false;
    if (!this.hasEveryJoiner) return false;
    const { reliable, pending } = this;
    if (pending.length > 0) return false;
    const highest = Math.max(...reliable.map((it) => it.deliveredHeight));
    return reliable.every((it) => it.finalHeight === highest && it.deliveredHeight === highest);
  }

  private schedule(): void {
    const { scheduler } = this.world;
    for (const [number, host] of this.hosts.entries()) {
      const isJoiner = number >= this.plan.validators && number < this.plan.validators + this.plan.joiners;
      scheduler.at(0, () => host.start(isJoiner ? "joiner" : "genesis"));
    }
    for (const fault of this.plan.faults) scheduler.at(fault.at, () => this.apply(fault));
    for (const submission of this.plan.submissions) this.scheduleSubmission(submission);
  }

  scheduleSubmission(submission: Submission, onSubmitted?: (transaction: SimTransaction) => void): void {
    this.lastSubmissionAt = Math.max(this.lastSubmissionAt, submission.at);
    this.world.scheduler.at(submission.at, () => {
      const transaction = this.submit(submission);
      onSubmitted?.(transaction);
    });
  }

  submit(submission: Submission, detail?: number): SimTransaction {
    const { world, prng } = this;
    const { events } = world;
    const known = detail ?? prng.between(KNOWN_LATER_MIN, KNOWN_LATER_MAX);
    const sender = createSender(prng, submission.sender, known);
    const validUntil = toNanos(this.now + submission.validFor);
    const transaction = world.pool.create(prng, sender, validUntil, submission.bytes, submission.isInvalid);

    if (!submission.isInvalid) {
      events.emit({ at: events.at, host: NO_HOST, kind: "submitted", ...transaction.metadata });
    }

    const hosts = submission.to.map((number) => this.hostAt(number)).filter((it) => it.isUp);
    const counts =
      !submission.isInvalid && submission.sender !== "unknown" && hosts.some((it) => it.isCorrect);
    if (counts) this.outstanding.set(transaction.key, transaction);
    for (const host of hosts) host.submit(transaction);
    return transaction;
  }

  private submitFiller(): void {
    const { running } = this;
    if (running.length > 0) this.submitExtra([this.prng.pick(running).number], "known");
  }

  private submitExtra(to: readonly number[], sender: SenderKind, detail?: number): void {
    const validFor = Math.floor(toSimTime(this.plan.params.ttl) / 2);
    this.submit({ at: this.now, to, validFor, bytes: FILLER_BYTES, sender, isInvalid: false }, detail);
  }

  /** E-2: each admitted joiner that has caught up declares itself ready, until the state records it. */
  private declareReady(): void {
    const state = this.newestState;
    for (const { key } of state.joiners) {
      const host = this.hosts.find((it) => it.key === key);
      if (host === undefined || state.ready.includes(key)) continue;
      // The newest state belongs to the fastest host, so allow the joiner to trail it slightly.
      if (host.deliveredHeight + 2 * this.plan.params.window < state.height) continue;
      // Also submit through a correct host, since a Byzantine joiner might withhold its own declaration.
      const helpers = host.isCorrect ? [] : this.running.slice(0, 1).map((it) => it.number);
      this.submitExtra([host.number, ...helpers], "joiner", this.world.keys.indexOf(key));
    }
  }

  apply(fault: Fault): void {
    const { events, network } = this.world;
    const description = networkFaultToText(fault);
    if (description !== undefined) {
      const change = changeOf(fault);
      events.emit({ at: events.at, host: NO_HOST, kind: "network", change, description });
    }
    switch (fault.kind) {
      case "crash":
        this.each(fault.hosts, (it) => it.crash());
        break;
      case "restart":
        this.each(fault.hosts, (it) => it.start(it.hasLostWal ? "wiped" : "restart"));
        break;
      case "wipe":
        this.hostAt(fault.host).loseWal(fault.keptRecords);
        break;
      case "disconnect":
        network.disconnect(fault.from, fault.to);
        break;
      case "reconnect":
        network.reconnect(fault.from, fault.to);
        break;
      case "slowHost":
        this.hostAt(fault.host).slow(fault.factor);
        break;
      case "slowDisk":
        this.hostAt(fault.host).disk.slow(fault.factor);
        break;
      case "slowExecution":
        this.hostAt(fault.host).executor.slow(fault.factor);
        break;
      case "bias":
        network.bias(fault.bias);
        break;
      case "unbias":
        network.unbias(fault.bias);
        break;
      case "clockJump":
        this.hostAt(fault.host).jumpClock(fault.by);
        break;
      case "heal":
        this.heal();
        break;
    }
  }

  private heal(): void {
    this.world.network.heal();
    for (const host of this.hosts) {
      host.slow(1);
      host.disk.slow(1);
      host.executor.slow(1);
      host.start(host.hasLostWal ? "wiped" : "restart");
    }
  }

  private each(numbers: readonly number[], action: (host: Host) => void): void {
    for (const number of numbers) action(this.hostAt(number));
  }

  private hostAt(number: number): Host {
    return must(this.hosts[number], "a host with this number");
  }

  private deliveryListener(): RunListener {
    return {
      kinds: new Set(["delivered"]),
      observe: (event) => {
        if (event.kind !== "delivered") return;
        for (const { txid } of event.block.transactions) {
          const transaction = this.world.pool.find(txid);
          if (transaction !== undefined) this.outstanding.delete(transaction.key);
        }
      },
    };
  }
}

function changeOf(fault: Fault): "partition" | "heal" | "slow" {
  if (fault.kind === "disconnect") return "partition";
  return fault.kind === "reconnect" || fault.kind === "heal" || fault.kind === "unbias" ? "heal" : "slow";
}
