import type { LaneBatch } from "@touchmark/consensus";
import { byteAt, type Height, type Txid } from "@touchmark/core";
import type { Histogram } from "prom-client";

/**
 * The stages of a transaction on this node. Each starts where the previous one ends, so they add up to
 * the total latency.
 */
export type Stage =
  /** From the last byte received until the receive timestamp is assigned. */
  | "arrive"
  /** Until the signature is verified. */
  | "verify"
  /** Until the sighting is durable in this node's lane and broadcast. */
  | "sight"
  /** Until a quorum has prepared a cut that contains it. */
  | "cut"
  /** Until the cut is committed and the block is delivered. */
  | "agree"
  /** Until the block is executed. */
  | "execute"
  /** Until the results are durable. */
  | "durable"
  /** Until a quorum has signed the state and waiting clients are notified. */
  | "announce";

/** Transactions in flight beyond this number are not measured. */
const TRACKED_MAX = 8_192;
/** Under load, about this many transactions per second are measured. */
const SAMPLES_PER_SECOND = 10;
const RATE_WINDOW_MS = 1_000;

/** The first 30 bits of a txid, which V8 stores without allocating. A collision spoils only one sample. */
function keyOf(txid: Txid): number {
  return (byteAt(txid, 0) << 22) | (byteAt(txid, 1) << 14) | (byteAt(txid, 2) << 6) | (byteAt(txid, 3) >> 2);
}

export interface DeliveredBlock {
  readonly height: Height;
  readonly transactions: readonly { readonly txid: Txid }[];
}

interface HeightTimes {
  readonly samples: number;
  readonly deliveredAt: number;
  executedAt: number | undefined;
}

/**
 * Measures how long transactions spend in each stage. It tracks only a sample, so its cost stays bounded under
 * load.
 */
export class StageTimes {
  private readonly seconds: Histogram<"stage">;
  /** When each transaction finished its previous stage. */
  private readonly stageStarts = new Map<number, number>();
  private readonly preparedAt = new Map<number, number>();
  /** Heights that are delivered but not yet final, in ascending order. */
  private readonly heights = new Map<number, HeightTimes>();
  /** One in this many transactions is measured. It follows the rate in the previous window. */
  private stride = 1;
  private windowStart = 0;
  private windowCount = 0;

  constructor(seconds: Histogram<"stage">) {
    this.seconds = seconds;
  }

  begin(txid: Txid): void {
    this.windowCount++;
    const now = performance.now();
    const isSampled = this.windowCount % this.stride === 0;
    if (isSampled && this.stageStarts.size < TRACKED_MAX) this.stageStarts.set(keyOf(txid), now);
    const elapsed = now - this.windowStart;
    if (elapsed < RATE_WINDOW_MS) return;
    this.stride = Math.ceil((this.windowCount * RATE_WINDOW_MS) / elapsed / SAMPLES_PER_SECOND);
    this.windowStart = now;
    this.windowCount = 0;
  }

  /** Stops tracking a transaction. */
  forget(txid: Txid): void {
    this.stageStarts.delete(keyOf(txid));
  }

  passed(txid: Txid, stage: "arrive" | "verify" | "sight"): void {
    const key = keyOf(txid);
    const startedAt = this.stageStarts.get(key);
    if (startedAt === undefined) return;
    const now = performance.now();
    this.stageStarts.set(key, now);
    this.observe(stage, now - startedAt);
  }

  sighted({ sightings }: Pick<LaneBatch, "sightings">): void {
    for (const { txid } of sightings) this.passed(txid, "sight");
  }

  prepared(height: Height): void {
    this.preparedAt.set(height, performance.now());
  }

  delivered({ height, transactions }: DeliveredBlock): void {
    const deliveredAt = performance.now();
    const preparedAt = this.preparedAt.get(height) ?? deliveredAt;
    let samples = 0;
    for (const { txid } of transactions) {
      const startedAt = this.stageStarts.get(keyOf(txid));
      // Transactions that arrived only through other lanes have no start time.
      if (startedAt === undefined) continue;
      samples++;
      this.observe("cut", Math.max(0, preparedAt - startedAt));
      this.forget(txid);
    }
    this.observe("agree", deliveredAt - preparedAt, samples);
    for (const prepared of this.preparedAt.keys()) if (prepared <= height) this.preparedAt.delete(prepared);
    this.heights.set(height, { samples, deliveredAt, executedAt: undefined });
  }

  /** `writeMs` is the part of the time spent writing to disk. */
  executed(height: Height, writeMs: number): void {
    const times = this.heights.get(height);
    if (times === undefined || times.executedAt !== undefined) return;
    times.executedAt = performance.now();
    this.observe("execute", Math.max(0, times.executedAt - times.deliveredAt - writeMs), times.samples);
    this.observe("durable", writeMs, times.samples);
  }

  announced(height: Height): void {
    const times = this.heights.get(height);
    if (times?.executedAt !== undefined) {
      this.observe("announce", performance.now() - times.executedAt, times.samples);
    }
    for (const tracked of this.heights.keys()) if (tracked <= height) this.heights.delete(tracked);
  }

  private observe(stage: Stage, ms: number, samples = 1): void {
    // prom-client has no weighted observation, so a block is recorded once per sample.
    const labels = { stage };
    for (let i = 0; i < samples; i++) this.seconds.observe(labels, ms / 1_000);
  }
}
