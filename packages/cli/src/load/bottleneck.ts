/** Decides what limited a run. "What limited the run" in docs/guide/load-testing.md lists the rules. */
import { PROBLEMS } from "@touchmark/api";
import { refusalTitle } from "@touchmark/client";
import { STEP_TIMEOUT } from "./load-run.ts";
import { type Measurements, NOT_SENT, type Period, TIMEOUTS } from "./measurements.ts";
import type { History, Resources, Usage, Window } from "./resources.ts";
import { rateAt } from "./schedule.ts";

export interface Bottleneck {
  readonly kind:
    | "none"
    | "unknown"
    | "generator"
    | "concurrency"
    | "host"
    | "node"
    | "quota"
    | "refusals"
    | "outage";
  /** One sentence, with its evidence. */
  readonly summary: string;
  readonly advice: string;
}

const MS_PER_SECOND = 1_000;
/** A thread or a host is saturated from the first percentage, and has clear spare time below the second. */
const SATURATED_PERCENT = 85;
const SPARE_PERCENT = 60;
const THROTTLED_PERCENT = 25;
/** Failures count from the first share. Below the second, they may be a symptom of a saturated resource. */
const FAILED_SHARE = 0.01;
const MAINLY_FAILED_SHARE = 0.1;
const COMPLETED_SHARE = 0.95;
/** A period is behind if a tenth of its requests waited this long in the generator. */
const QUEUED_MS = 100;
/** A longer latency of the fastest requests means a backlog, so missing responses count as late. */
const BASE_LATENCY_MAX_MS = 2_000;

const RAISE_LIMITS =
  "Use more keys, or raise the limit with `touchmark governance proposal create set-limits`.";
const CLIENT_TIME_ADVICE = "Raise api.client-time-percent, or use more keys and hosts.";
export const METRICS_ADVICE =
  "Name each node's metrics URL with --metrics. A node serves them only on loopback, unless its metrics.host is set.";

/** The name of the limit behind each result, and the way to raise it. */
const QUOTAS: ReadonlyMap<string, readonly [name: string, advice: string]> = new Map([
  ["BUDGET_EXCEEDED", ["A participant's storage budget", RAISE_LIMITS]],
  ["DAILY_BUDGET", ["A participant's storage budget", RAISE_LIMITS]],
  ["STATE_QUOTA", ["A participant's state quota", RAISE_LIMITS]],
  ["STORAGE_QUOTA", ["A participant's file quota", RAISE_LIMITS]],
  ["QUOTA", ["A participant's quota of operations", RAISE_LIMITS]],
  ["TOO_MANY_OPEN", ["A participant's quota of open records", RAISE_LIMITS]],
  ["BLOCK_FULL", ["A company's share of each block", "Use more keys, or a lower --concurrency."]],
  [
    "RATE_LIMITED",
    [
      "A node's cap on the request rate",
      "Raise api.transactions-per-second or api.client-time-percent, or use more hosts.",
    ],
  ],
  ["TOO_MANY_REQUESTS", ["A node's cap on requests from one address", "Use more nodes or hosts."]],
]);
const OUTAGES: ReadonlySet<string> = new Set([
  "NODE_UNREACHABLE",
  "NODE_HALTED",
  "RESUMING",
  "INTERNAL",
  "DATA_DAMAGED",
  "RESPONSE_MALFORMED",
]);
/** These results show that the network is slow, but not why. */
const SYMPTOMS: ReadonlySet<string> = new Set([
  ...TIMEOUTS,
  "NODE_BUSY",
  "NODE_UNRESPONSIVE",
  "EXPIRED",
  "OUTSIDE_WINDOW",
  "INDEX_BEHIND",
]);

export function quotaAdviceOf(code: string): string | undefined {
  return QUOTAS.get(code)?.[1];
}

export function meaningOf(code: string): string | undefined {
  return TIMEOUTS.has(code) ? "The request timed out" : (PROBLEMS.get(code)?.title ?? refusalTitle(code));
}

function maxBy<T>(items: readonly T[], of: (item: T) => number): T | undefined {
  return items.toSorted((a, b) => of(b) - of(a))[0];
}

/** Whether the requests of a period were sent late, or ended more slowly than they became due. */
function isBehind(run: Measurements, period: Period): boolean {
  if (period.target === undefined || period.queueTimes.quantile(0.9) > QUEUED_MS) return true;
  const to = Math.min(period.to, run.ms);
  const lagMs = Math.min(BASE_LATENCY_MAX_MS, period.latencies.quantile(0.25));
  const rate = rateAt(run.stages, (period.from + to - lagMs) / 2) ?? 0;
  // The requests that are due in the last `lagMs` end in the next period, even on an idle network.
  const expected = (rate * Math.max(0, to - period.from - lagMs)) / MS_PER_SECOND;
  // Responses arrive in blocks, which matters for small counts.
  return period.succeeded + period.rejected < COMPLETED_SHARE * expected - Math.sqrt(expected);
}

