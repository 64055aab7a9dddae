import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type IncomingHttpHeaders } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { FeedEvent, InboxItem } from "@touchmark/api";
import { Amount, Height, idToText, MILLISECOND, Nanos, Quantity, toId } from "@touchmark/core";
import { Webhook as Verifier } from "standardwebhooks";
import { afterEach, expect, test, vi } from "vitest";
import { listeningPort } from "../../../../test/support/ports.ts";
import { ApiKeys } from "../../src/server/api-keys.ts";
import { Database } from "../../src/server/database.ts";
import { EventLog } from "../../src/server/event-log.ts";
import { openSharedDatabase } from "../../src/server/shared-database.ts";
import { deliverWebhooks } from "../../src/webhooks/delivery.ts";
import { noticesIn } from "../../src/webhooks/message.ts";
import { Sender } from "../../src/webhooks/send.ts";
import { type NewWebhook, WebhookStore } from "../../src/webhooks/store.ts";
import { type Resolver, TargetPolicy } from "../../src/webhooks/targets.ts";
import { headerTexts } from "./headers.ts";

const RETRY_FOR_MS = 60_000;
const account = (byte: number) => toId("acct", new Uint8Array(20).fill(byte));
const until = (condition: () => boolean) => vi.waitUntil(condition, { timeout: 60_000, interval: 2 });
const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

function transfer(height: number, to = 2): FeedEvent {
  return {
    cursor: `${height}.1`,
    height: Height.of(height),
    time: Nanos.of(1_800_000_000_123_456_789n),
    txid: undefined,
    timer: undefined,
    event: {
      kind: "pay.transferred",
      from: account(1),
      to: account(to),
      currency: "EUR",
      amount: Amount.of(5),
    },
  };
}

/** The clock moves only when a test moves it. `statuses` are the receiver's next responses. */
async function setUp(resolve?: Resolver) {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-webhooks-"));
  const db = new Database(directory);
  const shared = await openSharedDatabase({ dataDirectory: directory });
  const keys = await ApiKeys.open(shared);
  const [store, events] = [new WebhookStore(db), new EventLog(db)];
  const received: { path: string; headers: IncomingHttpHeaders; body: string }[] = [];
  const state = { nowMs: Date.now(), polls: 0, connections: 0, statuses: [0].slice(1) };
  const setInbox = (items: readonly InboxItem[], isWholeInbox = true) =>
    store.queueNotices(noticesIn("test", items, state.nowMs), { isWholeInbox, nowMs: state.nowMs });
  const receiver = createServer(async (request, response) => {
    received.push({
      path: `${request.url}`,
      headers: request.headers,
      body: (await request.toArray()).join(""),
    });
    const status = state.statuses.shift() ?? 204;
    response.writeHead(status, { location: "/moved", "retry-after": status === 429 ? "30" : "" }).end();
  }).on("connection", () => state.connections++);
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  const port = listeningPort(receiver);
  const origin = `http://127.0.0.1:${port}`;
  const stop = new AbortController();
  const timer = {
    nowMs: () => state.nowMs,
    random: () => 0,
    sleep: () => setTimeout(1).then(() => void state.polls++),
  };
  const log = { info: () => undefined, warn: () => undefined };
  const sender = new Sender(new TargetPolicy([origin], resolve));
  const jobs = { isImplicit: vi.fn((id: Uint8Array) => Promise.resolve(id[0] === 0)) };
  const options = {
    chainId: "test",
    jobs,
    store,
    keys,
    events,
    sender,
    log,
    timer,
    retryForMs: RETRY_FOR_MS,
  };
  const running = deliverWebhooks(options, stop.signal);
  cleanups.push(async () => {
    stop.abort();
    await running;
    receiver.close().closeAllConnections();
    db.close();
    await shared.close();
    rmSync(directory, { recursive: true });
  });
  return {
    ...{ db, setInbox, jobs, keys, store, events, sender, timer, received, state, port },
    add: (more: Partial<NewWebhook> = {}) =>
      store.add({ url: `${origin}/`, owner: undefined, events: [], about: [], cursor: "0.0", ...more }),
    cursors: () => received.map((it) => JSON.parse(it.body).ledger.cursor),
    idle: (end = state.polls + 10) => until(() => state.polls > end),
  };
}

