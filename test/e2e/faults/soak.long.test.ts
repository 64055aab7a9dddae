import { afterEach, test } from "vitest";
import { NODES, RAISED_BUDGET, TestNetwork } from "../../support/network.ts";
import { launchNetwork } from "./support/fault-network.ts";
import { expectNoLeaks } from "./support/steady-load.ts";

afterEach(() => TestNetwork.stopAll());

// `pnpm bench soak` measures the same figures exactly, for any duration.
test("12,000 payments leak no memory or handles, and disk use grows only with retained data", async () => {
  await expectNoLeaks(await launchNetwork({ validators: NODES, parameters: RAISED_BUDGET }), {
    payments: 12_000,
    clients: 100,
  });
});
