import { cutDigest, type Message, voteDigest } from "@touchmark/consensus";
import { must, Prng, View } from "@touchmark/core";
import { ADVERSARIES, TWINS } from "../adversaries/registry.ts";
import { type Fault, type Plan, quietPlan, type Submission } from "../plan/plan.ts";
import { Cluster } from "../run/cluster.ts";
import { RunCounter } from "../run/counts.ts";
import { RunCheck, type RunOptions, type RunResult, type RunViolation, TOUCHMARK } from "../run/run.ts";
import { type AdversaryContext, type CreateAdversary, toEach, toSelf } from "../world/adversary.ts";
import { NO_HOST, type RunEvent } from "../world/events.ts";
import type { Host, HostTraits } from "../world/host.ts";
import type { Packet } from "../world/network.ts";
import { MICROS, SECONDS, type SimTime, toSimTime } from "../world/time.ts";
import type { SimTransaction } from "../world/transactions.ts";
import { findMismatch, ScenarioObserver } from "./expectations.ts";
import { paramsOf } from "./parse.ts";
import { findLostBlock } from "./recoverable.ts";
import type { Range, Scenario, Step } from "./scenario.ts";
import { matches, ScriptedGate } from "./traffic-rules.ts";

/** The adversary of a Byzantine host that follows the protocol, except where the scenario scripts it. */
const SCRIPTED = "scripted";
const DRIFT_PPM_MAX = 80;
const READY_BYTES = 200;
const DUPLICATION = 0.02;
const TIME_PER_TRANSACTION = 20 * MICROS;
const RECOVERY_TIME_MIN = 60 * SECONDS;
const DISK_WAIT_MAX = 5 * SECONDS;
/** The properties that hold only once all faults have ended. */
const AFTER_HEALING: readonly string[] = ["progress", "idle-work"];

function speedOf({ min, max }: Range): { readonly min: SimTime; readonly spread: SimTime } {
  return { min, spread: max - min };
}

function defaultAdversary({ twins, byzantine }: Scenario, key: number, host: number) {
  if (twins.includes(key)) return TWINS;
  return byzantine.has(host) ? SCRIPTED : undefined;
}

function planOf(scenario: Scenario): Plan {
  const { seed, validators, joiners, twins, links, execution, verification, clockOffsetMax } = scenario;
  const prng = new Prng(seed).fork("scenario");
  const quiet = quietPlan({ seed, validators, params: paramsOf(scenario), transactions: 0 });

  const keys = [...Array.from({ length: validators + joiners }, (_, key) => key), ...twins];
  const driftMax = clockOffsetMax === 0 ? 0 : DRIFT_PPM_MAX;
  const hosts = keys.map((key, host): HostTraits => {
    return {
      key,
      twinIndex: host < validators + joiners ? 0 : 1,
      adversary: scenario.byzantine.get(host) ?? defaultAdversary(scenario, key, host),
      clock: {
        offset: prng.between(-clockOffsetMax, clockOffsetMax),
        driftPpm: prng.between(-driftMax, driftMax),
      },
      disk: speedOf(scenario.disk),
      execution: {
        ...speedOf(execution),
        perTransaction: execution.max > execution.min ? TIME_PER_TRANSACTION : 0,
      },
      speculation: scenario.speculation.get(host),
      bodyTiming: { checkMin: verification.min, checkSpread: verification.max - verification.min },
    };
  });

  const minDelay = hosts.map(() => hosts.map(() => prng.between(links.min, links.max)));
  const { jitter: spread, reorders, setChanges, encodes } = scenario;
  const duplication = scenario.duplicates ? DUPLICATION : 0;
  return {
    ...quiet,
    joiners,
    hosts,
    links: { minDelay, spread, loss: 0, duplication, reorders },
    setChanges,
    settingsChanges: scenario.settingsChanges,
    encodes,
  };
}

/** A message at one stage of its way. A message that is only signed has no recipient yet. */
type MessagePacket = Packet & { readonly message: Message };

