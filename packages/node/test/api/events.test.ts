import { PassThrough, Writable } from "node:stream";
import { Amount, addNanos, Height, SECOND } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { EventFeed } from "../../src/api/event-feed.ts";
import { API_LIMITS } from "../../src/api/limits.ts";
import type { ChainReads } from "../../src/api/ports.ts";
import { readAllWithDisconnects } from "./feed-case.ts";
import { FeedClient } from "./feed-reader.ts";
import { call, EUR, hexTxid, pass, payment, problem, startNode } from "./node.ts";

/** Without the class, so that some of it can be exchanged. */
function readsOf(chain: ChainReads): ChainReads {
  return {
    height: chain.height,
    first: chain.first,
    view: chain.view,
    earliestState: chain.earliestState,
    earlierLeaf: (key, height) => chain.earlierLeaf(key, height),
    block: (height) => chain.block(height),
    outcome: (height) => chain.outcome(height),
    receipts: (height) => chain.receipts(height),
    events: (height, from) => chain.events(height, from),
    thread: (unit, after, limit) => chain.thread(unit, after, limit),
    receipt: (txid) => chain.receipt(txid),
    transaction: (txid) => chain.transaction(txid),
    timestamps: (txid) => chain.timestamps(txid),
    finality: (height) => chain.finality(height),
    setChanges: (from, limit) => chain.setChanges(from, limit),
    linked: (link, range) => chain.linked(link, range),
    leaves: (range) => chain.leaves(range),
  };
}

test("N-73 over 5,000 events and random disconnects no reader misses one, or sees one twice", {
  timeout: 60_000,
}, async () => {
  await readAllWithDisconnects(5_000, 3, 7);
});

