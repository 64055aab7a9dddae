/** The result of a check. */

export interface Fix {
  readonly advice: string;
  /** Shell commands, to be run in order. */
  readonly commands: readonly string[];
}

type Severity = "warning" | "critical" | "unknown";

export type Finding =
  /** "skipped" means that the check does not apply. A check that could not run is "unknown". */
  | { readonly status: "ok" | "skipped"; readonly message: string }
  /** `code` identifies the problem for programs. */
  | { readonly status: Severity; readonly code: string; readonly message: string; readonly fix: Fix };

export function ok(message: string): Finding {
  return { status: "ok", message };
}

export function skipped(message: string): Finding {
  return { status: "skipped", message };
}

export function warning(code: string, message: string, remedy: Fix): Finding {
  return { status: "warning", code, message, fix: remedy };
}

export function critical(code: string, message: string, remedy: Fix): Finding {
  return { status: "critical", code, message, fix: remedy };
}

export function unknown(code: string, message: string, remedy: Fix): Finding {
  return { status: "unknown", code, message, fix: remedy };
}

export function fix(advice: string, ...commands: readonly string[]): Fix {
  return { advice, commands };
}

/** The problems, or a single "ok" if there are none. */
export function orOk(problems: readonly Finding[], message: string): readonly Finding[] {
  return problems.length > 0 ? problems : [ok(message)];
}

export function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

const TIME_UNITS = [
  ["day", 86_400_000],
  ["hour", 3_600_000],
  ["minute", 60_000],
  ["second", 1_000],
] as const;

/** Rounds to the largest unit of which there are at least two, such as "3 days" or "250 ms". */
export function roughly(ms: number): string {
  const unit = TIME_UNITS.find(([, size]) => Math.abs(ms) >= 2 * size);
  return unit === undefined
    ? `${Math.round(Math.abs(ms))} ms`
    : countOf(Math.round(Math.abs(ms) / unit[1]), unit[0]);
}
