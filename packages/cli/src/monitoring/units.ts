/** Short forms of numbers and durations for tables. */

export const NANOS_PER_MS = 1e6;

export function count(value: number): string {
  return value.toLocaleString("en-US", { maximumFractionDigits: value < 10 ? 1 : 0 });
}

export function duration(nanos: number | bigint): string {
  const ms = Math.abs(Number(nanos)) / NANOS_PER_MS;
  if (ms < 1_000) return `${count(ms)} ms`;
  if (ms < 120_000) return `${count(ms / 1_000)} s`;
  return ms < 7_200_000 ? `${count(ms / 60_000)} min` : `${count(ms / 3_600_000)} h`;
}

/** An offset that rounds to zero has no sign. */
export function clockOffsetText(nanos: number): string {
  const size = duration(nanos);
  if (size === duration(0)) return size;
  return `${nanos < 0 ? "-" : "+"}${size}`;
}
