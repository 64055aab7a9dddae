/** The progress lines and the summary of a load test. */
import type { Session } from "../session/session.ts";
import type { Latencies } from "./latencies.ts";
import { LATE_MS } from "./load-run.ts";
import { type Measurements, NOT_SENT, type Period } from "./measurements.ts";
import { rateAt } from "./schedule.ts";
import type { Targets } from "./settings.ts";

const MS_PER_SECOND = 1_000;
/** Above this CPU usage, a generator process probably sends late. */
const BUSY_CPU_PERCENT = 90;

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

/** Reasons why the figures may describe the generator rather than the network, and money that is still held. */
export function warningsOf(
  { clientCpuPercent, delayed, late, results }: Measurements,
  openOrders: number,
): readonly string[] {
  return [
    ...(clientCpuPercent > BUSY_CPU_PERCENT
      ? [`A generator process used ${clientCpuPercent}% of a core. Raise --processes.`]
      : []),
    ...(late > 0
      ? [`${late} requests were sent over ${LATE_MS} ms late, because the generator or its host was busy.`]
      : []),
    ...(delayed > 0
      ? [
          `${delayed} requests waited because of the concurrency limit. If the network was not saturated, set a higher --concurrency.`,
        ]
      : []),
    ...(results.has(NOT_SENT)
      ? [`${results.get(NOT_SENT)} requests were never sent. The latencies leave them out, and are too low.`]
      : []),
    ...(results.has("BUDGET_EXCEEDED") || results.has("DAILY_BUDGET")
      ? [
          "A storage budget limited the test. Raise it with `touchmark governance proposal create set-limits`.",
        ]
      : []),
    ...(openOrders > 0 ? [`Orders not completed: ${openOrders}. Any escrow is held until they expire.`] : []),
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
    return { seconds, target: target && rounded(target), rate, failed, ...(count > 0 && { p50, p90, p99 }) };
  });
}

export function actionRows(run: Measurements) {
  return [...run.counts].map(([action, count]) => {
    const failed = [...(run.failures.get(action)?.values() ?? [])].reduce((sum, it) => sum + it, 0);
    const latencies = run.latencies.get(action);
    return { action, failed, ...(latencies && summarise(latencies)), count };
  });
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

export interface Versions {
  /** The release of the load generator. */
  readonly version: string;
  /** The releases that the nodes report, separated by commas. */
  readonly nodeVersion: string;
}

export function printReport(
  { out, isJson }: Session,
  run: Measurements,
  { missed, warnings }: { readonly missed: readonly string[]; readonly warnings: readonly string[] },
  versions: Versions,
): void {
  const [results, stages] = [[...run.results].sort(([, a], [, b]) => b - a), stageRows(run)];
  if (isJson) {
    const latencies = Object.fromEntries(
      [...run.latencies].map(([action, it]) => [action, { ...summarise(it), buckets: it.buckets }]),
    );
    out.record({
      ...versions,
      ...totalsOf(run),
      results: Object.fromEntries(results),
      missed,
      warnings,
      stages,
      latencies,
    });
    return;
  }
  out.record({ ...versions, ...totalsOf(run) });
  out.note("");
  out.list(["seconds", "target", "rate", "failed", "p50", "p90", "p99"], stages, "No stages.", {
    table: "stages",
  });
  out.note("");
  out.list(["action", "count", "failed", "p50", "p90", "p99", "max"], actionRows(run), "No requests.", {
    table: "actions",
  });
  out.note("Latencies are in milliseconds.", "", ...results.map(([code, count]) => `${code}: ${count}`));
  for (const kind of ["transactions", "reads"] as const)
    if (run.total[kind].count > 0) out.note(`Latency of ${kind}:`, ...run.total[kind].render());
  out.unproven();
  out.note(...warnings.map((it) => `Warning: ${it}`), ...missed.map((it) => `MISSED: ${it}`));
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
