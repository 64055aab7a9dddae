import { Replica } from "@touchmark/consensus";
import { Cluster, quietPlan } from "@touchmark/simulator";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";

test.each([1, 4, 7])("V-3, P-5 %i validators never change view in a fault-free run", (validators) => {
  for (const seed of sampleSize({ quick: [1], full: [1, 2, 3] })) {
    const plan = quietPlan({ seed, validators });
    const cluster = new Cluster({ plan, createReplica: (config, rules) => new Replica(config, rules) });
    const changes: string[] = [];
    cluster.listen({
      kinds: new Set(["replicaEvent"]),
      observe: (event) => {
        if (event.kind === "replicaEvent" && event.replicaEvent.kind === "viewChange")
          changes.push(event.replicaEvent.reason);
      },
    });
    cluster.runToEnd();
    expect(changes).toEqual([]);
    expect(Math.min(...cluster.hosts.map((host) => host.finalHeight))).toBeGreaterThanOrEqual(40);
  }
});
