import { bytesToKey, type Nanos } from "@touchmark/core";
import type { RunLog } from "../checker/run-log.ts";
import type { Wish } from "./wishes.ts";

/** Where a transaction stands in the agreed order, and the time that it has there (O-4). */
export interface Placed {
  readonly place: number;
  readonly time: Nanos;
}

export interface OrderedPair {
  readonly first: Placed;
  readonly second: Placed;
  /** Every correct validator held the first whole before any of them held the second, in true time. */
  readonly isFirstForAll: boolean;
}

export function placesOf(log: RunLog): ReadonlyMap<string, Placed> {
  const places = new Map<string, Placed>();
  for (const { block } of log.deliveries.chain) {
    for (const { txid, time } of block.transactions)
      places.set(bytesToKey(txid), { place: places.size, time });
  }
  return places;
}

/** What became of each pair, but for those of which not both were ordered. */
export function orderedPairs(log: RunLog, pairs: readonly Wish[]): readonly OrderedPair[] {
  const places = placesOf(log);
  return pairs.flatMap((pair) => {
    const [first, second] = [places.get(pair.first), places.get(pair.second)];
    if (first === undefined || second === undefined) return [];
    return [{ first, second, isFirstForAll: isFirstForAll(log, pair) }];
  });
}

function isFirstForAll(log: RunLog, { first, second }: Wish): boolean {
  const correct = log.setup.validators.filter((it) => it.correct).length;
  const [early, late] = [arrivalsOf(log, first), arrivalsOf(log, second)];
  return early.length === correct && early.every((at) => late.every((other) => at < other));
}

/** When the transaction was first whole at each correct validator that it reached. */
function arrivalsOf(log: RunLog, transaction: string): readonly bigint[] {
  const arrivals = log.transactions.get(transaction)?.arrivals.values() ?? [];
  return [...arrivals].flatMap(([first]) => (first === undefined ? [] : [first.at]));
}
