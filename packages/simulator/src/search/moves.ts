/**
 * The moves of a random scenario. A move yields statements, and each is executed before the move continues. A
 * move can therefore wait for a protocol event, and then attack the host at which it happened.
 */
import { Committee } from "@touchmark/consensus";
import { Epoch, type Prng } from "@touchmark/core";
import type { ScenarioRun } from "../scenario/run.ts";
import { STORAGE_STAGES } from "../world/events.ts";
import type { Host } from "../world/host.ts";
import { MILLIS, toSimTime } from "../world/time.ts";
import type { ProtocolStates } from "./protocol-states.ts";
import { maxFaulty, staysWithinFaultBound } from "./set-changes.ts";
import { SHORT_TTL_MS } from "./settings.ts";

type Statements = Generator<string>;

/** Losing every message of a group stops a height at one phase. */
const PHASES = [
  "preprepare",
  "prepare",
  "prepare preprepare",
  "commit committed final finality block",
  "commit committed final finality block",
  "final finality block",
];
const OTHER_TRAFFIC = [
  "viewChange",
  "newView",
  "viewChange newView",
  "batch",
  "batch block",
  "body",
  "body getBody",
  "offer getBatches",
  "cut preprepare",
  "finality committed",
  "everything",
];
/** The messages from which a restarted host could learn again what it knew before. */
const REMINDERS = [
  "prepare commit committed final finality block snapshot",
  "preprepare prepare commit committed final finality block snapshot viewChange newView",
  "preprepare prepare commit committed final finality block snapshot viewChange newView",
  "batch body cut block",
];
/** A host signs a COMMIT when it has a prepare certificate, and a FINAL with it or after the commit (P-11). */
const SIGNED = ["preprepare", "prepare", "prepare", "commit", "commit", "commit", "final"];
/** A single move can produce this many heights. */
const FREQUENT_SNAPSHOTS = 6;
const PAUSES_MS = [1, 5, 20, 60, 200, 600, 1_100, 2_500];

/** The moves that a run can make, and the state of the run that they choose their targets from. */
export class Moves {
  private readonly prng: Prng;
  private readonly run: ScenarioRun;
  private readonly states: ProtocolStates;

  constructor(prng: Prng, run: ScenarioRun, states: ProtocolStates) {
    this.prng = prng;
    this.run = run;
    this.states = states;
  }

  /** Each move, repeated by its weight. */
  all(isLong: boolean): readonly (() => Statements)[] {
    const weights: readonly (readonly [number, () => Statements])[] = [
      [2, () => this.load()],
      [1, () => this.pause()],
      [3, () => this.repair()],
      [3, () => this.disturbTraffic()],
      [2, () => this.partition()],
      [3, () => this.cutLinkAfterSigning()],
      [3, () => this.crashAfterSigning(this.prng.pick(SIGNED))],
      [5, () => this.changeView()],
      [this.twins.length > 0 ? 8 : 1, () => this.partitionEachView()],
      [2, () => this.supersedeCertificate()],
      [this.states.epochStart > 0 ? 6 : 0, () => this.decideAtOneHost()],
      [2, () => this.fillWindow()],
      [this.params.epochHeights < 100 ? 4 : 0, () => this.changeViewAtEpochEnd()],
      [2, () => this.crash(this.some(this.correct))],
      [1, () => this.leaveBehind()],
      [1, () => this.hideLaneFromLeader()],
      [2, () => this.submitAtOnce()],
      [1, () => this.slowDown()],
      [1, () => this.stallHosts()],
      [1, () => this.oddTransactions()],
      [this.prng.chance(0.3) ? 1 : 0, () => this.jumpClock()],
      [this.prng.chance(0.3) ? 2 : 0, () => this.restartWithWrongClock()],
      [this.prng.chance(0.3) ? 1 : 0, () => this.loseDisk()],
      [isLong ? 1 : 0, () => this.outage()],
      [isLong ? 1 : 0, () => this.flood()],
      [this.run.cluster.plan.joiners > 0 ? 4 : 0, () => this.declareReady()],
      [this.params.snapshotEvery <= FREQUENT_SNAPSHOTS ? 6 : 0, () => this.crashAtCheckpoint()],
      [this.params.retainedHeights <= FREQUENT_SNAPSHOTS ? 3 : 0, () => this.syncFromSnapshot()],
    ];
    return weights.flatMap(([weight, move]) => Array.from({ length: weight }, () => move));
  }

