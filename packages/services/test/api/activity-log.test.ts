import { MILLISECOND, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { txidOf } from "../../../node/test/execution/test-chain.ts";
import { ActivityLog } from "../../src/api/activity-log.ts";

const START_MS = 1_800_000_000_000;
const at = (ms: number) => Nanos.of(BigInt(START_MS + ms) * MILLISECOND);

function rig() {
  const clock = { ms: 0 };
  const log = new ActivityLog(() => START_MS + clock.ms);
  /** A block that becomes final at `finalMs`, with transactions that have these consensus timestamps. */
  const add = (finalMs: number, ...times: readonly number[]) => {
    clock.ms = finalMs;
    const transactions = times.map((ms) => ({ txid: txidOf(`${ms}`), time: at(ms), expired: false }));
    log.add({ horizon: at(times.at(-1) ?? finalMs), transactions });
  };
  return { clock, log, add };
}

test("each interval has its counts and its mean and maximum latency, and idle intervals are zero", () => {
  const { log, add } = rig();
  add(1_100, 800, 1_000);
  add(2_050, 2_000);
  add(11_000);
  expect(log.report("5m").items).toEqual([
    {
      start: at(0),
      blocks: 2,
      transactions: 3,
      latency: { mean: 150n * MILLISECOND, max: 300n * MILLISECOND },
    },
    { start: at(5_000), blocks: 0, transactions: 0, latency: undefined },
    { start: at(10_000), blocks: 1, transactions: 0, latency: undefined },
  ]);
  expect(log.report("1h").items).toMatchObject([{ blocks: 3, transactions: 3 }]);
});

test("blocks from before the start are left out, and a slow host clock gives no negative latency", () => {
  const { log, add } = rig();
  add(100, -60_000);
  add(200, 9_000);
  expect(log.report("5m").items).toMatchObject([{ transactions: 1, latency: { mean: 0n, max: 0n } }]);
});

test("a report covers only its period", () => {
  const { clock, log, add } = rig();
  add(100, 50);
  clock.ms = 300_000;
  const counts = (period: "5m" | "1h") => log.report(period).items.map((it) => it.transactions);
  expect(counts("5m")).toEqual(Array(60).fill(0));
  expect(counts("1h")).toEqual([1, 0, 0, 0, 0, 0]);
});
