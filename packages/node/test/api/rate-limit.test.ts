import { packList } from "@touchmark/core";
import { expect, test } from "vitest";
import { BatchShedder, ClientAddressResolver, RateLimiter, routeClassOf } from "../../src/api/rate-limit.ts";
import { ROUTES } from "../../src/api/routes/table.ts";
import type { SubmitResult } from "../../src/mempool/ports.ts";
import { call, payment, post, startNode, txidOf } from "./node.ts";

test("N-100 each address has one bucket per route class, which refills over time", () => {
  let now = 0;
  const limiter = new RateLimiter(10, () => now);
  const take = (address: string, times: number) =>
    Array.from({ length: times }, () => limiter.take(address, "read")).filter((it) => it === undefined)
      .length;
  expect(take("a", 50)).toBe(20);
  expect(take("b", 5)).toBe(5);
  expect(limiter.take("a", "submit")).toBe(undefined);
  expect(limiter.take("a", "read")).toBe(1);
  now = 500;
  expect(take("a", 50)).toBe(5);
  // An extra charge delays later requests.
  limiter.charge("b", "read", 100);
  expect(limiter.take("b", "read")).toBeGreaterThan(5);
  now = 60_000;
  expect(take("b", 50)).toBe(20);
});

test("N-100 many distinct addresses use bounded memory and are not limited by each other", () => {
  const limiter = new RateLimiter(10, () => 0);
  for (let i = 0; i < 200_000; i++) {
    expect(limiter.take(`${i}`, "read")).toBe(undefined);
    if (i % 10_000 === 0) limiter.take("victim", "read");
  }
  expect(limiter.bucketCount).toBeLessThanOrEqual(2 * 32_768);
});

test("N-100 routes are classified as read, search or submit", () => {
  const classes = new Map(ROUTES.map((it) => [`${it.method} ${it.path}`, routeClassOf(it)]));
  expect(classes.get("GET /v1/status")).toBe("read");
  expect(classes.get("GET /v1/blocks")).toBe("search");
  expect(classes.get("GET /v1/proofs/{key}")).toBe("search");
  expect(classes.get("POST /v1/transactions/batch")).toBe("submit");
});

test("N-100 X-Forwarded-For is honoured only from trusted proxies, and only for entries that they added", () => {
  const addresses = new ClientAddressResolver(["10.0.0.1", "10.0.0.2"]);
  const from = (remote: string, forwarded?: string) => addresses.resolve(remote, forwarded);
  expect(from("127.0.0.1")).toEqual({ source: "127.0.0.1", isLocal: true });
  expect(from("::ffff:127.0.0.1")).toEqual({ source: "127.0.0.1", isLocal: true });
  expect(from("192.0.2.7")).toEqual({ source: "192.0.2.7", isLocal: false });
  // The header of an untrusted client is ignored.
  expect(from("192.0.2.7", "127.0.0.1")).toEqual({ source: "192.0.2.7", isLocal: false });
  // All clients behind an unlisted local proxy count as one.
  expect(from("127.0.0.1", "192.0.2.7")).toEqual({ source: "127.0.0.1", isLocal: false });
  expect(from("::ffff:10.0.0.1", "6.6.6.6, 192.0.2.7, 10.0.0.2")).toEqual({
    source: "192.0.2.7",
    isLocal: false,
  });
  expect(from("10.0.0.1", "unknown")).toEqual({ source: "10.0.0.1", isLocal: false });
  expect(from("10.0.0.1", "2001:db8::1")).toEqual({ source: "2001:db8:0:0::", isLocal: false });
});

