/** When the requests of a load test are due. Times are milliseconds since the start of the test. */

/** Requests per second at the start and at the end of a stage. The rate changes linearly between them. */
interface Rates {
  readonly from: number;
  readonly to: number;
}

export interface Stage {
  readonly ms: number;
  /** Undefined for a closed loop, in which each sender waits for its previous response. */
  readonly rates: Rates | undefined;
}

const MS_PER_SECOND = 1_000;

export function steadyStage(rate: number, ms: number): Stage {
  return { ms, rates: { from: rate, to: rate } };
}

export function durationOf(stages: readonly Stage[]): number {
  return stages.reduce((sum, it) => sum + it.ms, 0);
}

/** The mean of the stage's rate. */
export function rateOf({ rates }: Stage): number | undefined {
  return rates && (rates.from + rates.to) / 2;
}

function countOf(stage: Stage): number {
  return ((rateOf(stage) ?? 0) * stage.ms) / MS_PER_SECOND;
}

export function requestCountOf(stages: readonly Stage[]): number {
  return Math.ceil(stages.reduce((sum, it) => sum + countOf(it), 0));
}

/** When request number `seq` is due. Undefined after the last request. */
export function dueTimeOf(stages: readonly Stage[], seq: number): number | undefined {
  let start = 0;
  let count = seq;
  for (const stage of stages) {
    if (stage.rates !== undefined && count < countOf(stage)) {
      const { from, to } = stage.rates;
      // Solves count = from * t + slope * t² / 2, in a form that also holds for a slope of 0.
      const slope = ((to - from) * MS_PER_SECOND) / stage.ms;
      const seconds = count === 0 ? 0 : (2 * count) / (from + Math.sqrt(from ** 2 + 2 * slope * count));
      return start + seconds * MS_PER_SECOND;
    }
    start += stage.ms;
    count -= countOf(stage);
  }
  return undefined;
}

/** The planned requests per second at a time. Undefined in a closed loop and after the end. */
export function rateAt(stages: readonly Stage[], at: number): number | undefined {
  let elapsed = at;
  for (const { ms, rates } of stages) {
    if (elapsed <= ms) return rates && rates.from + ((rates.to - rates.from) * elapsed) / ms;
    elapsed -= ms;
  }
  return undefined;
}