test("the standardwebhooks library accepts a message, and rejects an altered one", async () => {
  const { add, events, received } = await setUp();
  const verifier = new Verifier(add().secret);
  events.append([transfer(1)]);
  await until(() => received.length === 1);
  const { body = "", headers = {} } = received[0] ?? {};
  expect(verifier.verify(body, headerTexts(headers))).toMatchObject({
    type: "pay.transferred",
    timestamp: "2027-01-15T08:00:00.123Z",
    data: { currency: "EUR", amount: 5 },
    ledger: { cursor: "1.1", time: "1800000000123456789" },
  });
  expect(() => verifier.verify(body.replace("EUR", "USD"), headerTexts(headers))).toThrow(
    "No matching signature",
  );
});

test("after a rotation both secrets verify, and after a day only the new one is used", async () => {
  const { add, store, events, received, state } = await setUp();
  const webhook = add();
  const secret = store.rotateSecret(webhook, state.nowMs);
  events.append([transfer(1)]);
  await until(() => received.length === 1);
  const { body = "", headers = {} } = received[0] ?? {};
  for (const it of [webhook.secret, secret]) {
    expect(new Verifier(it).verify(body, headerTexts(headers))).toBeDefined();
  }
  expect(store.secretsOf(webhook, state.nowMs + 24 * 3_600_000)).toEqual([secret]);
});

test("a webhook gets only the selected events after its cursor, also if the log is behind it", async () => {
  const { add, store, events, cursors } = await setUp();
  const ids = [
    add({ events: ["pay.*"], about: [idToText("acct", account(3))], cursor: "2.0" }).id,
    add({ events: ["order.placed"] }).id,
  ];
  events.append(Array.from({ length: 500 }, (_, at) => transfer(at + 1, [0, 1, 449].includes(at) ? 3 : 2)));
  await until(() => ids.every((it) => store.getOrThrow(it).cursor === "500.1"));
  expect(cursors()).toEqual(["2.1", "450.1"]);
  expect(() => add({ events: ["oder.*"] })).toThrow("no event matches");
  expect(() => add({ about: ["unit1"] })).toThrow("is not an id");
});

test("a failed event is retried with the same id, and blocks the later ones", async () => {
  const { add, store, events, received, state, cursors, idle } = await setUp();
  const { id } = add();
  state.statuses = [500, 429, 307];
  events.append([transfer(1), transfer(2)]);
  for (const [at, delayMs] of [1_000, 30_000, 4_000].entries()) {
    await until(() => store.getOrThrow(id).attempts === at + 1);
    await idle();
    const nextAttempt = new Date(state.nowMs + delayMs).toISOString();
    expect(store.getOrThrow(id)).toMatchObject({
      status: "retrying",
      cursor: "0.0",
      attempts: at + 1,
      nextAttempt,
    });
    state.nowMs += delayMs;
  }
  await until(() => store.getOrThrow(id).delivered === 2);
  expect(cursors()).toEqual(["1.1", "1.1", "1.1", "1.1", "2.1"]);
  expect(new Set(received.map((it) => it.headers["webhook-id"])).size).toBe(2);
  expect(received.filter((it) => it.path !== "/")).toEqual([]);
  expect(store.getOrThrow(id)).toMatchObject({ status: "active", error: undefined });
});

