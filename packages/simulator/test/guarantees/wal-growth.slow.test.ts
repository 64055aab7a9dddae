import { laneBatch, type Params } from "@touchmark/consensus";
import { encode, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import type { Fault, Plan } from "../../src/plan/plan.ts";
import { Cluster } from "../../src/run/cluster.ts";
import { runSeed } from "../../src/search/search.ts";
import type { RunEvent } from "../../src/world/events.ts";
import { MILLIS, SECONDS } from "../../src/world/time.ts";
import { adversaries, FLOOD } from "./lane-flood.ts";
import { byzantinePlan, range, runChecked, touchmark } from "./plans.ts";

const SNAPSHOT_BYTES = 32 * 1_024;
const TRANSACTIONS = 60;
const FLOOD_ENDS = 3 * SECONDS;

function floodPlan(params: Partial<Params>): Plan {
  const flooder = new Map([[3, FLOOD]]);
  const plan = byzantinePlan({ seed: 1, validators: 4, transactions: TRANSACTIONS, adversaries: flooder });
  return { ...plan, params: { ...plan.params, ...params } };
}

/** The largest size that the batches in a correct host's WAL reach. */
function peakWalBytes(snapshotBytes: number): number {
  const { createReplica } = touchmark;
  const cluster = new Cluster({ plan: floodPlan({ snapshotBytes }), createReplica, adversaries });
  const { disk } = must(cluster.hosts[0], "a correct host");
  let peak = 0;
  for (let at = 0; at <= FLOOD_ENDS; at += 100 * MILLIS) {
    cluster.run(at);
    const records = disk.read().flatMap((it) => (it.kind === "checkpoint" ? it.checkpoint.retained : [it]));
    const sizes = records.map((it) => (it.kind === "batch" ? encode(laneBatch, it.batch).length : 0));
    const total = sizes.reduce((sum, it) => sum + it, 0);
    peak = Math.max(peak, total);
  }
  expect(cluster.failures).toEqual([]);
  return peak;
}

test("S-8 a lane that floods sightings of ordered transactions cannot grow the WAL far past snapshotBytes", () => {
  const [unlimited, limited] = [Number.POSITIVE_INFINITY, SNAPSHOT_BYTES].map(peakWalBytes);
  expect(unlimited).toBeGreaterThan(8 * SNAPSHOT_BYTES);
  // The simulated host delays each truncation by up to 200 ms, during which the flood continues.
  expect(limited).toBeLessThan(3 * SNAPSHOT_BYTES);
});

test("S-8 a host that restarts or adopts a snapshot during a flood agrees on later checkpoint heights", () => {
  const faults: readonly Fault[] = [
    { kind: "crash", hosts: [1], at: 500 * MILLIS },
    { kind: "restart", hosts: [1], at: 2 * SECONDS },
    { kind: "crash", hosts: [0, 1, 2], at: 14 * SECONDS },
    { kind: "restart", hosts: [0, 1, 2], at: 15 * SECONDS },
  ];
  const plan = floodPlan({ snapshotBytes: SNAPSHOT_BYTES / 2, snapshotEvery: 12, retainedHeights: 12 });
  const events: RunEvent[] = [];
  const listener = { kinds: new Set(["adopted", "delivered"] as const), observe: events.push.bind(events) };
  const faulty = { ...plan, faults, healedAt: 15 * SECONDS, deadline: 60 * SECONDS };
  expect(runChecked(faulty, { adversaries, listeners: [listener] }).violations).toEqual([]);
  const blocksOf = (host: number) =>
    events.flatMap((it) => (it.kind === "delivered" && it.host === host ? [it.block] : []));
  const expected = new Map(blocksOf(0).map((it) => [it.height, it.isCheckpoint]));
  const blocks = blocksOf(1).filter((it) => expected.has(it.height));
  expect(blocks.map((it) => it.isCheckpoint)).toEqual(blocks.map((it) => expected.get(it.height)));
  // Host 1 skipped heights, so it could not have counted their bytes.
  expect(new Set(blocks.map((it) => it.height)).size).toBeLessThan(expected.size - 10);
  expect(events.some((it) => it.kind === "adopted" && it.host === 1)).toBe(true);
});

test.each(range(sampleSize({ quick: 1, full: 50 })))(
  "S-8 seed %i stays safe and live with a flooding lane and random faults",
  (seed) => {
    // A short retention, so that hosts that fall behind need the snapshots of early checkpoints.
    const settings = `set snapshotBytes ${SNAPSHOT_BYTES}, set snapshotEvery 8, set retainedHeights 8`;
    const options = { protocol: touchmark, adversaries, adversary: FLOOD, validators: 4, settings };
    expect(runSeed(seed, options).violations).toEqual([]);
  },
);

test.each(range(sampleSize({ quick: 1, full: 50 })))(
  "S-8 seed %i stays safe and live with a checkpoint after every few transactions",
  (seed) => {
    const options = {
      protocol: touchmark,
      adversaries,
      validators: 4,
      settings: "set snapshotTransactions 3",
    };
    expect(runSeed(seed, options).violations).toEqual([]);
  },
);
