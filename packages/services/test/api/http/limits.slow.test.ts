import { connect } from "node:net";
import { BATCH_MAX } from "@touchmark/api";
import { packList } from "@touchmark/core";
import { expect, test } from "vitest";
import { RequestSlots } from "../../../src/api/http/request-slots.ts";
import { API_LIMITS } from "../../../src/api/limits.ts";
import { call, payment, post, problem, startNode } from "../node.ts";
import { EVENTUALLY, head, openRaw } from "./raw-http.ts";

/** Sends raw text and returns everything received until the connection closes. */
function sendRaw(port: number, text: string): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1", () => socket.write(text));
    let received = "";
    socket.setEncoding("utf8");
    socket.on("data", (chunk: string) => {
      received += chunk;
    });
    socket.once("close", () => resolve(received));
    socket.once("error", () => socket.destroy());
  });
}

test("N-71 unknown paths, methods and parameters are rejected with specific codes", async () => {
  const { url } = await startNode();
  for (const path of ["/", "/v1", "/v1/", "/v2/status", "/v1/status/", "/v1/Status", "/v1/blocks/1/2"])
    expect(await problem(call(url, path))).toBe("404 ROUTE_NOT_FOUND");
  const rejected = await call(url, "/v1/auth/token");
  expect(rejected).toMatchObject({ status: 405, body: { code: "METHOD_NOT_ALLOWED" } });
  expect(rejected.headers.get("allow")).toBe("POST");
  expect(await call(url, "/v1/blocks?limt=3")).toMatchObject({
    status: 400,
    body: { code: "PARAMETER_UNKNOWN", detail: "limt (did you mean limit?)" },
  });
  expect(await problem(call(url, "/v1/status", { method: "PROPFIND" }))).toBe("405 METHOD_NOT_ALLOWED");
  expect(await problem(call(url, "/v1/blocks/%zz"))).toBe("400 REQUEST_MALFORMED");
});

test("N-72 a problem document has the RFC 9457 fields, and its type links to the advice", async () => {
  const { url } = await startNode();
  const { body, type } = await call(url, "/v1/blocks/77");
  expect(type).toBe("application/problem+json");
  expect(body).toEqual({
    type: "/v1/problems/HEIGHT_NOT_FOUND",
    title: "Height not found",
    status: 404,
    detail: "77",
    code: "HEIGHT_NOT_FOUND",
    advice: "See /v1/status for the latest height.",
  });
  const { title, advice, code } = body;
  expect((await call(url, String(body["type"]))).body).toEqual({ title, advice, code });
  const long = await call(url, `/v1/${"x".repeat(5_000)}`);
  expect(String(long.body["detail"]).length).toBeLessThan(300);
});

test("N-73 an oversized body is rejected with or without Content-Length", async () => {
  const { loop, url } = await startNode();
  const long = new Uint8Array(64 * 1024 + 2);
  expect(await problem(post(url, "/v1/transactions", long))).toBe("413 BODY_TOO_LARGE");
  loop.submitOverride = ({ length }) => ({
    status: "rejected",
    code: `TRANSACTION_TOO_LONG`.slice(0, length),
  });
  expect(await problem(post(url, "/v1/transactions", long.subarray(1)))).toBe("422 TRANSACTION_TOO_LONG");
  const stream = new ReadableStream<Uint8Array>({
    start(controller) {
      for (let i = 0; i < 100; i++) controller.enqueue(new Uint8Array(1_000));
      controller.close();
    },
  });
  const headers = { "content-type": "application/octet-stream" };
  const init = { method: "POST", body: stream, headers, duplex: "half" } as RequestInit;
  expect(await problem(call(url, "/v1/transactions", init))).toBe("413 BODY_TOO_LARGE");
  expect(await problem(post(url, "/v1/transactions/batch", new Uint8Array(2 * 1024 * 1024 + 1)))).toBe(
    "413 BODY_TOO_LARGE",
  );
});

