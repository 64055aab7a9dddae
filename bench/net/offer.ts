import { ApiProblem, type BatchAnswer, type SignedTransaction } from "@touchmark/client";
import { until } from "../until.ts";
import type { Load, Make } from "./load.ts";

/** A batch goes out so often, through one node after the other. */
const EVERY_MS = 50;
const MS_PER_SECOND = 1_000;
const WAIT = { wait: "final" } as const;

export interface Offered {
  /** Transactions a second that became final after the first quarter was sent: at first nothing waits anywhere. */
  readonly rate: number;
  /** Milliseconds from the time at which a batch was due until its last transaction was final. */
  readonly latencies: readonly number[];
  /** And until nodes that took nothing of a batch had said so. */
  readonly refusals: readonly number[];
  /** Transactions a second that were really sent: whoever sends has the same cores. */
  readonly sent: number;
  /** The share of them that never became final. */
  readonly refused: number;
  /** And the share whose whole request was answered with 503 and Retry-After. */
  readonly shut: number;
}

export interface Offer {
  readonly rate: number;
  readonly ms: number;
  readonly make: Make;
  /** Whether what is refused is sent again until it is final: then a client's wait has that in it. */
  readonly isPatient: boolean;
}

/** None where all of the batch was refused at once. */
function countOfFinal({ transactions }: BatchAnswer = { transactions: [] }): number {
  const code = transactions.find((it) => it.failure !== undefined)?.failure?.code;
  if (code !== undefined) throw new Error(`a transaction failed: ${code}`);
  // What was taken and isn't final after half a minute must not pass for a refusal.
  const other = transactions.find((it) => it.status !== "ok" && it.status !== "busy");
  if (other !== undefined) throw new Error(`a transaction is neither final nor refused: ${other.status}`);
  return transactions.filter((it) => it.status === "ok").length;
}

/** N-68: a node that is too busy says so with 503, and when to come back. Nothing else is a refusal. */
function refusal(error: unknown): undefined {
  if (error instanceof ApiProblem && error.status === 503 && error.retryAfterMs !== undefined)
    return undefined;
  throw error;
}

/**
 * Sends so many transactions a second, each at its time, whatever became of those before: so a network that is
 * too slow shows it, and isn't spared by whoever measures it.
 */
export async function offer(load: Load, { rate, ms, make, isPatient }: Offer): Promise<Offered> {
  const perBatch = (rate * EVERY_MS) / MS_PER_SECOND;
  // What a batch leaves of a transaction is the next one's.
  const batches = Array.from({ length: Math.ceil(ms / EVERY_MS) }, (_, batch) => {
    const [from, to] = [Math.ceil(batch * perBatch), Math.ceil((batch + 1) * perBatch)];
    return Array.from({ length: to - from }, (_unused, i) => make(from + i));
  });
  const [latencies, refusals]: [number[], number[]] = [[], []];
  const finals: { readonly at: number; readonly count: number }[] = [];
  let shut = 0;
  const refusalOf = (count: number) => (error: unknown) => {
    shut += count;
    return refusal(error);
  };
  const send = async (batch: readonly SignedTransaction[], turn: number, dueAt: number): Promise<void> => {
    if (isPatient) await load.endAll(batch, turn);
    const count = isPatient
      ? batch.length
      : countOfFinal(await load.apiOf(turn).batch(batch, WAIT).catch(refusalOf(batch.length)));
    note(count, dueAt);
  };
  /** By itself, as most clients send: a batch may have its refusals within one good answer. */
  const sendAlone = async (transfer: SignedTransaction, turn: number, dueAt: number): Promise<void> => {
    const answer = await load.apiOf(turn).submit(transfer, WAIT).catch(refusalOf(1));
    note(countOfFinal(answer && { transactions: [answer] }), dueAt);
  };
  const note = (count: number, dueAt: number): void => {
    const at = performance.now();
    finals.push({ at, count });
    (count > 0 ? latencies : refusals).push(at - dueAt);
  };
  const startedAt = performance.now();
  const sent: Promise<void>[] = [];
  const total = batches.reduce((sum, it) => sum + it.length, 0);
  for (const [at, batch] of batches.entries()) {
    if (batch.length === 0) continue;
    const dueAt = startedAt + at * EVERY_MS;
    await until(dueAt);
    const [first, ...others] = batch;
    const isApart = !isPatient && first !== undefined && others.length > 0;
    const ends = isApart ? [sendAlone(first, at, dueAt), send(others, at, dueAt)] : [send(batch, at, dueAt)];
    // What fails is thrown where all of them are waited for, and not while the next ones are being sent.
    for (const ended of ends) ended.catch(() => undefined);
    sent.push(...ends);
  }
  const sentRate = (total * MS_PER_SECOND) / Math.max(ms, performance.now() - startedAt);
  await Promise.all(sent);
  const [from, to] = [startedAt + ms / 4, startedAt + ms];
  const within = finals.filter(({ at }) => from < at && at <= to);
  const final = within.reduce((sum, { count }) => sum + count, 0);
  const refused = 1 - finals.reduce((sum, { count }) => sum + count, 0) / total;
  return {
    rate: (final * MS_PER_SECOND) / (to - from),
    latencies,
    refusals,
    sent: sentRate,
    refused,
    shut: shut / total,
  };
}
