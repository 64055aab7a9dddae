/** The scale of a horizontal axis that always includes zero. */
export interface TimeAxis {
  readonly ticks: readonly number[];
  /** From 0 at the first tick to 100 at the last. */
  percentOf(value: number): number;
}

/** More labels than this overlap on a phone. */
const INTERVALS = 3;
const ROUND_STEPS = [1, 2, 5];
/** The span of an axis whose values are all zero, in nanoseconds. */
const SPAN_MIN = 1_000;

export function timeAxisOf(values: readonly number[]): TimeAxis {
  const min = Math.min(0, ...values);
  const max = Math.max(0, ...values);
  const wanted = Math.max(max - min, SPAN_MIN) / INTERVALS;
  const magnitude = 10 ** Math.floor(Math.log10(wanted));
  const step = magnitude * (ROUND_STEPS.find((it) => it * magnitude >= wanted) ?? 10);
  const first = Math.floor(min / step);
  const count = Math.max(1, Math.ceil(max / step) - first);
  return {
    ticks: Array.from({ length: count + 1 }, (_, at) => (first + at) * step),
    percentOf: (value) => (100 * (value / step - first)) / count,
  };
}
