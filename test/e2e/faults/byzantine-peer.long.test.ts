import { afterEach, expect, onTestFinished, test } from "vitest";
import { RAISED_BUDGET, TestNetwork } from "../../support/network.ts";
import { AttackScenario } from "./support/attack-scenario.ts";
import { OTHER_CHAIN_ID } from "./support/attacker.ts";
import { launchNetwork } from "./support/fault-network.ts";

/** `consensus.test.ts` runs each attack once. */
const ROUNDS = 10;
/** Together they have more bytes than `MEMORY_MAX`. */
const COSTLY_BLOCKS = 6_000;
const MIB = 1_048_576;
/** Allowed memory growth of the victim: the queues and windows of one peer, plus uncollected garbage. */
const MEMORY_MAX = 400 * MIB;

afterEach(() => TestNetwork.stopAll());

test("under repeated attacks by a compromised validator, payments are finalized and memory is bounded", async () => {
  const scenario = await AttackScenario.start(
    await launchNetwork({ validators: 4, parameters: RAISED_BUDGET }),
  );
  const { attacker } = scenario;
  try {
    await scenario.pay(20);
    const before = await scenario.memoryOfVictim();
    const attacks: Readonly<Record<string, () => unknown>> = {
      "silent connections": () => attacker.flood(20),
      "a wrong chain": () => attacker.handshake(OTHER_CHAIN_ID),
      "replayed votes": () => attacker.replayVotes(50_000),
      "slow streams": async () => {
        const disconnect = await attacker.stall();
        await scenario.pay(2);
        await disconnect();
      },
      nonsense: () => attacker.sendMalformedFrames(),
      "junk bundles": () => attacker.sendBundles(scenario.forgedPayments(400)),
    };
    const done = new Map(Object.keys(attacks).map((name) => [name, 0]));
    const attack = async (): Promise<void> => {
      for (let round = 0; round < ROUNDS; round++) {
        for (const [name, run] of Object.entries(attacks)) {
          await scenario.unban();
          try {
            await run();
            done.set(name, (done.get(name) ?? 0) + 1);
          } catch {
            // The victim cut the attack short.
          }
        }
      }
    };
    let isAttacking = true;
    const attacking = attack().finally(() => {
      isAttacking = false;
    });
    let peak = 0;
    while (isAttacking) {
      await scenario.pay(5);
      peak = Math.max(peak, await scenario.memoryOfVictim());
    }
    await attacking;
    for (const [name, times] of done) expect(times, name).toBeGreaterThan(0);
    expect(await scenario.bans()).toContain(scenario.key);
    expect(peak - before).toBeLessThan(MEMORY_MAX);
  } finally {
    await scenario.stop();
  }
});

test("N-623 during a flood of blocks that are costly to verify, payments are finalized and memory is bounded", async () => {
  const network = await launchNetwork({ validators: 4, parameters: RAISED_BUDGET });
  const scenario = await AttackScenario.start(network);
  onTestFinished(() => scenario.stop());
  await scenario.pay(20);
  const before = await scenario.memoryOfVictim();

  let isAttacking = true;
  const attacking = scenario.attacker.sendCostlyBlocks(COSTLY_BLOCKS).finally(() => {
    isAttacking = false;
  });
  let peak = 0;
  while (isAttacking) {
    await scenario.pay(3);
    peak = Math.max(peak, await scenario.memoryOfVictim());
  }
  await attacking;

  expect(peak - before).toBeLessThan(MEMORY_MAX);
  // The blocks reached a verifier thread. Whether the node also dropped some depends on the host's speed.
  expect(await network.metricsOf(0)).toMatch(/^touchmark_peer_messages_rejected_total.*"BAD_SIGNATURE"/m);
});
