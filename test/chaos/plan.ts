/** Generates the network and the faults of a seed. The plan is a pure function of the seed and the fault count. */
import { must, Prng } from "@touchmark/core";
import type { ChainName } from "./history.ts";

/** Faults that end after a planned duration. */
const TIMED_KINDS = [
  "kill",
  "power-cut",
  "checkpoint-cut",
  "pause",
  "partition",
  "loss",
  "delay",
  "clock",
  "full-disk",
] as const;
/** Operator procedures, which take as long as the network needs. */
const PROCEDURE_KINDS = ["lost-disk", "rotate-key", "add-validator", "remove-validator", "upgrade"] as const;
export const FAULT_KINDS = [...TIMED_KINDS, ...PROCEDURE_KINDS, "outage", "split"] as const;

type TimedKind = (typeof TIMED_KINDS)[number];
type ProcedureKind = (typeof PROCEDURE_KINDS)[number];

/** What a node prints when it starts each activity that a power cut can interrupt. */
export const CUT_ANNOUNCEMENTS = {
  write: "",
  checkpoint: "starting a checkpoint",
  migration: "starting the migration",
};

export interface PowerCut {
  readonly during: keyof typeof CUT_ANNOUNCEMENTS;
  /** The number of the sync that never completes, counted from the start of the activity. */
  readonly sync: number;
  /** The probability that an unsynced sector reaches the disk. */
  readonly survival: number;
}

type TimedFault = { readonly nodes: readonly string[]; readonly durationMs: number } & (
  | { readonly kind: "kill" | "pause" }
  | { readonly kind: "power-cut" | "checkpoint-cut"; readonly cut: PowerCut }
  /** Packets from `senders` to `receivers` are dropped. One of the two lists is `nodes`. */
  | { readonly kind: "partition"; readonly senders: readonly string[]; readonly receivers: readonly string[] }
  | { readonly kind: "loss"; readonly percent: number }
  | { readonly kind: "delay"; readonly delayMs: number }
  | { readonly kind: "clock"; readonly shiftMs: number }
  | { readonly kind: "full-disk"; readonly freeKiB: number }
);

type Procedure =
  | {
      readonly kind: "lost-disk";
      readonly node: string;
      readonly newKey: string;
      readonly hasBackup: boolean;
    }
  | { readonly kind: "rotate-key"; readonly node: string; readonly successor: string }
  | { readonly kind: "add-validator" | "remove-validator"; readonly node: string }
  | { readonly kind: "upgrade"; readonly cutNode: string; readonly cut: PowerCut };

/** `afterMs` counts from the start of the fault's round. */
export type Fault = (TimedFault | Procedure) & { readonly chain: ChainName; readonly afterMs: number };

/** Faults that overlap. The next round starts once every running node has caught up. */
export interface Round {
  readonly faults: readonly Fault[];
  /** The validators at the start of the round. */
  readonly sets: Readonly<Record<ChainName, readonly string[]>>;
  /** Main-chain validators that are down for the whole round. The others are a quorum. */
  readonly down: readonly string[];
}

export interface Plan {
  readonly version: 1;
  readonly seed: number;
  readonly validators: readonly string[];
  /** The first follower connects to the validators, and any other only to followers. */
  readonly followers: readonly string[];
  readonly channelValidators: readonly string[];
  /** Main-chain hosts that a procedure starts. */
  readonly spares: readonly string[];
  /** The validators that compute another state root before the first round. Empty in most plans. */
  readonly splitting: readonly string[];
  readonly rounds: readonly Round[];
}

export const DEFAULT_FAULTS = 5;
/** Each procedure may need another host, and the hosts share one /24 subnet. */
export const FAULTS_MAX = 500;
const [VALIDATORS_MIN, VALIDATORS_MAX] = [4, 7];
const FAULTS_PER_PROCEDURE = 5;
const DURATION_MS = { min: 3_000, max: 8_000 };
/** N-620: around and beyond the time after which nodes drop a silent peer. */
const LONG_DURATION_MS = { min: 13_000, max: 30_000 };
const LONG_KINDS: readonly TimedKind[] = ["partition", "pause"];
const LONG_CHANCE = 0.4;
const OFFSET_MS_MAX = 2_500;
const CLOCK_SHIFTS_MS = [5_000, 60_000, 3_600_000, 3_650 * 86_400_000].flatMap((it) => [it, -it]);
/** A disk is either completely full, or only below the threshold at which the node pauses. */
const FREE_KIB = [0, 12_288];
const NETWORK_KINDS: readonly TimedKind[] = ["partition", "loss", "delay"];
const CRASH_KINDS: readonly TimedKind[] = ["kill", "power-cut", "checkpoint-cut"];
/** When these faults end, their nodes start again, or reopen their services within the process. */
const RESTART_KINDS: readonly Fault["kind"][] = [...CRASH_KINDS, "clock", "full-disk"];
/** About as many syncs as a checkpoint takes, from its first flush to the truncation of the WAL. */
const CUT_SYNC_MAX = 12;
const SURVIVALS = [0, 0.5, 0.9];
const SEEDS_PER_SPLIT = 4;
const OUTAGE_CHANCE = 0.75;
const BACKUP_CHANCE = 0.5;

