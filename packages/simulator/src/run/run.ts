import { Replica, type Rules } from "@touchmark/consensus";
import { Duration } from "@touchmark/core";
import { ADVERSARIES } from "../adversaries/registry.ts";
import { LeaderOrdered } from "../baseline/leader-ordered.ts";
import { Checker } from "../checker/checker.ts";
import { latest } from "../checker/helpers.ts";
import { defaultProgress } from "../checker/progress.ts";
import { PROPERTY_NAMES, type PropertyName, type RunSetup } from "../checker/property.ts";
import type { Ending, Plan } from "../plan/plan.ts";
import type { PlantedFault } from "../planted-faults/planted-faults.ts";
import type { CreateAdversary } from "../world/adversary.ts";
import { NO_HOST, type RunEvent, type RunListener } from "../world/events.ts";
import type { CreateReplica } from "../world/host.ts";
import { SECONDS, type SimTime, toDuration, toNanos, toSimTime } from "../world/time.ts";
import { Cluster } from "./cluster.ts";
import { RunCounter, type RunCounts } from "./counts.ts";

/** A consensus protocol to simulate, and the properties that it guarantees. */
export interface Protocol {
  readonly createReplica: CreateReplica;
  /** The rules that `createReplica` receives. The hosts and the checker use their election. */
  readonly rules?: Rules | undefined;
  readonly properties: readonly PropertyName[];
  /** Violations of these properties are ignored. Scenarios and attacks still follow `properties`. */
  readonly excludedProperties?: readonly PropertyName[];
  /** Whether it supports validator set changes. */
  readonly hasEpochs: boolean;
  /** Whether a host can catch up after its peers have deleted old blocks. True by default. */
  readonly hasSnapshots?: boolean;
  /** For each name of a `custom` message, the PBFT message that has the same role. Both match the same filters. */
  readonly messageRoles?: Readonly<Record<string, string>>;
  /** What a reader must know to interpret the protocol's figures. `sim compare` prints these sentences. */
  readonly assumptions?: readonly string[] | undefined;
}

/** Leader-ordered PBFT guarantees safety and liveness, but not a fair order. */
const BASELINE_PROPERTIES: readonly PropertyName[] = [
  "agreement",
  "no-double-sign",
  "at-most-once",
  "progress",
];

const FAULT_MODEL =
  "Safe while at most f of 3f + 1 validators are Byzantine. Progress also needs bounded message delays.";

const TOUCHMARK_ASSUMPTIONS = [
  FAULT_MODEL,
  "The validators' receive timestamps decide the order. Fairness holds only up to the difference between correct clocks.",
  "Up to 4 blocks are in flight. A proposal waits for its parent's finality, but at most 100 ms. Blocks are executed speculatively.",
  "Validators replace a leader that omits transactions. They exchange complaints first, which adds a message delay to recovery.",
];

const BASELINE_ASSUMPTIONS = [
  FAULT_MODEL,
  "The leader decides the order. Nothing detects a leader that reorders or omits transactions while it makes blocks.",
  "It has the same pipelining, batching, speculative execution, transaction gossip, timeouts and message formats as Touchmark.",
  "The leader sends a block's transaction ids in a separate message. There are no complaints, checkpoints or validator changes, and timeouts do not adapt to slow hosts.",
];

export const DEFAULT_PROTOCOL = "touchmark";

export const TOUCHMARK: Protocol = {
  createReplica: (config, rules) => new Replica(config, rules),
  properties: PROPERTY_NAMES,
  hasEpochs: true,
  assumptions: TOUCHMARK_ASSUMPTIONS,
};

export const PROTOCOLS: ReadonlyMap<string, Protocol> = new Map<string, Protocol>([
  [DEFAULT_PROTOCOL, TOUCHMARK],
  [
    "leader-ordered",
    {
      createReplica: (config) => new LeaderOrdered(config),
      properties: BASELINE_PROPERTIES,
      hasEpochs: false,
      assumptions: BASELINE_ASSUMPTIONS,
    },
  ],
]);

export interface RunOptions {
  readonly protocol: Protocol;
  readonly plantedFault?: PlantedFault | undefined;
  readonly listeners?: readonly RunListener[];
  /** Resolves the adversary names in the plan. Defaults to `ADVERSARIES`. */
  readonly adversaries?: ReadonlyMap<string, CreateAdversary>;
}

/** A violated checker property, or a failure of a correct host that the simulator observed directly. */
export interface RunViolation {
  readonly property: string;
  readonly detail: string;
  /** The error that the replica threw, if any. */
  readonly cause?: unknown;
}

export interface RunResult {
  readonly seed: number;
  readonly violations: readonly RunViolation[];
  readonly counts: RunCounts;
}

const PPM = 1_000_000;
/** An unfinished run continues this long past the liveness deadline, so that the checker sees the miss. */
const AFTER_BOUND = 5 * SECONDS;

