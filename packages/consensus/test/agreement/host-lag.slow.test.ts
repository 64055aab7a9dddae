import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { GRACE_MAX, LagMonitor } from "../../src/state/lag-monitor.ts";
import { eventsOf, orderOf, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

const MS = core.MILLISECOND;
const at = (ms: number) => core.Nanos.of(T0 + BigInt(ms) * MS);

function lateBy(ms: number): LagMonitor {
  const lag = new LagMonitor();
  lag.onWake(at(ms), at(0));
  return lag;
}

describe("host lag", () => {
  test("P-9 lag is the worst wake delay in the current and the previous second", () => {
    const lag = lateBy(40);
    lag.onWake(at(920), at(900));
    expect(lag.at(at(920))).toBe(40n * MS);
    lag.onWake(at(1_030), at(1_000));
    expect([1_030, 1_999, 2_000, 2_999, 3_000].map((ms) => lag.at(at(ms)) / MS)).toEqual([
      40n,
      40n,
      30n,
      30n,
      0n,
    ]);
    lag.onWake(at(5_020), at(5_000));
    expect(lag.at(at(5_020))).toBe(20n * MS);
  });

  test("P-9 lag includes the loopback delay of the oldest outstanding own batch", () => {
    const lag = new LagMonitor();
    lag.onBatchSent(7, at(0));
    lag.onBatchSent(8, at(20));
    lag.onBatchReturned(6, at(30));
    // A batch still in flight counts with its delay so far.
    expect(lag.at(at(40))).toBe(40n * MS);
    lag.onBatchReturned(7, at(60));
    lag.onBatchReturned(8, at(200));
    expect(lag.at(at(200))).toBe(60n * MS);
  });

  test("P-9, P-8 no view change occurs when messages queue but wakes are on time", () => {
    const cluster = new SmallCluster(4, { delay: 5n * MS, queueDelay: 180n * MS });
    submitMany(cluster, 2_000, T0 + 1_000n * MS, 5n * MS);
    cluster.run(T0 + 14_000n * MS);
    const node = cluster.at(1);
    expect(eventsOf(node, "viewChange")).toEqual([]);
    expect([...node.blocks.values()].flatMap((it) => it.transactions).length).toBe(2_000);
  });

  test("P-9, P-5 a height slower than the base timeout causes no view change, but a crashed leader does", () => {
    const cluster = new SmallCluster(4, { delay: 5n * MS, queueDelay: 400n * MS });
    submitMany(cluster, 200, T0 + 1_000n * MS, 50n * MS);
    cluster.run(T0 + 6_000n * MS);
    const node = cluster.at(1);
    expect(eventsOf(node, "viewChange")).toEqual([]);
    cluster.crash(cluster.at(0));
    cluster.run(T0 + 9_000n * MS + GRACE_MAX);
    expect(eventsOf(node, "viewChange")).toHaveLength(1);
    cluster.run(T0 + 25_000n * MS);
    expect([...node.blocks.values()].flatMap((it) => it.transactions).length).toBe(200);
  });

  test("P-9 slow blocks extend timeouts only as far as the host's own lag explains them", () => {
    const graces = [0, 5, 100, 600_000].map((lagMs) => {
      const lag = new LagMonitor();
      lag.onBlockStarted(at(0));
      lag.onBlockFinal(at(60_000));
      lag.onWake(at(60_000), at(60_000 - lagMs));
      return lag.grace(at(60_000)) / MS;
    });
    expect(graces).toEqual([0n, 80n, 1_600n, 4_000n]);
  });

  test("P-9, P-10 overloaded hosts send about two batches and one offer per block, and repeat no vote", () => {
    const cluster = new SmallCluster(4, { queueDelay: 150n * MS });
    submitMany(cluster, 400, T0 + 1_000n * MS, 25n * MS);
    cluster.run(T0 + 11_000n * MS);
    const sent = cluster.at(1).sent.filter((it) => it.at > T0 + 4_000n * MS);
    const count = (kind: string) => sent.filter((it) => it.message.kind === kind).length;
    expect(count("batch")).toBeLessThan(2.5 * count("prepare"));
    const heights = sent.flatMap(({ message }) => (message.kind === "prepare" ? [message.height] : []));
    expect(heights).toEqual([...new Set(heights)]);
    expect(count("offer")).toBeLessThan(1.5 * count("prepare"));
  });

  test.each([
    { lagMs: 0n, stallMs: 800n, withinMs: 5_000n },
    { lagMs: 250n, stallMs: 4_000n, withinMs: 45_000n },
  ])("P-8 with $lagMs ms of lag, a leader that stalls for $stallMs ms at a time is replaced", (it) => {
    const cluster = new SmallCluster(4, { wakeDelay: it.lagMs * MS });
    cluster.cost = ({ index }, input) => (index === 0 && input.kind === "executed" ? it.stallMs * MS : 0n);
    submitMany(cluster, 150, T0 + 1_000n * MS, (it.withinMs * MS) / 150n);
    cluster.run(T0 + (1_000n + it.withinMs) * MS);
    expect(eventsOf(cluster.at(1), "viewChange")).toHaveLength(1);
  });

  test.each([
    { when: "just before a retransmission is due", lostAtMs: 1_930, lagMs: 0n },
    { when: "by the only host that lags", lostAtMs: 2_300, lagMs: 200n },
  ])("P-6 a vote that is lost $when is resent before the view times out", ({ lostAtMs, lagMs }) => {
    const cluster = new SmallCluster(4, { delay: 5n * MS });
    cluster.crash(cluster.at(3));
    submitMany(cluster, 30, at(1_000), 53n * MS);
    cluster.run(at(lostAtMs));
    let lost = 0;
    cluster.drops = (from, to, { kind }) =>
      from.index === 2 && to.index < 2 && kind === "prepare" && lost++ < 2;
    cluster.run(at(lostAtMs + 100));
    cluster.at(2).busyUntil = cluster.now + lagMs * MS;
    cluster.run(at(4_000));
    expect(eventsOf(cluster.at(1), "viewChange")).toEqual([]);
    expect(orderOf(cluster.at(1))).toHaveLength(30);
  });

  test("P-9 a slow block stops counting after 10 s without a vote, as during catch-up", () => {
    const lag = new LagMonitor();
    lag.onBlockStarted(at(0));
    lag.onBlockFinal(at(60_000));
    const graces = [70_000, 70_001].map((ms) => {
      lag.onWake(at(ms), at(ms - 250));
      return lag.grace(at(ms)) / MS;
    });
    expect(graces).toEqual([4_000n, 1_000n]);
  });

  test("P-6 NEW-VIEW is not repeated once the view has a final height", () => {
    const cluster = new SmallCluster(4, { delay: 80n * MS });
    cluster.crash(cluster.at(0));
    submitMany(cluster, 100, T0 + 1_000n * MS, 100n * MS);
    cluster.run(T0 + 11_000n * MS);
    const sent = cluster.nodes.flatMap((node) => node.sent.filter((it) => it.message.kind === "newView"));
    expect(sent).not.toEqual([]);
    expect(sent.filter((it) => it.at > T0 + 5_000n * MS)).toEqual([]);
  });

  test("P-9 one stall counts as 250 ms, further stalls double that up to 1 s, and it then decays", () => {
    const lag = new LagMonitor();
    const lags = [1, 2, 3, 4].map((count) => {
      lag.onWake(at(count * 60_000), at((count - 1) * 60_000));
      return lag.at(at(count * 60_000)) / MS;
    });
    expect(lags).toEqual([250n, 500n, 1_000n, 1_000n]);
    expect([248_000, 256_000].map((ms) => lag.at(at(ms)) / MS)).toEqual([500n, 0n]);
  });
});
