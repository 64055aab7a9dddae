import { bytesToKey, type Nanos } from "@touchmark/core";
import type { RunLog } from "../checker/run-log.ts";
import type { Submission } from "../plan/plan.ts";
import type { RunEvent, RunListener } from "../world/events.ts";
import { toNanos } from "../world/time.ts";

/** The txids of two transactions submitted shortly after one another. The attacker tries to swap them. */
export interface Pair {
  readonly first: string;
  readonly second: string;
}

/** Gives the Byzantine validators advance knowledge of which transactions form a pair. */
export class PairTracker implements RunListener {
  readonly kinds = new Set<RunEvent["kind"]>(["submitted"]);
  readonly pairs: Pair[] = [];
  private readonly byKey = new Map<string, Pair>();
  private readonly times: Set<bigint>;
  private unpaired: string | undefined;

  /** A transaction that is not one of `submissions` belongs to no pair. */
  constructor(submissions: readonly Submission[]) {
    this.times = new Set(submissions.map((it) => toNanos(it.at)));
  }

  observe(event: RunEvent): void {
    if (event.kind !== "submitted" || !this.times.delete(event.at)) return;
    const key = bytesToKey(event.txid);
    if (this.unpaired === undefined) {
      this.unpaired = key;
      return;
    }
    const pair = { first: this.unpaired, second: key };
    this.unpaired = undefined;
    this.pairs.push(pair);
    this.byKey.set(pair.first, pair).set(pair.second, pair);
  }

  /** The pair that a transaction belongs to, once both have been submitted. */
  of(key: string): Pair | undefined {
    return this.byKey.get(key);
  }

  isWaitingFor(key: string): boolean {
    return this.unpaired === key;
  }

  isFirst(key: string): boolean {
    return this.isWaitingFor(key) || this.byKey.get(key)?.first === key;
  }

  isSecond(key: string): boolean {
    return this.byKey.get(key)?.second === key;
  }
}

/** A transaction's position in the agreed order, and its time (O-4). */
export interface OrderPosition {
  readonly position: number;
  readonly time: Nanos;
}

export interface OrderedPair {
  readonly first: OrderPosition;
  readonly second: OrderPosition;
  /** Whether all correct validators received the first transaction before any of them received the second. */
  readonly isFirstForAll: boolean;
}

export function positionsOf(log: RunLog): ReadonlyMap<string, OrderPosition> {
  const positions = new Map<string, OrderPosition>();
  for (const { block } of log.deliveries.chain) {
    for (const { txid, time } of block.transactions) {
      positions.set(bytesToKey(txid), { position: positions.size, time });
    }
  }
  return positions;
}

/** The outcome of each pair. Pairs with an unordered transaction are omitted. */
export function orderedPairs(log: RunLog, pairs: readonly Pair[]): readonly OrderedPair[] {
  const positions = positionsOf(log);
  return pairs.flatMap((pair) => {
    const first = positions.get(pair.first);
    const second = positions.get(pair.second);
    if (first === undefined || second === undefined) return [];
    return [{ first, second, isFirstForAll: isFirstForAll(log, pair) }];
  });
}

function isFirstForAll(log: RunLog, { first, second }: Pair): boolean {
  const correct = log.setup.validators.filter((it) => it.correct).length;
  const early = arrivalsOf(log, first);
  const late = arrivalsOf(log, second);
  return early.length === correct && early.every((at) => late.every((other) => at < other));
}

/** The first arrival time at each correct validator that received the transaction. */
function arrivalsOf(log: RunLog, transaction: string): readonly bigint[] {
  const arrivals = log.transactions.get(transaction)?.arrivals.values() ?? [];
  return [...arrivals].flatMap(([first]) => (first === undefined ? [] : [first.at]));
}