test("N-73 an event says its cursor, its cause and its time; of a timer too", async () => {
  const { loop, url } = await startNode();
  const { maker } = loop;
  const until = addNanos(maker.nextTime, SECOND);
  const parties = { releaser: maker.idOf("Ada"), payee: maker.idOf("Ben") };
  const hold = { kind: "pay.hold", currency: EUR, amount: Amount.of(7), ...parties, until } as const;
  const bytes = maker.transaction("Ada", [hold], maker.nextTime);
  await loop.seal([bytes]);
  await pass(loop, 5);
  const client = new FeedClient(url, "2.0");
  await client.read(() => client.heard.length === 2);
  expect(client.heard).toMatchObject([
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

test("N-73 without a cursor the feed begins now, and heartbeats carry a quiet reader past empty heights", async () => {
  const { loop, url } = await startNode({ limits: { heartbeatMs: 20 } });
  await loop.seal([payment(loop)]);
  const client = new FeedClient(url, "");
  const reading = client.read(() => client.heard.length === 1, { byHeader: true });
  await expect.poll(() => client.lastId).toBe("2.1");
  await pass(loop, 1);
  await expect.poll(() => client.lastId).toBe("3.0");
  const bytes = payment(loop);
  await loop.seal([bytes]);
  await reading;
  expect(client.heard.map(({ data }) => data["txid"])).toEqual([hexTxid(bytes)]);
});

test("N-73 what is executed and not final yet isn't in the feed", async () => {
  const { loop, url } = await startNode({ limits: { heartbeatMs: 20 } });
  const block = loop.maker.block([payment(loop)]);
  await loop.execute(block);
  const client = new FeedClient(url, "1.0");
  let beats = 0;
  await client.read(() => ++beats > 6);
  expect(new Set(client.heard.map(({ data }) => data["height"]))).toEqual(new Set([1]));
  await loop.final(block.block.height, block);
  await client.read(() => client.heard.at(-1)?.id === "2.1");
});

test("N-73 a reader that takes nothing is cut off, and the others lose nothing by it", async () => {
  const { loop, chain, server, url } = await startNode({
    blocks: function* (maker) {
      for (let i = 0; i < 10; i++) yield [maker.transfer("Ada", "Ben", 1, maker.nextTime)];
    },
  });
  const limits = { ...API_LIMITS, slowReaderMs: 100 };
  const feed = new EventFeed({ chain, progress: server.progress, limits, onFailure: () => undefined });
  onTestFinished(() => feed.close());
  let pieces = 0;
  // Takes one piece, and never another. tidy-allow(horizon): an option's name
  const stuck = new Writable({ highWaterMark: 1, write: () => (pieces += 1) });
  const closed = new Promise<void>((resolve) => stuck.once("close", () => resolve()));
  feed.open(stuck, { height: Height.of(0), index: 0 }, "somebody");
  expect(feed.size).toBe(1);
  const quick = new FeedClient(url, "2.0");
  await quick.read(() => quick.heard.length === 10);
  await loop.seal([payment(loop)]);
  await closed;
  expect([feed.size, pieces, stuck.writableLength]).toEqual([0, 1, expect.any(Number)]);
  await quick.read(() => quick.heard.length === 11);
});

test("N-73 a feed ends before heights that aren't here, and at what can't be read; it never passes over them", async () => {
  const { chain, server } = await startNode({
    blocks: function* (maker) {
      for (let i = 0; i < 5; i++) yield [maker.transfer("Ada", "Ben", 1, maker.nextTime)];
    },
  });
  const failures: unknown[] = [];
  const holed: ChainReads = {
    ...readsOf(chain),
    outcome: (height) => (height === 4 ? undefined : chain.outcome(height)),
    events: (height, from) => {
      if (height === 6) throw new Error("damaged");
      return chain.events(height, from);
    },
  };
  const onFailure = (error: unknown) => failures.push(`${error}`);
  const feed = new EventFeed({ chain: holed, progress: server.progress, limits: API_LIMITS, onFailure });
  onTestFinished(() => feed.close());
  const read = async (height: number): Promise<string> => {
    const sink = new PassThrough();
    const pieces: string[] = [];
    sink.on("data", (piece) => pieces.push(`${piece}`));
    feed.open(sink, { height: Height.of(height), index: 0 }, "somebody");
    await new Promise<void>((resolve) => sink.once("close", () => resolve()));
    return [...pieces.join("").matchAll(/"cursor":"([\d.]+)"/g)].map(([, cursor]) => cursor).join(" ");
  };
  expect(await read(2)).toBe("2.1 3.1");
  expect(await read(5)).toBe("5.1");
  expect(failures).toEqual(["Error: damaged"]);
  for (const height of [3, 4]) {
    const cursor = { height: Height.of(height), index: 0 };
    expect(() => feed.check(cursor, "somebody")).toThrow(expect.objectContaining({ code: "CURSOR_GONE" }));
  }
  expect(feed.size).toBe(0);
});

test("N-73 cursors of what isn't there are refused, and so are more readers than may be", async () => {
  const { url } = await startNode({ limits: { readers: 2, readersPerClient: 1, heartbeatMs: 20 } });
  expect(await problem(call(url, "/v1/events?from=2.0"))).toBe("400 CURSOR_AHEAD");
  expect(await problem(call(url, "/v1/events?from=1.99"))).toBe("400 CURSOR_AHEAD");
  expect(await problem(call(url, "/v1/events?from=0.1"))).toBe("400 CURSOR_AHEAD");
  for (const cursor of ["1", "1.x", "01.0", "1.0.0", "-1.0", `${"9".repeat(16)}.0`])
    expect(await problem(call(url, `/v1/events?from=${cursor}`))).toBe("400 PARAMETER_INVALID");
  const headers = { "last-event-id": "soon" };
  expect(await problem(call(url, "/v1/events", { headers }))).toBe("400 PARAMETER_INVALID");
  const client = new FeedClient(url, "0.0");
  const reading = client.read(() => false);
  await expect.poll(() => client.lastId).not.toBe("0.0");
  const refused = await call(url, "/v1/events");
  expect(refused).toMatchObject({ status: 429, body: { code: "TOO_MANY_REQUESTS" } });
  expect(refused.headers.get("retry-after")).toBe("1");
  client.leave();
  await reading;
});
