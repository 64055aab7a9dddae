import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { LagMonitor } from "../../src/state/lag-monitor.ts";
import { factsOf, submitMany } from "./cluster-checks.ts";
import { SmallCluster, T0 } from "./small-cluster.ts";

const MS = core.MILLISECOND;
const at = (ms: number) => core.Nanos.of(T0 + BigInt(ms) * MS);

function lateBy(ms: number): LagMonitor {
  const lateness = new LagMonitor();
  lateness.onWake(at(ms), at(0));
  return lateness;
}

describe("a busy machine", () => {
  test("P-9 is known by the latest wake of this second and the one before, and no longer", () => {
    const lateness = lateBy(40);
    lateness.onWake(at(920), at(900));
    expect(lateness.at(at(920))).toBe(40n * MS);
    lateness.onWake(at(1_030), at(1_000));
    expect([1_030, 1_999, 2_000, 2_999, 3_000].map((ms) => lateness.at(at(ms)) / MS)).toEqual([
      40n,
      40n,
      30n,
      30n,
      0n,
    ]);
    lateness.onWake(at(5_020), at(5_000));
    expect(lateness.at(at(5_020))).toBe(20n * MS);
  });

  test("P-9 is known by how long an own batch takes to come back, the first one of those that haven't", () => {
    const lateness = new LagMonitor();
    lateness.onBatchSent(7, at(0));
    lateness.onBatchSent(8, at(20));
    lateness.onBatchReturned(6, at(30));
    // Whoever still waits has waited for so long.
    expect(lateness.at(at(40))).toBe(40n * MS);
    lateness.onBatchReturned(7, at(60));
    lateness.onBatchReturned(8, at(200));
    expect(lateness.at(at(200))).toBe(60n * MS);
    // A slow disk has no less to do.
    expect(lateness.pause(core.Nanos.of(10n * MS), at(200))).toBe(0n);
  });

  test("P-9, P-8 keeps its leader where all that comes waits long to be read, and every wake is in time", () => {
    const cluster = new SmallCluster(4, { delay: 5n * MS, waits: 180n * MS });
    submitMany(cluster, 2_000, T0 + 1_000n * MS, 5n * MS);
    cluster.run(T0 + 14_000n * MS);
    const node = cluster.at(1);
    expect(factsOf(node, "viewChange")).toEqual([]);
    expect([...node.blocks.values()].flatMap((it) => it.transactions).length).toBe(2_000);
  });

  test("P-9, P-5 keeps its leader where a height takes longer than the timeout, and still leaves a dead one", () => {
    const cluster = new SmallCluster(4, { delay: 5n * MS, waits: 400n * MS });
    submitMany(cluster, 200, T0 + 1_000n * MS, 50n * MS);
    cluster.run(T0 + 6_000n * MS);
    const node = cluster.at(1);
    expect(factsOf(node, "viewChange")).toEqual([]);
    cluster.crash(cluster.at(0));
    cluster.run(T0 + 10_000n * MS);
    expect(factsOf(node, "viewChange")).toHaveLength(1);
    cluster.run(T0 + 20_000n * MS);
    expect([...node.blocks.values()].flatMap((it) => it.transactions).length).toBe(200);
  });

  test("P-9 counts for 250 ms at the most, since one that was asleep isn't busy", () => {
    expect(lateBy(600_000).at(at(600_000))).toBe(250n * MS);
    // Of thirty-one validators a leader's interval is 62 ms.
    expect(lateBy(600_000).pause(core.Nanos.of(62n * MS), at(600_000))).toBe(120n * MS);
  });

  test("P-9 waits longer between what it says, up to four times as long, and not for what any timer is late", () => {
    const pauses = [0, 10, 30, 60, 200].map((ms) => lateBy(ms).pause(core.Nanos.of(10n * MS), at(ms)) / MS);
    expect(pauses).toEqual([0n, 0n, 10n, 25n, 30n]);
  });

  test("P-9, O-5 has fewer heights for the same transactions, and keeps its leader", () => {
    const [usual, busy] = [0n, 60n * MS].map((late) => {
      const cluster = new SmallCluster(4, { delay: 5n * MS, late });
      // By then some wakes of an idle network have been late.
      submitMany(cluster, 200, T0 + 5_000n * MS, 5n * MS);
      cluster.run(T0 + 7_000n * MS);
      const node = cluster.at(1);
      expect(factsOf(node, "viewChange")).toEqual([]);
      expect([...node.blocks.values()].flatMap((it) => it.transactions).length).toBe(200);
      return node.blocks.size;
    });
    expect(3 * core.must(busy, "heights")).toBeLessThan(2 * core.must(usual, "heights"));
  });
});
