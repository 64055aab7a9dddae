/** Gives a real replica the lanes and cuts of a trace of order.qnt, and compares the order that it delivers. */
import { cutDigest } from "@touchmark/consensus";
import { Height, must, View } from "@touchmark/core";
import { expect } from "vitest";
import {
  CHAIN,
  EPOCH,
  FOLLOWER,
  GENESIS,
  laneOf,
  ReplayHost,
  type ReplayOptions,
  timeOf,
  tipOf,
  transactionOf,
} from "./replay-host.ts";

export interface OrderState {
  readonly lanes: readonly (readonly [
    number,
    readonly { readonly transaction: number; readonly time: number }[],
  ])[];
  readonly tips: readonly (readonly [number, number])[];
  readonly horizon: number;
  readonly ordered: readonly number[];
}

const TRANSACTIONS = [1, 2, 3];
/** No height becomes final, so the window must hold all of them. */
const PARAMS = { window: 16 };

/** Throws at the first cut for which the replica halts or delivers another order. */
export function replayOrder(trace: readonly OrderState[], options: ReplayOptions = {}): void {
  const host = new ReplayHost(FOLLOWER, PARAMS, [], options);
  const lanes = new Map(
    must(trace.at(-1), "a state").lanes.map(([id, batches]) => {
      const contents = batches.map(({ transaction, time }) => ({
        head: timeOf(time),
        sightings: TRANSACTIONS.includes(transaction)
          ? [{ txid: transactionOf(transaction).txid, timestamp: timeOf(time) }]
          : [],
      }));
      return [id, laneOf(id, contents)];
    }),
  );
  for (const batch of [...lanes.values()].flat()) host.receive({ kind: "batch", batch });
  for (const it of TRANSACTIONS) host.submit(transactionOf(it), it);
  const cuts = trace.filter((it, at) => it.horizon > (trace[at - 1]?.horizon ?? 0));
  for (const [at, state] of cuts.entries()) {
    const tips = state.tips
      .toSorted(([a], [b]) => a - b)
      .map(([id, count]) => tipOf(lanes.get(id)?.[count - 1]));
    const [height, parent] = [Height.of(at + 1), host.delivered.at(-1)?.digest ?? GENESIS.digest];
    const cut = { height, parent, horizon: timeOf(state.horizon), tips };
    host.receive({
      kind: "committed",
      epoch: EPOCH,
      view: View.of(0),
      height,
      digest: cutDigest(CHAIN, EPOCH, cut),
      signers: [],
    });
    host.receive({ kind: "cut", epoch: EPOCH, cut });
    const ordered = host.delivered.flatMap((block) => block.transactions.map(({ txid }) => txid[0]));
    expect([host.delivered.length, ordered], JSON.stringify(state)).toEqual([height, state.ordered]);
  }
}