function packetOf(event: RunEvent): MessagePacket | undefined {
  if (event.kind !== "signed" && event.kind !== "sent" && event.kind !== "received") return undefined;
  const { host, message } = event;
  const from = event.kind === "received" ? event.from : host;
  return { from, to: event.kind === "sent" ? event.to : host, traffic: message.kind, message };
}

function stageOf(event: RunEvent): string {
  if (event.kind === "checkpointStored") return event.stage;
  return event.kind === "checkpoint" ? "written" : event.kind;
}

type StepOf<Kind extends Step["kind"]> = Extract<Step, { readonly kind: Kind }>;

/** Executes the steps of a scenario one at a time, and checks the whole run at the end. */
export class ScenarioRun {
  readonly cluster: Cluster;
  /** The host whose message or checkpoint ended the latest `wait` step. Undefined if its time ran out. */
  awaited: number | undefined;
  private readonly options: RunOptions;
  private readonly observer = new ScenarioObserver();
  private readonly counter = new RunCounter();
  private readonly gate: ScriptedGate;
  private readonly contexts = new Map<string, AdversaryContext>();
  private readonly transactions = new Map<string, SimTransaction[]>();
  /** The checker needs to know when the faults end, so it sees the events only after the last step. */
  private readonly events: RunEvent[] = [];
  private readonly clockJumps: Extract<Fault, { readonly kind: "clockJump" }>[] = [];
  private readonly unmet: RunViolation[] = [];
  private waiting: StepOf<"wait" | "waitForCheckpoint"> | undefined;
  private check: RunCheck | undefined;

  /** Ignores the scenario's steps. */
  constructor(scenario: Scenario, options: RunOptions) {
    const { protocol, plantedFault } = options;
    const scripted: CreateAdversary = () => ({ intercept: (_input, effects) => effects });
    const all = [...ADVERSARIES, [SCRIPTED, scripted] as const, ...(options.adversaries ?? [])];
    const adversaries = new Map(all.map(([name, create]) => [name, this.withContext(create)]));

    this.options = options;
    this.cluster = new Cluster({
      plan: planOf(scenario),
      createReplica: protocol.createReplica,
      rules: protocol.rules,
      adversaries,
      plantedFault,
    });

    const { scheduler, network, prng } = this.cluster.world;
    this.gate = new ScriptedGate(scheduler, network, prng.fork("gate"), protocol.messageRoles);
    const recorder = { kinds: "all", observe: (event: RunEvent) => this.record(event) } as const;
    for (const listener of [recorder, this.observer, this.counter, ...(options.listeners ?? [])]) {
      this.cluster.listen(listener);
    }

    // Start the hosts before the first step.
    this.cluster.run(0);
  }

  private withContext(create: CreateAdversary): CreateAdversary {
    return (context) => {
      this.contexts.set(`${this.cluster.world.keys.indexOf(context.key)} ${context.twinIndex}`, context);
      return create(context);
    };
  }

  private record(event: RunEvent): void {
    if (this.check === undefined) this.events.push(event);
    else this.check.observe(event);
    const { waiting } = this;
    if (waiting === undefined || this.awaited !== undefined || stageOf(event) !== waiting.stage) return;
    if (waiting.kind === "wait") {
      const packet = packetOf(event);
      if (packet !== undefined && matches(waiting.filter, packet, this.options.protocol.messageRoles)) {
        this.awaited = packet.from;
      }
    } else if (waiting.hosts?.includes(event.host) !== false) this.awaited = event.host;
  }

