import { must } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { Cluster } from "../support/cluster.ts";
import { AttackScenario } from "./attack-scenario.ts";
import { OTHER_CHAIN_ID } from "./attacker.ts";

const MINUTES = 5;
const MIB = 1_048_576;
/** Allowed memory growth of the victim: the queues and windows of one peer, plus uncollected garbage. */
const MEMORY_MAX = 400 * MIB;

afterEach(() => Cluster.stopAll());

function median(times: readonly number[]): number {
  return must([...times].sort((a, b) => a - b)[times.length >> 1], "a median");
}

test("N-53, N-56, N-57 under minutes of mixed attacks, payment latency stays below three times normal and memory is bounded", async () => {
  const scenario = await AttackScenario.start();
  const { attacker } = scenario;
  try {
    await scenario.pay(20);
    const baseline = median(await scenario.pay(50));
    const before = await scenario.memoryOfVictim();
    const end = performance.now() + MINUTES * 60_000;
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
      while (performance.now() < end) {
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
    const attacking = attack();
    const latencies: number[] = [];
    let peak = 0;
    while (performance.now() < end) {
      latencies.push(...(await scenario.pay(5)));
      peak = Math.max(peak, await scenario.memoryOfVictim());
    }
    await attacking;
    console.log(
      `median of ${latencies.length} payments: ${median(latencies).toFixed(0)} ms under attack, ${baseline.toFixed(0)} ms before; ` +
        `memory ${(before / MIB).toFixed(0)} MiB before, ${(peak / MIB).toFixed(0)} MiB peak; ` +
        [...done].map(([name, times]) => `${name} ${times} times`).join(", "),
    );
    for (const [name, times] of done) expect(times, name).toBeGreaterThan(0);
    expect(await scenario.bans()).toContain(scenario.key);
    expect(median(latencies)).toBeLessThan(3 * baseline);
    expect(peak - before).toBeLessThan(MEMORY_MAX);
  } finally {
    await scenario.stop();
  }
});
