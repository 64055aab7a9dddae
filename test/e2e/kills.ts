import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { expect } from "vitest";
import { losePower } from "../../packages/node/test/storage/wal/torn-disk.ts";
import { NODES, PARTIES, Story } from "./story.ts";

const PAYMENTS_AT_A_TIME = 8;
const DOWN_MAX_MS = 1_500;
const BETWEEN_MAX_MS = 700;
/** After so many of the kills all nodes come back, and go on, before the next one. */
const CALM = 0.3;

/** So that it is known what a loss of power could take. */
const WATCHED = {
  env: {
    NODE_OPTIONS: `--import=${new URL("../../packages/node/test/storage/watched-disk.ts", import.meta.url)}`,
  },
};

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Kills processes at random moments while clients pay, so many times, and starts each again a moment later; now and
 * then several are down at once. Half of the time it is the power: of what wasn't on the disk yet some beginning is left at
 * most. Every payment ends definitely, and what was acknowledged is there in the end.
 */
export async function killAtRandom(seed: number, kills: number): Promise<void> {
  const random = new Prng(seed);
  const story = await Story.begin();
  await story.mint();
  for (let i = 0; i < NODES; i++) {
    await story.network.kill(i);
    story.network.startIn(i, WATCHED);
  }
  for (let i = 0; i < NODES; i++) await story.network.healthy(i);
  const ends = new Map<string, number>();
  let isOver = false;
  const client = async (number: number): Promise<void> => {
    for (let i = 0; !isOver; i++) {
      const [from, to] = [number % PARTIES, (number + 1 + (i % (PARTIES - 1))) % PARTIES];
      // A client knows all nodes, and asks the next one where one is down.
      const end = await story.endAnywhere(story.payment(from, to, 1), (number + i) % NODES);
      ends.set(end, (ends.get(end) ?? 0) + 1);
    }
  };
  const clients = Array.from({ length: PAYMENTS_AT_A_TIME }, (_, i) => client(i));
  const returns: Promise<void>[] = [];
  /** Kills that leave no time between them would meet a network that does nothing. */
  const onePayment = async (): Promise<void> => {
    await Promise.all(returns.splice(0));
    const before = ends.get("ok") ?? 0;
    await story.until("a payment", () => Promise.resolve((ends.get("ok") ?? 0) > before));
  };
  await onePayment();
  const isDown = new Set<number>();
  for (let kill = 0; kill < kills; ) {
    await pause(random.between(20, BETWEEN_MAX_MS));
    const victim = random.below(NODES);
    if (isDown.has(victim)) continue;
    kill++;
    isDown.add(victim);
    await story.network.kill(victim);
    if (random.chance(0.5))
      for (const it of ["wal", "chain"]) losePower(join(story.network.homeOf(victim), "data", it), random);
    const back = async (): Promise<void> => {
      await pause(random.between(20, DOWN_MAX_MS));
      story.network.startIn(victim, WATCHED);
      await story.network.healthy(victim);
      isDown.delete(victim);
    };
    returns.push(back());
    if (random.chance(CALM)) await onePayment();
  }
  await Promise.all(returns);
  isOver = true;
  await Promise.all(clients);
  expect([...ends.keys()]).toEqual(["ok"]);
  expect(must(ends.get("ok"), "payments")).toBeGreaterThan(PAYMENTS_AT_A_TIME);
  await story.expectOneChain();
  // S-5, P-7: nobody has seen two things that one key signed, and no state differs from what was signed.
  for (let i = 0; i < NODES; i++) expect(story.network.faultsOf(i)).toEqual([]);
}
