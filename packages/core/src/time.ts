/** W-30: times and durations. Both count nanoseconds, but neither type is assignable to the other. */
import { branded, type Shape, shaped, u64 } from "./codec/index.ts";
import type { Unit } from "./units.ts";
import type { Brand } from "./util/brand.ts";
import { OutOfRange } from "./util/errors.ts";

const U64_MAX = 0xffff_ffff_ffff_ffffn;

function u64Unit<Name extends string>(name: Name, shape: Shape) {
  type T = Brand<bigint, Name>;
  const is = (value: unknown): value is T => typeof value === "bigint" && value >= 0n && value <= U64_MAX;
  const of = (value: bigint): T => {
    if (!is(value)) throw new OutOfRange(`${name} must be an integer from 0 to 2^64 - 1, got ${value}`);
    return value;
  };
  return { name, min: of(0n), max: of(U64_MAX), is, of, schema: shaped(branded(u64, is), shape) };
}

/** A point in time, in nanoseconds since the Unix epoch. */
export type Nanos = Brand<bigint, "Nanos">;
export const Nanos: Unit<Nanos> = u64Unit("Nanos", u64.shape);

/** A length of time in nanoseconds. Its text form is `30d` or `1h30m`. */
export type Duration = Brand<bigint, "Duration">;
export const Duration: Unit<Duration> = u64Unit("Duration", { kind: "duration" });

export const NANOSECOND: Duration = Duration.of(1n);
export const MICROSECOND: Duration = Duration.of(1_000n);
export const MILLISECOND: Duration = Duration.of(1_000_000n);
export const SECOND: Duration = Duration.of(1_000_000_000n);
export const MINUTE: Duration = Duration.of(60_000_000_000n);
export const HOUR: Duration = Duration.of(3_600_000_000_000n);
export const DAY: Duration = Duration.of(86_400_000_000_000n);

/** The time that is `duration` after `time`, saturating at the maximum. */
export function addNanos(time: Nanos, duration: Duration): Nanos {
  const sum = time + duration;
  return Nanos.of(sum > U64_MAX ? U64_MAX : sum);
}

/** The time that is `duration` before `time`, saturating at 0. */
export function subtractNanos(time: Nanos, duration: Duration): Nanos {
  const difference = time - duration;
  return Nanos.of(difference > 0n ? difference : 0n);
}

/** The duration from `start` to `end`, or 0 if `end` is earlier. */
export function durationBetween(start: Nanos, end: Nanos): Duration {
  return Duration.of(end > start ? end - start : 0n);
}

const SUFFIXES = [
  ["d", DAY],
  ["h", HOUR],
  ["m", MINUTE],
  ["s", SECOND],
  ["ms", MILLISECOND],
  ["us", MICROSECOND],
  ["ns", NANOSECOND],
] as const;

/** Matches the text form: one or more counts with a unit, largest unit first. Valid in JSON Schema too. */
export const DURATION_PATTERN = `^(?=.)${SUFFIXES.map(([suffix]) => `(?:([0-9]{1,20})${suffix})?`).join("")}$`;
const DURATION_TEXT = new RegExp(DURATION_PATTERN);

/** Describes the text form in help and error messages. */
export const DURATION_FORMAT = "duration, such as 30d, 1h30m or 45s";

/** The exact text form, with the largest units possible: 90 minutes is `1h30m`. */
export function durationToText(duration: Duration): string {
  let text = "";
  let rest: bigint = duration;
  for (const [suffix, unit] of SUFFIXES) {
    if (rest >= unit) text += `${rest / unit}${suffix}`;
    rest %= unit;
  }
  return text === "" ? "0s" : text;
}

/** Parses the text form. Returns undefined for anything else, including a time and a number without a unit. */
export function durationFromText(text: string): Duration | undefined {
  const counts = DURATION_TEXT.exec(text)?.slice(1);
  if (counts === undefined) return undefined;
  const sum = SUFFIXES.reduce((total, [, unit], at) => total + BigInt(counts[at] ?? 0) * unit, 0n);
  return Duration.is(sum) ? sum : undefined;
}
