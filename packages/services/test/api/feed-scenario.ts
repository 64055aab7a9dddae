import { Amount, Height, Prng } from "@touchmark/core";
import { expect } from "vitest";
import type { ChainBuilder } from "../test-chain.ts";
import { FeedClient } from "./feed-client.ts";
import { startNode, type TestNode } from "./node.ts";

const OPS = 64;
const PAYERS = ["Ada", "Ben", "Cy"] as const;

/** Each transaction has OPS payments, and so emits OPS events. */
function payments(builder: ChainBuilder, transactions: number): readonly Uint8Array[] {
  const now = builder.nextTime;
  return Array.from({ length: transactions }, (_, i) => {
    const payer = PAYERS[i % PAYERS.length] ?? "Ada";
    const to = builder.idOf(payer === "Ada" ? "Ben" : "Ada");
    const op = { kind: "pay.transfer", to, currency: "EUR", amount: Amount.of(1) } as const;
    return builder.transaction(
      payer,
      Array.from({ length: OPS }, () => op),
      now,
    );
  });
}

/** The cursor of every event in the chain, in order. */
function expectedCursors({ chain }: TestNode): readonly string[] {
  const cursors: string[] = [];
  for (let height = 1; height <= chain.height; height++) {
    const count = chain.outcome(Height.of(height))?.events ?? 0;
    for (let index = 1; index <= count; index++) cursors.push(`${height}.${index}`);
  }
  return cursors;
}

/**
 * N-73: Builds a chain with about `events` events, half before the subscribers connect and half while they
 * read. Each subscriber disconnects at random and resumes from its cursor. All must receive every event once,
 * in order.
 */
export async function readAllWithDisconnects(
  events: number,
  subscribers: number,
  seed: number,
): Promise<void> {
  const prng = new Prng(seed);
  const perBlock = Math.ceil(Math.min(events / 20, 2_560) / OPS);
  const blocks = Math.ceil(events / OPS / perBlock);
  const node = await startNode({
    limits: { heartbeatMs: 20 },
    blocks: function* (builder) {
      for (let i = 0; i < blocks / 2; i++) yield prng.chance(0.2) ? [] : payments(builder, perBlock);
    },
  });
  let total = Number.POSITIVE_INFINITY;
  const clients = Array.from({ length: subscribers }, () => new FeedClient(node.url, "0.0"));
  const disconnects = clients.map(() => 0);
  const reading = clients.map(async (client, at) => {
    for (;;) {
      const until = client.received.length + prng.between(1, Math.ceil(events / 10));
      const hasAll = () => client.received.length >= total;
      await client.read(() => client.received.length >= until || hasAll(), { byHeader: prng.chance(0.5) });
      if (hasAll()) return;
      disconnects[at] = (disconnects[at] ?? 0) + 1;
    }
  });
  for (let i = 0; i < blocks / 2; i++) await node.loop.commit(payments(node.loop.builder, perBlock));
  await node.loop.commit(payments(node.loop.builder, 1));
  total = expectedCursors(node).length;
  await Promise.all(reading);
  const expected = expectedCursors(node);
  expect(expected.length).toBeGreaterThan(events * 0.8);
  for (const [at, client] of clients.entries()) {
    expect(client.received.map(({ id }) => id)).toEqual(expected);
    expect(disconnects[at]).toBeGreaterThan(5);
  }
  const last = clients[0]?.received.at(-1)?.data;
  expect(last).toMatchObject({ cursor: expected.at(-1), event: { kind: "pay.transferred", amount: 1 } });
  expect(node.failures).toEqual([]);
}
