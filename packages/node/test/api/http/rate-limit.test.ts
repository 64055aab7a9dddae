import { packList } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { routeClassOf } from "../../../src/api/http/rate-limit.ts";
import { ROUTES } from "../../../src/api/routes/table.ts";
import { call, payment, startNode } from "../node.ts";

test("N-100 routes are classified as read, search or submit", () => {
  const classes = new Map(ROUTES.map((it) => [`${it.method} ${it.path}`, routeClassOf(it)]));
  expect(classes.get("GET /v1/status")).toBe("read");
  expect(classes.get("GET /v1/blocks")).toBe("search");
  expect(classes.get("GET /v1/proofs/{key}")).toBe("search");
  expect(classes.get("POST /v1/transactions/batch")).toBe("submit");
});

test.each(["/v1/inbox", "/v1/names", "/v1/units/{id}/maintenance", "/v1/recalls/{id}/progress"])(
  "N-100 %s queries the index, so it counts as a search",
  (path) => expect(ROUTES.filter((it) => it.path === path).map(routeClassOf)).toEqual(["search"]),
);

test("N-100 attack: an address with many slow searches runs four at a time, and delays no other address", async () => {
  const { url, server } = await startNode({ proxies: ["127.0.0.1"], hosts: ["127.0.0.1"] });
  const search = (address: string) =>
    call(url, "/v1/participants", { headers: { "x-forwarded-for": address } });
  const [arrived, gate] = [
    vi.spyOn(server.service.authenticator, "authenticate"),
    Promise.withResolvers<[]>(),
  ];
  const started = vi.spyOn(server.service.chain, "entries").mockReturnValue(gate.promise);
  const responses = [...Array.from({ length: 10 }, () => search("192.0.2.7")), search("192.0.2.8")];
  await vi.waitUntil(() => arrived.mock.calls.length === responses.length, { timeout: 60_000 });
  const running = started.mock.calls.length;
  gate.resolve([]);
  expect(new Set((await Promise.all(responses)).map((it) => it.status))).toEqual(new Set([200]));
  expect(running).toBe(5);
});

/** Starts a node behind a proxy, with a clock that stands still. Each address gets 4 reads and 16 submissions per window. */
async function limitedNode(proxies = ["127.0.0.1", "10.0.0.2"]) {
  const node = await startNode({
    readsPerSecond: 2,
    transactionsPerSecond: 8,
    proxies,
    hosts: ["127.0.0.1"],
  });
  vi.useFakeTimers({ toFake: ["performance"] });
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
