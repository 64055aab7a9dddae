import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { expect } from "vitest";
import { losePower } from "../../packages/node/test/storage/torn-leveldb.ts";
import { Cluster, NODES, PARTIES } from "./cluster.ts";

const PAYMENTS_AT_A_TIME = 8;
const DOWN_MAX_MS = 1_500;
const BETWEEN_MAX_MS = 700;
/** The share of kills after which the test waits for all nodes to recover and finalize a payment. */
const RECOVERY_SHARE = 0.3;

/** Records which writes were synced, so that the test can simulate a power loss. */
const WITH_WATCHED_DISK = {
  env: {
    NODE_OPTIONS: `--import=${new URL("../../packages/node/test/storage/watched-disk.ts", import.meta.url)}`,
  },
};

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Kills and restarts nodes at random times while clients make payments. Several nodes can be down at once.
 * Half of the kills also simulate a power loss, which truncates unsynced writes. Every payment must succeed,
 * and all nodes must end with the same chain.
 */
export async function killAtRandom(seed: number, kills: number): Promise<void> {
  const random = new Prng(seed);
  const cluster = await Cluster.start();
  await cluster.mint();
  for (let i = 0; i < NODES; i++) {
    await cluster.network.kill(i);
    cluster.network.startWith(i, WITH_WATCHED_DISK);
  }
  for (let i = 0; i < NODES; i++) await cluster.network.healthy(i);
  const outcomes = new Map<string, number>();
  let isDone = false;
  const client = async (number: number): Promise<void> => {
    for (let i = 0; !isDone; i++) {
      const [from, to] = [number % PARTIES, (number + 1 + (i % (PARTIES - 1))) % PARTIES];
      // The client fails over to the next node when one is down.
      const outcome = await cluster.submitWithFailover(cluster.payment(from, to, 1), (number + i) % NODES);
      outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
    }
  };
  const clients = Array.from({ length: PAYMENTS_AT_A_TIME }, (_, i) => client(i));
  const restarts: Promise<void>[] = [];
  /** Waits for progress, so that later kills hit a network that is doing work. */
  const waitForProgress = async (): Promise<void> => {
    await Promise.all(restarts.splice(0));
    const before = outcomes.get("ok") ?? 0;
    await cluster.until("a payment", () => Promise.resolve((outcomes.get("ok") ?? 0) > before));
  };
  await waitForProgress();
  const isDown = new Set<number>();
  for (let kill = 0; kill < kills; ) {
    await pause(random.between(20, BETWEEN_MAX_MS));
    const victim = random.below(NODES);
    if (isDown.has(victim)) continue;
    kill++;
    isDown.add(victim);
    await cluster.network.kill(victim);
    // Only the chain database has unsynced writes to lose: each WAL write is synced.
    if (random.chance(0.5)) losePower(join(cluster.network.homeOf(victim), "data", "chain"), random);
    const restart = async (): Promise<void> => {
      await pause(random.between(20, DOWN_MAX_MS));
      cluster.network.startWith(victim, WITH_WATCHED_DISK);
      await cluster.network.healthy(victim);
      isDown.delete(victim);
    };
    restarts.push(restart());
    if (random.chance(RECOVERY_SHARE)) await waitForProgress();
  }
  await Promise.all(restarts);
  isDone = true;
  await Promise.all(clients);
  expect([...outcomes.keys()]).toEqual(["ok"]);
  expect(must(outcomes.get("ok"), "payments")).toBeGreaterThan(PAYMENTS_AT_A_TIME);
  await cluster.expectOneChain();
  // S-5, P-7: no node logged an equivocation or a state mismatch.
  for (let i = 0; i < NODES; i++) expect(cluster.network.errorsOf(i)).toEqual([]);
}