  /** The lowest limit of any epoch. */
  private get blockTransactionsMin(): number {
    const { params, settingsChanges = [] } = this.run.cluster.plan;
    const voted = settingsChanges.flatMap((it) => it.settings.blockTransactionsMax ?? []);
    return Math.min(params.blockTransactionsMax, ...voted);
  }

  private get params() {
    return this.run.cluster.plan.params;
  }

  private hostsWhere(test: (host: Host) => boolean): readonly number[] {
    return this.run.cluster.hosts.filter(test).map((it) => it.number);
  }

  private get hosts(): readonly number[] {
    return this.hostsWhere(() => true);
  }

  /** Only correct hosts crash, since Byzantine hosts already count as faulty. */
  private get correct(): readonly number[] {
    return this.hostsWhere((it) => it.isCorrect);
  }

  private get twins(): readonly number[] {
    return this.run.cluster.plan.hosts.flatMap((it, host) => (it.twinIndex === 1 ? host : []));
  }

  private others(hosts: readonly number[]): readonly number[] {
    const others = this.hosts.filter((it) => !hosts.includes(it));
    return others.length > 0 ? others : hosts;
  }

  /** One host, all but one, all, or any number of them. Quorum bugs hide at the first three sizes. */
  private some(hosts: readonly number[] = this.hosts): readonly number[] {
    const size = this.prng.pick([1, hosts.length - 1, hosts.length, this.prng.between(1, hosts.length)]);
    return this.prng
      .shuffle(hosts)
      .slice(0, Math.max(1, size))
      .sort((a, b) => a - b);
  }

  private *pause(): Statements {
    yield `run ${this.prng.pick(PAUSES_MS)} ms`;
  }

  private drawRecipients(): readonly number[] {
    const running = this.hostsWhere((it) => it.isUp);
    if (running.length === 0) return [0];
    return this.prng.chance(0.6) ? [this.prng.pick(running)] : this.some(running);
  }

  /** Gives the cluster work for about this many heights. */
  *load(count = this.prng.between(1, 4), everyMs = this.prng.pick([1, 15, 40, 80])): Statements {
    const to = this.drawRecipients();
    yield count === 1
      ? `submit A to ${to.join(" ")}`
      : `submit ${count} A to ${to.join(" ")} every ${everyMs} ms`;
  }

  private *repair(): Statements {
    const down = this.hostsWhere((it) => !it.isUp);
    if (down.length > 0) yield `restart ${down.join(" ")}`;
    yield this.prng.pick(["heal", "heal", "heal", "release"]);
    yield* this.pause();
  }

  private *disturbTraffic(): Statements {
    const { prng } = this;
    const kinds = prng.pick(prng.chance(0.5) ? PHASES : OTHER_TRAFFIC);
    const from = prng.chance(0.5) ? ` from ${this.some().join(" ")}` : "";
    const filter = `${kinds}${from} to ${this.some().join(" ")}`;
    const share = prng.pick([2, 10, 50]);
    const delay = prng.pick([10, 50, 300, 1_200]);

    yield prng.pick([
      `drop ${filter}`,
      `hold ${filter}`,
      `drop ${share} % of ${filter}`,
      `delay ${filter} by ${delay} ms`,
    ]);
    yield* this.load();
    yield* this.pause();
  }

  private *isolate(
    hosts: readonly number[],
    kinds = "everything",
    isMutual = this.prng.chance(0.7),
  ): Statements {
    const inside = hosts.join(" ");
    const outside = this.others(hosts).join(" ");
    const action = this.prng.pick(["drop", "drop", "hold"]);
    const links = this.prng.shuffle([`from ${inside} to ${outside}`, `from ${outside} to ${inside}`]);
    for (const link of links.slice(0, isMutual ? 2 : 1)) yield `${action} ${kinds} ${link}`;
  }

