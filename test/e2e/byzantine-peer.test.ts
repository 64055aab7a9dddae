import { afterEach, expect, test } from "vitest";
import { Cluster } from "../support/cluster.ts";
import { AttackScenario } from "./attack-scenario.ts";
import { OTHER_CHAIN_ID } from "./attacker.ts";

afterEach(() => Cluster.stopAll());

test("N-53, N-56, N-57 a compromised validator is banned for protocol violations, and honest payments are still finalized", async () => {
  const scenario = await AttackScenario.start();
  try {
    const { attacker, cluster } = scenario;
    const quiet = await scenario.pay(5);
    expect(await attacker.handshake(OTHER_CHAIN_ID)).toBe("WRONG_CHAIN");
    attacker.flood(100);
    const duringFlood = scenario.pay(5);
    await attacker.replayVotes(20_000);
    expect((await duringFlood).length + quiet.length).toBe(10);
    const end = await attacker.stall();
    await scenario.pay(2);
    await end();
    // A validator is not banned for sending a lot or for sending slowly.
    expect(await scenario.bans()).toEqual([]);
    await attacker.sendMalformedFrames();
    expect(await scenario.bans()).toEqual([scenario.key]);
    expect(await attacker.handshake()).toBe("UNKNOWN_KEY");
    await scenario.unban();
    expect(await attacker.handshake()).toBe("hello");
    const duringJunk = scenario.pay(5);
    await attacker.sendBundles(scenario.forgedPayments(200));
    await duringJunk;
    expect(await scenario.bans()).toEqual([scenario.key]);
    expect(await cluster.submit(cluster.payment(1, 2, 1), 0)).toBe("ok");
  } finally {
    await scenario.stop();
  }
});
