import { readFileSync } from "node:fs";

/** One line of `--json` output. */
interface Line {
  readonly bench: string;
  readonly unit: string;
  readonly value: number;
  readonly ratio: number;
  /** Absent in output from older versions. */
  readonly settings?: string;
  readonly cpu?: string;
  /** Set if runs are compared by value instead of by ratio. */
  readonly compare?: "value";
}

/** Smaller changes are noise: two runs of the same code differ by this much. */
const RATIO_THRESHOLD = 0.1;

function isLine(value: unknown): value is Line {
  if (typeof value !== "object" || value === null) return false;
  const fields: Readonly<Record<string, unknown>> = { ...value };
  const isNamed = typeof fields["bench"] === "string" && typeof fields["unit"] === "string";
  return isNamed && typeof fields["value"] === "number" && typeof fields["ratio"] === "number";
}

function tryParse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function linesOf(file: string): readonly Line[] {
  const lines = readFileSync(file, "utf8").split("\n").map(tryParse).filter(isLine);
  if (lines.length === 0)
    throw new Error(`${file} has no results. Create them with: pnpm bench --json > ${file}`);
  return lines;
}

/** Higher is better for rates. Lower is better for everything else. */
function isRate(unit: string): boolean {
  return unit.endsWith("/s");
}

/** Without a baseline, a time depends on the host, whose speed can vary by 50%. */
const VALUE_THRESHOLD = 0.5;
/** Percentages come from few samples, so a change of fewer percentage points is noise. */
const PERCENTAGE_POINT_THRESHOLD = 0.2;

function numbersOf(before: Line, after: Line): readonly [previous: number, current: number] {
  return after.compare === "value" ? [before.value, after.value] : [before.ratio, after.ratio];
}

/** The relative change. Equal values give 0, even if both are 0. */
function changeOf(before: Line, after: Line): number {
  const [previous, current] = numbersOf(before, after);
  const isSlight =
    after.compare === "value" &&
    after.unit === "%" &&
    Math.abs(current - previous) < PERCENTAGE_POINT_THRESHOLD;
  return isSlight || current === previous ? 0 : current / previous - 1;
}

function assessmentOf(before: Line, after: Line): string {
  const [previous = "full", current = "full"] = [before.settings, after.settings];
  if (previous !== current) return `not comparable: ${previous}, ${current}`;
  const change = changeOf(before, after);
  const [method, threshold] =
    after.compare === "value" ? [`by value in ${after.unit}`, VALUE_THRESHOLD] : ["", RATIO_THRESHOLD];
  if (Math.abs(change) < threshold) return method;
  return `${change > 0 === isRate(after.unit) ? "better" : "WORSE"} ${method}`.trimEnd();
}

/**
 * Compares two runs result by result. It compares the ratios to the baseline, which cancels out most
 * differences in host speed. Results without an independent baseline are compared by value.
 */
export function comparison(beforeFile: string, afterFile: string): readonly string[] {
  const [before, after] = [linesOf(beforeFile), linesOf(afterFile)];
  const pairs = after.flatMap((line) => {
    const old = before.find((it) => it.bench === line.bench);
    return old === undefined ? [] : [[old, line] as const];
  });
  const width = Math.max(0, ...pairs.map(([{ bench }]) => bench.length));
  const rows = pairs.map(([old, line]) => {
    const percent = 100 * changeOf(old, line);
    const change = `${percent > 0 ? "+" : ""}${percent.toFixed(0)} %`.padStart(8);
    const numbers = numbersOf(old, line)
      .map((it) => it.toFixed(2).padStart(10))
      .join("");
    return `${line.bench.padEnd(width)}${numbers}${change}  ${assessmentOf(old, line)}`.trimEnd();
  });
  const missing = before.length + after.length - 2 * pairs.length;
  const head = `${"ratio to baseline".padEnd(width)}${"before".padStart(10)}${"after".padStart(10)}${"change".padStart(8)}`;
  const isOtherHost = pairs.some(([old, line]) => old.cpu !== line.cpu);
  return [
    head,
    ...rows,
    ...(missing === 0 ? [] : [`${missing} results appear in only one of the runs`]),
    ...(isOtherHost
      ? ["different hosts: network throughput depends on how many cores the validators share"]
      : []),
  ];
}
