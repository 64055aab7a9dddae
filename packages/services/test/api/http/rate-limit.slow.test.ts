import { setImmediate } from "node:timers/promises";
import { excerptKeys } from "@touchmark/api";
import { QUEUE_WAIT_MS } from "@touchmark/client/native/scheduler";
import { encode, must, packList } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { servePeer } from "../../../src/api/peer-requests.ts";
import { TestClock } from "../../scheduling/test-clock.ts";
import { call, payment, post, startNode } from "../node.ts";

const PROXIED = { proxies: ["127.0.0.1"], hosts: ["127.0.0.1"] };
const PATIENT = { timeout: 60_000 };

function from(address: string, body: Uint8Array, type = "application/octet-stream"): RequestInit {
  return {
    method: "POST",
    body: new Uint8Array(body),
    headers: { "content-type": type, "x-forwarded-for": address },
  };
}

test("N-100 attack: an address that floods proofs of 256 keys gets only its share, and others are served meanwhile", async () => {
  const clock = new TestClock();
  const { url, loop, server } = await startNode({ ...PROXIED, clock, clientTimePercent: 20 });
  await loop.commit([payment(loop)]);
  const keys = Array.from({ length: 256 }, (_, at) => Uint8Array.of(0, 21, at));
  const { proofs } = await loop.prove(keys);
  const prove = vi.spyOn(loop, "prove").mockImplementation(async () => {
    await setImmediate();
    return { proofs, workMs: 70 };
  });
  const arrived = vi.spyOn(server.service.scheduler, "run");
  const request = (address: string) =>
    call(url, "/v1/proofs/entries", from(address, encode(excerptKeys, keys)));
  const flood = Array.from({ length: 40 }, () => request("192.0.2.7"));
  await vi.waitUntil(() => arrived.mock.calls.length === 40 && prove.mock.calls.length >= 3, PATIENT);
  expect(await call(url, "/v1/transactions", from("192.0.2.7", payment(loop)))).toMatchObject({
    status: 202,
  });
  // The third proof exceeds the 200 ms that an idle caller may use at once.
  expect(prove).toHaveBeenCalledTimes(3);
  expect(await request("192.0.2.8")).toMatchObject({ status: 200 });
  clock.time += QUEUE_WAIT_MS;
  await clock.advance();
  expect(new Set((await Promise.all(flood)).map((it) => it.status))).toContain(429);
  expect(prove).toHaveBeenCalledTimes(4);
});

test.each([
  ["the bodies of rejected requests", new Uint8Array(3_000_000), 413],
  ["invalid transactions", packList(Array.from({ length: 100 }, (_, at) => Uint8Array.of(at))), 200],
])("N-100 attack: %s use up their caller's share", async (_, body, status) => {
  const clock = new TestClock();
  const { url } = await startNode({ ...PROXIED, clock, clientTimePercent: 1 });
  const submit = (bytes: Uint8Array) => call(url, "/v1/transactions/batch", from("192.0.2.7", bytes));
  expect(await submit(body)).toMatchObject({ status });
  const after = vi.spyOn(clock, "after");
  const next = submit(packList([Uint8Array.of(1)]));
  await vi.waitUntil(() => after.mock.calls.some(([ms]) => ms > 0), PATIENT);
  await clock.advance(QUEUE_WAIT_MS);
  expect(await next).toMatchObject({ status: 200 });
});

test("N-100 sign-ins, submissions, reads and peer requests are charged to separate groups, before any parsing", async () => {
  const { url, loop, server } = await startNode(PROXIED);
  const run = vi.spyOn(server.service.scheduler, "run");
  for (const path of ["auth/token", "transactions", "transactions/batch", "proofs/entries"]) {
    const { body } = await call(url, `/v1/${path}`, from("192.0.2.7", Buffer.from("{"), "application/json"));
    expect(body["code"]).toBe("BODY_MALFORMED");
  }
  const peer = must(loop.builder.start.genesis.validators[1], "a validator");
  await servePeer(server.service, peer, "file", new Uint8Array());
  expect(run.mock.calls.map(([it]) => it.group)).toEqual(["signIn", "submit", "batch", "anonymous", "peer"]);
});

/** Starts a node behind a proxy, with a clock that stands still. Each address gets 4 submissions per window. */
async function limitedNode(proxies = ["127.0.0.1", "10.0.0.2"]) {
  const node = await startNode({
    transactionsPerSecond: 2,
    proxies,
    hosts: ["127.0.0.1"],
  });
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const send = (forwardedFor: string) =>
    call(node.url, "/v1/transactions", from(forwardedFor, payment(node.loop)));
  /** Sends one payment per header value, and counts the successes. */
  const served = async (...values: readonly string[]) =>
    (await Promise.all(values.map((it) => send(it)))).filter(({ status }) => status === 202).length;
  return { ...node, send, served };
}

const six = (headerOf: (index: number) => string) => Array.from({ length: 6 }, (_, index) => headerOf(index));

test("N-100 an address over its limit gets 429 until the next window, while other addresses are served", async () => {
  const { url, loop, send, served } = await limitedNode();
  expect(await served(...six(() => "192.0.2.7"))).toBe(4);
  const rejected = await send("192.0.2.7");
  expect(rejected).toMatchObject({ status: 429, body: { code: "RATE_LIMITED" } });
  expect(rejected.headers.get("retry-after")).toBe("2");
  expect(await served("192.0.2.8")).toBe(1);
  // Direct local clients are not rate limited.
  for (let i = 0; i < 6; i++)
    expect(await post(url, "/v1/transactions", payment(loop))).toMatchObject({ status: 202 });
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
  expect([await submit(3), await submit(1), await submit(1)]).toEqual([200, 200, 429]);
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
