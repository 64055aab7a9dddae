/** The columns that all comparisons of two builds share. */
import { mean } from "@touchmark/report";
import { cellOf } from "../markdown.ts";
import { assessmentOf, CONFIDENCE_PERCENT, estimate, type Pair } from "./statistics.ts";

function percent(change: number): string {
  return `${change > 0 ? "+" : ""}${(100 * change).toFixed(1)} %`;
}

function withRange(values: readonly number[]): string {
  return `${cellOf(mean(values))} (${cellOf(Math.min(...values))} to ${cellOf(Math.max(...values))})`;
}

export function rangesOf(pairs: readonly Pair[]): readonly string[] {
  return [withRange(pairs.map((it) => it.before)), withRange(pairs.map((it) => it.after))];
}

export function headOf(title: string, commit: string): readonly string[] {
  return [title, commit, "Working tree", "Change", `${CONFIDENCE_PERCENT} % interval`, "Result"];
}

/** The cells of a row after its title. */
export function cellsOf(pairs: readonly Pair[]): readonly string[] {
  const estimated = estimate(pairs);
  const interval = estimated.interval?.map(percent).join(" to ") ?? "none";
  return [...rangesOf(pairs), percent(estimated.change), interval, assessmentOf(estimated)];
}
