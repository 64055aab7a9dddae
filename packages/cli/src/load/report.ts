/** The progress lines and the summary of a load test. */
import type { Session } from "../session/session.ts";
import type { Row } from "../terminal/output.ts";
import { type Bottleneck, meaningOf } from "./bottleneck.ts";
import type { Latencies } from "./latencies.ts";
import { type Measurements, NOT_SENT, type Period } from "./measurements.ts";
import { NODE_STAGES } from "./node-metrics.ts";
import type { History, Resources } from "./resources.ts";
import { rateAt } from "./schedule.ts";
import type { Targets } from "./settings.ts";

const MS_PER_SECOND = 1_000;

export interface Findings {
  readonly resources: Resources;
  readonly limitedBy: Bottleneck;
  readonly missed: readonly string[];
  readonly warnings: readonly string[];
}

function rounded(value: number): number {
  return Number(value.toFixed(1));
}

export function missedTargets(run: Measurements, { p50, p99, failedPercent }: Targets): readonly string[] {
  const slowAt = (name: string, limit: number, allowed: number) => {
    const actions = [...run.latencies]
      .filter(([, it]) => it.fractionAbove(limit) > allowed)
      .map(([it]) => it);
    return actions.length === 0 ? [] : [`${name} latency exceeded ${limit} ms for ${actions.join(", ")}`];
  };
  return [
    ...slowAt("p50", p50, 0.5),
    ...slowAt("p99", p99, 0.01),
    ...(run.failedPercent > failedPercent
      ? [`${run.failedPercent.toFixed(2)}% of requests failed (limit ${failedPercent}%)`]
      : []),
    ...(run.total.succeeded === 0 ? ["no request succeeded"] : []),
    // A partial run does not show that the targets are met.
    ...(run.isInterrupted ? [`interrupted after ${(run.ms / MS_PER_SECOND).toFixed(0)} s`] : []),
  ];
}

/** Gaps in the figures, and money that is still held. */
export function warningsOf(
  { results }: Measurements,
  { nodes }: Resources,
  openOrders: number,
): readonly string[] {
  return [
    ...nodes.filter((it) => it.restarts > 0).map((it) => `Node ${it.name} restarted during the test.`),
    ...nodes
      .filter((it) => it.problem !== undefined)
      .map((it) => `Readings of the metrics at ${it.name} are missing: ${it.problem}.`),
    ...(results.has(NOT_SENT)
      ? [`${results.get(NOT_SENT)} requests were never sent. The latencies leave them out, and are too low.`]
      : []),
    ...(openOrders > 0
      ? [`Orders or flows not completed: ${openOrders}. Any escrow is held until they expire.`]
      : []),
  ];
}

export function summarise(latencies: Latencies) {
  const ms = (fraction: number) => rounded(latencies.quantile(fraction));
  return { count: latencies.count, p50: ms(0.5), p90: ms(0.9), p99: ms(0.99), max: ms(1) };
}

export function stageRows(run: Measurements) {
  return run.stagePeriods.map((period) => {
    const { from, to, target, succeeded, failed, latencies } = period;
    const { count, p50, p90, p99 } = summarise(latencies);
    const seconds = [from, Math.min(to, run.ms)].map((it) => rounded(it / MS_PER_SECOND)).join("-");
    const rate = rounded(run.perSecond(period, succeeded));
    const queueP99 = summarise(period.queueTimes).p99;
    const networkP99 = summarise(period.networkTimes).p99;
    return {
      seconds,
      target: target && rounded(target),
      rate,
      failed,
      ...(count > 0 && { p50, p90, p99, queueP99, networkP99 }),
    };
  });
}

export function actionRows(run: Measurements) {
  return [...run.counts].map(([action, count]) => {
    const failed = [...(run.failures.get(action)?.values() ?? [])].reduce((sum, it) => sum + it, 0);
    const latencies = run.latencies.get(action);
    return { action, failed, ...(latencies && summarise(latencies)), count };
  });
}

export function timeRows({ total }: Measurements) {
  return [
    { time: "in the generator's queue", ...summarise(total.queueTimes) },
    { time: "in the network", ...summarise(total.networkTimes) },
  ];
}

export function usageRows({ measured }: Measurements, histories: readonly History[]) {
  return histories.map((it) => ({
    ...it.usage(measured),
    name: it.name,
    restarts: it.restarts,
    problem: it.problem,
  }));
}

