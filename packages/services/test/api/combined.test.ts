import { COMBINED_MAX } from "@touchmark/api";
import { Api, type ApiOptions } from "@touchmark/client";
import { QUEUE_WAIT_MS } from "@touchmark/client/native/scheduler";
import { equalBytes, packList } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { signerOf } from "../../../node/test/execution/test-chain.ts";
import { TestClock } from "../scheduling/test-clock.ts";
import { startChannelNode } from "./channel-node.ts";
import { payment, post, problem, startNode, type TestNode, txidOf } from "./node.ts";

const PATH = "/v1/transactions/combined";
const PROXIED = { proxies: ["127.0.0.1"], hosts: ["127.0.0.1"] };
const PATIENT = { timeout: 60_000 };
const INVALID = Uint8Array.of(1);
/** N-741: the client sends this many submissions alone. */
const IMMEDIATE_MAX = 4;

/** A remote client with so many submissions in progress that it combines all further ones. */
function busyClient({ url }: TestNode, options: Partial<ApiOptions> = {}) {
  const api = new Api({
    ...options,
    url,
    fetch: (to, init) =>
      to.includes("/transactions?")
        ? new Promise(() => undefined)
        : fetch(to, { ...init, headers: { ...init.headers, "x-forwarded-for": "192.0.2.7" } }),
  });
  const submit = (bytes: Uint8Array) =>
    api.submit({ txid: txidOf(bytes), bytes }, { wait: "final" }).catch((error: unknown) => error);
  for (let i = 0; i < IMMEDIATE_MAX; i++) void submit(INVALID);
  return submit;
}

test("N-740 each transaction gets the result of a single submission, without waiting for the others", async () => {
  const node = await startNode();
  const { loop } = node;
  const [queued, slow, fast, busy, buggy] = [
    payment(loop),
    payment(loop),
    payment(loop),
    payment(loop),
    payment(loop),
  ];
  const [admission, admit] = [Promise.withResolvers<void>(), loop.submit.bind(loop)];
  loop.submitOverride = (bytes) => (equalBytes(bytes, busy) ? { status: "busy" } : undefined);
  loop.submit = async (all) => {
    if (all.some((it) => equalBytes(it.bytes, queued))) await admission.promise;
    if (all.some((it) => equalBytes(it.bytes, buggy))) throw new Error("a bug");
    return await admit(all);
  };
  const results = [queued, slow, fast, busy, buggy, INVALID].map(busyClient(node));
  const { code, detail } = (await post(node.url, "/v1/transactions", INVALID)).body;
  expect(await Promise.all(results.slice(3))).toMatchObject([
    { code: "NODE_BUSY", retryAfterMs: 1_000, mayExecute: true },
    { code: "INTERNAL", mayExecute: true },
    { code, status: 422, message: expect.stringContaining(`${detail}`), mayExecute: false },
  ]);
  expect(node.failures).toHaveLength(1);
  const height = await loop.commit([fast]);
  expect(await results[2]).toMatchObject({ status: "ok", height });
  admission.resolve();
  const later = { status: "ok", height: await loop.commit([queued, slow]) };
  expect(await Promise.all(results.slice(0, 2))).toMatchObject([later, later]);
});

test("N-740 attack: combining does not raise an address's limit on submissions in progress", async () => {
  const node = await startNode({ limits: { requestsPerClient: 2 } });
  const submit = busyClient(node);
  // The second round shows that the slots were released.
  for (let round = 0; round < 2; round++) {
    const [first, second, third] = [1, 2, 3].map(() => submit(payment(node.loop)));
    expect(await third).toMatchObject({ code: "TOO_MANY_REQUESTS" });
    await node.loop.commit();
    expect([await first, await second]).toMatchObject([{ status: "ok" }, { status: "ok" }]);
  }
  const tooMany = packList(new Array(COMBINED_MAX + 1).fill(INVALID));
  expect(await problem(post(node.url, PATH, tooMany))).toBe("400 BATCH_SIZE");
});

test("N-100 attack: each combined transaction is charged if it is invalid, and counts towards the rate limit", async () => {
  const clock = new TestClock();
  const node = await startNode({ ...PROXIED, clock, clientTimePercent: 1, transactionsPerSecond: 10 });
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const submit = busyClient(node);
  const flood = () => Promise.all(Array.from({ length: COMBINED_MAX }, () => submit(INVALID)));
  await flood();
  const after = vi.spyOn(clock, "after");
  const next = flood();
  await vi.waitUntil(() => after.mock.calls.some(([ms]) => ms > 0), { ...PATIENT, interval: 0 });
  await clock.advance(QUEUE_WAIT_MS);
  expect((await next)[0]).toMatchObject({ message: expect.stringContaining("10 transactions per second") });
});

test("N-492 a combined submission to a channel needs a member's sign-in", async () => {
  const node = await startChannelNode();
  const payments = [payment(node.loop), payment(node.loop)];
  const denied = { code: "SIGN_IN_REQUIRED" };
  expect(await Promise.all(payments.map(busyClient(node)))).toMatchObject([denied, denied]);
  expect(node.loop.submissions).toBe(0);
  const results = payments.map(busyClient(node, { credentials: { signer: signerOf("Ada") } }));
  await vi.waitUntil(() => node.loop.submissions === 2, PATIENT);
  await node.loop.commit();
  expect(await Promise.all(results)).toMatchObject([{ status: "ok" }, { status: "ok" }]);
});