  /** Returns false if the step is an unmet expectation. */
  execute(step: Step): boolean {
    const { cluster } = this;
    const at = cluster.now;
    switch (step.kind) {
      case "run":
        cluster.run(at + step.length);
        break;
      case "wait":
      case "waitForCheckpoint":
        [this.waiting, this.awaited] = [step, undefined];
        cluster.run(at + step.within, () => this.awaited !== undefined);
        this.waiting = undefined;
        break;
      case "waitForDisk":
        this.waitForDisk(step.host);
        break;
      case "submit":
        this.submit(step);
        break;
      case "ready":
        cluster.submit({ ...this.submission(step.to), sender: "joiner" }, step.host);
        break;
      case "traffic":
        this.gate.add(step.rule);
        this.report(step.rule.action === "pass" ? "heal" : "partition", step);
        break;
      case "release":
        this.gate.release(step.filter);
        break;
      case "heal":
        this.gate.heal();
        this.report("heal", step);
        break;
      case "crash":
      case "restart":
        cluster.apply({ kind: step.kind, hosts: step.hosts, at });
        break;
      case "wipe":
        cluster.apply({ ...step, at });
        break;
      case "slowExecution":
      case "slowDisk":
      case "slowHost":
        for (const host of step.hosts) cluster.apply({ kind: step.kind, host, factor: step.factor, at });
        break;
      case "clock":
        this.jumpClock(step.host, step.by);
        break;
      case "propose":
        return this.isMet(step, this.propose(step));
      case "expect":
        return this.isMet(step, this.expect(step));
      case "recovery":
        this.recover(step.heights);
        if (step.idleFor > 0) this.idle(step.idleFor);
        break;
    }
    return true;
  }

  finish(): RunResult {
    const { cluster } = this;
    // Without `expect recovery` the faults may never end, so the scenario states its own deadlines.
    const check = this.check ?? this.startCheck(cluster.plan, (it) => !AFTER_HEALING.includes(it));
    const counts = this.counter.counts(cluster.now, cluster.world.scheduler.count);
    // A wrong election explains every other failure of its run.
    const rank = ({ property }: RunViolation) => (property === "election" ? 0 : 1);
    const violations = [...this.unmet, ...check.finish()].sort((a, b) => rank(a) - rank(b));
    return { seed: cluster.plan.seed, violations, counts };
  }

  private startCheck(plan: Plan, isChecked: (property: string) => boolean = () => true): RunCheck {
    const properties = this.options.protocol.properties.filter(isChecked);
    const check = new RunCheck(
      this.cluster,
      { ...plan, faults: this.clockJumps },
      { ...this.options.protocol, properties },
    );
    for (const event of this.events.splice(0)) check.observe(event);
    this.check = check;
    return check;
  }

  private recover(heights: number): void {
    const { cluster } = this;
    const { plan, now } = cluster;
    for (const [host, jumps] of Map.groupBy([...this.clockJumps], (it) => it.host)) {
      const by = jumps.reduce((sum, it) => sum - it.by, 0);
      // N-20: a node starts its replica again when a wrong clock is corrected. Healing restarts the host.
      if (Math.abs(by) > toSimTime(plan.params.clockAheadMax)) {
        cluster.apply({ kind: "crash", hosts: [host], at: now });
      }
      if (by !== 0) this.jumpClock(host, by);
    }

    this.gate.heal();
    cluster.apply({ kind: "heal", at: now });

    // P-5: f consecutive faulty leaders may each use up the maximum view timeout.
    const leadersMax = Math.ceil((plan.validators + plan.joiners) / 3) + cluster.world.extraViews;
    const deadline = now + Math.max(RECOVERY_TIME_MIN, leadersMax * toSimTime(plan.params.viewTimeoutMax));
    const targetHeight = cluster.newestState.height + heights;
    cluster.runToEnd(this.startCheck({ ...plan, healedAt: now, deadline, targetHeight }).ending);
  }

  /** Byzantine hosts can cause work at any time, so they stop too. */
  private idle(length: SimTime): void {
    const { cluster } = this;
    const hosts = cluster.hosts.filter((it) => !it.isCorrect).map((it) => it.number);
    cluster.apply({ kind: "crash", hosts, at: cluster.now });
    cluster.run(cluster.now + length);
  }

  private waitForDisk(host: number): void {
    const { disk } = this.host(host);
    const { size } = disk;
    this.cluster.run(this.cluster.now + DISK_WAIT_MAX, () => disk.durableSize >= size);
  }

  private jumpClock(host: number, by: number): void {
    const jump = { kind: "clockJump", host, by, at: this.cluster.now } as const;
    this.clockJumps.push(jump);
    this.cluster.apply(jump);
  }