test("N-73 oversized, malformed and slow headers get a problem document", async () => {
  const { server, url } = await startNode();
  const { port } = server;
  const long = await sendRaw(
    port,
    `GET /v1/status HTTP/1.1\r\nhost: localhost\r\nx: ${"y".repeat(20_000)}\r\n\r\n`,
  );
  expect(long).toMatch(/^HTTP\/1\.1 431 HEADERS_TOO_LARGE\r\ncontent-type: application\/problem\+json/);
  expect(long).toContain('"code":"HEADERS_TOO_LARGE"');
  expect(await sendRaw(port, "GET\r\n\r\n")).toContain('"code":"REQUEST_MALFORMED"');
  const strict = await startNode({ limits: { receiveMs: 100 } });
  expect(await sendRaw(strict.server.port, "GET /v1/status HTTP/1.1\r\nhost:")).toContain(
    '"code":"REQUEST_TIMEOUT"',
  );
  expect(await call(url, "/v1/blocks")).toMatchObject({ status: 200 });
});

test("N-73 a GET with a body is rejected", async () => {
  const { server } = await startNode();
  const text =
    "GET /v1/status HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\ncontent-length: 2\r\n\r\n{}";
  expect(await sendRaw(server.port, text)).toContain('"code":"BODY_UNEXPECTED"');
});

test("N-73 a busy node responds with Retry-After", async () => {
  const { loop, url } = await startNode();
  loop.submitOverride = () => ({ status: "busy" });
  const busy = await post(url, "/v1/transactions", payment(loop));
  expect(busy).toMatchObject({ status: 503, body: { code: "NODE_BUSY" } });
  expect(busy.headers.get("retry-after")).toBe("1");
});

test("N-73 attack: an address that fills the limit of awaited transactions blocks only itself", async () => {
  const { loop, server } = await startNode({ limits: { waiting: 2 * BATCH_MAX } });
  const body = payment(loop);
  const submit = (address: string, length: number) =>
    server.service.submit(
      Array.from({ length }, () => body),
      "final",
      address,
    );
  const flood = [submit("attacker", BATCH_MAX), submit("attacker", BATCH_MAX)];
  await expect.poll(() => server.finality.waiting, EVENTUALLY).toBe(2 * BATCH_MAX);
  await expect(submit("attacker", 1)).rejects.toMatchObject({ code: "NODE_BUSY" });
  const [honest] = await Promise.all([submit("honest", 1), loop.commit(), ...flood]);
  expect(honest).toMatchObject([{ status: "ok" }]);
  expect(await submit("attacker", 1)).toMatchObject([{ status: "ok" }]);
});

test("N-73 attack: many addresses cannot each hold their full number of requests in memory", () => {
  const slots = new RequestSlots({ ...API_LIMITS, requests: 100 });
  const acquire = (address: string, length: number) =>
    Array.from({ length }, () => slots.acquire(address, "submit", 0));
  const releases = acquire("first", 100);
  expect(() => acquire("second", 50)).toThrow(expect.objectContaining({ code: "TOO_MANY_REQUESTS" }));
  expect(acquire("honest", 6)).toHaveLength(6);
  for (const release of releases) release();
  expect(acquire("second", 50)).toHaveLength(50);
});

test("N-73 request bodies share one memory budget, which is released after each response", async () => {
  const { loop, url } = await startNode({ limits: { bodyBytes: 1_000, smallBodyBytes: 0 } });
  const all = packList(Array.from({ length: 10 }, () => payment(loop)));
  expect(await problem(post(url, "/v1/transactions/batch", all))).toBe("503 NODE_BUSY");
  for (let i = 0; i < 10; i++) expect((await post(url, "/v1/transactions", payment(loop))).status).toBe(202);
  expect(await problem(post(url, "/v1/transactions/batch", new Uint8Array(901)))).toBe("400 BODY_MALFORMED");
  expect((await post(url, "/v1/transactions", payment(loop))).status).toBe(202);
});

test("N-73 concurrent requests per client are limited until earlier ones complete", async () => {
  const { loop, url } = await startNode({ limits: { requestsPerClient: 3 } });
  const waiting = [payment(loop), payment(loop), payment(loop)].map((it) =>
    post(url, "/v1/transactions?wait=final", it),
  );
  await expect.poll(() => loop.waiting.size).toBe(3);
  const rejected = await call(url, "/v1/blocks");
  expect(rejected).toMatchObject({ status: 429, body: { code: "TOO_MANY_REQUESTS" } });
  expect(rejected.headers.get("retry-after")).toBe("1");
  await loop.commit();
  for (const it of await Promise.all(waiting))
    expect(it).toMatchObject({ status: 200, body: { status: "ok" } });
  expect(await call(url, "/v1/blocks")).toMatchObject({ status: 200 });
});

