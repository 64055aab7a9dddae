/** The output of `sim compare`: tables for the terminal, CSV files, SVG files and a page with all plots. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import {
  csvLines,
  type Estimate,
  escapeHtml,
  formatNumber,
  htmlPage,
  linePlot,
  plotGrid,
  type Series,
} from "@touchmark/core/report";
import { type Case, METRICS, type Metric, type Point } from "./comparison-metrics.ts";
import { type Experiment, experimentToText } from "./experiment.ts";
import { UsageError } from "./flags.ts";

export const EXPERIMENT_FILE = "experiment.json";
export const SIMULATION_NOTE = "Simulated hosts take no time to compute.";

const COLUMN_GAP = 3;
const TABLE_DIGITS = 3;
const CSV_DIGITS = 6;
const KEY_COLUMNS = ["network", "leader", "validators", "protocol"] as const;

const CHART_FILE = "cost-and-gain.svg";
const COSTS = [
  { name: "latency_mean_ms", title: "Cost: latency, honest leader" },
  { name: "messages_per_tx", title: "Cost: messages, honest leader" },
  { name: "bytes_per_tx", title: "Cost: bytes, honest leader" },
];
const PERCENT_TICKS = [0, 20, 40, 60, 80, 100];

/** For each protocol's name in the results, what its figures assume. */
export type Assumptions = ReadonlyMap<string, readonly string[]>;

function estimateText({ value, interval }: Estimate): string {
  const text = (number: number) => formatNumber(Number(number.toPrecision(TABLE_DIGITS)));
  return interval === undefined ? text(value) : `${text(value)} (${interval.map(text).join("–")})`;
}

/** One row for each metric, and one column for each protocol. */
export function comparisonTable({ network, leader, validators }: Case, points: readonly Point[]): string {
  const head = ["", ...points.map((it) => it.protocol)];
  const rows = METRICS.flatMap((metric) => {
    const estimates = points.flatMap((it) => it.estimates.get(metric) ?? []);
    return estimates.length === 0 ? [] : [[metric.label, ...estimates.map(estimateText)]];
  });
  const table = [head, ...rows];
  const widths = head.map((_, at) => COLUMN_GAP + Math.max(...table.map((row) => row[at]?.length ?? 0)));
  const lines = table.map((row) => row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(""));
  return `${validators} validators, ${network}, ${leader} leader\n${lines.map((it) => `  ${it.trimEnd()}\n`).join("")}`;
}

function csvNumber(value: number | undefined): number | undefined {
  return value === undefined ? undefined : Number(value.toPrecision(CSV_DIGITS));
}

function summaryCsv(points: readonly Point[]): string {
  const columns = METRICS.flatMap(({ name }) => [name, `${name}_low`, `${name}_high`]);
  const rows = points.map((point) => {
    const values = METRICS.map((it) => point.estimates.get(it)).flatMap((it) => [
      it?.value,
      it?.interval?.[0],
      it?.interval?.[1],
    ]);
    return [...KEY_COLUMNS.map((it) => point[it]), point.runs.length, ...values.map(csvNumber)];
  });
  return csvLines([[...KEY_COLUMNS, "seeds", ...columns], ...rows]);
}

function runsCsv(points: readonly Point[]): string {
  const rows = points.flatMap((point) =>
    point.runs.map((run) => [
      ...KEY_COLUMNS.map((it) => point[it]),
      run.seed,
      run.pairs,
      ...METRICS.map((it) => csvNumber(it.estimate([run])?.value)),
    ]),
  );
  return csvLines([[...KEY_COLUMNS, "seed", "pairs", ...METRICS.map((it) => it.name)], ...rows]);
}

/** One series for each protocol. The points must have the same network and leader. */
function seriesOf(metric: Metric, points: readonly Point[]): readonly Series[] {
  return [...Map.groupBy(points, (it) => it.protocol)].map(([name, own], colour) => ({
    name,
    colour,
    points: own.map(({ validators, estimates }) => {
      const { value = Number.NaN, interval } = estimates.get(metric) ?? {};
      return { x: validators, y: value, interval };
    }),
  }));
}

function validatorsAxis(points: readonly Point[]) {
  return { label: "Validators", ticks: [...new Set(points.map((it) => it.validators))], isDiscrete: true };
}

/** It is an empty string if the points lack the metric. */
function plotOf(metric: Metric, title: string, points: readonly Point[]): string {
  const axes = { x: validatorsAxis(points), y: { label: metric.label } };
  return linePlot({
    title,
    ...axes,
    series: seriesOf(metric, points),
    note: SIMULATION_NOTE,
    isNarrow: true,
  });
}

function metricNamed(name: string): Metric {
  return must(
    METRICS.find((it) => it.name === name),
    `the metric ${name}`,
  );
}

