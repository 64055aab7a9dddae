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
  type Plot,
  plotGrid,
  type Series,
} from "@touchmark/report";
import type { Leader } from "../src/index.ts";
import { type Case, METRICS, type Metric, type Point } from "./comparison-metrics.ts";
import { caseNotes, intervalNotes, PAIR_DEFINITIONS, runNotes } from "./comparison-notes.ts";
import { type Experiment, experimentToText } from "./experiment.ts";
import { UsageError } from "./flags.ts";

export const EXPERIMENT_FILE = "experiment.json";
/** The suggested directory for a repeated experiment, inside that of its first results. */
export const REPEAT_DIRECTORY = "again";
export const SIMULATION_NOTE = "Simulated hosts take no time to compute.";

const COLUMN_GAP = 3;
const TABLE_DIGITS = 3;
const CSV_DIGITS = 6;
const KEY_COLUMNS = ["network", "leader", "validators", "protocol"] as const;

const CHART_FILE = "cost-and-gain.svg";
const PERCENT_TICKS = [0, 20, 40, 60, 80, 100];

/** For each protocol's name in the results, what its figures assume. */
export type Assumptions = ReadonlyMap<string, readonly string[]>;

function estimateText({ value, interval }: Estimate): string {
  const text = (number: number) => formatNumber(Number(number.toPrecision(TABLE_DIGITS)));
  return interval === undefined ? text(value) : `${text(value)} (${interval.map(text).join("–")})`;
}

function caseTitle({ network, leader, validators }: Case): string {
  return `${validators} validators, ${network}, ${leader} leader`;
}

/** One row for each metric, and one column for each protocol. */
export function comparisonTable(shown: Case, points: readonly Point[]): string {
  const head = ["", ...points.map((it) => it.protocol)];
  const rows = METRICS.flatMap((metric) => {
    const estimates = points.flatMap((it) => it.estimates.get(metric) ?? []);
    return estimates.length === 0 ? [] : [[metric.label, ...estimates.map(estimateText)]];
  });
  const table = [head, ...rows];
  const widths = head.map((_, at) => COLUMN_GAP + Math.max(...table.map((row) => row[at]?.length ?? 0)));
  const lines = table.map((row) => row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(""));
  return `${caseTitle(shown)}\n${lines.map((it) => `  ${it.trimEnd()}\n`).join("")}`;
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

/** What fair order costs under each leader, and what it gains against a Byzantine one. */
function costAndGainChart(points: readonly Point[], experiment: Experiment): string {
  const panel = (subject: string, metric: Metric, leader: Leader, scale: Partial<Plot["y"]> = {}): Plot => ({
    title: `${subject}, ${leader} leader`,
    x: validatorsAxis(points),
    y: { label: metric.label, ...scale },
    series: seriesOf(
      metric,
      points.filter((it) => it.leader === leader),
    ),
  });

  const latency = metricNamed("latency_mean_ms");
  const latencies = points.flatMap((it) => it.estimates.get(latency) ?? []);
  const latencyScale = { reaches: Math.max(...latencies.map((it) => it.interval?.[1] ?? it.value)) };
  const percentScale = { ticks: PERCENT_TICKS };
  const panels = [
    panel("Cost: latency", latency, "honest", latencyScale),
    panel("Cost: latency", latency, "Byzantine", latencyScale),
    panel("Cost: messages", metricNamed("messages_per_tx"), "honest"),
    panel("Cost: bytes", metricNamed("bytes_per_tx"), "honest"),
    panel("Gain: pairs ordered unfairly", metricNamed("unfair_percent"), "Byzantine", percentScale),
    panel("Gain: pairs swapped", metricNamed("swapped_percent"), "Byzantine", percentScale),
  ];

  const { name, seeds, pairs, transactionsPerSecond } = experiment;
  const load =
    transactionsPerSecond === 0 ? "" : ` and ${transactionsPerSecond} other transactions per second`;
  const statistics =
    seeds.length === 1
      ? "Each point is from one seed."
      : `Each point is the mean of ${seeds.length} seeds, and its bar is the 95 % confidence interval.`;
  return plotGrid(`What fair order costs and gains: ${name}`, panels, [
    `Lower is better in every plot. ${statistics}`,
    `Each run has ${pairs} pairs${load}. The Byzantine leader tries to swap each pair. ${SIMULATION_NOTE}`,
    ...PAIR_DEFINITIONS,
  ]);
}

function listHtml(sentences: readonly string[]): string {
  return `<ul>${sentences.map((it) => `<li>${escapeHtml(it)}</li>`).join("")}</ul>`;
}

function notesHtml(points: readonly Point[], experiment: Experiment): readonly string[] {
  const cases = new Map(points.map((it) => [caseTitle(it), caseNotes(it, experiment.faults)]));
  const affected = [...cases].filter(([, notes]) => notes.length > 0);
  return [
    `<h2>How to read the results</h2>${listHtml([...runNotes(experiment), ...intervalNotes(experiment)])}`,
    ...affected.map(([title, notes]) => `<h3>${escapeHtml(title)}</h3>${listHtml(notes)}`),
  ];
}

export function assumptionsText(assumptions: Assumptions): string {
  const sections = [...assumptions].map(([name, own]) => [name, ...own.map((it) => `  - ${it}`)].join("\n"));
  return `What each protocol assumes\n${sections.join("\n")}\n`;
}

function assumptionsHtml(assumptions: Assumptions): readonly string[] {
  const sections = [...assumptions].map(([name, own]) => `<h3>${escapeHtml(name)}</h3>${listHtml(own)}`);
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
  const experimentText = experimentToText(experiment, directory);
  const parts = [
    `<p>To repeat these results, run <code>sim compare ${EXPERIMENT_FILE} --out ${REPEAT_DIRECTORY}</code> on the <a href="#experiment">experiment</a>. Data: <a href="summary.csv">summary.csv</a>, <a href="runs.csv">runs.csv</a>. Each plot links to its SVG file.</p>`,
    `<p>${SIMULATION_NOTE} With a Byzantine leader, the first f validators
try to swap each pair. Where leaders take turns, as in Tendermint, the correct validators lead the other heights.</p>`,
  ];

  const chart = costAndGainChart(points, experiment);
  write(CHART_FILE, `${chart}\n`);
  parts.push(
    `<a href="${CHART_FILE}">${chart}</a>`,
    "<p>Swapped pairs include those whose arrival times overlap, for which either order is fair. A stronger attack may swap more of those.</p>",
    ...notesHtml(points, experiment),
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
