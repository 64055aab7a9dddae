import { must } from "@touchmark/core";
import { TWINS } from "../../src/adversaries/registry.ts";
import { type Fault, type Plan, quietPlan, type Submission } from "../../src/plan/plan.ts";
import { PLANTED_FAULTS } from "../../src/planted-faults/planted-faults.ts";
import { PROTOCOLS, type RunOptions, type RunResult, runPlan } from "../../src/run/run.ts";
import { type RandomRun, Search } from "../../src/search/search.ts";
import { SECONDS, type SimTime } from "../../src/world/time.ts";

export const touchmark = must(PROTOCOLS.get("touchmark"), "the default protocol");

export function range(count: number, from = 0): readonly number[] {
  return Array.from({ length: count }, (_, at) => from + at);
}

export interface Load {
  readonly from: SimTime;
  readonly until: SimTime;
  readonly every: SimTime;
  /** The hosts that receive submissions, in rotation. */
  readonly to: readonly number[];
  readonly validFor: SimTime;
}

const BYTES = 200;

/** A steady stream of transactions. */
export function load({ from, until, every, to, validFor }: Load): readonly Submission[] {
  const count = Math.max(0, Math.ceil((until - from) / every));
  return range(count).map((index) => ({
    at: from + index * every,
    to: [must(to[index % to.length], "a host to submit to")],
    validFor,
    bytes: BYTES,
    sender: "known",
    isInvalid: false,
  }));
}

export function byTime<Item extends { readonly at: SimTime }>(items: readonly Item[]): readonly Item[] {
  return [...items].sort((a, b) => a.at - b.at);
}

/** Disconnects two groups in both directions for an interval. */
export function partition(
  left: readonly number[],
  right: readonly number[],
  from: SimTime,
  until: SimTime,
): readonly Fault[] {
  return [
    { kind: "disconnect", from: left, to: right, at: from },
    { kind: "disconnect", from: right, to: left, at: from },
    { kind: "reconnect", from: left, to: right, at: until },
    { kind: "reconnect", from: right, to: left, at: until },
  ];
}

export interface ByzantinePlanOptions {
  readonly seed: number;
  readonly validators: number;
  readonly transactions?: number;
  /** The adversary of each Byzantine host. */
  readonly adversaries: ReadonlyMap<number, string>;
}

/** A quiet plan with adversaries. Adds the second host for twins. */
export function byzantinePlan(options: ByzantinePlanOptions): Plan {
  const { seed, validators, adversaries } = options;
  const transactions = options.transactions === undefined ? {} : { transactions: options.transactions };
  const quiet = quietPlan({ seed, validators, ...transactions });
  const hosts = quiet.hosts.map((it, number) => ({ ...it, adversary: adversaries.get(number) }));
  const twins = hosts.filter((it) => it.adversary === TWINS).map((it) => ({ ...it, twinIndex: 1 }));
  const { links } = quietPlan({ seed, validators: validators + twins.length });
  return { ...quiet, hosts: [...hosts, ...twins], links };
}

/** Runs the plan with the Touchmark protocol and the checker. */
export function runChecked(plan: Plan, options: Omit<RunOptions, "protocol"> = {}): RunResult {
  return runPlan(plan, { protocol: touchmark, ...options });
}

const SEARCH_RUNS_MAX = 5_000;

/** Searches until a run with this planted fault fails. With `property`, the run must violate that property. */
export function firstFailure(name: string, property?: string): RandomRun {
  const search = new Search({ protocol: touchmark, plantedFault: must(PLANTED_FAULTS.get(name), name) });
  for (let seed = 1; seed <= SEARCH_RUNS_MAX; seed++) {
    const run = search.next(seed);
    if (run.violations.some((it) => property === undefined || it.property === property)) return run;
  }
  throw new Error(`${SEARCH_RUNS_MAX} runs did not expose ${name}`);
}

export function inSeconds(time: SimTime): number {
  return time / SECONDS;
}