/** S-7: peers never confirm a clock that is this wrong, so the error must not affect the chain. */
const UNCONFIRMED_JUMP_MIN = 30 * SECONDS;

/** The largest possible error of a correct host's confirmed clock up to `until`. */
function largestClockError(plan: Plan, until: SimTime): SimTime {
  const errors = plan.hosts.map(({ adversary, clock }, host) => {
    if (adversary !== undefined) return 0;
    let jumped = 0;
    for (const fault of plan.faults) {
      if (fault.kind !== "clockJump" || fault.host !== host) continue;
      if (Math.abs(fault.by) < UNCONFIRMED_JUMP_MIN) jumped += Math.abs(fault.by);
    }
    return Math.abs(clock.offset) + jumped + Math.ceil((Math.abs(clock.driftPpm) * until) / PPM);
  });
  return Math.max(0, ...errors);
}

function checkerSetupOf({ world, hosts }: Cluster, plan: Plan): RunSetup {
  const validators = world.keys.map((key) => ({
    key,
    correct: hosts.filter((it) => it.key === key).every((it) => it.isCorrect),
  }));
  const setup = {
    chain: world.chain,
    params: plan.params,
    genesis: world.genesis,
    validators,
    electionAt: (version: number) => world.electionAt(version),
    extraViews: world.extraViews,
    verifier: world.signatures,
    healedAt: toNanos(plan.healedAt),
    delayMax: toDuration(Math.max(...plan.links.minDelay.flat()) + plan.links.spread),
    clockErrorMax: toDuration(largestClockError(plan, plan.deadline)),
  };
  // E-11: the bound must hold in the epoch with the longest timeout.
  const voted = (plan.settingsChanges ?? []).flatMap((it) => it.settings.viewTimeout ?? []);
  const viewTimeout = Duration.of(latest(plan.params.viewTimeout, ...voted));
  const inclusionDelay = Duration.of(latest(plan.params.inclusionDelay, ...voted.map((it) => it / 4n)));
  const params = { ...plan.params, viewTimeout, inclusionDelay };
  return { ...setup, progress: defaultProgress({ ...setup, params }, toDuration(plan.healedAt)) };
}

/** The failures that the simulator observed directly, as violations. */
function failuresOf(cluster: Cluster): readonly RunViolation[] {
  return cluster.failures.map(({ host, property, detail, cause }) => ({
    property,
    detail: host === NO_HOST ? detail : `host ${host}: ${detail}`,
    cause,
  }));
}

/** Checks a cluster's run. `plan` is the cluster's plan with the faults and the ending that the run really had. */
export class RunCheck implements RunListener {
  readonly kinds: RunListener["kinds"];
  /** The ending of the plan, extended so that the checker sees a missed deadline. */
  readonly ending: Ending;
  private readonly cluster: Cluster;
  private readonly checker: Checker;
  private readonly excluded: readonly string[];

  constructor(cluster: Cluster, plan: Plan, { properties, excludedProperties = [] }: Protocol) {
    this.excluded = excludedProperties;
    const setup = checkerSetupOf(cluster, plan);
    // Omit `delayMax`: without lanes, validators need not see a transaction within a fixed time of each other.
    const { delayMax: _, ...laneless } = setup;
    this.cluster = cluster;
    this.checker = new Checker(properties.includes("lane-integrity") ? setup : laneless, properties);
    this.kinds = this.checker.kinds;
    const within = toSimTime(setup.progress?.within ?? Duration.of(0n));
    this.ending = { ...plan, deadline: Math.max(plan.deadline, plan.healedAt + within + AFTER_BOUND) };
  }

  observe(event: RunEvent): void {
    this.checker.observe(event);
  }

  finish(): readonly RunViolation[] {
    const violations = this.checker.finish({ at: toNanos(this.cluster.now) });
    const failures = failuresOf(this.cluster);
    // A missed target height is a symptom, so any violation that may explain it comes first.
    const isSymptom = ({ property }: RunViolation) => property === "progress";
    const all = [...failures.filter((it) => !isSymptom(it)), ...violations, ...failures.filter(isSymptom)];
    return all.filter((it) => !this.excluded.includes(it.property));
  }
}

/** Runs a plan to completion and checks the protocol's properties. */
export function runPlan(plan: Plan, options: RunOptions): RunResult {
  const { protocol, plantedFault, adversaries = ADVERSARIES } = options;
  const cluster = new Cluster({ ...protocol, plan, adversaries, plantedFault });
  const check = new RunCheck(cluster, plan, protocol);
  const counter = new RunCounter();
  for (const listener of [check, counter, ...(options.listeners ?? [])]) cluster.listen(listener);
  cluster.runToEnd(check.ending);
  const counts = counter.counts(cluster.now, cluster.world.scheduler.count);
  return { seed: plan.seed, violations: check.finish(), counts };
}