/** The consecutive periods that were behind, around the one with the highest target. */
function slowPeriods(run: Measurements): readonly Period[] {
  const groups: Period[][] = [[]];
  for (const period of run.stagePeriods) {
    if (isBehind(run, period)) groups.at(-1)?.push(period);
    else groups.push([]);
  }
  return maxBy(groups, (group) => Math.max(-1, ...group.map((it) => it.target ?? 0))) ?? [];
}

function usagesOf(histories: readonly History[], window: Window): readonly Usage[] {
  return histories.flatMap((it) => it.usage(window) ?? []);
}

function evidenceOf(resources: Resources, window: Window) {
  const nodes = usagesOf(resources.nodes, window);
  const generators = usagesOf(resources.generators, window);
  const stages = nodes.flatMap((it) => Object.entries(it.stageMs ?? {}));
  const slowest = maxBy(stages, ([, ms]) => ms);
  const seconds = (ms: number) => Math.round(ms / MS_PER_SECOND);
  return {
    nodes,
    generators,
    localNodes: usagesOf(resources.localNodes, window),
    node: maxBy(nodes, (it) => it.busyPercent),
    generator: maxBy(generators, (it) => it.busyPercent),
    host: resources.host.usage(window),
    isComplete:
      nodes.length > 0 &&
      nodes.filter((it) => it.busiestThread !== undefined).length === resources.nodes.length,
    when: `from ${seconds(window.from)} s to ${seconds(window.to)} s`,
    stage: slowest === undefined ? "" : `, and the slowest stage was "${slowest[0]}" with ${slowest[1]} ms`,
  };
}
type Evidence = ReturnType<typeof evidenceOf>;

function usesAllCores({ cpuPercent, cores }: Usage): boolean {
  return cores !== undefined && cores > 0 && cpuPercent >= SATURATED_PERCENT * cores;
}

function busyThread({ node, generator, host, localNodes, when, stage }: Evidence): Bottleneck | undefined {
  // On a full host, a thread also looks busy while it waits for a core.
  const isHostFull = host !== undefined && usesAllCores(host);
  const isCause = (it: Usage, other: Usage | undefined, isLocal: boolean) =>
    it.busyPercent >= SATURATED_PERCENT &&
    (isHostFull && isLocal ? it.cpuPercent >= SPARE_PERCENT : true) &&
    it.busyPercent >= (other?.busyPercent ?? 0);
  if (generator !== undefined && isCause(generator, node, true)) {
    return {
      kind: "generator",
      summary: `The load generator limited the run: ${when}, its event loop was ${generator.busyPercent}% busy and it used ${generator.cpuPercent}% of a core.`,
      advice: isHostFull
        ? "Run the generator on a host with free cores."
        : "Raise --processes, or use more hosts.",
    };
  }
  if (
    node === undefined ||
    !isCause(
      node,
      undefined,
      localNodes.some((it) => it.name === node.name),
    )
  ) {
    return undefined;
  }
  return {
    kind: "node",
    summary: `Node ${node.name} limited the run: ${when}, its ${node.busiestThread} thread was ${node.busyPercent}% busy, it used ${node.cpuPercent}% of a core${stage}.`,
    advice: "Give the node faster cores of its own. If its CPU use is low, check its disk.",
  };
}

function busyCores({ nodes, localNodes, generators, host, when, stage }: Evidence): Bottleneck | undefined {
  const node = nodes.find(usesAllCores);
  if (node !== undefined) {
    return {
      kind: "node",
      summary: `Node ${node.name} limited the run: ${when}, it used ${node.cpuPercent}% of the ${100 * (node.cores ?? 0)}% CPU that it has${stage}.`,
      advice: "Give the node more cores.",
    };
  }

  if (host === undefined || !usesAllCores(host)) return undefined;
  // Other programs on the host do not limit threads that are mostly idle.
  if ([...localNodes, ...generators].every((it) => it.busyPercent < SPARE_PERCENT)) return undefined;

  const cpuOf = (list: readonly Usage[]) => list.reduce((sum, it) => sum + it.cpuPercent, 0);
  const own = cpuOf(generators);
  const ofNodes = cpuOf(localNodes);
  return {
    kind: "host",
    summary: `This host's CPU limited the run: ${when}, ${ofNodes > 0 ? `the nodes used ${ofNodes}%, ` : ""}the generator used ${own}% and other processes used ${Math.max(0, host.cpuPercent - own - ofNodes)}%, of ${100 * (host.cores ?? 0)}% in all.`,
    advice: "Give the generator and each node a host of its own.",
  };
}

function throttling({ nodes, when }: Evidence): Bottleneck | undefined {
  const node = maxBy(nodes, (it) => it.throttledPercent);
  if (node === undefined || node.throttledPercent < THROTTLED_PERCENT) return undefined;
  return {
    kind: "quota",
    summary: `A rate limit slowed the run: ${when}, node ${node.name} held requests back for ${node.throttledPercent}% of the time, because their callers had used their share of its CPU.`,
    advice: CLIENT_TIME_ADVICE,
  };
}