export function totalsOf(run: Measurements) {
  const { completed, total, rate, orderRate, delayed, clientCpuPercent } = run;
  return {
    seconds: rounded(run.ms / MS_PER_SECOND),
    completed,
    succeeded: total.succeeded,
    rate: rate && rounded(rate),
    ordersPerSecond: orderRate && Number(orderRate.toFixed(2)),
    delayed: delayed === 0 ? undefined : delayed,
    clientCpuPercent,
  };
}

export interface RunIdentity {
  /** The release of the load generator. */
  readonly version: string;
  /** The releases that the nodes report, separated by commas. */
  readonly nodeVersion: string;
  /** Only a workload file uses it. */
  readonly seed: number | undefined;
}

export function printReport(
  { out, isJson, isCsv }: Session,
  run: Measurements,
  { resources, limitedBy, missed, warnings }: Findings,
  identity: RunIdentity,
): void {
  const results = [...run.results].sort(([, a], [, b]) => b - a);
  const stages = stageRows(run);
  const nodes = usageRows(run, resources.nodes);
  const generators = usageRows(run, resources.generators);
  if (isJson) {
    const latencies = Object.fromEntries(
      [...run.latencies].map(([action, it]) => [action, { ...summarise(it), buckets: it.buckets }]),
    );
    out.record({
      ...identity,
      ...totalsOf(run),
      results: Object.fromEntries(results),
      limitedBy,
      missed,
      warnings,
      queueTime: summarise(run.total.queueTimes),
      networkTime: summarise(run.total.networkTimes),
      nodes,
      generators,
      stages,
      latencies,
    });
    return;
  }
  out.record({ ...identity, ...totalsOf(run) });
  const list = (table: string, columns: readonly string[], rows: readonly Row[]) => {
    if (rows.length === 0 && !isCsv) return;
    out.note("");
    const all = rows.map((it) => ({ ...it, limitedBy: limitedBy.summary }));
    out.list(columns, all, "", { table, csvColumns: ["limitedBy"] });
  };
  list(
    "stages",
    ["seconds", "target", "rate", "failed", "p50", "p90", "p99", "queueP99", "networkP99"],
    stages,
  );
  list("actions", ["action", "count", "failed", "p50", "p90", "p99", "max"], actionRows(run));
  list("times", ["time", "p50", "p90", "p99", "max"], timeRows(run));
  list(
    "resources",
    ["name", "cpuPercent", "busiestThread", "busyPercent", "memoryMb"],
    [...nodes, ...generators],
  );
  list(
    "nodes",
    ["node", ...NODE_STAGES],
    nodes.flatMap((it) => (it.stageMs ? [{ node: it.name, ...it.stageMs }] : [])),
  );
  out.note("Times are in milliseconds, and CPU use is in percent of one core.", "");
  out.note(...results.map(([code, count]) => `${code}: ${count}  ${meaningOf(code) ?? ""}`.trimEnd()));
  for (const kind of ["transactions", "reads"] as const) {
    if (run.total[kind].count > 0) out.note(`Latency of ${kind}:`, ...run.total[kind].render());
  }
  out.unproven();
  out.note(...warnings.map((it) => `Warning: ${it}`), ...missed.map((it) => `MISSED: ${it}`));
  out.note("", limitedBy.summary, limitedBy.advice);
}

/** `recent` covers the last `recentMs`, so that a slowdown is visible. The failure count is cumulative. */
export function progressOf(run: Measurements, at: number, recent: Period, recentMs: number): string {
  const seconds = (time: number) => (time / MS_PER_SECOND).toFixed(0);
  const target = rateAt(run.stages, at - recentMs / 2);
  const { latencies, succeeded } = recent;
  const ms = (fraction: number) => (latencies.count === 0 ? "-" : latencies.quantile(fraction).toFixed(0));
  const cells = [
    `${seconds(at).padStart(seconds(run.total.to).length)}/${seconds(run.total.to)} s`,
    ...(target === undefined ? [] : [`target ${target.toFixed(0).padStart(4)}/s`]),
    `ok ${((MS_PER_SECOND * succeeded) / recentMs).toFixed(0).padStart(4)}/s`,
    `p50 ${ms(0.5).padStart(4)} ms`,
    `p99 ${ms(0.99).padStart(4)} ms`,
    `${run.total.failed} failed`,
  ];
  return `${cells.join("   ")}\n`;
}
