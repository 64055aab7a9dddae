import { displayed, type Figure, type FigureKind, isMet, type Target, type Workload } from "./figure.ts";
import type { HostInfo } from "./host.ts";
import { NODES } from "./net/load.ts";

/** Receives each figure as soon as it is measured. */
export interface Report {
  start(): void;
  add(figure: Figure): void;
  end(): void;
}

export interface RunInfo extends HostInfo {
  readonly seed: number;
  readonly runs: number;
  readonly repeats: number;
  readonly minutes: number;
  readonly rate: number;
  readonly workload: Workload;
  readonly validators: number;
  readonly isQuick: boolean;
  /** False for a smoke run, which is too short to compare with targets. */
  readonly hasTargets: boolean;
}

/** Empty for the default number. */
function validatorsToText(validators: number): string {
  return validators === NODES ? "" : `, ${validators} validators`;
}

export function runsToText({ runs, repeats, validators }: RunInfo): string {
  const exception = runs === repeats ? "" : ` (${repeats} for network suites)`;
  const summary = runs === 1 ? "one run" : `medians of ${runs} runs`;
  return `${summary}${exception}${validatorsToText(validators)}`;
}

/** Figures are comparable only if they were measured with the same settings. */
function settingsOf(info: RunInfo, { bench }: Figure): string {
  const { hasTargets, isQuick, minutes, rate, workload, validators } = info;
  if (!hasTargets) return "tiny";
  if (isQuick && bench.startsWith("block.")) return "quick";
  if (bench.startsWith("soak."))
    return `${minutes} min of ${workload} at ${rate}/s${validatorsToText(validators)}`;
  return /^(?:net|manufacturing)\./.test(bench) ? `full${validatorsToText(validators)}` : "full";
}

type WriteLine = (line: string) => void;

const DIGITS = 6;

function rounded(value: number): number {
  return Number(value.toPrecision(DIGITS));
}

export function jsonReport(info: RunInfo, writeLine: WriteLine): Report {
  return {
    start: () => undefined,
    add(figure) {
      const { bench, unit, per, target = null } = figure;
      const line = {
        bench,
        unit,
        per,
        value: rounded(figure.value),
        baseline: rounded(figure.baseline),
        ratio: rounded(figure.ratio),
        target,
        met: info.hasTargets ? (isMet(figure) ?? null) : null,
        commit: info.commit ?? null,
        node: info.node,
        cpu: info.cpu,
        seed: info.seed,
        settings: settingsOf(info, figure),
        ...(figure.isRelative === true && figure.target?.of !== "ratio" && { compare: "value" }),
      };
      writeLine(JSON.stringify(line));
    },
    end: () => undefined,
  };
}

/** Formats a value with about three significant digits. */
function inUnit(value: number, unit: string): string {
  const digits = value < 10 ? 2 : value < 100 ? 1 : 0;
  return `${value.toLocaleString("en", { minimumFractionDigits: digits, maximumFractionDigits: digits })} ${unit}`;
}

function targetToText(target: Target, unit: string): string {
  const [sign, limit] = "max" in target ? ["≤", target.max] : ["≥", target.min];
  return target.of === "ratio"
    ? `${sign} ${limit} × baseline`
    : `${sign} ${limit.toLocaleString("en")} ${unit}`;
}

function metToText(met: boolean | undefined): string {
  if (met === undefined) return "";
  return met ? "met" : "MISSED";
}

const COLUMN_WIDTHS = { value: 17, baseline: 17, ratio: 7, target: 18, met: 7 } as const;

type Row = Readonly<Record<"bench" | "baselineLabel" | keyof typeof COLUMN_WIDTHS, string>>;

function rowToLine(row: Row, nameWidth: number): string {
  const { value, baseline, ratio, target, met } = COLUMN_WIDTHS;
  const numbers = row.value.padStart(value) + row.baseline.padStart(baseline) + row.ratio.padStart(ratio);
  const targetColumns = row.target.padEnd(target) + row.met.padEnd(met);
  return `${row.bench.padEnd(nameWidth)}${numbers}   ${targetColumns} ${row.baselineLabel}`.trimEnd();
}

const HEADER: Row = {
  bench: "bench",
  value: "value",
  baseline: "baseline",
  ratio: "ratio",
  target: "target",
  met: "",
  baselineLabel: "baseline description",
};

function figureToRow(figure: Figure, met: boolean | undefined): Row {
  const { bench, unit, baselineLabel, target } = figure;
  return {
    bench,
    value: inUnit(...displayed(figure, figure.value)),
    baseline: inUnit(...displayed(figure, figure.baseline)),
    ratio: figure.ratio.toFixed(2),
    target: target === undefined ? "" : targetToText(target, unit),
    met: metToText(met),
    baselineLabel,
  };
}

export function tableReport(info: RunInfo, kinds: readonly FigureKind[], writeLine: WriteLine): Report {
  const nameWidth = Math.max(...kinds.map((kind) => kind.bench.length));
  const targetsMet: boolean[] = [];
  let heading: string | undefined;
  return {
    start() {
      const { cpu, node, commit = "none", seed } = info;
      writeLine(`${cpu}, Node ${node}, commit ${commit}, seed ${seed}, ${runsToText(info)}\n`);
      writeLine(rowToLine(HEADER, nameWidth));
    },
    add(figure) {
      if (figure.heading !== heading) writeLine(figure.heading === undefined ? "" : `\n${figure.heading}`);
      heading = figure.heading;

      const met = info.hasTargets ? isMet(figure) : undefined;
      if (met !== undefined) targetsMet.push(met);
      writeLine(rowToLine(figureToRow(figure, met), nameWidth));
    },
    end() {
      const met = targetsMet.filter((isTargetMet) => isTargetMet).length;
      const summary = info.hasTargets
        ? `${met} of ${targetsMet.length} targets met`
        : "too short to compare with targets";
      writeLine(`\n${kinds.length} figures; ${summary}.`);
    },
  };
}
