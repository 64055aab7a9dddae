import { DAY, MILLISECOND, Nanos, SECOND } from "@touchmark/core";

const TIMESTAMP = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,12}))?(Z|[+-]\d\d:\d\d)?$/;
const NANOSECOND_DIGITS = 9;
/** The start of the year 2200. Later times do not fit the buffer's 64-bit integers for long. */
const TIME_MS_MAX = 7_258_118_400_000;

/** Converts milliseconds since 1970 to a timestamp. Undefined for a time before 1970 or after 2199. */
export function timeFromMs(ms: number): Nanos | undefined {
  return ms >= 0 && ms < TIME_MS_MAX ? Nanos.of(BigInt(Math.floor(ms)) * MILLISECOND) : undefined;
}

export function now(): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND);
}

/**
 * Whether `suspect` is over a day ahead of both `time` and the gateway's clock. A rule must not wait for
 * the machine's clock to reach it. If `time` is also that far ahead, the gateway's clock may be the wrong one.
 */
export function isClockError(suspect: Nanos, time: Nanos): boolean {
  if (suspect <= time + DAY) return false;
  const limit = now() + DAY;
  return suspect > limit && time <= limit;
}

/** Parses an RFC 3339 timestamp to the nanosecond. A timestamp without a zone is in UTC. */
export function parseTimestamp(text: string): Nanos | undefined {
  const [, date, clock, fraction = "", zone = "Z"] = TIMESTAMP.exec(text) ?? [];
  const seconds = timeFromMs(Date.parse(`${date}T${clock}${zone}`));
  // `Date` moves 30 February into March.
  if (seconds === undefined || !new Date(`${date}T00:00:00Z`).toISOString().startsWith(`${date}`)) {
    return undefined;
  }
  return Nanos.of(seconds + BigInt(fraction.padEnd(NANOSECOND_DIGITS, "0").slice(0, NANOSECOND_DIGITS)));
}

/** RFC 3339 in UTC, with nine digits after the second. */
export function formatTimestamp(time: Nanos): string {
  const [seconds] = new Date(Number(time / MILLISECOND)).toISOString().split(".");
  return `${seconds}.${`${time % SECOND}`.padStart(NANOSECOND_DIGITS, "0")}Z`;
}