  private *partition(): Statements {
    yield* this.isolate(this.some());
    yield* this.load();
    yield* this.pause();
  }

  /** Returns the host that signed, or undefined if none did in time. */
  private *awaitSignature(kind: string, within = "1500 ms"): Generator<string, number | undefined> {
    const from = this.prng.chance(0.5) ? this.correct : this.some(this.correct);
    yield `wait until ${kind} from ${from.join(" ")} is signed within ${within}`;
    return this.run.awaited;
  }

  private *cutLinkAfterSigning(): Statements {
    yield* this.load();
    const host = yield* this.awaitSignature(this.prng.pick(SIGNED));
    if (host === undefined) return;
    // The other hosts are still waiting for the votes that gave this host its certificate.
    if (this.prng.chance(0.5)) yield `drop ${this.prng.pick(PHASES)} to ${this.others([host]).join(" ")}`;
    yield* this.isolate([host]);
    yield* this.pause();
  }

  private *crash(hosts: readonly number[]): Statements {
    yield `crash ${hosts.join(" ")}`;
    if (this.prng.chance(0.4)) yield* this.pause();
    // The host then votes while it is still executing the blocks in its WAL.
    if (this.prng.chance(0.25)) {
      yield `slow execution ${this.prng.pick([50, 500, 2_000])} times at ${hosts.join(" ")}`;
    }
    if (this.prng.chance(0.9)) yield `restart ${hosts.join(" ")}`;
    yield* this.pause();
  }

  /** Crashes a host before its message is durable, after it is durable but never arrives, or after it is sent. */
  private *crashAfterSigning(kind: string, within?: string): Statements {
    yield* this.load(1);
    const host = yield* this.awaitSignature(kind, within);
    if (host === undefined) return;
    const isLost = this.prng.chance(0.4);
    if (isLost) yield `drop ${kind} from ${host}`;
    if (isLost || this.prng.chance(0.7)) yield `wait until ${kind} from ${host} is sent within 100 ms`;
    if (isLost) yield `run 1 ns, pass ${kind} from ${host}`;
    yield* this.crash(this.prng.chance(0.7) ? [host] : this.correct);
  }

  /**
   * Restarts a host directly after an event. Peers would soon repair what it has forgotten, so it often has to
   * act on its disk alone first.
   */
  *restartAfterEvent(host: number): Statements {
    const { prng } = this;
    const others = this.others([host]).join(" ");
    if (prng.chance(0.2)) yield `drop everything from ${host}`;
    if (prng.chance(0.8)) yield `wait until disk at ${host} is synced`;

    const hosts = prng.chance(0.7) ? [host] : this.correct;
    yield `crash ${hosts.join(" ")}, heal`;
    if (prng.chance(0.25)) {
      yield* this.crash(hosts);
      return;
    }

    // The host misses the messages that are in flight, and those that peers send again.
    yield `drop ${prng.pick(REMINDERS)} from ${others} to ${host}`;
    if (prng.chance(0.7)) yield `drop ${prng.pick(PHASES.slice(0, -1))}`;
    yield `run ${prng.pick([0, 100, 100])} ms, restart ${hosts.join(" ")}`;

    // New work makes it vote. If a phase is blocked, it must report what it remembers in a view change.
    yield `submit A to ${this.correct.join(" ")}`;
    yield `wait until viewChange from ${host} is sent within ${prng.pick([1, 5, 5])} s`;
    if (prng.chance(0.5)) yield* this.repair();
  }