test.each([[[410]], [[500, 500]]])(
  "after %j a webhook fails, and resumes without a gap",
  async (statuses) => {
    const { add, store, events, state, cursors, idle } = await setUp();
    const webhook = add();
    state.statuses = [...statuses];
    events.append([transfer(1), transfer(2)]);
    for (const at of statuses.keys()) {
      await until(() => store.getOrThrow(webhook.id).attempts === at + 1);
      state.nowMs += RETRY_FOR_MS;
    }
    await idle();
    const error = `event 1.1: the receiver returned HTTP ${statuses[0]}`;
    expect(store.getOrThrow(webhook.id)).toMatchObject({ status: "failed", error, delivered: 0 });
    store.resume(webhook, undefined);
    await until(() => store.getOrThrow(webhook.id).delivered === 2);
    store.resume(webhook, "1.1");
    await until(() => store.getOrThrow(webhook.id).delivered === 3);
    expect(cursors().slice(statuses.length)).toEqual(["1.1", "2.1", "2.1"]);
  },
);

const ORDER = idToText("ordr", toId("ordr", new Uint8Array(20)));

function notice(deadline: bigint, isEnding = false): InboxItem {
  return {
    ...{ action: "order.confirm", record: ORDER, name: undefined, deadline: Nanos.of(deadline) },
    otherwise: "The buyer pays 5.00 EUR. To dispute it, open the order.",
    notice: { outcome: "The buyer pays 5.00 EUR.", unitsWithWarnings: [], isEnding },
  };
}

test("A-6 a notice is delivered once when it starts, gets another deadline and is ending", async () => {
  const { add, db, setInbox, received, state, store, idle } = await setUp();
  const webhook = add({ events: ["order.*"], about: [ORDER] });
  add({ events: ["pay.*"] });
  add({ events: ["order.notice"], about: [idToText("acct", account(1))] });
  const [first, second] = [1_800_000_000_000_000_000n, 1_800_086_400_000_000_000n];
  state.statuses = [500];
  for (const [at, it] of [notice(first), notice(second), notice(second, true)].entries()) {
    setInbox([it]);
    await until(() => {
      state.nowMs += 100;
      return store.getOrThrow(webhook.id).delivered === at + 1;
    });
    await idle();
  }
  const start = { order: ORDER, deadline: "2027-01-15T08:00:00.000Z", isEnding: false };
  const moved = { deadline: "2027-01-16T08:00:00.000Z", text: expect.stringContaining("To dispute") };
  expect(received.map((it) => JSON.parse(it.body).data)).toMatchObject([
    ...[start, { ...start, outcome: "The buyer pays 5.00 EUR." }],
    ...[
      { ...moved, isEnding: false },
      { ...moved, isEnding: true },
    ],
  ]);
  const ids = received.map((it) => it.headers["webhook-id"]);
  expect(new Set(ids).size).toBe(3);
  // A restarted server has only the database.
  const restarted = new WebhookStore(db);
  const { nowMs } = state;
  restarted.queueNotices(noticesIn("test", [notice(second, true)], nowMs), { isWholeInbox: true, nowMs });
  expect(restarted.nextNotice(webhook)).toBeUndefined();
});

test("a webhook is active again if the notice that it was retrying has ended", async () => {
  const { add, setInbox, state, store } = await setUp();
  const { id } = add();
  state.statuses = [500];
  setInbox([notice(1n)]);
  await until(() => store.getOrThrow(id).status === "retrying");
  setInbox([]);
  state.nowMs += 1_000;
  await until(() => store.getOrThrow(id).status === "active");
  expect(store.getOrThrow(id).delivered).toBe(0);
});

test("a notice that a receiver has refused is still delivered after a poll that read other pages", async () => {
  const { add, setInbox, state, store } = await setUp();
  const { id } = add();
  state.statuses = [500];
  setInbox([notice(BigInt(state.nowMs + RETRY_FOR_MS) * MILLISECOND)], false);
  await until(() => store.getOrThrow(id).status === "retrying");

  setInbox([], false);
  state.nowMs += 1_000;

  await until(() => store.getOrThrow(id).status === "active");
  expect(store.getOrThrow(id).delivered).toBe(1);
});

