import { defaultParams, Replica } from "@touchmark/consensus";
import { expect, test } from "vitest";
import { quietPlan, type Submission } from "../../src/plan/plan.ts";
import { Cluster } from "../../src/run/cluster.ts";
import { MILLIS, SECONDS, toDuration } from "../../src/world/time.ts";

/** Valid for 1 ms: long enough for the receiving host to sight it, but not for its peers. */
function shortLived(index: number): Submission {
  return {
    at: SECONDS + index * 2 * MILLIS,
    to: [index % 4],
    validFor: MILLIS,
    bytes: 200,
    sender: "known",
    isInvalid: false,
  };
}

test("S-6, C-3 transactions that expire before they propagate do not fill a lane permanently", () => {
  const params = {
    ...defaultParams(4),
    liveMax: 64,
    batchSightingsMax: 16,
    inclusionDelayMax: toDuration(2 * SECONDS),
    ttl: toDuration(5 * SECONDS),
    // Disable the minimum validity of S-2, to show that lanes recover even when filled with such
    // transactions.
    minValidity: toDuration(0),
    idleInterval: toDuration(2 * SECONDS),
  };
  const plan = quietPlan({ seed: 5, validators: 4, params, transactions: 300 });
  const flood = Array.from({ length: 1_000 }, (_, index) => shortLived(index));
  const submissions = [...plan.submissions, ...flood].sort((a, b) => a.at - b.at);
  const cluster = new Cluster({
    plan: { ...plan, submissions },
    createReplica: (config, rules) => new Replica(config, rules),
  });
  const delivered: number[] = [];
  cluster.listen({
    kinds: new Set(["delivered"]),
    observe: (event) => {
      if (event.kind === "delivered" && event.host === 0) delivered.push(cluster.now);
    },
  });
  cluster.run(15 * SECONDS);
  expect(cluster.failures).toEqual([]);
  // The flood ends at 3 s. Its sightings age out one TTL and one idle block later.
  expect(delivered.filter((at) => at > 11 * SECONDS).length).toBeGreaterThan(50);
});