  /** Stops the current view at one phase for some hosts, and interferes with the view change that follows. */
  private *changeView(): Statements {
    const { prng } = this;
    const { view } = this.states;
    const phase = prng.pick(PHASES.slice(0, -1));
    const to = prng.chance(0.3) ? this.hosts : this.others([prng.pick(this.hosts)]);
    yield `drop ${phase} of view ${view} to ${to.join(" ")}`;
    yield* this.load();

    const next = `of view ${view + 1}`;
    const late = prng.pick([
      `viewChange ${next} from`,
      `newView ${next} to`,
      `prepare ${next} to`,
      `commit ${next} to`,
    ]);
    if (prng.chance(0.7)) yield `${prng.pick(["drop", "hold"])} ${late} ${this.some().join(" ")}`;

    const event = prng.pick(["viewChange", "viewChange", "newView", "prepare", "commit"]);
    if (prng.chance(0.5)) {
      yield `wait until viewChange is signed within 9 s`;
      yield* this.crashAfterSigning(event, "2 s");
    } else {
      yield `wait until ${event} ${next} is signed within 9 s`;
    }
  }

  /**
   * The Twins method: each view gets its own partition, which usually separates two twins. Leaders take turns,
   * so a view is skipped to choose another leader.
   */
  private *partitionEachView(): Statements {
    const { prng } = this;
    const { plan } = this.run.cluster;
    const first = this.states.view;
    const views = prng.between(1, 3);
    for (let view = first; view < first + views; view++) {
      const isInside = this.hosts.map(() => prng.chance(0.5));
      for (const twin of this.twins) {
        isInside[twin] = isInside[plan.hosts[twin]?.key ?? 0] === prng.chance(0.1);
      }
      const inside = this.hosts.filter((it) => isInside[it]);
      if (prng.chance(0.2) || inside.length === 0) yield `drop preprepare newView of view ${view}`;
      else yield* this.isolate(inside, `preprepare prepare commit newView of view ${view}`, true);
      if (prng.chance(0.6)) {
        yield `drop ${prng.pick(["prepare", "commit committed"])} of view ${view} to ${this.some().join(" ")}`;
      }
    }
    for (let view = first; view < first + views; view++) {
      yield* this.load();
      yield `wait until newView of view ${view + 1} is signed within ${prng.pick([2, 5])} s`;
    }
  }

  /** P-4: one host alone gets a certificate. The next view certifies another cut, and the view after it sees both. */
  private *supersedeCertificate(): Statements {
    const { view } = this.states;
    const host = this.prng.pick(this.correct);
    const others = this.others([host]);
    yield `drop prepare preprepare of view ${view + 1} to ${host}, drop viewChange of view ${view + 1} from ${host}`;
    yield `drop prepare of view ${view} to ${others.join(" ")}, drop commit committed of view ${view + 1}`;
    yield `drop viewChange of view ${view + 2} from ${this.prng.pick(others)}`;
    yield* this.load(3, 200);
    yield `wait until newView of view ${view + 2} is signed within 15 s`;
  }

  /** P-2: lets every height of the window reach one phase, while none becomes final. */
  private *fillWindow(): Statements {
    const { window } = this.params;
    yield `${this.prng.pick(["drop", "hold"])} ${this.prng.pick(PHASES.slice(3))} to ${this.some().join(" ")}`;
    yield* this.load(window + 1, 60);
    yield `run ${60 * (window + 2)} ms`;
  }

  /** E-1: some hosts learn that the epoch has ended while the others are trying to change its view. */
  private *changeViewAtEpochEnd(): Statements {
    const { epochHeights } = this.params;
    const { height } = this.run.cluster.newestState;
    const last = Math.max(height + 1, this.states.epochStart + epochHeights);
    const hosts = this.some();
    yield `hold commit committed final finality block of height ${last} to ${hosts.join(" ")}`;
    yield `hold viewChange from ${this.some().join(" ")}`;
    yield* this.load(last - height + 1, 60);
    yield "wait until viewChange is sent within 4 s";
    if (this.prng.chance(0.3)) yield* this.crash(this.some(this.correct));
    yield `release final finality to ${this.some(hosts).join(" ")}`;
    yield* this.pause();
  }

