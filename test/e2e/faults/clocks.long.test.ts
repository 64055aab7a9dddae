import { afterEach, test } from "vitest";
import { Cluster } from "../../support/cluster.ts";
import { FaultCluster } from "./support/fault-cluster.ts";
import { HOUR_MS, MINUTE_MS, paysWithout, survivesWrongClock, TEN_YEARS_MS } from "./support/wrong-clocks.ts";

afterEach(() => Cluster.stopAll());

test("S-7 each validator in turn survives a clock that is off by a minute, an hour or ten years", async () => {
  const cluster = await FaultCluster.launch({ validators: 4 });
  for (const ms of [MINUTE_MS, HOUR_MS, TEN_YEARS_MS].flatMap((it) => [it, -it])) {
    for (const node of cluster.validators) await survivesWrongClock(cluster, node, ms);
  }
  for (const node of [0, 1]) await paysWithout(cluster, node);
  await cluster.expectOneChain();
});
