/** Reads and waits that the agent's tests share. */

import { setTimeout } from "node:timers/promises";
import { listBlocks } from "@touchmark/api";
import { Height, type Id } from "@touchmark/core";
import type { Actors } from "@touchmark/devnet";
import { balances, orders } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";

const POLL_MS = 300;

/** The test's own timeout ends a wait that never succeeds. */
export async function waitFor<T>(read: () => Promise<T | false | undefined>): Promise<T> {
  for (; ; await setTimeout(POLL_MS)) {
    const found = await read();
    if (found !== undefined && found !== false) return found;
  }
}

export function waitForStatus(client: TaskClient, order: Id<"ordr">, status: string): Promise<true> {
  return waitFor(async () => (await client.require(orders, order)).status === status);
}

export async function provenBalance(actors: Actors, name: string) {
  const balance = await (await actors.as(name)).get(balances, {
    account: actors.account(name),
    currency: "EUR",
  });
  return { free: balance?.free ?? 0, held: balance?.held ?? 0 };
}

/** The status of every transaction in a block above `height`. */
export async function statusesSince({ api }: TaskClient, height: number): Promise<readonly string[]> {
  const statuses: string[] = [];
  const head = (await api.call(listBlocks)).items[0]?.height ?? 0;
  for (let at = height + 1; at <= head; at++)
    for (const { txid } of (await api.block(Height.of(at))).transactions)
      statuses.push((await api.transaction(txid)).status);
  return statuses;
}