  /** E-1: produces blocks until the first epoch has ended, and then makes any moves. */
  *inLaterEpoch(): Statements {
    const { prng, run } = this;
    for (let i = 0; i < 2 * (this.params.window + 2) && run.cluster.newestState.epoch === 0; i++) {
      yield `submit A to ${prng.pick(this.correct)}, wait until final of height ${run.cluster.newestState.height + 1} is sent within 2 s, run 50 ms`;
    }
    for (let count = prng.between(1, 2); count > 0; count--) {
      yield* prng.chance(0.5) ? this.decideAtOneHost() : prng.pick(this.all(false))();
    }
  }

  /** P-4: one host alone delivers a block, and the others change the view without it. */
  private *decideAtOneHost(): Statements {
    const { view } = this.states;
    const host = this.prng.pick(this.correct);
    const others = this.others([host]).join(" ");
    yield `drop commit final of view ${view} to ${others}`;
    yield `drop committed finality block viewChange newView from ${host} to ${others}`;
    yield* this.load(3, 200);
    yield "wait until newView is signed within 9 s, run 300 ms";
  }

  /** Y-1: one host misses so many heights that it needs blocks or a snapshot. */
  private *leaveBehind(): Statements {
    const host = this.prng.pick(this.correct);
    const count = this.prng.between(3, 12);
    if (this.prng.chance(0.5)) yield `crash ${host}`;
    else yield* this.isolate([host], "everything", true);
    yield* this.load(count, 150);
    yield `run ${150 * count} ms`;
    yield* this.repair();
  }

  private get leader(): number {
    const { world, hosts } = this.run.cluster;
    const committee = hosts
      .map((it) => it.committees.committee)
      .reduce((a, b) => (b.epoch > a.epoch ? b : a));
    return world.keys.findIndex((key) => committee.indexOf(key) === committee.leaderOf(this.states.view));
  }

  /** Y-1, P-7: crashes hosts at one stage of a checkpoint, often with votes for later heights or a new view in the WAL. */
  *crashAtCheckpoint(): Statements {
    const { prng } = this;
    const { snapshotEvery, window } = this.params;
    const host = prng.pick(this.correct);
    if (prng.chance(0.3)) {
      yield `drop preprepare of view ${this.states.view}, submit A to ${host}`;
      yield "wait until newView is received within 4 s, pass preprepare";
    }

    const next = snapshotEvery * (Math.floor(this.run.cluster.newestState.height / snapshotEvery) + 1);
    const finals = `final finality block of height ${next}`;
    yield* prng.pick([
      // The hosts vote on later heights before the checkpoint is final.
      [
        `delay ${finals} by 300 ms, drop commit committed final of height ${next + 1} to ${this.some().join(" ")}`,
      ],
      [`delay ${finals} to ${host} by 150 ms`],
      // The height becomes final only through a later certificate.
      [`drop ${finals} to ${host}`],
      [`slow ${prng.pick(["disk", "execution"])} 10 times at ${host}`],
    ]);
    yield* this.load(snapshotEvery + window + 1, prng.pick([40, 100]));

    const stage = prng.pick(["before", "written", ...STORAGE_STAGES]);
    yield stage === "before"
      ? `wait until final of height ${next} from ${host} is signed within 2 s`
      : `wait until checkpoint at ${host} is ${stage} within 2 s`;

    const hosts = prng.chance(0.6) ? [host] : this.correct;
    // The second crash interrupts the recovery.
    if (prng.chance(0.3)) {
      yield `crash ${host}, restart ${host}, wait until checkpoint at ${host} is synced within 50 ms`;
    }
    yield* this.crash(hosts);
  }

