import { bytesToHex, Epoch, Height, must, utf8ToBytes, View } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../test/support/sample-size.ts";
import { LeaderOrdered } from "../src/baseline/leader-ordered.ts";
import { type Plan, quietPlan } from "../src/plan/plan.ts";
import { eventToText } from "../src/report/trace.ts";
import { Cluster } from "../src/run/cluster.ts";
import { PROTOCOLS, TOUCHMARK } from "../src/run/run.ts";
import { runSeed } from "../src/search/search.ts";
import { simHasher } from "../src/world/crypto.ts";
import { MILLIS, SECONDS } from "../src/world/time.ts";

/** A digest of all events of the run. */
function fingerprint(plan: Plan): string {
  const cluster = new Cluster({ plan, createReplica: (config) => new LeaderOrdered(config) });
  const lines: string[] = [];
  cluster.listen({ kinds: "all", observe: (event) => lines.push(eventToText(event)) });
  cluster.runToEnd();
  expect(cluster.failures).toEqual([]);
  expect(lines.length).toBeGreaterThan(500);
  return bytesToHex(simHasher.sha256(utf8ToBytes(lines.join("\n"))));
}

function runBaseline(plan: Plan): Cluster {
  const cluster = new Cluster({ plan, createReplica: (config) => new LeaderOrdered(config) });
  cluster.runToEnd();
  return cluster;
}

describe("a run", () => {
  test("is fully determined by its seed", () => {
    const prints = [11, 12, 13].map((seed) => fingerprint(quietPlan({ seed, validators: 4 })));
    expect([11, 12, 13].map((seed) => fingerprint(quietPlan({ seed, validators: 4 })))).toEqual(prints);
    expect(new Set(prints).size).toBe(3);
  });

  test("is the same with and without listeners", () => {
    const plan = quietPlan({ seed: 14, validators: 4 });
    const silent = runBaseline(plan);
    const watched = new Cluster({ plan, createReplica: (config) => new LeaderOrdered(config) });
    watched.listen({ kinds: "all", observe: () => undefined });
    watched.runToEnd();
    expect(watched.now).toBe(silent.now);
    expect(watched.world.scheduler.count).toBe(silent.world.scheduler.count);
  });

  test("reaches the same state when messages go through the codec", () => {
    const plan = quietPlan({ seed: 3, validators: 4 });
    const [shared, encoded] = [plan, { ...plan, encodes: true }].map(runBaseline);
    expect(encoded?.failures).toEqual([]);
    expect(encoded?.hosts.map((it) => it.executor.newest.root)).toEqual(
      shared?.hosts.map((it) => it.executor.newest.root),
    );
  });
});

describe("a run with a target height", () => {
  const quiet = quietPlan({ seed: 5, validators: 4 });
  const failuresOf = (plan: Partial<Plan>): readonly string[] =>
    runBaseline({ ...quiet, ...plan }).failures.map(({ property, detail }) => `${property}: ${detail}`);

  test("fails if the deadline passes before the target is reached", () => {
    expect(failuresOf({ targetHeight: 30, deadline: SECONDS })).toEqual([
      expect.stringMatching(/^progress: final height is \d+, expected at least 30$/u),
    ]);
    expect(failuresOf({ targetHeight: 30, deadline: 30 * SECONDS })).toEqual([]);
  });

  test("does not fail if it ends before healing or without a quorum", () => {
    const early = { targetHeight: 30, deadline: SECONDS };
    expect(failuresOf({ ...early, healedAt: 2 * SECONDS })).toEqual([]);
    const faults: Plan["faults"] = [{ kind: "crash", hosts: [2, 3], at: 100 * MILLIS }];
    expect(failuresOf({ ...early, faults })).toEqual([]);
    const one: Plan["faults"] = [{ kind: "crash", hosts: [3], at: 100 * MILLIS }];
    expect(failuresOf({ ...early, faults: one })).toHaveLength(1);
  });
});

describe("the leader-ordered PBFT baseline", () => {
  const quiet = { ...quietPlan({ seed: 5, validators: 4 }), targetHeight: 30 };

  test("reaches the target height quickly without faults", () => {
    const cluster = runBaseline(quiet);
    expect(cluster.lowestFinal).toBeGreaterThanOrEqual(30);
    expect(cluster.failures).toEqual([]);
    expect(cluster.now).toBeLessThan(5 * SECONDS);
  });

  test.each([
    ["a backup", 2],
    ["the leader", 0],
  ])("continues without %s, which catches up after restarting", (_role, host) => {
    const cluster = runBaseline({
      ...quiet,
      healedAt: 4 * SECONDS,
      deadline: 30 * SECONDS,
      faults: [
        { kind: "crash", hosts: [host], at: 700 * MILLIS },
        { kind: "restart", hosts: [host], at: 4 * SECONDS },
      ],
    });
    expect(cluster.failures).toEqual([]);
    const heights = cluster.hosts.map((it) => it.finalHeight);
    expect(Math.min(...heights)).toBeGreaterThanOrEqual(30);
    expect(new Set(heights).size).toBe(1);
    expect(cluster.now).toBeLessThan(10 * SECONDS);
  });

  test("satisfies its properties under random faults and adversaries", () => {
    const protocol = must(PROTOCOLS.get("leader-ordered"), "the baseline");
    for (let seed = 100; seed < 100 + sampleSize({ quick: 12, full: 200 }); seed++) {
      const { violations, counts } = runSeed(seed, { protocol });
      expect([seed, violations]).toEqual([seed, []]);
      expect(counts.heights, `seed ${seed}`).toBeGreaterThanOrEqual(2);
    }
  });
});

test("M-3 a replica halts on the WAL of a consensus fork", () => {
  const cluster = new Cluster({
    plan: quietPlan({ seed: 1, validators: 1 }),
    createReplica: TOUCHMARK.createReplica,
  });
  const position = { epoch: Epoch.of(0), view: View.of(0), height: Height.of(1) };
  const message = {
    kind: "custom",
    name: "prevote",
    ...position,
    body: new Uint8Array(),
    signers: [],
  } as const;
  cluster.hosts[0]?.disk.append({ kind: "custom", message });
  cluster.run(SECONDS);
  expect(cluster.failures).toMatchObject([
    { property: "halt", detail: expect.stringContaining("another consensus protocol") },
  ]);
});

test("P-9 a host reports each batch that it signs, so that the checker can measure its lag", () => {
  const plan = quietPlan({ seed: 1, validators: 1, transactions: 1 });
  const cluster = new Cluster({ plan, createReplica: TOUCHMARK.createReplica });
  const kinds = new Set<string>();
  cluster.listen({
    kinds: new Set(["signed"]),
    observe: (event) => event.kind === "signed" && kinds.add(event.message.kind),
  });
  cluster.run(5 * SECONDS, () => kinds.has("prepare"));
  expect(kinds).toContain("batch");
});
