import type { LaneBatch } from "@touchmark/consensus";
import { bytesToKey, type Height, type Txid } from "@touchmark/core";
import type { Histogram } from "./metrics.ts";

/**
 * N-77: where a transaction's time goes. Each stage begins where the one before it ends, so together they are what
 * its way through this node takes.
 */
export type Stage =
  /** From its last byte until it is its turn: then it is stamped. */
  | "arrive"
  /** Until its signature is judged, */
  | "verify"
  /** until the own lane names it, durably, and the others are told, */
  | "sight"
  /** until q validators have prepared a cut that has it, */
  | "cut"
  /** until they are committed to it, and its block is delivered, */
  | "agree"
  /** until the block is executed, */
  | "execute"
  /** until that is durable, */
  | "durable"
  /** and until q have signed the same state, and whoever waits for it is told. */
  | "announce";

/** What is on its way beyond this isn't measured. */
const TRACKED_MAX = 65_536;

/** What is looked at of a block. */
export interface DeliveredBlock {
  readonly height: Height;
  readonly transactions: readonly { readonly txid: Txid }[];
}

interface HeightTimes {
  readonly transactions: number;
  readonly deliveredAt: number;
  executedAt: number | undefined;
}

export class StageTimes {
  private readonly seconds: Histogram;
  /** When each transaction passed its last stage. */
  private readonly since = new Map<string, number>();
  private readonly preparedAt = new Map<number, number>();
  /** Those that are delivered and not yet told as final; ascending. */
  private readonly heights = new Map<number, HeightTimes>();

  constructor(seconds: Histogram) {
    this.seconds = seconds;
  }

  begin(txid: Txid): void {
    if (this.since.size < TRACKED_MAX) this.since.set(bytesToKey(txid), performance.now());
  }

  /** It goes no further here. */
  forget(txid: Txid): void {
    this.since.delete(bytesToKey(txid));
  }

  passed(txid: Txid, stage: "arrive" | "verify" | "sight"): void {
    const key = bytesToKey(txid);
    const since = this.since.get(key);
    if (since === undefined) return;
    const now = performance.now();
    this.since.set(key, now);
    this.observe(stage, now - since);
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
    for (const { txid } of transactions) {
      const since = this.since.get(bytesToKey(txid));
      // Of what only the others' lanes had in time there is no way to tell.
      if (since !== undefined) this.observe("cut", Math.max(0, preparedAt - since));
      this.forget(txid);
    }
    this.observe("agree", deliveredAt - preparedAt, transactions.length);
    for (const prepared of this.preparedAt.keys()) if (prepared <= height) this.preparedAt.delete(prepared);
    this.heights.set(height, { transactions: transactions.length, deliveredAt, executedAt: undefined });
  }

  /** `writeMs` of the time was the disk's. */
  executed(height: Height, writeMs: number): void {
    const times = this.heights.get(height);
    if (times === undefined || times.executedAt !== undefined) return;
    times.executedAt = performance.now();
    this.observe("execute", Math.max(0, times.executedAt - times.deliveredAt - writeMs), times.transactions);
    this.observe("durable", writeMs, times.transactions);
  }

  announced(height: Height): void {
    const times = this.heights.get(height);
    if (times?.executedAt !== undefined)
      this.observe("announce", performance.now() - times.executedAt, times.transactions);
    for (const told of this.heights.keys()) if (told <= height) this.heights.delete(told);
  }

  private observe(stage: Stage, ms: number, transactions = 1): void {
    if (transactions > 0) this.seconds.observe(ms / 1_000, { stage }, transactions);
  }
}
