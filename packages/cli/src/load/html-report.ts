/** The HTML report of a load test. */

import { escapeHtml, htmlPage, htmlTable, linePlot, type Series } from "@touchmark/report";
import { meaningOf } from "./bottleneck.ts";
import { type Measurements, NOT_SENT, type Period } from "./measurements.ts";
import { NODE_STAGES } from "./node-metrics.ts";
import { actionRows, type Findings, stageRows, summarise, timeRows, totalsOf, usageRows } from "./report.ts";
import type { Resources } from "./resources.ts";

export interface ReportContext extends Findings {
  /** Pairs of a label and a value that describe the test. */
  readonly about: readonly (readonly [string, string | number])[];
}

const MS_PER_SECOND = 1_000;
/** Each percentile with its colour. */
const PERCENTILES = [
  [50, 0],
  [90, 5],
  [99, 2],
] as const;
const TIME = { label: "Time (s)" };
const LATENCY = { label: "Latency (ms)", isLog: true };
const STYLE = `
.limit, .met, .missed, .warning { padding: 8px 12px; border-left: 4px solid; color: #222 }
.limit { background: #e3f2fd; border-color: #0072b2 }
.met { background: #e8f5e9; border-color: #2e7d32 } .missed { background: #ffebee; border-color: #c62828 }
.warning { background: #fff8e1; border-color: #e69f00 } .text td, .text th { text-align: left }
`;

/** `x` gives each period's position. Reads are plotted beside the transactions, if the run has both. */
function latencySeries(run: Measurements, periods: readonly Period[], x: (period: Period) => number) {
  const series = (name: string, of: "transactions" | "reads", percentile: number): Series => ({
    name,
    points: periods.map((it) => ({ x: x(it), y: it[of].quantile(percentile / 100) })),
  });
  const kind = run.total.transactions.count > 0 ? "transactions" : "reads";
  const main = PERCENTILES.map(([it, colour]) => ({ ...series(`${kind} p${it}`, kind, it), colour }));
  return kind === "reads"
    ? main
    : [...main, { ...series("reads p99", "reads", 99), colour: 3, isDashed: true }];
}

function middle({ from, to }: Period): number {
  return (from + to) / 2 / MS_PER_SECOND;
}

function plotsOf(run: Measurements): readonly string[] {
  const { timeline } = run;
  const rates = (of: (period: Period) => number) => timeline.map((it) => ({ x: middle(it), y: of(it) }));
  const throughput = [
    { name: "target", colour: 6, isDashed: true, points: rates((it) => it.target ?? Number.NaN) },
    { name: "succeeded", colour: 3, points: rates((it) => run.perSecond(it, it.succeeded)) },
    {
      name: "failed",
      colour: 2,
      points: run.total.failed > 0 ? rates((it) => run.perSecond(it, it.failed)) : [],
    },
  ];
  return [
    linePlot({
      title: "Throughput over time",
      x: TIME,
      y: { label: "Requests per second" },
      series: throughput,
    }),
    linePlot({
      title: "Latency over time",
      x: TIME,
      y: LATENCY,
      series: [
        ...latencySeries(run, timeline, middle),
        {
          name: "generator queue p99",
          colour: 6,
          isDashed: true,
          points: rates((it) => it.queueTimes.quantile(0.99)),
        },
      ],
    }),
  ];
}

/** The x axis is the target rate. The achieved rate stalls or falls under overload, and the line would cross itself. */
function curvesOf(run: Measurements): readonly string[] {
  if (run.stagePeriods.length < 2) {
    return [
      "<p>To plot the results by load, run several stages or a ramp, such as <code>--rate 10..200</code>.</p>",
    ];
  }

  const targetOf = (period: Period) => period.target ?? 0;
  const periods = run.stagePeriods.toSorted((a, b) => targetOf(a) - targetOf(b));
  const rates = (of: (period: Period) => number) => periods.map((it) => ({ x: targetOf(it), y: of(it) }));
  const x = { label: "Target requests per second" };
  const series = [
    { name: "target", colour: 6, isDashed: true, points: rates(targetOf) },
    { name: "succeeded", colour: 3, points: rates((it) => run.perSecond(it, it.succeeded)) },
  ];
  return [
    linePlot({ title: "Throughput by load", x, y: { label: "Requests per second" }, series }),
    linePlot({ title: "Latency by load", x, y: LATENCY, series: latencySeries(run, periods, targetOf) }),
  ];
}

