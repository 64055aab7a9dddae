import { afterEach, expect, test } from "vitest";
import { Cluster } from "../../support/cluster.ts";
import { FaultCluster } from "./support/fault-cluster.ts";
import { HOUR_MS, paysWithout, survivesWrongClock, TEN_YEARS_MS } from "./support/wrong-clocks.ts";

afterEach(() => Cluster.stopAll());

test("S-7 two validators that start with a wrong clock in turn neither move chain time nor stop payments", async () => {
  const cluster = await FaultCluster.launch({ validators: 4 });
  await survivesWrongClock(cluster, 1, HOUR_MS);
  await survivesWrongClock(cluster, 2, TEN_YEARS_MS);
  expect(cluster.network.outputOf(2)).toContain("This node's clock is 3650 days ahead");
  await paysWithout(cluster, 3);
});
