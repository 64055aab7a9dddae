import { afterEach, test } from "vitest";
import { TestNetwork } from "../../support/network.ts";
import { LONG_PAUSE_MS } from "./support/load.ts";
import { Rehearsal } from "./support/rehearsal.ts";

afterEach(() => TestNetwork.stopAll());

test("L-18 N-373 N-1041 N-1044 four validators upgrade under load, one is killed in its migration, and no payment is lost", async () => {
  const rehearsal = await Rehearsal.create();
  await rehearsal.run({ clients: 1, pauseMs: LONG_PAUSE_MS }, async (business) => {
    await rehearsal.upgradeValidators(business);
    await rehearsal.activate(business);
  });
});
