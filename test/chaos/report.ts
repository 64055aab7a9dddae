/** The text that `pnpm chaos` prints. */
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describeFault, describeSplit, FAULT_KINDS, mustMakeProgress, type Plan } from "./plan.ts";
import type { SeedResult } from "./sandbox.ts";

const RECOVERY_TARGET_MS = 5_000;
const VIOLATIONS_SHOWN_MAX = 10;
/** Enough for an uncaught error with its cause, and the events before it. */
const LOG_LINES_SHOWN = 50;

interface Recovery {
  /** The number of faults that ran and were followed by a block. */
  readonly count: number;
  readonly medianMs: number | undefined;
  readonly worstMs: number | undefined;
}

interface Summary {
  readonly passed: number;
  readonly failed: number;
  readonly recovery: Recovery;
  /** The faults whose quorum needed a restarted node, and all others. */
  readonly withRestart: Recovery;
  readonly withoutRestart: Recovery;
  readonly coverage: Readonly<Record<string, Recovery>>;
}

function recoveryOf(faults: SeedResult["faults"]): Recovery {
  const times = faults.flatMap((it) => it.recoveryMs ?? []).toSorted((a, b) => a - b);
  return { count: times.length, medianMs: times[Math.floor(times.length / 2)], worstMs: times.at(-1) };
}

function recoveriesOf(faults: SeedResult["faults"]): Pick<Summary, "withRestart" | "withoutRestart"> {
  return {
    withRestart: recoveryOf(faults.filter((it) => it.needsRestart === true)),
    withoutRestart: recoveryOf(faults.filter((it) => it.needsRestart !== true)),
  };
}

export function summarise(results: readonly SeedResult[]): Summary {
  const faults = results.flatMap((it) => it.faults);
  const failed = results.filter((it) => it.violations.length > 0).length;
  const coverage = FAULT_KINDS.map(
    (kind) => [kind, recoveryOf(faults.filter((it) => it.kind === kind))] as const,
  );
  return {
    passed: results.length - failed,
    failed,
    recovery: recoveryOf(faults),
    ...recoveriesOf(faults),
    coverage: Object.fromEntries(coverage),
  };
}

function seconds(ms: number | undefined): string {
  return ms === undefined ? "-" : `${(ms / 1_000).toFixed(1)} s`;
}

function table(rows: readonly (readonly (string | number)[])[]): string {
  const widthOf = (column: number) => Math.max(...rows.map((row) => `${row[column]}`.length));
  return rows
    .map((row) =>
      row
        .map((it, i) => `${it}`.padEnd(widthOf(i)))
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
}

export function networkText({ seed, validators, followers, channelValidators }: Plan): string {
  const nodes = `validators ${validators.join(" ")}, followers ${followers.join(" ")}`;
  return `Seed ${seed}: ${nodes}, channel ${channelValidators.join(" ")}`;
}

export function planText(plan: Plan): string {
  const rounds = plan.rounds.flatMap((round, i) => {
    const mayStop = (["main", "channel"] as const).filter((it) => !mustMakeProgress(round, it));
    return [
      `Round ${i + 1}${mayStop.map((it) => `, may stop the ${it} chain`).join("")}`,
      ...round.down.map((it) => `  throughout: ${it} is down`),
      ...round.faults.map((it) => `  at ${seconds(it.afterMs)}: ${describeFault(it)}`),
    ];
  });
  const split = plan.splitting.length > 0 ? [`First: ${describeSplit(plan)}`] : [];
  return [networkText(plan), ...split, ...rounds].join("\n");
}

/** CI keeps no files, so this shows the logs of the nodes that the violations name, or else of all nodes. */
function logEndings(directory: string, violations: SeedResult["violations"]): readonly string[] {
  const words = new Set(violations.flatMap((it) => it.message.split(/\W+/)));
  const files = globSync("*.log", { cwd: directory }).toSorted((a, b) => a.localeCompare(b, "en"));
  const named = files.filter((it) => words.has(basename(it, ".log")));
  return (named.length > 0 ? named : files).flatMap((file) => {
    const lines = readFileSync(join(directory, file), "utf8").trimEnd().split("\n");
    return [`  The end of ${file}:`, ...lines.slice(-LOG_LINES_SHOWN).map((it) => `    ${it}`)];
  });
}

export function resultText(
  { seed, seconds: duration, violations, work, directory }: SeedResult,
  command: string,
) {
  const done = Object.entries(work).map(([name, count]) => `${count} ${name}`);
  const hidden = violations.length - VIOLATIONS_SHOWN_MAX;
  return [
    ...(directory === undefined || violations.length === 0 ? [] : logEndings(directory, violations)),
    `Seed ${seed} ${violations.length === 0 ? "passed" : "FAILED"} in ${duration} s: ${done.join(", ")}`,
    ...violations.slice(0, VIOLATIONS_SHOWN_MAX).map((it) => `  ${it.kind}: ${it.message}`),
    ...(hidden > 0 ? [`  and ${hidden} more`] : []),
    ...(directory === undefined ? [] : [`  Logs and history: ${directory}`]),
    ...(violations.length === 0 ? [] : [`  To repeat it: ${command}`]),
  ].join("\n");
}

const WORST_COLUMNS = ["Worst without restart", "Worst with restart"];

function worstCells(faults: SeedResult["faults"]): readonly string[] {
  const { withoutRestart, withRestart } = recoveriesOf(faults);
  return [seconds(withoutRestart.worstMs), seconds(withRestart.worstMs)];
}

function seedTable(results: readonly SeedResult[]): string {
  const rows = results.map(({ seed, violations, validators, work, seconds: duration, faults }) => [
    seed,
    violations.length === 0 ? "passed" : "FAILED",
    validators,
    work.payments,
    `${duration} s`,
    ...worstCells(faults),
    faults.map((it) => it.kind).join(" "),
  ]);
  return table([["Seed", "Result", "Validators", "Payments", "Time", ...WORST_COLUMNS, "Faults"], ...rows]);
}

function faultTable(faults: SeedResult["faults"]): string {
  const rows = FAULT_KINDS.map((kind) => {
    const ofKind = faults.filter((it) => it.kind === kind);
    const { count, medianMs } = recoveryOf(ofKind);
    return [kind, count, seconds(medianMs), ...worstCells(ofKind)];
  });
  return table([["Fault", "Runs", "Median recovery", ...WORST_COLUMNS], ...rows]);
}

function recoveryRow(name: string, { count, medianMs, worstMs }: Recovery): readonly (string | number)[] {
  const isMissed = worstMs !== undefined && worstMs > RECOVERY_TARGET_MS;
  return [name, count, seconds(medianMs), seconds(worstMs), isMissed ? "above the target" : ""];
}

export function summaryText(results: readonly SeedResult[]): string {
  const { passed, failed, withRestart, withoutRestart } = summarise(results);
  const faults = results.flatMap((it) => it.faults);
  const details = results.length > 1 ? [seedTable(results), faultTable(faults)] : [];

  const title = `From the end of a fault to the next final block (target: at most ${seconds(RECOVERY_TARGET_MS)})`;
  const recoveries = table([
    ["The quorum needs", "Faults", "Median", "Worst", ""],
    recoveryRow("no restarted node", withoutRestart),
    recoveryRow("a restarted node", withRestart),
  ]);

  return [...details, `${title}\n${recoveries}`, `${passed} passed, ${failed} failed`].join("\n\n");
}
