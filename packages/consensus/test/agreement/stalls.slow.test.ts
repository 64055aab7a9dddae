import { SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { eventsOf, MS, orderOf, submitMany } from "../support/cluster-checks.ts";
import { SmallCluster, T0 } from "../support/small-cluster.ts";

interface Stalls {
  /** Validator 0 is the leader. */
  readonly of: readonly number[];
  readonly ms: number;
  /** The times at which the stalls begin, in seconds. */
  readonly at: readonly number[];
}

const PER_SECOND = sampleSize({ quick: 10, full: 20 });

/** Blocks event loops under a steady load. Every input takes time, so a backlog does not vanish at once. */
function runWith({ of, ms, at }: Stalls): SmallCluster {
  const cluster = new SmallCluster(4, { delay: 5n * MS });
  cluster.cost = () => MS / 4n;
  const count = PER_SECOND * (Math.max(...at) + 1);
  submitMany(cluster, count, T0 + SECOND, SECOND / BigInt(PER_SECOND));
  for (const second of at) {
    cluster.run(T0 + BigInt(second) * SECOND + 7n * MS);
    for (const index of of) cluster.at(index).busyUntil = cluster.now + BigInt(ms) * MS;
  }
  cluster.run(cluster.now + 4n * SECOND);
  for (const node of cluster.nodes) expect(orderOf(node)).toHaveLength(count);
  return cluster;
}

function reasonsOf(cluster: SmallCluster, kind: "viewChange" | "rejectedCut"): readonly string[] {
  return cluster.nodes.flatMap((node) => eventsOf(node, kind).map(({ event }) => event.reason));
}

test.each<Stalls>([
  { of: [0], ms: 400, at: [2, 3, 4, 5] },
  { of: [0], ms: 900, at: [2, 4] },
  { of: [1], ms: 1_500, at: [2, 4] },
  { of: [1, 2], ms: 900, at: [2, 4, 6, 8] },
  { of: [0, 1, 2], ms: 900, at: [2, 4, 6, 8] },
  { of: [0, 1, 2, 3], ms: 1_500, at: [2, 4] },
])("V-2, P-5, P-8 stalls of $ms ms at validators $of cause no rejection and no view change", (stalls) => {
  const cluster = runWith(stalls);
  expect([...reasonsOf(cluster, "rejectedCut"), ...reasonsOf(cluster, "viewChange")]).toEqual([]);
});

test("P-8 a leader that stalls for more than 2Λ three times within 40Λ is replaced", () => {
  const cluster = runWith({ of: [0], ms: 800, at: [2, 4, 6] });
  expect(reasonsOf(cluster, "viewChange")).toContain("P-8 SLOW LEADER");
});