test("N-100 an address over its limit gets 429 with Retry-After while others are served", async () => {
  const { loop, url } = await startNode({ readsPerSecond: 10, proxies: ["127.0.0.1"] });
  const as = (address: string) => ({ headers: { "x-forwarded-for": address } });
  const greedy = await Promise.all(
    Array.from({ length: 60 }, () => call(url, "/v1/status", as("192.0.2.7"))),
  );
  const rejected = greedy.filter(({ status }) => status === 429);
  expect(rejected.length).toBeGreaterThan(10);
  expect(rejected[0]?.body).toMatchObject({ code: "RATE_LIMITED", detail: "read" });
  expect(Number(rejected[0]?.headers.get("retry-after"))).toBeGreaterThanOrEqual(1);
  expect(await call(url, "/v1/status", as("192.0.2.8"))).toMatchObject({ status: 200 });
  const batch = packList(Array.from({ length: 1_000 }, () => payment(loop)));
  const submit = () =>
    call(url, "/v1/transactions/batch", {
      method: "POST",
      body: new Uint8Array(batch),
      headers: { "content-type": "application/octet-stream", "x-forwarded-for": "192.0.2.7" },
    });
  expect(await submit()).toMatchObject({ status: 200 });
  expect(await submit()).toMatchObject({ status: 429, body: { code: "RATE_LIMITED" } });
  // Direct local clients are not rate limited.
  expect(await post(url, "/v1/transactions/batch", batch)).toMatchObject({ status: 200 });
});

const BATCH = "/v1/transactions/batch";
const BUSY: SubmitResult = { status: "busy" };
const RECEIVED: SubmitResult = { status: "received", txid: txidOf(new Uint8Array()) };

/** A shedder in which a batch from address "a" has been in flight since time 0. */
function shedderWithBatchInFlight() {
  const clock = { now: 0 };
  const shedder = new BatchShedder(750, () => clock.now);
  const first = Promise.withResolvers<readonly SubmitResult[]>();
  const ended = shedder.submit("a", () => first.promise);
  const send = (address: string, ...results: SubmitResult[]) =>
    shedder.submit(address, () => Promise.resolve(results));
  return { clock, first, ended, send };
}

test("N-68 batches from an overloading address are shed while an earlier one is still waiting", async () => {
  const { clock, first, ended, send } = shedderWithBatchInFlight();
  await send("a", BUSY, BUSY, RECEIVED);
  clock.now = 749;
  expect(await send("a", RECEIVED)).toEqual([RECEIVED]);
  clock.now = 750;
  await expect(send("a", RECEIVED)).rejects.toMatchObject({ code: "NODE_BUSY" });
  expect(await send("b", RECEIVED)).toEqual([RECEIVED]);
  first.reject(new Error("silent"));
  await expect(ended).rejects.toThrow("silent");
  expect(await send("a", RECEIVED)).toEqual([RECEIVED]);
});

test("N-68 one delayed or rejected transaction in a batch does not trigger shedding", async () => {
  const { clock, send } = shedderWithBatchInFlight();
  clock.now = 4_000;
  await send("a", BUSY, RECEIVED);
  expect(await send("a", RECEIVED)).toEqual([RECEIVED]);
});

test("N-68 a shed batch gets 503 without reaching the mempool; single and final transactions are still served", async () => {
  const { loop, url } = await startNode({ limits: { batchShedMs: 0 } });
  const final = [payment(loop, 4), payment(loop, 5)];
  await loop.commit(final);
  const two = () => packList([payment(loop, 1), payment(loop, 2)]);
  loop.isStalled = true;
  // This request stays open until the node closes.
  post(url, BATCH, two()).catch(() => undefined);
  await expect.poll(() => loop.submissions).toBe(2);
  loop.isStalled = false;
  loop.submitOverride = () => BUSY;
  expect(await post(url, BATCH, two())).toMatchObject({ status: 200, body: { transactions: [BUSY, BUSY] } });
  loop.submitOverride = undefined;
  const rejected = await post(url, BATCH, two());
  expect(rejected).toMatchObject({ status: 503, body: { code: "NODE_BUSY" } });
  expect(rejected.headers.get("retry-after")).toBe("1");
  expect(loop.submissions).toBe(4);
  expect(await post(url, "/v1/transactions", payment(loop, 3))).toMatchObject({ status: 202 });
  expect(await post(url, BATCH, packList(final))).toMatchObject({ status: 200 });
});