export function toleratedFaults(validators: number): number {
  return Math.floor((validators - 1) / 3);
}

export function quorumSize(validators: number): number {
  return Math.ceil((validators + toleratedFaults(validators) + 1) / 2);
}

function names(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${prefix}${i + 1}`);
}

/** The nodes whose process, disk or links a fault affects. An upgrade restarts every node in turn. */
export function targetsOf(fault: Fault): readonly string[] {
  if (fault.kind === "upgrade") return [];
  return "nodes" in fault ? fault.nodes : [fault.node];
}

/** How many more validators could fail during these faults. A change of the set may take effect at any time. */
function margin({ sets, down, faults }: Round, chain: ChainName, active: readonly Fault[]): number {
  const set = sets[chain];
  const has = (list: readonly Fault[], kind: Fault["kind"]) =>
    list.some((it) => it.chain === chain && it.kind === kind);
  const change = Number(has(faults, "add-validator")) - Number(has(faults, "remove-validator"));
  // Four of six validators are a quorum of votes, but ordering needs the lanes of all but f.
  const spare = toleratedFaults(Math.min(set.length, set.length + change));
  const harmful = active.filter((it) => !["delay", "rotate-key", "remove-validator"].includes(it.kind));
  const unhealthy = [...down, ...harmful.flatMap(targetsOf)].filter((it) => set.includes(it));
  return spare - unhealthy.length - (has(active, "upgrade") ? toleratedFaults(set.length) : 0);
}

/** Whether the chain must make progress while these faults of the round are active. */
export function mustMakeProgress(round: Round, chain: ChainName, active = round.faults): boolean {
  return margin(round, chain, active) >= 0;
}

/** Whether the chain has no quorum during the `active` faults until a node of the `ended` ones has restarted. */
export function faultNeedsRestart(
  round: Round,
  chain: ChainName,
  { active, ended }: Readonly<Record<"active" | "ended", readonly Fault[]>>,
): boolean {
  const restarting = ended.filter((it) => it.chain === chain && RESTART_KINDS.includes(it.kind));
  return restarting.length > 0 && !mustMakeProgress(round, chain, [...active, ...restarting]);
}

/** Whether the round's outage leaves no quorum until one of the `returning` validators has restarted. */
export function outageNeedsRestart({ sets, down }: Round, returning: readonly string[]): boolean {
  return down.length + returning.length > toleratedFaults(sets.main.length);
}

class Planner {
  private readonly random: Prng;
  private readonly seed: number;
  private readonly followers: readonly string[];
  private readonly channel: readonly string[];
  private readonly spares: string[] = [];
  private validators: readonly string[];
  private readonly deck: TimedKind[] = [];
  private down: readonly string[] = [];
  private procedures = 0;
  private isUpgraded = false;

  constructor(seed: number) {
    const random = new Prng(seed);
    const first = PROCEDURE_KINDS[seed % PROCEDURE_KINDS.length];
    const min = VALIDATORS_MIN + Number(first === "remove-validator");
    const max = VALIDATORS_MAX - Number(first === "add-validator");
    this.random = random;
    this.seed = seed;
    this.validators = names("v", random.between(min, max));
    // The larger main chains get fewer other nodes, so that every seed fits on two cores.
    this.followers = names("f", this.validators.length < VALIDATORS_MAX ? random.between(1, 2) : 1);
    this.channel = names("c", this.validators.length <= 5 && random.chance(0.4) ? 4 : 2);
  }

  plan(faults: number): Plan {
    const { seed, validators, followers, channel: channelValidators, spares, random } = this;
    const rounds: Round[] = [];
    for (let left = faults; left > 0; left -= FAULTS_PER_PROCEDURE) {
      const timed = Math.min(left, FAULTS_PER_PROCEDURE) - 1;
      const beside = Math.min(timed, random.between(0, 1));
      const sizes: number[] = [];
      for (let rest = timed - beside; rest > 0; rest -= 2) sizes.push(Math.min(rest, 2));
      const position = random.between(0, sizes.length);
      for (const size of sizes.slice(0, position)) rounds.push(this.round(size, false));
      rounds.push(this.round(beside, true));
      for (const size of sizes.slice(position)) rounds.push(this.round(size, false));
    }
    // The network must also survive an outage after the last procedure.
    if (rounds.at(-1)?.faults.some((it) => !("durationMs" in it))) {
      const last = this.round(0, false);
      if (last.down.length > 0) rounds.push(last);
    }

    // Neither half is a quorum.
    const hasSplit = faults > 0 && seed % SEEDS_PER_SPLIT === 0;
    const splitting = hasSplit
      ? random
          .shuffle(validators)
          .slice(0, validators.length >> 1)
          .toSorted()
      : [];
    return { version: 1, seed, validators, followers, channelValidators, spares, splitting, rounds };
  }

  private round(timed: number, hasProcedure: boolean): Round {
    const sets = { main: this.validators, channel: this.channel };
    const faults: Fault[] = hasProcedure ? [{ ...this.procedure(), chain: "main", afterMs: 0 }] : [];
    // An outage leaves no margin, so the chain stops if any other validator fails to take part.
    const hasOutage = this.random.chance(OUTAGE_CHANCE) && faults[0]?.kind !== "upgrade";
    const count = hasOutage ? margin({ sets, faults, down: [] }, "main", faults) : 0;
    const excluded = [...this.down, ...faults.flatMap(targetsOf)];
    this.down = this.random
      .shuffle(sets.main.filter((it) => !excluded.includes(it)))
      .slice(0, count)
      .toSorted();
    for (let i = 0; i < timed; i++) faults.push(this.timedFault(sets.main, faults));
    return { faults, sets, down: this.down };
  }

  private cut(during: PowerCut["during"]): PowerCut {
    return { during, sync: this.random.between(1, CUT_SYNC_MAX), survival: this.random.pick(SURVIVALS) };
  }

  /** Consecutive seeds start with consecutive kinds, so any five seeds cover all of them. */
  private procedure(): Procedure {
    const { validators, random } = this;
    const isPossible: Record<ProcedureKind, boolean> = {
      "lost-disk": true,
      "rotate-key": true,
      "add-validator": validators.length < VALIDATORS_MAX,
      "remove-validator": validators.length > VALIDATORS_MIN,
      upgrade: !this.isUpgraded,
    };
    const kind = must(PROCEDURE_KINDS[(this.seed + this.procedures++) % PROCEDURE_KINDS.length], "a kind");
    if (!isPossible[kind]) return this.procedure();
    const node = random.pick(validators);
    const others = validators.filter((it) => it !== node);
    switch (kind) {
      case "lost-disk":
        return { kind, node, newKey: `${node}-${this.procedures}`, hasBackup: random.chance(BACKUP_CHANCE) };
      case "rotate-key": {
        const successor = this.spare();
        this.validators = [...others, successor];
        return { kind, node, successor };
      }
      case "add-validator": {
        const joiner = this.spare();
        this.validators = [...validators, joiner];
        return { kind, node: joiner };
      }
      case "remove-validator":
        this.validators = others;
        return { kind, node };
      case "upgrade":
        this.isUpgraded = true;
        return { kind, cutNode: node, cut: this.cut("migration") };
    }
  }

  private spare(): string {
    const name = `s${this.spares.length + 1}`;
    this.spares.push(name);
    return name;
  }

  /** Draws without replacement, so that a run repeats a kind only after it has had the others. */
  private draw(isAllowed: (kind: TimedKind) => boolean): TimedKind {
    if (!this.deck.some(isAllowed)) this.deck.push(...this.random.shuffle(TIMED_KINDS));
    return must(this.deck.splice(this.deck.findIndex(isAllowed), 1)[0], "a kind");
  }

  private timedFault(mainValidators: readonly string[], others: readonly Fault[]): Fault {
    const { random } = this;
    const has = (name: Fault["kind"]) => others.some((it) => it.kind === name);
    // An upgrade owns every process. Only f clocks may be wrong at once, and f is at least 1.
    const kind = this.draw((it) => (has("upgrade") ? NETWORK_KINDS.includes(it) : !has(it)));
    const taken = [...this.down, ...others.flatMap(targetsOf)];
    const free = (hosts: readonly string[]) => random.shuffle(hosts.filter((it) => !taken.includes(it)));
    const isMainOnly = kind === "clock" || kind === "checkpoint-cut";
    const isChannel = !isMainOnly && free(this.channel).length > 0 && random.chance(0.15);
    const chain: ChainName = isChannel ? "channel" : "main";
    const all = isChannel ? this.channel : [...mainValidators, ...this.followers];
    const validators = free(isChannel ? this.channel : mainValidators);
    const followers = isChannel ? [] : free(this.followers);
    const tolerated = toleratedFaults(isChannel ? this.channel.length : mainValidators.length);
    const isEveryValidator = CRASH_KINDS.includes(kind) && others.length === 0 && random.chance(0.4);
    const count = kind === "clock" ? 1 : random.between(1, tolerated + 1);
    // When every validator is down, the followers are left for the round's other fault.
    const hasFollower = validators.length === 0 || (random.chance(0.25) && !isEveryValidator);
    const nodes = [
      ...(isEveryValidator ? validators : validators.slice(0, count)),
      ...(hasFollower ? followers.slice(0, 1) : []),
    ].toSorted();
    const afterMs = others.length === 0 ? 0 : random.between(0, OFFSET_MS_MAX);
    const { min, max } =
      LONG_KINDS.includes(kind) && random.chance(LONG_CHANCE) ? LONG_DURATION_MS : DURATION_MS;
    const base = { chain, afterMs, nodes, durationMs: random.between(min, max) };
    switch (kind) {
      case "kill":
      case "pause":
        return { kind, ...base };
      case "power-cut":
        return { kind, ...base, cut: this.cut("write") };
      case "checkpoint-cut":
        return { kind, ...base, cut: this.cut("checkpoint") };
      case "partition": {
        const rest = all.filter((it) => !nodes.includes(it));
        const peers = random.chance(0.3) ? rest.slice(0, Math.ceil(rest.length / 2)) : rest;
        const [senders, receivers] = random.chance(0.5) ? [nodes, peers] : [peers, nodes];
        return { kind, ...base, senders, receivers };
      }
      case "loss":
        return { kind, ...base, percent: random.between(10, 35) };
      case "delay":
        return { kind, ...base, delayMs: random.between(100, 500) };
      case "clock":
        return { kind, ...base, shiftMs: random.pick(CLOCK_SHIFTS_MS) };
      case "full-disk":
        return { kind, ...base, freeKiB: random.pick(FREE_KIB) };
    }
  }
}

export function planOf(seed: number, faults = DEFAULT_FAULTS): Plan {
  return new Planner(seed).plan(faults);
}

/** The entry point of the nodes, if the plan cannot use the ordinary program. */
export function specialNodeOf({ rounds }: Plan): string | undefined {
  const needsCheckpoints = rounds.some(({ faults }) => faults.some((it) => it.kind === "checkpoint-cut"));
  return needsCheckpoints ? "test/chaos/checkpoint-node.ts" : undefined;
}

function cutText(nodes: string, { during, survival }: PowerCut): string {
  return `cut the power of ${nodes} during a ${during} (${100 * survival}% of unsynced sectors survive)`;
}

function actionOf(fault: Fault): string {
  const nodes = targetsOf(fault).join(", ");
  switch (fault.kind) {
    case "kill":
    case "pause":
      return `${fault.kind} ${nodes}`;
    case "power-cut":
    case "checkpoint-cut":
      return cutText(nodes, fault.cut);
    case "partition":
      return `drop packets from ${fault.senders.join(", ")} to ${fault.receivers.join(", ")}`;
    case "loss":
      return `drop ${fault.percent}% of the packets to ${nodes}`;
    case "delay":
      return `delay packets to ${nodes} by about ${fault.delayMs} ms`;
    case "clock":
      return `run ${nodes} with a clock ${Math.abs(fault.shiftMs) / 1_000} s ${fault.shiftMs > 0 ? "ahead" : "behind"}`;
    case "full-disk":
      return `leave ${fault.freeKiB} KiB free on the disk of ${nodes}`;
    case "lost-disk":
      return `erase the disk of ${nodes}, and ${fault.hasBackup ? "restore its backup" : "rejoin"} with a new key`;
    case "rotate-key":
      return `move ${nodes} to a new key on ${fault.successor}`;
    case "add-validator":
      return `add ${nodes} to the validator set`;
    case "remove-validator":
      return `remove ${nodes} from the validator set`;
    case "upgrade":
      return `upgrade every main-chain node, ${cutText(fault.cutNode, fault.cut)}, and activate the next ledger version`;
  }
}

export function describeFault(fault: Fault): string {
  return "durationMs" in fault
    ? `${actionOf(fault)} for ${(fault.durationMs / 1_000).toFixed(1)} s`
    : actionOf(fault);
}

export function describeSplit({ splitting }: Plan): string {
  return `make ${splitting.join(", ")} compute another state root, and roll every validator back`;
}
