import { PassThrough, Writable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { Amount, addNanos, Height, SECOND } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { expect, onTestFinished, test, vi } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { EventFeed } from "../../src/api/event-feed.ts";
import { API_LIMITS } from "../../src/api/limits.ts";
import { FeedClient } from "./feed-client.ts";
import { readAllWithDisconnects } from "./feed-scenario.ts";
import { advanceTime, call, EUR, hexTxid, payment, problem, startNode } from "./node.ts";

const CLIENT = {
  address: "192.0.2.7",
  payer: { group: "anonymous", id: "192.0.2.7" } as const,
  viewer: { canSeeEvent: () => true },
  isAllowed: () => true,
};

test("N-73 subscribers that reconnect at random receive each event exactly once", async () => {
  await readAllWithDisconnects(sampleSize({ quick: 5_000, full: 50_000 }), 3, 7);
});

test("N-73 an event carries its cursor, its time and the transaction or timer that caused it", async () => {
  const { loop, url } = await startNode();
  const { builder } = loop;
  const until = addNanos(builder.nextTime, SECOND);
  const parties = { releaser: builder.idOf("Ada"), payee: builder.idOf("Ben") };
  const hold = { kind: "pay.hold", currency: EUR, amount: Amount.of(7), ...parties, until } as const;
  const bytes = builder.transaction("Ada", [hold], builder.nextTime);
  await loop.commit([bytes]);
  await advanceTime(loop, 5);
  const client = new FeedClient(url, "2.0");
  await client.read(() => client.received.length === 2);
  expect(client.received).toMatchObject([
    {
      id: "2.1",
      data: { cursor: "2.1", height: 2, txid: hexTxid(bytes), event: { kind: "pay.held", amount: 7 } },
    },
    {
      id: "3.1",
      data: { cursor: "3.1", height: 3, time: `${until}`, timer: expect.stringMatching(/^[0-9a-f]{64}$/) },
    },
  ]);
});

test("N-73 without a cursor the feed starts at the current height, and heartbeats advance the cursor", async () => {
  const { loop, url } = await startNode({ limits: { heartbeatMs: 20 } });
  await loop.commit([payment(loop)]);
  const client = new FeedClient(url, "");
  const reading = client.read(() => client.received.length === 1, { byHeader: true });
  await expect.poll(() => client.lastId).toBe("2.1");
  await advanceTime(loop, 1);
  await expect.poll(() => client.lastId).toBe("3.0");
  const bytes = payment(loop);
  await loop.commit([bytes]);
  await reading;
  expect(client.received.map(({ data }) => data["txid"])).toEqual([hexTxid(bytes)]);
});

test("N-73 events of an executed block are withheld until it is final", async () => {
  const { loop, url } = await startNode({ limits: { heartbeatMs: 20 } });
  const block = loop.builder.block([payment(loop)]);
  await loop.execute(block);
  const client = new FeedClient(url, "1.0");
  let heartbeats = 0;
  await client.read(() => ++heartbeats > 6);
  expect(new Set(client.received.map(({ data }) => data["height"]))).toEqual(new Set([1]));
  await loop.final(block.block.height, block);
  await client.read(() => client.received.at(-1)?.id === "2.1");
});

test("N-73 a stalled subscriber is disconnected without affecting the others", async () => {
  const { loop, chain, server, url } = await startNode({
    blocks: function* (builder) {
      for (let i = 0; i < 10; i++) yield [builder.transfer("Ada", "Ben", 1, builder.nextTime)];
    },
  });
  const limits = { ...API_LIMITS, slowSubscriberMs: 100 };
  const feed = new EventFeed({
    chain,
    finality: server.finality,
    scheduler: server.service.scheduler,
    limits,
    onFailure: () => undefined,
  });
  onTestFinished(() => feed.close());
  let chunks = 0;
  // Accepts one write and never completes it.
  const stuck = new Writable({ highWaterMark: 1, write: () => (chunks += 1) });
  const closed = new Promise<void>((resolve) => stuck.once("close", () => resolve()));
  feed.open(stuck, { height: Height.of(0), index: 0 }, CLIENT);
  expect(feed.size).toBe(1);
  const fastClient = new FeedClient(url, "2.0");
  await fastClient.read(() => fastClient.received.length === 10);
  await loop.commit([payment(loop)]);
  await closed;
  expect([feed.size, chunks, stuck.writableLength]).toEqual([0, 1, expect.any(Number)]);
  await fastClient.read(() => fastClient.received.length === 11);
});

test("N-73 the feed ends at a missing or unreadable height instead of skipping it", async () => {
  const { chain, server } = await startNode({
    blocks: function* (builder) {
      for (let i = 0; i < 5; i++) yield [builder.transfer("Ada", "Ben", 1, builder.nextTime)];
    },
  });
  const failures: unknown[] = [];
  const withGaps: Pick<ChainReader, "outcome" | "events"> = {
    outcome: (height) => (height === 4 ? undefined : chain.outcome(height)),
    events: (height, from) => {
      if (height === 6) throw new Error("damaged");
      return chain.events(height, from);
    },
  };
  const onFailure = (error: unknown) => failures.push(`${error}`);
  const feed = new EventFeed({
    chain: withGaps,
    finality: server.finality,
    scheduler: server.service.scheduler,
    limits: API_LIMITS,
    onFailure,
  });
  onTestFinished(() => feed.close());
  const read = async (height: number): Promise<string> => {
    const sink = new PassThrough();
    const chunks: string[] = [];
    sink.on("data", (chunk) => chunks.push(`${chunk}`));
    feed.open(sink, { height: Height.of(height), index: 0 }, CLIENT);
    await new Promise<void>((resolve) => sink.once("close", () => resolve()));
    return [...chunks.join("").matchAll(/"cursor":"([\d.]+)"/g)].map(([, cursor]) => cursor).join(" ");
  };
  expect(await read(2)).toBe("2.1 3.1");
  expect(await read(5)).toBe("5.1");
  expect(failures).toEqual(["Error: damaged"]);
  for (const height of [3, 4]) {
    const cursor = { height: Height.of(height), index: 0 };
    expect(() => feed.check(cursor, CLIENT)).toThrow(expect.objectContaining({ code: "CURSOR_PRUNED" }));
  }
  expect(feed.size).toBe(0);
});

test("N-73 invalid cursors and subscribers over the limit are rejected", async () => {
  const { url } = await startNode({ limits: { subscribers: 2, subscribersPerClient: 1, heartbeatMs: 20 } });
  expect(await problem(call(url, "/v1/events?from=2.0"))).toBe("400 CURSOR_AHEAD");
  expect(await problem(call(url, "/v1/events?from=1.99"))).toBe("400 CURSOR_AHEAD");
  expect(await problem(call(url, "/v1/events?from=0.1"))).toBe("400 CURSOR_AHEAD");
  for (const cursor of ["1", "1.x", "01.0", "1.0.0", "-1.0", `1.${2 ** 32}`, `${"9".repeat(16)}.0`])
    expect(await problem(call(url, `/v1/events?from=${cursor}`))).toBe("400 PARAMETER_INVALID");
  const headers = { "last-event-id": "soon" };
  expect(await problem(call(url, "/v1/events", { headers }))).toBe("400 PARAMETER_INVALID");
  const client = new FeedClient(url, "0.0");
  const reading = client.read(() => false);
  await expect.poll(() => client.lastId).not.toBe("0.0");
  const rejected = await call(url, "/v1/events");
  expect(rejected).toMatchObject({ status: 429, body: { code: "TOO_MANY_REQUESTS" } });
  expect(rejected.headers.get("retry-after")).toBe("1");
  client.disconnect();
  await reading;
});

test("N-73 attack: subscribers that replay withheld events do not multiply the time between other requests", async () => {
  const { chain, server } = await startNode({
    blocks: function* (builder) {
      for (let i = 0; i < 5; i++) yield [builder.transfer("Ada", "Ben", 1, builder.nextTime)];
    },
  });
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const feed = new EventFeed({
    chain,
    finality: server.finality,
    scheduler: server.service.scheduler,
    limits: API_LIMITS,
    onFailure: () => undefined,
  });
  onTestFinished(() => feed.close());
  let pages = 0;
  // Each page takes 10 ms.
  const isAllowed = () => {
    pages++;
    vi.advanceTimersByTime(10);
    return true;
  };
  const client = { ...CLIENT, viewer: { canSeeEvent: () => false }, isAllowed };
  for (let i = 0; i < API_LIMITS.subscribersPerClient; i++)
    feed.open(new PassThrough().resume(), { height: Height.of(0), index: 0 }, client);
  for (let turn = 0; turn < 3; turn++) await setImmediate();
  expect(pages).toBe(3);
});

test("N-100 attack: anonymous subscribers cannot take the subscriptions of members", async () => {
  const { feed } = (await startNode({ limits: { subscribers: 1 } })).server.service;
  feed.open(new PassThrough().resume(), feed.latest, CLIENT);
  expect(() => feed.check(feed.latest, CLIENT)).toThrow(
    expect.objectContaining({ code: "TOO_MANY_SUBSCRIBERS" }),
  );
  expect(() => feed.check(feed.latest, { ...CLIENT, payer: { group: "member", id: "" } })).not.toThrow();
});