/** The most frequent failure, if enough requests failed. */
function mainFailure(run: Measurements) {
  const failures = [...run.results].filter(([it]) => it !== "ok" && it !== NOT_SENT);
  const [code, count] = maxBy(failures, ([, it]) => it) ?? ["", 0];
  if (run.total.failed <= FAILED_SHARE * run.completed) return undefined;
  return {
    code,
    share: count / run.completed,
    text: `${count} of ${run.completed} requests failed with ${code}`,
  };
}

function causeOfFailure(code: string, text: string): Bottleneck | undefined {
  const quota = QUOTAS.get(code);
  if (quota !== undefined) {
    return { kind: "quota", summary: `${quota[0]} limited the run: ${text}.`, advice: quota[1] };
  }
  if (OUTAGES.has(code)) {
    return {
      kind: "outage",
      summary: `An unavailable node limited the run: ${text}.`,
      advice: "Check the nodes' logs.",
    };
  }
  if (SYMPTOMS.has(code)) return undefined;
  const meaning = meaningOf(code);
  return {
    kind: "refusals",
    summary: `Refused requests limited the run: ${text}${meaning === undefined ? "" : ` (${meaning})`}.`,
    advice: "Correct the workload, or its keys' roles and balances.",
  };
}

function restart({ nodes }: Resources): Bottleneck | undefined {
  const node = nodes.find((it) => it.restarts > 0);
  return (
    node && {
      kind: "outage",
      summary: `A restart probably limited the run: the counters of node ${node.name} were reset during it.`,
      advice: "Check that node's log, and repeat the test.",
    }
  );
}

function headroomOf({ node, generator, stage }: Evidence): string {
  const own =
    generator === undefined
      ? "the generator was not measured"
      : `the generator was ${generator.busyPercent}% busy`;
  return node?.busiestThread === undefined
    ? own
    : `${own}, the busiest node thread was ${node.busyPercent}% busy${stage}`;
}

/** For a run that was slow although nothing was saturated. `symptom` describes its timeouts or backpressure. */
function withoutSaturation(run: Measurements, evidence: Evidence, symptom: string | undefined): Bottleneck {
  const unknown = `It is not clear what limited the run: ${symptom === undefined ? "" : `${symptom}, `}`;
  if (!evidence.isComplete) {
    return {
      kind: "unknown",
      summary: `${unknown}the metrics of ${evidence.nodes.length === 0 ? "the" : "some"} nodes were unavailable, while ${headroomOf(evidence)}.`,
      advice: METRICS_ADVICE,
    };
  }
  const isClosedLoop = run.stages.some((it) => it.rates === undefined);
  if (symptom === undefined && (isClosedLoop || run.delayed > MAINLY_FAILED_SHARE * run.completed)) {
    const waits = isClosedLoop
      ? "each sender waited for its previous response"
      : `${run.delayed} requests waited in the generator`;
    return {
      kind: "concurrency",
      summary: `The cap on requests in flight probably limited the run: ${waits}, while ${headroomOf(evidence)}.`,
      advice: "Raise --concurrency. If only the latency rises, the slowest stage is the limit.",
    };
  }
  return {
    kind: "unknown",
    summary: `${unknown}it fell behind ${evidence.when}, although ${headroomOf(evidence)}.`,
    advice: run.results.has(STEP_TIMEOUT)
      ? "Check that every step of the workload ends, or raise --timeout."
      : "Check that a quorum of validators is connected, and add any missing validator to --metrics.",
  };
}

export function bottleneckOf(run: Measurements, resources: Resources): Bottleneck {
  if (run.completed === 0 || run.rate === undefined) {
    return {
      kind: "unknown",
      summary:
        "It is not clear what limited the run: it ended during the warm-up, or before the first response.",
      advice: "Run a longer test.",
    };
  }

  const slow = slowPeriods(run);
  const failure = mainFailure(run);
  const { measured } = run;
  const window = {
    from: slow[0]?.from ?? measured.from,
    to: Math.min(measured.to, slow.at(-1)?.to ?? measured.to),
  };
  const evidence = evidenceOf(resources, window);

  const keptUp = slow.length === 0 && failure === undefined;
  if (keptUp && run.ms < run.total.to) {
    return {
      kind: "unknown",
      summary: `The run was stopped early. Until then it kept up with the target rate, while ${headroomOf(evidence)}.`,
      advice: "Run the whole test.",
    };
  }
  if (keptUp) {
    return {
      kind: "none",
      summary: `Nothing limited the run: it kept up with the target rate, while ${headroomOf(evidence)}.`,
      advice: "To find the peak, raise --rate.",
    };
  }

  const refused = failure && causeOfFailure(failure.code, failure.text);
  const hasMainlyFailed = (failure?.share ?? 0) >= MAINLY_FAILED_SHARE;
  if (refused !== undefined && (slow.length === 0 || hasMainlyFailed)) return refused;
  return (
    restart(resources) ??
    busyThread(evidence) ??
    throttling(evidence) ??
    busyCores(evidence) ??
    refused ??
    withoutSaturation(run, evidence, failure?.text)
  );
}