/** What fair order costs under an honest leader, and what it gains against a Byzantine one. */
function costAndGainChart(points: readonly Point[], experiment: Experiment): string {
  const x = validatorsAxis(points);
  const honest = points.filter((it) => it.leader === "honest");
  const costs = COSTS.map(({ name: metricName, title }) => {
    const metric = metricNamed(metricName);
    return { title, x, y: { label: metric.label }, series: seriesOf(metric, honest) };
  });

  const attacked = points.filter((it) => it.leader === "Byzantine");
  const unfair = seriesOf(metricNamed("unfair_percent"), attacked);
  const swapped = seriesOf(metricNamed("swapped_percent"), attacked);
  const gain = {
    title: "Gain: fewer swaps by a front-running leader",
    x,
    y: { label: "Pairs swapped (%)", ticks: PERCENT_TICKS },
    series: [
      ...unfair.map((it) => ({ ...it, name: `${it.name}, unfair` })),
      ...swapped.map((it) => ({ ...it, name: `${it.name}, all`, isDashed: true })),
    ],
  };

  const { name, seeds, pairs, transactionsPerSecond } = experiment;
  const load =
    transactionsPerSecond === 0 ? "" : ` and ${transactionsPerSecond} other transactions per second`;
  const note = `Each run has ${pairs} pairs${load}. Bars: 95 % confidence interval over ${seeds.length} seeds. ${SIMULATION_NOTE}`;
  return plotGrid(`What fair order costs and gains: ${name}`, [...costs, gain], note);
}

export function assumptionsText(assumptions: Assumptions): string {
  const sections = [...assumptions].map(([name, own]) => [name, ...own.map((it) => `  - ${it}`)].join("\n"));
  return `What each protocol assumes\n${sections.join("\n")}\n`;
}

function assumptionsHtml(assumptions: Assumptions): readonly string[] {
  const sections = [...assumptions].map(([name, own]) => {
    const items = own.map((it) => `<li>${escapeHtml(it)}</li>`);
    return `<h3>${escapeHtml(name)}</h3><ul>${items.join("")}</ul>`;
  });
  const shared =
    "All protocols get the same network, load and seeds. Correct validators have exact clocks, and disks take no time.";
  return [`<h2>What each protocol assumes</h2><p>${shared}</p>`, ...sections];
}

export function createDirectory(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true });
  } catch (cause) {
    throw new UsageError(`Cannot create the directory ${directory}: ${cause}. Choose another --out.`, {
      cause,
    });
  }
}

export function writeComparison(
  directory: string,
  points: readonly Point[],
  experiment: Experiment,
  assumptions: Assumptions,
): void {
  const write = (name: string, text: string) => writeFileSync(join(directory, name), text);
  const { seeds, pairs } = experiment;
  const experimentText = experimentToText(experiment, directory);
  const parts = [
    `<p>To repeat these results, run <code>sim compare ${EXPERIMENT_FILE}</code> on the <a href="#experiment">experiment</a>. Data: <a href="summary.csv">summary.csv</a>, <a href="runs.csv">runs.csv</a>. Each plot links to its SVG file.</p>`,
    `<p>Each point combines simulated runs with ${seeds.length} seeds, and its bar is the 95 % confidence interval.
A run has ${pairs} pairs of concurrent transactions. ${SIMULATION_NOTE} With a Byzantine leader, the first f validators
try to swap each pair. Where leaders take turns, as in Tendermint, the correct validators lead the other heights.</p>`,
  ];

  const chart = costAndGainChart(points, experiment);
  write(CHART_FILE, `${chart}\n`);
  parts.push(
    `<a href="${CHART_FILE}">${chart}</a>`,
    "<p>A swap is unfair if every correct validator received one transaction before any received the other. The dashed lines also count pairs whose arrival times overlap. A stronger attack may swap more of those.</p>",
    ...assumptionsHtml(assumptions),
  );

  for (const metric of METRICS) {
    parts.push(`<h2>${metric.label}</h2><p>${metric.description}</p>`);
    for (const [title, group] of Map.groupBy(points, (it) => `${it.network}, ${it.leader} leader`)) {
      const svg = plotOf(metric, `Simulated: ${title}`, group);
      if (svg === "") continue;
      const file = `${metric.name} ${title}`.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-");
      write(`${file}.svg`, `${svg}\n`);
      parts.push(`<a href="${file}.svg">${svg}</a>`);
    }
  }
  parts.push(
    `<h2 id="experiment">Experiment</h2><p><a href="${EXPERIMENT_FILE}">${EXPERIMENT_FILE}</a></p><pre>${escapeHtml(experimentText)}</pre>`,
  );
  write(EXPERIMENT_FILE, experimentText);
  write(
    "report.html",
    htmlPage("Consensus protocols compared", parts, "h3 { font-size: 15px; margin: 12px 0 0 }"),
  );
  write("summary.csv", summaryCsv(points));
  write("runs.csv", runsCsv(points));
}