test("a name that later resolves to an internal address gets no connection", async () => {
  const { add, store, events, state, port } = await setUp(() => Promise.resolve(["127.0.0.1"]));
  const ids = ["rebound.example", "127.0.0.1"].map((host) => add({ url: `https://${host}:${port}/` }).id);
  events.append([transfer(1)]);
  await until(() => ids.every((it) => store.getOrThrow(it).status === "retrying"));
  expect(ids.map((it) => store.getOrThrow(it).error)).toEqual([
    "event 1.1: rebound.example does not resolve to public addresses only",
    "event 1.1: 127.0.0.1 is not a public address",
  ]);
  expect(state.connections).toBe(0);
});

test("revoking an API key stops its webhooks", async () => {
  const { add, keys, events, received, idle } = await setUp();
  await keys.create("partner", ["webhooks"]);
  add({ owner: "partner" });
  events.append([transfer(1)]);
  await until(() => received.length === 1);
  await keys.revoke("partner");
  events.append([transfer(2)]);
  await idle();
  expect(received).toHaveLength(1);
  await expect(keys.create("partner", ["webhooks"])).rejects.toThrow("is taken");
});

test("revoking an API key during a delivery stops the backlog before the next poll", async () => {
  const { add, keys, store, events, sender, timer, cursors } = await setUp();
  await keys.create("partner", ["webhooks"]);
  const nextPoll = Promise.withResolvers<undefined>();
  cleanups.push(() => nextPoll.resolve(undefined));
  const send = sender.send.bind(sender);
  vi.spyOn(sender, "send").mockImplementationOnce(async (request, signal) => {
    const sleep = vi.spyOn(timer, "sleep").mockReturnValue(nextPoll.promise);
    await until(() => sleep.mock.calls.length > 0);
    await keys.revoke("partner");
    return await send(request, signal);
  });
  const { id } = add({ owner: "partner" });
  events.append([transfer(1), transfer(2)]);
  await until(() => store.get(id) === undefined || cursors().length > 1);
  expect(cursors()).toEqual(["1.1"]);
});

test("a receiver that switches protocols fails the attempt instead of blocking it", async () => {
  const receiver = createServer((_, response) => {
    response.writeHead(101, { connection: "upgrade", upgrade: "other" }).end();
  });
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  cleanups.push(() => receiver.close());
  const url = `http://127.0.0.1:${listeningPort(receiver)}`;
  const sender = new Sender(new TargetPolicy([url]));
  expect(await sender.send({ url, headers: {}, body: "{}" }, new AbortController().signal)).toEqual({
    reason: "the connection closed without a valid response",
  });
});

test("no message names an implicit job, also if the node is unavailable at first", async () => {
  const { add, events, jobs, received } = await setUp();
  const job = (byte: number) => toId("job", new Uint8Array(20).fill(byte));
  const bytes = new Uint8Array(20);
  const mark = {
    owner: account(1),
    custodian: undefined,
    recall: toId("rcll", bytes),
    subject: { kind: "job", id: job(0) },
  } as const;
  const batch = { lot: toId("lot", bytes), maker: account(1), version: toId("vers", bytes), number: "B1" };
  const made = {
    kind: "batch.made",
    ...batch,
    quantity: Quantity.of(1),
    origin: "declared",
    supplier: undefined,
  } as const;
  const all: FeedEvent["event"][] = [
    { kind: "recall.cleared", ...mark },
    { ...made, job: job(0) },
    { ...made, job: job(1) },
  ];
  jobs.isImplicit.mockRejectedValueOnce(new Error("unavailable"));
  add();
  events.append(all.map((event, at) => ({ ...transfer(at + 1), event })));
  await until(() => received.length === 2);
  expect(received.map((it) => JSON.parse(it.body).data.job)).toEqual([undefined, idToText("job", job(1))]);
});
