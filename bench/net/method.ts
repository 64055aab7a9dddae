/**
 * The method behind the headline figures: throughput, latency and memory. It needs only a `Driver`, so another
 * commit or another system is measured in the same way. Changing a size here makes new results incomparable
 * with published ones.
 */
import { until } from "../until.ts";

/** Sends transfers that are already signed and encoded. Resolves when all are final, and rejects if one fails. */
export type Send = () => Promise<void>;

/** A transfer's number chooses its sender. `turn`, or the number of a single transfer, chooses the validator. */
export interface Driver {
  prepareBatch(numbers: readonly number[], turn: number): Send;
  /** With `proof`, the client also fetches the proof of the result. */
  prepareOne(number: number, wait: "final" | "proof"): Send;
}

export interface Sizes {
  /** The accounts that send transfers in turn. */
  readonly senders: number;
  /** Transfers sent before anything is measured. A node's cost per transfer halves over the first 40,000. */
  readonly warmUp: number;
  /** Transfers per throughput measurement. */
  readonly transfers: number;
  readonly batch: number;
  /** More than a second of work, so that no validator waits for the client and blocks are large. */
  readonly outstanding: number;
  /** Latency samples at 100 transfers per second, for a 99th percentile. */
  readonly busySamples: number;
  /** The same, if only the median is reported. */
  readonly medianSamples: number;
  readonly restSamples: number;
  /** The pause after the peak load, in which the nodes finish their background work. */
  readonly settleMs: number;
}

export const FULL_SIZES: Sizes = {
  senders: 2_000,
  warmUp: 30_000,
  transfers: 30_000,
  batch: 100,
  outstanding: 4_000,
  busySamples: 2_000,
  medianSamples: 500,
  restSamples: 50,
  settleMs: 3_000,
};
export const TINY_SIZES: Sizes = {
  senders: 70,
  warmUp: 40,
  transfers: 160,
  batch: 10,
  outstanding: 40,
  busySamples: 10,
  medianSamples: 5,
  restSamples: 3,
  settleMs: 0,
};

const [BUSY_GAP_MS, REST_GAP_MS] = [10, 200];
const MS_PER_SECOND = 1_000;

function numbersBelow(length: number): readonly number[] {
  return Array.from({ length }, (_, number) => number);
}

/**
 * Signs the transfers at once, so that signing takes no CPU time from the nodes. The result keeps a fixed number
 * of them outstanding, and returns the transfers per second from the first request to the last response.
 */
export function preparePeak(
  driver: Pick<Driver, "prepareBatch">,
  { transfers, batch, outstanding }: Sizes,
): () => Promise<number> {
  const numbers = numbersBelow(transfers);
  const queue = numbersBelow(Math.ceil(transfers / batch))
    .map((turn) => driver.prepareBatch(numbers.slice(turn * batch, (turn + 1) * batch), turn))
    .values();
  const drain = async (): Promise<void> => {
    for (const send of queue) await send();
  };
  return async () => {
    const startedAt = performance.now();
    await Promise.all(Array.from({ length: outstanding / batch }, drain));
    return (transfers * MS_PER_SECOND) / (performance.now() - startedAt);
  };
}

/** Returns a function that gives this process's CPU use since this call, in percent of one core. */
export function startCpuMeter(): () => number {
  const [before, startedAt] = [process.cpuUsage(), performance.now()];
  return () => {
    const { user, system } = process.cpuUsage(before);
    const cpuMs = (user + system) / 1_000;
    return (100 * cpuMs) / (performance.now() - startedAt);
  };
}

export interface Latencies {
  readonly ms: readonly number[];
  readonly clientPercent: number;
}

/** Each transfer is sent on schedule, whether or not earlier ones are final. */
async function timeEach(transfers: readonly Send[], gapMs: number, pauseMs = 0): Promise<Latencies> {
  await until(performance.now() + pauseMs);
  const [firstAt, readCpu] = [performance.now(), startCpuMeter()];
  const requests: Promise<number>[] = [];
  for (const [turn, send] of transfers.entries()) {
    await until(firstAt + turn * gapMs);
    const startedAt = performance.now();
    const request = send().then(() => performance.now() - startedAt);
    // Promise.all throws the error below.
    request.catch(() => undefined);
    requests.push(request);
  }
  return { ms: await Promise.all(requests), clientPercent: readCpu() };
}

export class Method {
  private readonly driver: Driver;
  private readonly sizes: Sizes;

  constructor(driver: Driver, sizes: Sizes) {
    this.driver = driver;
    this.sizes = sizes;
  }

  /** Exercises both kinds of request, so that no measurement includes their compilation. */
  async warmUp(transfers = this.sizes.warmUp): Promise<void> {
    await preparePeak(this.driver, { ...this.sizes, transfers })();
    await timeEach(this.prepareSingles(this.sizes.medianSamples), BUSY_GAP_MS);
  }

  preparePeak(): () => Promise<number> {
    return preparePeak(this.driver, this.sizes);
  }

  /** The time to finality of single transfers, sent at 100 per second. */
  latenciesAt100(): Promise<Latencies> {
    return timeEach(this.prepareSingles(this.sizes.busySamples), BUSY_GAP_MS, this.sizes.settleMs);
  }

  /** The time to finality of single transfers, sent 200 ms apart. */
  latenciesAtRest(): Promise<Latencies> {
    return timeEach(this.prepareSingles(this.sizes.restSamples), REST_GAP_MS, REST_GAP_MS);
  }

  /** Enough samples for the median of any kind of request at 100 per second, after its own short warm-up. */
  async sampleAt100(prepare: (number: number) => Send): Promise<Latencies> {
    const { medianSamples } = this.sizes;
    await timeEach(numbersBelow(Math.ceil(medianSamples / 2)).map(prepare), BUSY_GAP_MS);
    return await timeEach(numbersBelow(medianSamples).map(prepare), BUSY_GAP_MS);
  }

  private prepareSingles(count: number): readonly Send[] {
    return numbersBelow(count).map((it) => this.driver.prepareOne(it, "final"));
  }
}