function summaryOf(run: Measurements): string {
  const { seconds, completed, rate, ordersPerSecond } = totalsOf(run);
  const { p50, p99 } = summarise(run.total.latencies);
  const columns = {
    "duration (s)": seconds,
    requests: completed,
    "successes per second": rate ?? "-",
    ...(ordersPerSecond !== undefined && { "completed orders per second": ordersPerSecond }),
    failed: `${run.failedPercent.toFixed(2)}%`,
    "p50 (ms)": p50,
    "p99 (ms)": p99,
    "generator CPU": `${run.clientCpuPercent}%`,
  };
  return htmlTable(Object.keys(columns), [Object.values(columns)]);
}

function resourcesOf(run: Measurements, { nodes, generators }: Resources): string {
  const all = [...nodes, ...generators];
  const plot = (title: string, label: string, field: "cpuPercent" | "busyPercent" | "memoryMb") => {
    const series = all.map((history) => ({
      name: history.name,
      points: run.timeline.map((it) => ({ x: middle(it), y: history.usage(it)?.[field] ?? Number.NaN })),
    }));
    return linePlot({ title, x: TIME, y: { label }, series });
  };
  const rows = usageRows(run, all).map(({ name, cpuPercent, busiestThread, busyPercent, memoryMb }) =>
    [name, cpuPercent, busiestThread, busyPercent, memoryMb].map((it) => it ?? "-"),
  );
  return [
    htmlTable(["process", "CPU (% of a core)", "busiest thread", "busy (%)", "peak memory (MB)"], rows),
    plot("CPU over time", "% of a core", "cpuPercent"),
    plot("Busiest thread over time", "% busy", "busyPercent"),
    plot("Memory over time", "MB", "memoryMb"),
  ].join("\n");
}

const LATENCY_HEAD = ["p50 (ms)", "p90 (ms)", "p99 (ms)"];

function timesTable(run: Measurements): string {
  const rows = timeRows(run).map(({ time, p50, p90, p99, max }) => [time, p50, p90, p99, max]);
  return htmlTable(["time", ...LATENCY_HEAD, "max (ms)"], rows);
}

function nodeStagesTable(run: Measurements, { nodes }: Resources): string {
  const rows = usageRows(run, nodes).flatMap(({ name, stageMs }) =>
    stageMs === undefined ? [] : [[name, ...NODE_STAGES.map((it) => stageMs[it] ?? "-")]],
  );
  return htmlTable(["node", ...NODE_STAGES], rows);
}

function stagesTable(run: Measurements): string {
  const rows = stageRows(run).map(({ seconds, target, rate, failed, p50, p90, p99 }) => [
    seconds,
    target ?? "-",
    rate,
    failed,
    ...[p50, p90, p99].map((ms) => ms ?? "-"),
  ]);
  return htmlTable(["seconds", "target per second", "successes per second", "failed", ...LATENCY_HEAD], rows);
}

function actionsTable(run: Measurements): string {
  const rows = actionRows(run).map(({ action, count, failed, p50, p90, p99, max }) => [
    action,
    count,
    failed,
    ...[p50, p90, p99, max].map((ms) => ms ?? "-"),
  ]);
  return htmlTable(["action", "count", "failed", ...LATENCY_HEAD, "max (ms)"], rows);
}

function failuresTable(run: Measurements): string {
  const failures = [...run.failures].flatMap(([action, codes]) =>
    [...codes].map(([code, count]) => [action, code, count, meaningOf(code) ?? ""]),
  );
  const unsent = run.results.get(NOT_SENT);
  if (unsent !== undefined) {
    failures.push(["any", NOT_SENT, unsent, "Still waiting shortly after the run ended"]);
  }
  return htmlTable(["action", "result", "count", "meaning"], failures);
}

export function htmlReport(
  run: Measurements,
  { about, resources, limitedBy, missed, warnings }: ReportContext,
): string {
  const notice = (style: string) => (text: string) => `<p class="${style}">${escapeHtml(text)}</p>`;
  const section = (title: string, table: string, style = "") =>
    table === "" ? "" : `<h2>${title}</h2><div class="${style}">${table}</div>`;

  const parts = [
    notice("limit")(`${limitedBy.summary} ${limitedBy.advice}`),
    missed.length === 0 ? notice("met")("All targets were met.") : "",
    ...missed.map((it) => notice("missed")(`Missed: ${it}.`)),
    ...warnings.map(notice("warning")),
    summaryOf(run),
    "<p>A transaction's latency runs from the time at which it was due until it was final. Rejected and unsent requests have no latency.</p>",
    timesTable(run),
    ...curvesOf(run),
    ...plotsOf(run),
    section("Resources", resourcesOf(run, resources)),
    section("Mean time of a transaction in each node (ms)", nodeStagesTable(run, resources)),
    section("Stages", stagesTable(run)),
    section("Actions", actionsTable(run)),
    section("Failures", failuresTable(run), "text"),
    section("Test", htmlTable(["setting", "value"], about), "text"),
  ];
  return htmlPage("Touchmark load test", parts, STYLE);
}