  /** Y-1: a host misses more blocks than its peers keep. Byzantine peers respond first, and the host may crash. */
  *syncFromSnapshot(): Statements {
    const { prng } = this;
    const { cluster } = this.run;
    // Each epoch starts at view 0, so a missing first leader would make the run slow.
    const followers = this.correct.filter((it) => it !== this.leader);
    const host = prng.pick(followers.length > 0 ? followers : this.correct);
    const others = this.others([host]);

    // The host then leaves in a later epoch, with a checkpoint of its own.
    if (prng.chance(0.5)) yield `submit ${FREQUENT_SNAPSHOTS} A to ${host} every 100 ms, run 600 ms`;
    yield* this.load(prng.between(1, 4), 60);
    yield `run ${prng.pick([20, 100, 300])} ms`;

    yield prng.chance(0.5) ? `crash ${host}` : `drop everything to ${host}`;
    const missed = this.params.retainedHeights + prng.between(2, 4);
    const target = cluster.newestState.height + missed;
    for (let i = 0; i < 2 * missed && cluster.newestState.height < target; i++) {
      yield `submit A to ${prng.pick(others)}, wait until final of height ${cluster.newestState.height + 1} is sent within 1 s, run 50 ms`;
    }

    const correct = this.correct.join(" ");
    // The peers then serve the snapshots that they have restored.
    if (prng.chance(0.25)) yield `crash ${correct}, restart ${correct}`;
    yield `heal, delay snapshot from ${correct} by ${prng.pick([0, 300, 300, 2_500])} ms, restart ${host}`;
    yield* this.load(1);
    yield `wait until getChunks from ${host} is sent within 12 s`;
    if (prng.chance(0.3)) yield* this.load();

    const stage = prng.pick(["downloading", "written", "adopted", "adopted", "adopted"]);
    if (stage !== "downloading") yield `wait until checkpoint at ${host} is ${stage} within 4 s`;
    if (prng.chance(0.4)) yield* this.pause();
    const crashes = prng.chance(0.5);
    if (crashes) yield* this.crash([host]);
    // An idle host accepts a false height, and asks for a snapshot that it does not need.
    else if (prng.chance(0.5)) yield "run 10 s";
  }

  /** P-12: complaints arrive one at a time and far apart. The chain resumes after the first, and then stays stalled. */
  *spreadComplaints(): Statements {
    const proposals = `preprepare of view ${this.states.view}`;
    const hosts = this.prng.shuffle(this.correct).slice(0, 3);
    yield "drop complaint";
    for (const [round, host] of hosts.entries()) {
      if (round > 0) yield "run 5 s";
      yield `drop ${proposals}, pass complaint from ${host}, submit A to ${host}`;
      yield `wait until complaint from ${host} is sent within 4 s, run 1 ms, drop complaint, run 100 ms`;
      if (round === 0) yield `pass ${proposals}`;
    }
    yield `pass ${proposals}, run 1100 ms`;
  }

  /** P-6, P-12: the leader never returns, so the chain resumes only if lost complaints are repeated. */
  *loseComplaints(): Statements {
    const { prng } = this;
    yield* this.loseDisk(this.leader);
    yield `drop complaint ${prng.pick(["from", "to"])} ${this.some().join(" ")}`;
    yield* this.load();
    yield "wait until complaint is sent within 4 s";
    yield* this.pause();
    if (prng.chance(0.3)) yield* this.crash(this.some(this.correct));
  }

  /** P-12: a host without work receives only f + 1 complaints. It joins them, but no quorum forms. */
  *complainToIdleHost(): Statements {
    const [idle = 0, ...busy] = this.prng.shuffle(this.correct);
    const complainers = busy.slice(0, maxFaulty(this.run.cluster.plan.validators) + 1).join(" ");
    yield `run 600 ms, drop preprepare complaint, drop everything to ${idle}`;
    yield `pass complaint from ${complainers} to ${idle}, submit A to ${complainers}`;
    yield `wait until complaint from ${idle} is signed within 4 s, run 3500 ms`;
  }

  /** O-2: blocks follow each other for two TTLs, so that state expires a little at a time. */
  *expireGradually(): Statements {
    yield* this.load(14, SHORT_TTL_MS / 6);
    yield `run ${2 * SHORT_TTL_MS} ms`;
  }

