import { Amount, Height, Prng } from "@touchmark/core";
import { expect } from "vitest";
import type { Maker } from "../execution/world.ts";
import { FeedClient } from "./feed-reader.ts";
import { startNode, type TestNode } from "./node.ts";

const OPS = 64;
const PAYERS = ["Ada", "Ben", "Cy"] as const;

/** Transactions of so many payments each, which is as many events. */
function payments(maker: Maker, transactions: number): readonly Uint8Array[] {
  const now = maker.nextTime;
  return Array.from({ length: transactions }, (_, i) => {
    const by = PAYERS[i % PAYERS.length] ?? "Ada";
    const to = maker.idOf(by === "Ada" ? "Ben" : "Ada");
    const op = { kind: "pay.transfer", to, currency: "EUR", amount: Amount.of(1) } as const;
    return maker.transaction(
      by,
      Array.from({ length: OPS }, () => op),
      now,
    );
  });
}

/** What the chain has, as the feed must say it. */
function expectedOf({ chain }: TestNode): readonly string[] {
  const cursors: string[] = [];
  for (let height = 1; height <= chain.height; height++) {
    const count = chain.outcome(Height.of(height))?.events ?? 0;
    for (let index = 1; index <= count; index++) cursors.push(`${height}.${index}`);
  }
  return cursors;
}

/**
 * N-73: a chain with so many events, half of them before the readers come and half while they read. Each leaves at
 * random and comes back with its cursor; all must have heard everything, once, in order.
 */
export async function readAllWithDisconnects(events: number, readers: number, seed: number): Promise<void> {
  const prng = new Prng(seed);
  const perBlock = Math.ceil(Math.min(events / 20, 2_560) / OPS);
  const blocks = Math.ceil(events / OPS / perBlock);
  const node = await startNode({
    limits: { heartbeatMs: 20 },
    blocks: function* (maker) {
      for (let i = 0; i < blocks / 2; i++) yield prng.chance(0.2) ? [] : payments(maker, perBlock);
    },
  });
  let total = Number.POSITIVE_INFINITY;
  const clients = Array.from({ length: readers }, () => new FeedClient(node.url, "0.0"));
  const disconnects = clients.map(() => 0);
  const reading = clients.map(async (client, at) => {
    for (;;) {
      const until = client.heard.length + prng.between(1, Math.ceil(events / 10));
      const all = () => client.heard.length >= total;
      await client.read(() => client.heard.length >= until || all(), { byHeader: prng.chance(0.5) });
      if (all()) return;
      disconnects[at] = (disconnects[at] ?? 0) + 1;
    }
  });
  for (let i = 0; i < blocks / 2; i++) await node.loop.seal(payments(node.loop.maker, perBlock));
  // The last block, behind which nothing comes.
  await node.loop.seal(payments(node.loop.maker, 1));
  total = expectedOf(node).length;
  await Promise.all(reading);
  const expected = expectedOf(node);
  expect(expected.length).toBeGreaterThan(events * 0.8);
  for (const [at, client] of clients.entries()) {
    expect(client.heard.map(({ id }) => id)).toEqual(expected);
    expect(disconnects[at]).toBeGreaterThan(5);
  }
  const last = clients[0]?.heard.at(-1)?.data;
  expect(last).toMatchObject({ cursor: expected.at(-1), event: { kind: "pay.transferred", amount: 1 } });
  expect(node.failures).toEqual([]);
}
