import { ADVERSARIES, type RunCounts, type RunResult, type RunViolation } from "@touchmark/simulator";

/** The combined result of all runs of one invocation. */
export interface Summary {
  readonly seeds: number;
  readonly counts: RunCounts;
  readonly violations: readonly { readonly seed: number; readonly violation: RunViolation }[];
  readonly seconds: number;
}

const NANOS_PER_HOUR = 3.6e12;
const NANOS_PER_SECOND = 1e9;
/** This many unrestricted seeds must exercise every fault and adversary. */
export const FULL_COVERAGE_SEEDS = 100;

function perMinute(amount: number, seconds: number): number {
  return (amount * 60) / Math.max(seconds, 1e-9);
}

function rowsOf({ seeds, counts, violations, seconds }: Summary): readonly (readonly [string, string])[] {
  const faults = counts.crashes + counts.partitions;
  return [
    ["seeds", String(seeds)],
    ["violations", String(violations.length)],
    ["heights", String(counts.heights)],
    ["heights per seed", (counts.heights / Math.max(1, seeds)).toFixed(1)],
    ["transactions", String(counts.transactions)],
    ["view changes", String(counts.viewChanges)],
    ["crashes", String(counts.crashes)],
    ["partitions", String(counts.partitions)],
    ["views per fault", (counts.viewChanges / Math.max(1, faults)).toFixed(2)],
    ...[...ADVERSARIES.keys()].map(
      (name) => [`attacks: ${name}`, String(counts.attacks.get(name) ?? 0)] as const,
    ),
    ["virtual seconds per seed", (counts.virtualTime / NANOS_PER_SECOND / Math.max(1, seeds)).toFixed(1)],
    ["virtual hours per real minute", perMinute(counts.virtualTime / NANOS_PER_HOUR, seconds).toFixed(2)],
    ["events per second", (counts.entries / Math.max(seconds, 1e-9)).toFixed(0)],
    ["seeds per minute", perMinute(seeds, seconds).toFixed(0)],
  ];
}

export function summaryTable(summary: Summary): string {
  const rows = rowsOf(summary);
  const width = Math.max(...rows.map(([name]) => name.length));
  return rows.map(([name, value]) => `${name.padEnd(width)}  ${value.padStart(12)}`).join("\n");
}

export function summaryJson(summary: Summary): string {
  const { counts, seeds, seconds, violations } = summary;
  const attacks = Object.fromEntries(
    [...ADVERSARIES.keys()].map((name) => [name, counts.attacks.get(name) ?? 0]),
  );
  return JSON.stringify({
    seeds,
    seconds,
    ...counts,
    attacks,
    seedsPerMinute: perMinute(seeds, seconds),
    virtualHoursPerRealMinute: perMinute(counts.virtualTime / NANOS_PER_HOUR, seconds),
    violations: violations.map(({ seed, violation }) => ({ seed, ...violation })),
  });
}

/** The faults and attacks that no run exercised. */
export function unexercised({ counts }: Summary): readonly string[] {
  const all = new Map<string, number>([
    ["heights", counts.heights],
    ["transactions", counts.transactions],
    ["view changes", counts.viewChanges],
    ["crashes", counts.crashes],
    ["partitions", counts.partitions],
    ...[...ADVERSARIES.keys()].map((name) => [`attacks by ${name}`, counts.attacks.get(name) ?? 0] as const),
  ]);
  return [...all].filter(([, count]) => count === 0).map(([name]) => name);
}

export function violationLines({ seed, violations }: RunResult): readonly string[] {
  const [first] = violations;
  if (first === undefined) return [];
  const details = violations.map(({ property, detail, cause }) => {
    const stack = cause instanceof Error ? `\n${cause.stack}` : "";
    return `  ${property}: ${detail}${stack}`;
  });
  return [`violation: ${first.property} seed ${seed}`, ...details];
}
