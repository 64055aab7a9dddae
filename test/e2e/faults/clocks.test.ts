import { afterEach, expect, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { launchNetwork } from "./support/fault-network.ts";
import { HOUR_MS, paysWithout, survivesWrongClock, TEN_YEARS_MS } from "./support/wrong-clocks.ts";

afterEach(() => TestNetwork.stopAll());

test("S-7 two validators that start with a wrong clock in turn neither move chain time nor stop payments", async () => {
  const network = await launchNetwork({ validators: 4 });
  await survivesWrongClock(network, 1, HOUR_MS);
  await survivesWrongClock(network, 2, TEN_YEARS_MS);
  expect(network.outputOf(2)).toContain("This node's clock is 3650 days ahead");
  await paysWithout(network, 3);
});
