import { MODULES } from "../../src/ledger/ledger.ts";
import { addCoverage, type Coverage, ENVELOPE, timesOf } from "../support/transition-table.ts";
import { MALFORMED, type WalkResult } from "./walk.ts";

/** Totals over all walks of one run. */
export class Summary {
  walks = 0;
  ops = 0;
  blocks = 0;
  transactions = 0;
  timers = 0;
  readonly coverage: Coverage = new Map();
  readonly failed: Pick<WalkResult, "seed" | "violations">[] = [];

  add({ seed, ops, blocks, transactions, timers, coverage, violations }: WalkResult): void {
    this.walks++;
    this.ops += ops;
    this.blocks += blocks;
    this.transactions += transactions;
    this.timers += timers;
    addCoverage(this.coverage, coverage);
    if (violations.length > 0) this.failed.push({ seed, violations });
  }
}

/** Every operation and timer, by module. */
const TRANSITIONS = MODULES.map(({ name, operations, timers }) => ({
  moduleName: name,
  names: [...Object.keys(operations), ...timers.map((it) => it.name)],
}));

/** L-10: the operations and timers that never succeeded, and so were not tested. */
export function uncoveredTransitions(coverage: Coverage): readonly string[] {
  const names = TRANSITIONS.flatMap((it) => it.names);
  return names.filter((name) => timesOf(coverage, name, "ok") === 0);
}

function refusals(coverage: Coverage, name: string): number {
  return [...(coverage.get(name)?.refused.values() ?? [])].reduce((sum, times) => sum + times, 0);
}

function table(rows: readonly (readonly [string, ...(string | number)[]])[]): string {
  const columns = Math.max(...rows.map((row) => row.length));
  const widths = Array.from({ length: columns }, (_, i) =>
    Math.max(...rows.map((row) => `${row[i] ?? ""}`.length)),
  );
  const cellOf = (cell: string | number, i: number) =>
    i === 0 ? `${cell}`.padEnd(widths[i] ?? 0) : `${cell}`.padStart(widths[i] ?? 0);
  return rows.map((row) => row.map(cellOf).join("  ").trimEnd()).join("\n");
}

function moduleRows({ coverage }: Summary): readonly (readonly [string, number, number])[] {
  return TRANSITIONS.map(({ moduleName, names }) => {
    const taken = names.reduce((sum, name) => sum + timesOf(coverage, name, "ok"), 0);
    return [moduleName, taken, names.reduce((sum, name) => sum + refusals(coverage, name), 0)];
  });
}

export function summaryTable(summary: Summary, seconds: number): string {
  const { walks, ops, blocks, transactions, timers, coverage, failed } = summary;
  const totals = table([
    ["walks", walks],
    ["failed", failed.length],
    ["operations", ops],
    ["transactions", transactions],
    ["refused before any operation ran", refusals(coverage, ENVELOPE)],
    ["rejected as malformed", refusals(coverage, MALFORMED)],
    ["blocks", blocks],
    ["timers", timers],
    ["walks per minute", ((walks * 60) / Math.max(seconds, 1e-9)).toFixed(0)],
  ]);
  const modules = table([["module", "succeeded", "refused"], ...moduleRows(summary)]);
  return `${totals}\n\n${modules}`;
}

export function summaryJson(summary: Summary, seconds: number): string {
  const { walks, ops, blocks, transactions, timers, coverage, failed } = summary;
  const transitions = [...coverage].map(([name, { taken, refused }]) => [
    name,
    { taken, refused: Object.fromEntries(refused) },
  ]);
  return JSON.stringify({
    walks,
    ops,
    blocks,
    transactions,
    timers,
    seconds,
    coverage: Object.fromEntries(transitions),
    violations: failed.flatMap(({ seed, violations }) => violations.map((it) => ({ seed, ...it }))),
  });
}

const DETAILS_MAX = 8;

export function violationLines({
  seed,
  violations,
}: Pick<WalkResult, "seed" | "violations">): readonly string[] {
  const [first] = violations;
  if (first === undefined) return [];
  const details = violations
    .slice(0, DETAILS_MAX)
    .map(({ invariant, detail }) => `  ${invariant}: ${detail}`);
  const more = violations.length > DETAILS_MAX ? [`  and ${violations.length - DETAILS_MAX} more`] : [];
  return [`violation: ${first.invariant} seed ${seed}`, ...details, ...more];
}
