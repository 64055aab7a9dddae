import { writeFileSync } from "node:fs";
import { escapeHtml, formatNumber, htmlPage, htmlTable, linePlot } from "@touchmark/report";
import { displayed, type Figure, isMet } from "./figure.ts";
import { type Report, type RunInfo, runsToText } from "./report.ts";

const [WIDTH, ROW, NAMES, RIGHT] = [900, 22, 300, 150] as const;

const STYLE = `
.bar { fill: #90a4ae } .met { fill: #66bb6a } .missed { fill: #ef5350 } .baseline { stroke: #222; stroke-dasharray: 3 3 } .target { stroke: #1565c0; stroke-width: 3 }
`;

/** The target, expressed as a ratio to the baseline. */
function targetRatio({ target, baseline }: Figure): number | undefined {
  if (target === undefined) return undefined;
  const limit = "max" in target ? target.max : target.min;
  return target.of === "ratio" ? limit : limit / baseline;
}

function textOf(figure: Figure, value: number): string {
  const [number, unit] = displayed(figure, value);
  return `${formatNumber(number)} ${unit}`;
}

function classOf(figure: Figure, hasTargets: boolean): string {
  const met = hasTargets ? isMet(figure) : undefined;
  return met === undefined ? "bar" : met ? "met" : "missed";
}

/** Plots each figure's ratio to its baseline on a logarithmic scale. */
function plotOf(figures: readonly Figure[], hasTargets: boolean): string {
  const ratios = figures.flatMap((it) => [it.ratio, targetRatio(it) ?? 1]).filter((it) => it > 0);
  const [minPower, maxPower] = [
    Math.floor(Math.log10(Math.min(1, ...ratios))),
    Math.ceil(Math.log10(Math.max(1, ...ratios))),
  ];
  const x = (ratio: number) =>
    NAMES +
    ((WIDTH - NAMES - RIGHT) * (Math.log10(Math.max(ratio, 10 ** minPower)) - minPower)) /
      Math.max(1, maxPower - minPower);
  const rows = figures.map((figure, i) => {
    const y = i * ROW;
    const [from, to] = [Math.min(x(1), x(figure.ratio)), Math.max(x(1), x(figure.ratio))];
    const target = targetRatio(figure);
    const mark =
      target === undefined
        ? ""
        : `<path class="target" d="M${x(target)} ${y + 2}v${ROW - 4}"><title>target</title></path>`;
    return `<text x="0" y="${y + 15}">${escapeHtml(figure.bench)}</text>
<rect class="${classOf(figure, hasTargets)}" x="${from}" y="${y + 4}" width="${Math.max(1, to - from)}" height="${ROW - 8}"/>${mark}
<text x="${WIDTH - RIGHT + 12}" y="${y + 15}">${escapeHtml(textOf(figure, figure.value))}</text>`;
  });
  const height = figures.length * ROW;
  return `<svg viewBox="0 0 ${WIDTH} ${height}" font-size="12"><path class="baseline" d="M${x(1)} 0v${height}"><title>the baseline</title></path>${rows.join("\n")}</svg>`;
}

/** Plots the figures `NAME.at-N-percent.p50` and `.p99` against that share of `NAME.peak`. */
function latencyPlot(figures: readonly Figure[]): string {
  const series = figures
    .filter((it) => it.bench.endsWith(".peak"))
    .flatMap(({ bench, value: peak }, colour) => {
      const name = bench.replace(/\.peak$/, "");
      return ["p50", "p99"].map((part) => {
        const pattern = new RegExp(`^${name}\\.at-(\\d+)-percent\\.${part}$`);
        const points = figures.map((it) => ({
          x: (peak * Number(pattern.exec(it.bench)?.[1])) / 100,
          y: it.value,
        }));
        return { name: `${name} ${part}`, colour, isDashed: part === "p99", points };
      });
    });
  const [x, y] = [{ label: "Transactions or requests per second" }, { label: "Latency (ms)", isLog: true }];
  return linePlot({ title: "Latency by load", x, y, series });
}

function rowOf(figure: Figure): readonly string[] {
  const { bench, value, baseline, ratio, baselineLabel } = figure;
  const values = [value, baseline].map((it) => textOf(figure, it));
  return [bench, ...values, ratio.toFixed(2), baselineLabel];
}

function pageOf(info: RunInfo, figures: readonly Figure[]): string {
  const { cpu, node, commit = "no commit", seed, hasTargets } = info;
  const suites = [...new Set(figures.map((it) => it.bench.split(".")[0] ?? ""))];
  const plots = suites.map((suite) => {
    return `<h2>${escapeHtml(suite)}</h2>${plotOf(
      figures.filter((it) => it.bench.startsWith(`${suite}.`)),
      hasTargets,
    )}`;
  });
  const about = [cpu, `Node ${node}`, commit, `seed ${seed}`, runsToText(info)].map(escapeHtml).join(", ");
  const parts = [
    `<p>${about}</p>`,
    "<p>Each bar runs from the baseline (dashed) to the measured value. Blue marks the target. Left is better for times, and right for rates.</p>",
    ...plots,
    latencyPlot(figures),
    "<h2>All figures</h2>",
    htmlTable(["figure", "value", "baseline", "ratio", "baseline description"], figures.map(rowOf)),
  ];
  return htmlPage("Touchmark bench", parts, STYLE);
}

/** Writes all figures to a self-contained HTML page. */
export function htmlReport(info: RunInfo, file: string): Report {
  const figures: Figure[] = [];
  return {
    // Write the page once at the start, so that an unwritable path fails before any measurement.
    start: () => writeFileSync(file, pageOf(info, figures)),
    // Rewrite the page after each figure, so that an interrupted run keeps its results.
    add(figure) {
      figures.push(figure);
      writeFileSync(file, pageOf(info, figures));
    },
    end: () => undefined,
  };
}