  private report(change: "partition" | "heal", { text }: Step): void {
    const { events } = this.cluster.world;
    events.emit({ at: events.at, host: NO_HOST, kind: "network", change, description: text });
  }

  private isMet({ line, text }: Step, mismatch: string | undefined): boolean {
    if (mismatch !== undefined) {
      this.unmet.push({ property: "expectation", detail: `line ${line}: ${text}: ${mismatch}` });
    }
    return mismatch === undefined;
  }

  private host(number: number): Host {
    return must(this.cluster.hosts[number], "a host with this number");
  }

  private submission(to: readonly number[]): Submission {
    const { now: at, plan } = this.cluster;
    const validFor = Math.floor(toSimTime(plan.params.ttl) / 2);
    return { at, to, validFor, bytes: READY_BYTES, sender: "known", isInvalid: false };
  }

  private submit({ names, count, to, every, validFor, bytes, sender, isInvalid }: StepOf<"submit">): void {
    const standard = this.submission(to);
    const first = { ...standard, validFor: validFor ?? standard.validFor, bytes, sender, isInvalid };
    for (let index = 0; index < count * names.length; index++) {
      const name = names[index % names.length] ?? "";
      const group = this.transactions.get(name) ?? [];
      this.transactions.set(name, group);
      // If `every` is 0, all transactions are submitted before the next step. Otherwise the submissions
      // continue while later steps run.
      if (every === 0) {
        group.push(this.cluster.submit(first));
      } else {
        this.cluster.scheduleSubmission({ ...first, at: first.at + index * every }, (it) => group.push(it));
      }
    }
  }

  /** Proposes as the leader of `view`. Omits the parent's certificate, which the host may not have. */
  private propose({ host, view, height, ofView, to }: StepOf<"propose">): string | undefined {
    const { key, twinIndex } = must(this.cluster.plan.hosts[host], "a host with this number");
    const context = this.contexts.get(`${key} ${twinIndex}`);
    const cut = this.observer.cutOf(height, ofView);
    if (context === undefined) return `host ${host} must be declared "byzantine" to send a scripted proposal`;
    if (cut === undefined) return "no such cut was proposed";

    const { epoch } = context.committee();
    const at = {
      epoch,
      view: View.of(view),
      height: cut.height,
      digest: cutDigest(context.chain, epoch, cut),
    };
    const signature = context.signer.sign(voteDigest(context.chain, "preprepare", at));
    const message = {
      kind: "preprepare",
      epoch,
      view: at.view,
      cut,
      parentCertificate: undefined,
      signature,
    } as const;

    const keys = to.map((number) => this.host(number).key);
    context.reportAttack(`sent a scripted proposal for height ${cut.height} of view ${view}`);
    context.later(0, [...toEach(keys, message), toSelf(context, message)]);
    return undefined;
  }

  private expect({ expectation, within }: StepOf<"expect">): string | undefined {
    const correct = this.cluster.hosts.filter((it) => it.isCorrect && it.isUp).map((it) => it.number);
    const observations = {
      observer: this.observer,
      hosts: expectation.at ?? correct,
      keysOf: (name: string) => (this.transactions.get(name) ?? []).map((it) => it.key),
      lostBlock: () => findLostBlock(this.cluster, this.observer, expectation.at ?? correct),
    };
    let version = -1;
    let mismatch = findMismatch(expectation, observations);
    const isMet = (): boolean => {
      if (this.observer.version !== version) mismatch = findMismatch(expectation, observations);
      ({ version } = this.observer);
      return mismatch === undefined;
    };
    if (within > 0) this.cluster.run(this.cluster.now + within, isMet);
    return mismatch;
  }
}

/** Runs a scenario and checks the protocol's properties. Stops at the first unmet expectation. */
export function runScenario(scenario: Scenario, options: Partial<RunOptions> = {}): readonly RunViolation[] {
  const run = new ScenarioRun(scenario, { protocol: TOUCHMARK, ...options });
  for (const step of scenario.steps) if (!run.execute(step)) break;
  return run.finish().violations;
}
