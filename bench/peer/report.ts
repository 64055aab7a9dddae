import { median } from "@touchmark/report";
import { cellOf, markdownTable } from "../markdown.ts";

const ROWS = [
  ["rate", "Sustained signed transfers per second"],
  ["p50", "Median time to finality at 100 per second, ms"],
  ["p99", "99th percentile at 100 per second, ms"],
  ["delayed", "Median at 100 per second, with 20 ms each way between validators, ms"],
  ["proof", "Median at 100 per second until the client has a proof, ms"],
  ["sdk", "Median time to finality through the SDK, ms"],
  ["rest", "Median time to finality at rest, ms"],
  ["pause.leader", "Longest pause at 100 per second after the leader is killed, ms"],
  ["pause.partition", "Longest pause at 100 per second after a partition heals, ms"],
  ["memory", "Memory per validator under load, MB"],
  ["cpu", "CPU time per transfer and validator at peak, µs"],
  ["clientAtPeak", "Client at peak, % of a core"],
  ["clientAt100", "Client at 100 per second, % of a core"],
  ["clientWithProxy", "Client and delay proxy, % of a core"],
  ["clientWithSdk", "Client with the SDK, % of a core"],
  ["viewChanges", "View changes or failed rounds"],
] as const;
export type Measure = (typeof ROWS)[number][0];

/** The names that `--only` matches. */
export const MEASURES: readonly Measure[] = ROWS.map(([measure]) => measure);
export const PAUSES = ["pause.leader", "pause.partition"] as const;
export type Pause = (typeof PAUSES)[number];

export type IsWanted = (measure: Measure) => boolean;

export type Run = Readonly<Partial<Record<Measure, number>>>;

export interface Column {
  readonly name: string;
  readonly runs: readonly Run[];
  /** Present if a pause was measured. */
  readonly timeouts?: string;
}

function withRange(values: readonly number[]): string {
  if (values.length === 0) return "";
  return `${cellOf(median(values))} (${cellOf(Math.min(...values))} to ${cellOf(Math.max(...values))})`;
}

/** Divides the first column's medians by each other column's. */
export function reportOf(columns: readonly Column[], isWanted: IsWanted): string {
  const isMeasured = (measure: Measure) => columns.some(({ runs }) => runs.some((it) => measure in it));
  const rows = ROWS.filter(([measure]) => isWanted(measure) && isMeasured(measure)).map(
    ([measure, title]) => {
      const values = columns.map(({ runs }) => runs.flatMap((it) => it[measure] ?? []));
      const [value = Number.NaN, ...others] = values.map((it) => (it.length > 0 ? median(it) : Number.NaN));
      const ratios = others.map((it) => value / it);
      return [
        title,
        ...values.map(withRange),
        ...ratios.map((it) => (Number.isFinite(it) ? it.toFixed(2) : "")),
      ];
    },
  );
  const names = columns.map((it) => it.name);
  const table = markdownTable(["Measure", ...names, ...names.slice(1).map((it) => `Ratio to ${it}`)], rows);

  const notes = columns.flatMap(({ name, timeouts }) => (timeouts ? `Timeouts of ${name}: ${timeouts}` : []));
  return [table, ...notes].join("\n\n");
}
