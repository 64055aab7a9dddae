import {
  type Cut,
  cutDigest,
  type Effect,
  type Input,
  type ValidatorKey,
  voteDigest,
} from "@touchmark/consensus";
import { assert, must, View } from "@touchmark/core";
import { Checker } from "../checker/checker.ts";
import { type Plan, quietPlan } from "../plan/plan.ts";
import type { PlantedFault } from "../planted-faults/planted-faults.ts";
import { Cluster } from "../run/cluster.ts";
import { checkerSetupOf, DEFAULT_PROTOCOL, failuresOf, PROTOCOLS, type RunViolation } from "../run/run.ts";
import {
  type Adversary,
  type AdversaryContext,
  type CreateAdversary,
  toEach,
  toSelf,
} from "../world/adversary.ts";
import type { RunListener } from "../world/events.ts";
import type { HostTraits } from "../world/host.ts";
import { type SimTime, toDuration, toNanos, toSimTime } from "../world/time.ts";
import type { SimTransaction } from "../world/transactions.ts";
import { findMismatch, ScenarioObserver } from "./expectations.ts";
import { paramsOf } from "./parse.ts";
import type { Scenario, Step } from "./scenario.ts";
import { ScriptedGate } from "./traffic-rules.ts";

/** The adversary name under which a scripted host is registered with the cluster. */
function scriptedAdversaryName(host: number): string {
  return `scenario ${host}`;
}

/** Builds a scenario's plan: identical hosts and links, with no jitter. */
function planOfScenario(scenario: Scenario): Plan {
  const { seed, validators, joiners, twins, links, execution, disk, setChanges } = scenario;
  const quiet = quietPlan({ seed, validators, params: paramsOf(scenario), transactions: 0 });
  const keys = [...Array.from({ length: validators + joiners }, (_, key) => key), ...twins];
  const hosts = keys.map((key, host): HostTraits => {
    const isByzantine = scenario.byzantine.has(host) || twins.includes(key);
    return {
      key,
      twinIndex: host < validators + joiners ? 0 : 1,
      adversary: isByzantine ? scriptedAdversaryName(host) : undefined,
      clock: { offset: 0, driftPpm: 0 },
      disk: { min: disk, spread: 0 },
      execution: { min: execution, spread: 0, perTransaction: 0 },
      bodyTiming: { checkMin: 1, checkSpread: 0 },
    };
  });
  const minDelay = hosts.map(() => hosts.map(() => links));
  return {
    ...quiet,
    joiners,
    hosts,
    links: { minDelay, spread: 0, loss: 0, duplication: 0, reorders: false },
    setChanges,
  };
}

/** A Byzantine host that follows the protocol, and also sends the proposals that the scenario scripts. */
class ScriptedAdversary implements Adversary {
  private readonly world: AdversaryContext;

  constructor(world: AdversaryContext) {
    this.world = world;
  }

  intercept(_input: Input, effects: readonly Effect[]): readonly Effect[] {
    return effects;
  }

  /** Proposes as the leader of `view`. Omits the parent's certificate, which the host may not have. */
  propose(view: View, cut: Cut, to: readonly ValidatorKey[]): void {
    const { world } = this;
    const { epoch } = world.committee();
    const at = { epoch, view, height: cut.height, digest: cutDigest(world.chain, epoch, cut) };
    const signature = world.signer.sign(voteDigest(world.chain, "preprepare", at));
    const message = {
      kind: "preprepare" as const,
      epoch,
      view,
      cut,
      parentCertificate: undefined,
      signature,
    };
    world.reportAttack(`sent a scripted proposal for height ${cut.height} of view ${view}`);
    world.later(0, [...toEach(to, message), toSelf(world, message)]);
  }
}

export interface ScenarioOptions {
  readonly plantedFault?: PlantedFault | undefined;
  readonly listeners?: readonly RunListener[];
}

const BYTES = 200;

type StepOf<Kind extends Step["kind"]> = Extract<Step, { readonly kind: Kind }>;

class ScenarioRun {
  readonly cluster: Cluster;
  readonly observer = new ScenarioObserver();
  private readonly gate: ScriptedGate;
  private readonly scriptedAdversaries = new Map<number, ScriptedAdversary>();
  private readonly transactions = new Map<string, SimTransaction[]>();

  constructor(scenario: Scenario, { plantedFault }: ScenarioOptions) {
    const plan = planOfScenario(scenario);
    const { createReplica } = must(PROTOCOLS.get(DEFAULT_PROTOCOL), "the default protocol");
    const adversaries = new Map(
      plan.hosts.map((_, host) => [scriptedAdversaryName(host), this.adversaryFactory(host)] as const),
    );
    const setup = { plan, createReplica, adversaries };
    this.cluster = new Cluster(plantedFault === undefined ? setup : { ...setup, plantedFault });
    const { scheduler, network } = this.cluster.world;
    this.gate = new ScriptedGate(scheduler, network);
    this.cluster.listen(this.observer);
  }