test("N-73 a waiter is cleaned up after its client disconnects", async () => {
  const { loop, server, url } = await startNode({ limits: { waitMs: 200 } });
  const controller = new AbortController();
  // Polling could miss the waiter, which lasts only `waitMs`.
  const waiting: number[] = [];
  const watch = server.finality.watch.bind(server.finality);
  server.finality.watch = (pending) => {
    const started = watch(pending);
    return {
      wait(...args) {
        const ends = started.wait(...args);
        waiting.push(server.finality.waiting);
        controller.abort();
        return ends;
      },
    };
  };
  const aborted = call(url, "/v1/transactions?wait=final", {
    method: "POST",
    body: new Uint8Array(payment(loop)),
    headers: { "content-type": "application/octet-stream" },
    signal: controller.signal,
  }).catch(() => "gone");
  expect([await aborted, waiting]).toEqual(["gone", [1]]);
  await expect.poll(() => server.finality.waiting).toBe(0);
});

test("N-73 slow bodies cannot block small transactions, and their share of the budget is freed on disconnect", async () => {
  const size = 20_000;
  const { loop, server, url, failures } = await startNode({
    limits: { bodyBytes: 2 * size, bodyBytesPerClient: size },
  });
  const headers = [
    "content-type: application/octet-stream",
    `content-length: ${size}`,
    "expect: 100-continue",
  ];
  const startUpload = async (address: string) => {
    const upload = await openRaw(server.port, address, head("POST /v1/transactions", ...headers));
    await expect.poll(() => upload.received, EVENTUALLY).toContain("100 Continue");
    return upload;
  };
  const large = () => problem(post(url, "/v1/transactions", new Uint8Array(size)));
  const first = await startUpload("127.0.0.2");
  const overShare = await startUpload("127.0.0.2");
  await expect.poll(() => overShare.received, EVENTUALLY).toContain("NODE_BUSY");
  expect(await large()).toMatch(/^422/);
  await startUpload("127.0.0.3");
  expect(await large()).toBe("503 NODE_BUSY");
  expect((await post(url, "/v1/transactions", payment(loop))).status).toBe(202);
  first.socket.destroy();
  await expect.poll(large, EVENTUALLY).toMatch(/^422/);
  expect(failures).toEqual([]);
});

test("N-73 a pipelined request holds its slot until its response is sent or the client disconnects", async () => {
  // The server may notice the disconnection only when it writes a heartbeat.
  const { server, url, failures } = await startNode({ limits: { requestsPerClient: 3, heartbeatMs: 20 } });
  const metrics = () => server.metrics.toText();
  // The event stream never ends, so the later responses stay queued.
  const pipeline = head("GET /v1/events") + head("GET /v1/problems").repeat(2);
  const client = await openRaw(server.port, "127.0.0.1", pipeline);
  await expect.poll(metrics, EVENTUALLY).toContain('status="200"} 3');
  client.socket.write(head("GET /v1/problems"));
  await expect.poll(metrics, EVENTUALLY).toContain('status="200"} 4');
  expect(await problem(call(url, "/v1/status"))).toBe("429 TOO_MANY_REQUESTS");
  client.socket.destroy();
  await expect.poll(metrics, EVENTUALLY).toContain("api_event_subscribers 0");
  const again = await openRaw(server.port, "127.0.0.1", head("GET /v1/status").repeat(3));
  await expect.poll(() => again.received.match(/HTTP\/1\.1 200/g)?.length, EVENTUALLY).toBe(3);
  expect(failures).toEqual([]);
});

test("N-73 a pipelined event stream closes the connection and leaves no subscriber", async () => {
  const { server } = await startNode();
  const client = await openRaw(server.port, "127.0.0.1", head("GET /v1/events").repeat(2));
  await expect.poll(() => client.isClosed, EVENTUALLY).toBe(true);
  await expect.poll(() => server.metrics.toText(), EVENTUALLY).toContain("api_event_subscribers 0");
});
