import { packList } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { BatchShedder } from "../../src/api/batch-shedder.ts";
import { routeClassOf } from "../../src/api/rate-limit.ts";
import { ROUTES } from "../../src/api/routes/table.ts";
import type { SubmitResult } from "../../src/mempool/ports.ts";
import { call, payment, post, startNode, txidOf } from "./node.ts";

test("N-100 routes are classified as read, search or submit", () => {
  const classes = new Map(ROUTES.map((it) => [`${it.method} ${it.path}`, routeClassOf(it)]));
  expect(classes.get("GET /v1/status")).toBe("read");
  expect(classes.get("GET /v1/blocks")).toBe("search");
  expect(classes.get("GET /v1/proofs/{key}")).toBe("search");
  expect(classes.get("POST /v1/transactions/batch")).toBe("submit");
});

/** Starts a node behind a proxy, with a clock that stands still. Each address gets 4 reads and 16 submissions per window. */
async function limitedNode(proxies = ["127.0.0.1", "10.0.0.2"]) {
  const node = await startNode({ readsPerSecond: 2, proxies, hosts: ["127.0.0.1"] });
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const read = (forwardedFor: string, path = "/v1/status") =>
    call(node.url, path, { headers: { "x-forwarded-for": forwardedFor } });
  /** Sends one read per header value, and counts the successes. */
  const served = async (...values: readonly string[]) =>
    (await Promise.all(values.map((it) => read(it)))).filter(({ status }) => status === 200).length;
  return { ...node, read, served };
}

const six = (headerOf: (index: number) => string) => Array.from({ length: 6 }, (_, index) => headerOf(index));

test("N-100 an address over its limit gets 429 until the next window, while other addresses and classes are served", async () => {
  const { url, read, served } = await limitedNode();
  expect(await served(...six(() => "192.0.2.7"))).toBe(4);
  const rejected = await read("192.0.2.7");
  expect(rejected).toMatchObject({ status: 429, body: { code: "RATE_LIMITED", detail: "read" } });
  expect(rejected.headers.get("retry-after")).toBe("2");
  expect(await read("192.0.2.7", "/v1/blocks")).toMatchObject({ status: 200 });
  expect(await served("192.0.2.8")).toBe(1);
  // Direct local clients are not rate limited.
  for (let i = 0; i < 6; i++) expect(await call(url, "/v1/status")).toMatchObject({ status: 200 });
  vi.advanceTimersByTime(2_000);
  expect(await served(...six(() => "192.0.2.7"))).toBe(4);
});

test("N-100 each transaction of a bulk submission counts towards the limit", async () => {
  const { loop, url } = await limitedNode();
  const submit = async (count: number) => {
    const { status } = await call(url, "/v1/transactions/batch", {
      method: "POST",
      body: new Uint8Array(packList(Array.from({ length: count }, () => payment(loop)))),
      headers: { "content-type": "application/octet-stream", "x-forwarded-for": "192.0.2.7" },
    });
    return status;
  };
  expect([await submit(15), await submit(1), await submit(1)]).toEqual([200, 200, 429]);
  vi.advanceTimersByTime(2_000);
  expect([await submit(40), await submit(1)]).toEqual([200, 429]);
});

test("N-142 a client behind a trusted proxy cannot change its address with X-Forwarded-For", async () => {
  const { served } = await limitedNode();
  expect(await served(...six((i) => `6.6.6.${i}, 192.0.2.7, 10.0.0.2`))).toBe(4);
  expect(await served(...six((i) => `2001:db8::${i + 1}`))).toBe(4);
  // Entries that are not addresses count as the proxy.
  expect(await served(...six((i) => `unknown-${i}`))).toBe(4);
});

test("N-142 X-Forwarded-For from an address that is not a trusted proxy does not change the client address", async () => {
  const { served } = await limitedNode(["10.0.0.2"]);
  expect(await served(...six((i) => `192.0.2.${i}`))).toBe(4);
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