  private adversaryFactory(host: number): CreateAdversary {
    return (world) => {
      const adversary = new ScriptedAdversary(world);
      this.scriptedAdversaries.set(host, adversary);
      return adversary;
    };
  }

  /** Executes a step. Returns the mismatch if the step is an unmet expectation. */
  execute(step: Step): string | undefined {
    switch (step.kind) {
      case "run":
        this.run(step.length);
        break;
      case "submit":
        this.submit(step);
        break;
      case "ready":
        this.cluster.submit(this.submissionTo(step.to, undefined, "joiner"), step.host);
        break;
      case "traffic":
        this.gate.add(step.rule);
        break;
      case "release":
        this.gate.release(step.filter);
        break;
      case "heal":
        this.gate.heal();
        break;
      case "crash":
      case "restart":
        this.cluster.apply({ kind: step.kind, hosts: step.hosts, at: this.cluster.now });
        break;
      case "execution":
        for (const number of step.hosts) this.host(number).executor.slow(step.factor);
        break;
      case "clock":
        this.host(step.host).jumpClock(step.by);
        break;
      case "propose":
        this.propose(step);
        break;
      case "expect":
        return this.expect(step);
    }
    return undefined;
  }

  private run(length: SimTime, done?: () => boolean): void {
    this.cluster.run(this.cluster.now + length, done);
  }

  private host(number: number): Cluster["hosts"][number] {
    return must(this.cluster.hosts[number], "a host with this number");
  }

  private submissionTo(
    to: readonly number[],
    validFor: SimTime | undefined,
    sender: "known" | "joiner",
  ): Parameters<Cluster["submit"]>[0] {
    const { params } = this.cluster.plan;
    const longest = Math.floor(toSimTime(params.ttl) / 2);
    return {
      at: this.cluster.now,
      to,
      validFor: validFor ?? longest,
      bytes: BYTES,
      sender,
      isInvalid: false,
    };
  }

  private submit({ names, count, to, every, validFor }: StepOf<"submit">): void {
    const { scheduler } = this.cluster.world;
    let index = 0;
    for (let i = 0; i < count; i++) {
      for (const name of names) {
        const group = this.transactions.get(name) ?? [];
        this.transactions.set(name, group);
        const submit = () => group.push(this.cluster.submit(this.submissionTo(to, validFor, "known")));
        // If `every` is 0, all transactions are submitted before the next step. Otherwise the submissions
        // continue while later steps run.
        if (every === 0) submit();
        else scheduler.after(index * every, submit);
        index += 1;
      }
    }
  }

  private propose({ host, view, height, ofView, to }: StepOf<"propose">): void {
    const adversary = this.scriptedAdversaries.get(host);
    const cut = this.observer.cutOf(height, ofView);
    assert(adversary !== undefined, `host ${host} must be declared "byzantine" to send a scripted proposal`);
    assert(cut !== undefined, `no cut was proposed at height ${height} of view ${ofView}`);
    const keys = to.map((number) => this.host(number).key);
    adversary.propose(View.of(view), cut, keys);
  }

  private expect({ expectation, within }: StepOf<"expect">): string | undefined {
    const correct = this.cluster.hosts.filter((it) => it.isCorrect && it.isUp).map((it) => it.number);
    const observations = {
      observer: this.observer,
      hosts: expectation.at ?? correct,
      keysOf: (name: string) => (this.transactions.get(name) ?? []).map((it) => it.key),
    };
    let version = -1;
    let mismatch = findMismatch(expectation, observations);
    const isMet = (): boolean => {
      if (this.observer.version !== version) mismatch = findMismatch(expectation, observations);
      ({ version } = this.observer);
      return mismatch === undefined;
    };
    if (within > 0) this.run(within, isMet);
    return mismatch;
  }
}

/** Runs a scenario with the checker attached. Stops at the first unmet expectation. */
export function runScenario(scenario: Scenario, options: ScenarioOptions = {}): readonly RunViolation[] {
  const run = new ScenarioRun(scenario, options);
  const { cluster } = run;
  const { progress: _, ...setup } = checkerSetupOf(cluster);
  const jumps = scenario.steps.map((it) => (it.kind === "clock" ? Math.abs(it.by) : 0));
  const clockErrorMax = toDuration(jumps.reduce((a, b) => a + b, 0));
  // The scenario states its own deadlines, so the checker's liveness property is disabled.
  const checker = new Checker({ ...setup, healedAt: undefined, clockErrorMax });
  for (const listener of [checker, ...(options.listeners ?? [])]) cluster.listen(listener);
  const violations: RunViolation[] = [];
  // Start the hosts before the first step.
  cluster.run(0);
  for (const step of scenario.steps) {
    const mismatch = run.execute(step);
    if (mismatch === undefined) continue;
    violations.push({ property: "expectation", detail: `line ${step.line}: ${step.text}: ${mismatch}` });
    break;
  }
  return [...violations, ...failuresOf(cluster), ...checker.finish({ at: toNanos(cluster.now) })];
}
