/**
 * The method behind the headline figures: throughput, latency and memory. It needs only a `Driver`, so another
 * release can be measured in the same way through its own client. Changing a size here makes new results
 * incomparable with published ones.
 */
import { must } from "@touchmark/core";
import { until } from "../until.ts";

export interface Driver<Transaction> {
  /** Signs the nth transfer. */
  transfer(number: number): Transaction;
  /** Sends one request with all transactions, and resends those that the node rejects as busy. */
  submitAll(transactions: readonly Transaction[], turn: number): Promise<void>;
  /** Sends one transaction, and resolves when the node reports it as final. */
  submitOne(transaction: Transaction, turn: number): Promise<void>;
}

export interface Sizes {
  /** The accounts that send transfers in turn. */
  readonly senders: number;
  /** Transfers sent before anything is measured. A node's cost per transfer halves over the first 40,000. */
  readonly warmUp: number;
  /** Transfers per throughput measurement. */
  readonly transfers: number;
  readonly batch: number;
  /** Throughput is measured with each of these numbers of outstanding transfers. The best result counts. */
  readonly outstanding: readonly number[];
  /** Latency samples at 100 transfers per second. */
  readonly busySamples: number;
  readonly restSamples: number;
  /** The pause before a latency measurement, in which the nodes finish their background work. */
  readonly settleMs: number;
}

export const FULL_SIZES: Sizes = {
  senders: 2_000,
  warmUp: 30_000,
  transfers: 30_000,
  batch: 100,
  outstanding: [1_000, 4_000],
  busySamples: 1_000,
  restSamples: 100,
  settleMs: 3_000,
};
export const TINY_SIZES: Sizes = {
  senders: 70,
  warmUp: 40,
  transfers: 160,
  batch: 10,
  outstanding: [40],
  busySamples: 10,
  restSamples: 3,
  settleMs: 0,
};

const [BUSY_GAP_MS, REST_GAP_MS] = [10, 200];
const MS_PER_SECOND = 1_000;

export class Method<Transaction> {
  private readonly driver: Driver<Transaction>;
  private readonly sizes: Sizes;

  constructor(driver: Driver<Transaction>, sizes: Sizes) {
    this.driver = driver;
    this.sizes = sizes;
  }

  /** Exercises both kinds of request, so that no measurement includes their compilation. */
  async warmUp(): Promise<void> {
    const { warmUp, outstanding, busySamples } = this.sizes;
    await this.sustain(this.sign(warmUp), Math.min(...outstanding));
    await this.latencies(Math.ceil(busySamples / 2), BUSY_GAP_MS);
  }

  /** Signs the transfers for `peak` in advance, so that signing takes no CPU time from the nodes. */
  signForPeak(): readonly (readonly Transaction[])[] {
    return this.sizes.outstanding.map(() => this.sign(this.sizes.transfers));
  }

  /** Final transfers per second. */
  async peak(signed: readonly (readonly Transaction[])[] = this.signForPeak()): Promise<number> {
    const rates: number[] = [];
    for (const [at, outstanding] of this.sizes.outstanding.entries())
      rates.push(await this.sustain(must(signed[at], "signed transfers"), outstanding));
    return Math.max(...rates);
  }

  /** Milliseconds until finality, for single transfers sent at 100 per second. */
  latenciesAt100(): Promise<readonly number[]> {
    return this.latencies(this.sizes.busySamples, BUSY_GAP_MS);
  }

  /** Milliseconds until finality, for single transfers sent 200 ms apart. */
  latenciesAtRest(): Promise<readonly number[]> {
    return this.latencies(this.sizes.restSamples, REST_GAP_MS);
  }

  private sign(count: number): readonly Transaction[] {
    return Array.from({ length: count }, (_, number) => this.driver.transfer(number));
  }

  /** Keeps a fixed number of transfers outstanding. The rate covers the first request to the last response. */
  private async sustain(transfers: readonly Transaction[], outstanding: number): Promise<number> {
    const { batch } = this.sizes;
    let next = 0;
    const send = async (): Promise<void> => {
      for (let turn = next++; turn * batch < transfers.length; turn = next++)
        await this.driver.submitAll(transfers.slice(turn * batch, (turn + 1) * batch), turn);
    };
    const startedAt = performance.now();
    await Promise.all(Array.from({ length: outstanding / batch }, send));
    return (transfers.length * MS_PER_SECOND) / (performance.now() - startedAt);
  }

  /** Each transfer is sent on schedule, whether or not earlier ones are final. */
  private async latencies(count: number, gapMs: number): Promise<readonly number[]> {
    const transfers = this.sign(count);
    const firstAt = performance.now() + this.sizes.settleMs;
    const requests: Promise<number>[] = [];
    for (const [turn, transfer] of transfers.entries()) {
      await until(firstAt + turn * gapMs);
      const startedAt = performance.now();
      const request = this.driver.submitOne(transfer, turn).then(() => performance.now() - startedAt);
      // Promise.all throws the error below.
      request.catch(() => undefined);
      requests.push(request);
    }
    return await Promise.all(requests);
  }
}
