import { afterEach, test } from "vitest";
import { Cluster, NODES } from "../../support/cluster.ts";
import { FaultCluster } from "./support/fault-cluster.ts";
import { expectNoLeaks } from "./support/steady-load.ts";

afterEach(() => Cluster.stopAll());

// `pnpm bench soak` measures the same figures exactly, for any duration.
test("12,000 payments leak no memory or handles, and disk use grows only with retained data", async () => {
  await expectNoLeaks(await FaultCluster.launch({ validators: NODES }), { payments: 12_000, clients: 100 });
});
