import { afterEach, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { launchNetwork } from "./support/fault-network.ts";
import { HOUR_MS, MINUTE_MS, paysWithout, survivesWrongClock, TEN_YEARS_MS } from "./support/wrong-clocks.ts";

afterEach(() => TestNetwork.stopAll());

test("S-7 each validator in turn survives a clock that is off by a minute, an hour or ten years", async () => {
  const network = await launchNetwork({ validators: 4 });
  for (const ms of [MINUTE_MS, HOUR_MS, TEN_YEARS_MS].flatMap((it) => [it, -it])) {
    for (const node of network.validators) await survivesWrongClock(network, node, ms);
  }
  for (const node of [0, 1]) await paysWithout(network, node);
  await network.expectOneChain();
});