  /** O-2: the chain pauses until a later transaction may be forgotten, while an earlier one may not. */
  *expireOutOfOrder(): Statements {
    yield "run 300 ms";
    for (const share of [0.9, 0.3]) {
      yield `submit A to ${this.prng.pick(this.correct)} valid ${share * SHORT_TTL_MS} ms, run 300 ms`;
    }
    yield `run ${1.3 * SHORT_TTL_MS} ms`;
    yield* this.load(3, 150);
    yield "run 500 ms";
  }

  /** O-2: sightings, transactions and replay protection expire, while hosts restart or fall behind. */
  *outliveTtl(): Statements {
    const { prng } = this;
    for (let rounds = prng.between(3, 5); rounds > 0; rounds--) {
      const host = prng.pick(this.correct);
      yield* prng.pick([
        // Only this lane sights the transaction.
        [`drop body from ${host}, submit A to ${host}`],
        // This lane's sighting may be covered only after the transaction has expired.
        [`hold batch from ${host}, drop body from ${host} to ${this.some().join(" ")}, submit A to ${host}`],
        [`crash ${host}`],
        this.oddTransactions(),
      ]);
      // Transactions do not always expire in the order of their blocks.
      for (const share of prng.shuffle([0.3, 0.9])) {
        yield `submit A to ${prng.pick(this.correct)} valid ${share * SHORT_TTL_MS} ms, run 150 ms`;
      }
      if (prng.chance(0.5)) yield `run 300 ms, crash ${host}, restart ${host}`;
      yield `run ${Math.round(SHORT_TTL_MS * prng.pick([0.3, 0.6, 1.4, 1.4]))} ms`;
      yield `restart ${host}, heal`;
    }
  }

  /** V-2: the leader keeps proposing, but without one lane. */
  private *hideLaneFromLeader(): Statements {
    const { leader } = this;
    yield `drop batch from ${this.prng.pick(this.others([leader]))} to ${leader}, drop getBatches from ${leader}`;
    yield* this.load(4, 700);
    yield "run 2300 ms";
  }

  /** O-3: with exact clocks, transactions that reach two halves of the cluster at once get equal timestamps. */
  private *submitAtOnce(): Statements {
    const half = this.prng.shuffle(this.hosts).slice(0, Math.ceil(this.hosts.length / 2));
    const count = this.prng.between(2, 8);
    for (const hosts of [half, this.others(half)]) yield `submit ${count} A to ${hosts.join(" ")} every 1 us`;
  }

  private *slowDown(): Statements {
    const part = this.prng.pick(["disk", "execution"]);
    yield `slow ${part} ${this.prng.pick([1, 3, 10, 40])} times at ${this.some().join(" ")}`;
    yield* this.load();
  }

  /** P-9: a host stalls repeatedly from 250 ms on. From 1 s on, each late timer looks like a jump of the clock. */
  private *stallHosts(): Statements {
    const { prng } = this;
    const stallMs = prng.pick([50, 300, 600, 1_500, 3_000]);
    yield `slow host ${stallMs} times at ${this.some().join(" ")}`;
    yield* this.load(prng.between(1, 6), stallMs);
    yield `run ${stallMs * prng.between(1, 8)} ms`;
  }

  /** Transactions that expire soon, that some lanes refuse, or that arrive in a burst. */
  private *oddTransactions(): Statements {
    const { prng } = this;
    const minValidityMs = toSimTime(this.params.minValidity) / MILLIS;
    const ttlMs = toSimTime(this.params.ttl) / MILLIS;
    const validity = prng.pick([
      prng.between(1, 400),
      minValidityMs + prng.between(1, 500),
      ttlMs - prng.between(0, 300),
    ]);
    const oddity = prng.pick([
      `valid ${validity} ms`,
      `valid ${validity} ms`,
      `size ${prng.between(100, this.params.transactionBytesMax)}`,
      "from a late sender",
      "from an unknown sender",
      "with a bad signature",
    ]);
    const count = prng.between(1, Math.min(20, 3 * this.blockTransactionsMin));
    yield `submit ${count} A to ${this.some().join(" ")} every ${prng.pick([1, 100, 5_000])} us ${oddity}`;
  }

