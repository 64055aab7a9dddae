/** The output of `sim compare`: tables for the terminal, CSV files, SVG files and a page with all plots. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  csvLines,
  type Estimate,
  escapeHtml,
  formatNumber,
  htmlPage,
  linePlot,
} from "@touchmark/core/report";
import { type Case, METRICS, type Metric, type Point } from "./comparison-metrics.ts";
import { type Experiment, experimentToText } from "./experiment.ts";
import { UsageError } from "./flags.ts";

export const EXPERIMENT_FILE = "experiment.json";
export const SIMULATION_NOTE = "Simulated hosts take no time to compute.";

const COLUMN_GAP = 3;
const [TABLE_DIGITS, CSV_DIGITS] = [3, 6];
const KEY_COLUMNS = ["network", "leader", "validators", "protocol"] as const;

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

/** Plots points of the same network and leader. It is an empty string if they lack the metric. */
function plotOf(metric: Metric, title: string, points: readonly Point[]): string {
  const series = [...Map.groupBy(points, (it) => it.protocol)].map(([name, own]) => ({
    name,
    points: own.map(({ validators, estimates }) => {
      const { value = Number.NaN, interval } = estimates.get(metric) ?? {};
      return { x: validators, y: value, interval };
    }),
  }));
  const x = { label: "Validators", ticks: [...new Set(points.map((it) => it.validators))], isDiscrete: true };
  return linePlot({ title, x, y: { label: metric.label }, series, note: SIMULATION_NOTE, isNarrow: true });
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

export function writeComparison(directory: string, points: readonly Point[], experiment: Experiment): void {
  const write = (name: string, text: string) => writeFileSync(join(directory, name), text);
  const { seeds, pairs } = experiment;
  const experimentText = experimentToText(experiment, directory);
  const parts = [
    `<p>To repeat these results, run <code>sim compare ${EXPERIMENT_FILE}</code> on the <a href="#experiment">experiment</a>. Data: <a href="summary.csv">summary.csv</a>, <a href="runs.csv">runs.csv</a>. Each plot links to its SVG file.</p>`,
    `<p>Each point combines simulated runs with ${seeds.length} seeds, and its bar is the 95 % confidence interval.
A run has ${pairs} pairs of concurrent transactions. ${SIMULATION_NOTE} With a Byzantine leader, the first f validators
try to swap each pair. Where leaders take turns, as in Tendermint, the correct validators lead the other heights.</p>`,
  ];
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
  write("report.html", htmlPage("Consensus protocols compared", parts));
  write("summary.csv", summaryCsv(points));
  write("runs.csv", runsCsv(points));
}
