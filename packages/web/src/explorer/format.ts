/** Numbers and times at the precision that an explorer needs. */
import type { Nanos } from "@touchmark/core";

const NANOS_PER_SECOND = 1_000_000_000n;
const FRACTION_DIGITS = 9;
/** The largest unit that fits is used. */
const UNITS = [
  ["h", 3_600e9],
  ["min", 60e9],
  ["s", 1e9],
  ["ms", 1e6],
  ["µs", 1e3],
] as const;

export const NANOS_PER_MS = 1e6;

/** Three significant digits, such as "1.25 ms". */
export function formatNanos(nanos: number): string {
  if (nanos === 0) return "0";
  const [unit, length] = UNITS.find(([, it]) => Math.abs(nanos) >= it) ?? ["ns", 1];
  return `${(nanos / length).toLocaleString("en-GB", { maximumSignificantDigits: 3 })} ${unit}`;
}

/** Like `formatNanos`, with a sign. */
export function formatOffset(nanos: number): string {
  return nanos === 0 ? "0" : `${nanos < 0 ? "−" : "+"}${formatNanos(Math.abs(nanos))}`;
}

/** For example "2027-01-31 12:00:00.123456789 UTC". */
export function formatExactTime(time: Nanos): string {
  const seconds = new Date(Number(time / NANOS_PER_SECOND) * 1_000).toISOString().replace(/\.\d+Z$/, "");
  return `${seconds.replace("T", " ")}.${`${time % NANOS_PER_SECOND}`.padStart(FRACTION_DIGITS, "0")} UTC`;
}