  private *jumpClock(): Statements {
    const { prng } = this;
    const host = prng.pick(this.correct);
    const by = prng.between(1, prng.pick([20, 400, 2_000]));
    const [first, second] = prng.shuffle(["forward", "back"]);
    yield `clock of ${host} ${first} ${by} ms`;
    yield* this.load();
    yield* this.pause();
    yield `clock of ${host} ${second} ${by} ms`;
  }

  /** S-7: a node also starts its replica again when its clock is corrected (N-20). */
  private *restartWithWrongClock(): Statements {
    // Nothing can check the clock of a sole validator.
    if (this.run.cluster.plan.validators === 1) return;
    const host = this.prng.pick(this.correct);
    const by = this.prng.pick([1, 60, 10_000]);
    for (const direction of this.prng.shuffle(["forward", "back"])) {
      yield `crash ${host}, clock of ${host} ${direction} ${by} min, restart ${host}`;
      yield* this.load();
      yield* this.pause();
    }
  }

  /** K-5: every quorum includes one of any n − q + 1 validators, so their disks hold every final block. */
  *loseQuorum(): Statements {
    const { plan } = this.run.cluster;
    const needed =
      plan.validators - new Committee(Epoch.min, this.run.cluster.world.genesis.validators).quorum + 1;
    const intact = this.hostsWhere((it) => it.isCorrect && !it.hasLostWal);
    if (plan.setChanges.length === 0 && intact.length >= needed) {
      yield `expect recoverable at ${this.prng.shuffle(intact).slice(0, needed).join(" ")}`;
    }
  }

  /** Ends the faults with one that never heals, so that the recovery needs every other validator. */
  *loseValidator(): Statements {
    const byzantine = this.hostsWhere((it) => !it.isCorrect);
    yield* this.loseDisk(this.prng.pick(byzantine.length > 0 ? byzantine : this.correct));
  }

  /** S-3: a host without its WAL never signs again, so it counts as faulty. */
  private *loseDisk(host = this.prng.pick(this.correct)): Statements {
    const { plan } = this.run.cluster;
    const faulty = [host, ...this.hostsWhere((it) => !it.isCorrect || it.hasLostWal)];
    if (!staysWithinFaultBound(plan.setChanges, plan.validators, new Set(faulty))) return;
    yield `crash ${host}, wipe ${host}${this.prng.chance(0.6) ? "" : ` keeping ${this.prng.below(200)}`}`;
    yield `restart ${host}`;
  }

  private *outage(): Statements {
    if (this.prng.chance(0.5)) yield `crash ${this.some(this.correct).join(" ")}`;
    else yield* this.isolate(this.some());
    yield* this.load();
    yield `run ${this.prng.between(5, 50)} s`;
    yield* this.repair();
  }

  /** S-2, S-6: enough transactions to fill a lane or a queue. They expire at once, or are barely valid. */
  private *flood(): Statements {
    const { prng, params } = this;
    const canFillLane = params.liveMax <= 2_048;
    // With small blocks or batches, a flood of valid transactions would only test queueing.
    const hasRoom = this.blockTransactionsMin >= 1_000 && params.batchSightingsMax >= 256;
    if (!canFillLane && !hasRoom) return;
    const minValidityMs = toSimTime(params.minValidity) / MILLIS;
    const validity = canFillLane
      ? prng.pick([0, minValidityMs]) + prng.between(1, 5)
      : minValidityMs + prng.pick([2, 10, 30, 250]);
    const count = prng.between(300, canFillLane ? 900 : Math.floor(6_000 / this.hosts.length));
    const every = canFillLane ? 1_000 : prng.pick([20, 50, 100]);
    yield `submit ${count} A to ${prng.pick(this.hosts)} every ${every} us valid ${validity} ms size 100`;
    yield* this.pause();
  }

  private *declareReady(): Statements {
    yield* this.load(8, 500);
    yield "run 4 s";
    yield `${this.run.cluster.plan.validators} declares ready to ${this.some(this.correct).join(" ")}`;
  }
}
