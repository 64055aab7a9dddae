import type { BatchResponse } from "@touchmark/api";
import { type Request, type Stage, sendOnSchedule, steadyStage } from "@touchmark/cli/load";
import { ApiError, type SignedTransaction } from "@touchmark/client";
import type { Load, MakeTransaction } from "./load.ts";

/** The interval between batches. Batches rotate through the nodes. */
const EVERY_MS = 50;
const MS_PER_SECOND = 1_000;
const BUSY_STATUSES: ReadonlySet<number> = new Set([429, 503]);
const WAIT = { wait: "final" } as const;

export interface OfferResult {
  /**
   * Finalized transactions per second, excluding the first quarter of the run, when the queues are still
   * filling.
   */
  readonly rate: number;
  /** Milliseconds from each batch's scheduled time until its last transaction was final. */
  readonly latencies: readonly number[];
  /** Milliseconds until the response, for batches that were rejected entirely. */
  readonly rejectionLatencies: readonly number[];
  /** Transactions per second actually sent. The sender shares the cores and can fall behind. */
  readonly sent: number;
  /** The share of transactions that were never finalized. */
  readonly rejected: number;
  /** The share of transactions whose whole request was rejected with 503 and Retry-After. */
  readonly shed: number;
}

export interface Offer {
  readonly rate: number;
  readonly ms: number;
  readonly make: MakeTransaction;
  /** Whether rejected transactions are resent until they are final. Latency then includes the retries. */
  readonly retries: boolean;
}

/** Returns 0 if the whole batch was rejected. A transaction that a full block refused counts as rejected. */
function countOfFinal(response: BatchResponse = { transactions: [] }): number {
  const transactions = response.transactions.filter((it) => it.failure?.code !== "BLOCK_FULL");
  const code = transactions.find((it) => it.failure !== undefined)?.failure?.code;
  if (code !== undefined) throw new Error(`a transaction failed: ${code}`);
  // An accepted transaction that is still pending after the wait must not count as a rejection.
  const other = transactions.find((it) => it.status !== "ok" && it.status !== "busy");
  if (other !== undefined) throw new Error(`a transaction is neither final nor rejected: ${other.status}`);
  return transactions.filter((it) => it.status === "ok").length;
}

/** N-68: an overloaded node responds with 429 or 503, and Retry-After. Any other error is rethrown. */
export function ignoreBusy(error: unknown): undefined {
  if (error instanceof ApiError && BUSY_STATUSES.has(error.status) && error.retryAfterMs !== undefined)
    return undefined;
  throw error;
}

/** Divides a rate of transactions into batches. `batchOf` returns the numbers of a batch's transactions. */
function inBatches(rate: number, everyMs: number, ms: number) {
  // Fractions of a transaction carry over to the next batch.
  const firstOf = (turn: number) => Math.round((turn * rate * everyMs) / MS_PER_SECOND);
  return {
    stage: steadyStage(MS_PER_SECOND / everyMs, ms),
    batchOf: (turn: number) =>
      Array.from({ length: firstOf(turn + 1) - firstOf(turn) }, (_, at) => firstOf(turn) + at),
  };
}

/** A load for `runLoad`, whose requests can each hold several items. */
export interface SteadyLoad {
  readonly stage: Stage;
  readonly itemsPerRequest: number;
  request(seq: number): Request;
}

/** Transfers at a fixed rate, in batches that are signed when they are due and resent until they are final. */
export function steadyTransfers(load: Load, rate: number, minIntervalMs: number, ms: number): SteadyLoad {
  const everyMs = Math.max(minIntervalMs, MS_PER_SECOND / rate);
  const { stage, batchOf } = inBatches(rate, everyMs, ms);
  return {
    stage,
    itemsPerRequest: (rate * everyMs) / MS_PER_SECOND,
    request(turn) {
      const transfers = batchOf(turn).map((number) => load.transfer(number));
      return { action: "pay", isRead: false, result: load.submitAll(transfers, turn).then(() => "ok") };
    },
  };
}

/**
 * Sends an open-loop load: each batch goes out on schedule, whether or not earlier ones have finished. A slow
 * network therefore cannot slow down the generator.
 */
export async function offer(load: Load, { rate, ms, make, retries }: Offer): Promise<OfferResult> {
  const { stage, batchOf } = inBatches(rate, EVERY_MS, ms);
  const batches = Array.from({ length: Math.ceil(ms / EVERY_MS) }, (_, turn) =>
    batchOf(turn).map((it) => make(it)),
  );
  const [latencies, rejectionLatencies]: [number[], number[]] = [[], []];
  const finals: { readonly at: number; readonly count: number }[] = [];
  let shed = 0;
  const onBusy = (count: number) => (error: unknown) => {
    shed += count;
    return ignoreBusy(error);
  };
  const send = async (batch: readonly SignedTransaction[], turn: number, dueAt: number): Promise<void> => {
    if (retries) await load.submitAll(batch, turn);
    const count = retries
      ? batch.length
      : countOfFinal(await load.apiOf(turn).batch(batch, WAIT).catch(onBusy(batch.length)));
    record(count, dueAt);
  };
  /**
   * Submits one transaction on its own, as most clients do. In a batch, rejections can be part of a
   * successful response.
   */
  const sendAlone = async (transfer: SignedTransaction, turn: number, dueAt: number): Promise<void> => {
    const response = await load.apiOf(turn).submit(transfer, WAIT).catch(onBusy(1));
    record(countOfFinal(response && { transactions: [{ ...response, mayExecute: undefined }] }), dueAt);
  };
  const record = (count: number, dueAt: number): void => {
    const at = performance.now();
    finals.push({ at, count });
    (count > 0 ? latencies : rejectionLatencies).push(at - dueAt);
  };
  const startedAt = performance.now();
  const total = batches.reduce((sum, it) => sum + it.length, 0);
  let lastSentAt = startedAt;
  await sendOnSchedule({ stages: [stage], concurrency: Number.POSITIVE_INFINITY }, async (turn, dueAt) => {
    lastSentAt = performance.now();
    const [first, ...others] = batches[turn] ?? [];
    if (first === undefined) return;
    if (retries || others.length === 0) await send([first, ...others], turn, dueAt);
    else await Promise.all([sendAlone(first, turn, dueAt), send(others, turn, dueAt)]);
  });
  const sentRate = (total * MS_PER_SECOND) / Math.max(ms, lastSentAt - startedAt);
  const [from, to] = [startedAt + ms / 4, startedAt + ms];
  const within = finals.filter(({ at }) => from < at && at <= to);
  const final = within.reduce((sum, { count }) => sum + count, 0);
  const rejected = 1 - finals.reduce((sum, { count }) => sum + count, 0) / total;
  return {
    rate: (final * MS_PER_SECOND) / (to - from),
    latencies,
    rejectionLatencies,
    sent: sentRate,
    rejected,
    shed: shed / total,
  };
}
