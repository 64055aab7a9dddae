import { readFileSync } from "node:fs";
import { Readable } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { issueCertificate } from "../../../../node/test/config/certificate.ts";
import { temporaryDirectory } from "../../../../node/test/execution/threads.ts";
import { HttpServer, type HttpSettings } from "../../../src/api/http/http-server.ts";
import type { ApiLimits } from "../../../src/api/limits.ts";
import { TEST_LIMITS } from "../node.ts";
import { EVENTUALLY, head, openRaw, type RawConnection, statusOf, TLS_RECORD_START } from "./raw-http.ts";

const [A, B, C, D] = ["127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5"];

/** More than the kernel buffers for a connection. */
const LARGE_BYTES = 12_000_000;

/** `/` and `/large` respond, `/wait` never responds, and `/endless` has an endless body. */
async function startServer(limits: Partial<ApiLimits>, settings: HttpSettings = {}) {
  const server = await HttpServer.create({
    ...settings,
    limits: { ...TEST_LIMITS, ...limits },
    onFailure: (error) => expect.unreachable(`${error}`),
  });
  onTestFinished(() => server.close());
  const state = { waiting: 0 };
  server.app.get("/", () => "ok");
  server.app.get("/large", () => "x".repeat(LARGE_BYTES));
  server.app.all("/wait", () => {
    state.waiting++;
  });
  const chunk = Buffer.alloc(65_536);
  server.app.get("/endless", () => {
    return new Readable({
      read() {
        this.push(chunk);
      },
    });
  });
  await server.listen({ host: "127.0.0.1", port: 0 });
  const { port } = server;
  const untilWaiting = (count: number) => expect.poll(() => state.waiting, EVENTUALLY).toBe(count);
  return {
    port,
    untilWaiting,
    untilOpen: (count: number) => expect.poll(() => server.connections.size, EVENTUALLY).toBe(count),
    /** Opens a connection that waits for the server. */
    async openBusy(address: string): Promise<RawConnection> {
      const expected = state.waiting + 1;
      const connection = await openRaw(port, address, head("GET /wait"));
      await untilWaiting(expected);
      return connection;
    },
  };
}

function expectClosed(connections: readonly RawConnection[], expected: readonly boolean[]): Promise<void> {
  return expect.poll(() => connections.map((it) => it.isClosed), EVENTUALLY).toEqual(expected);
}

function tlsSettings() {
  const { ca, cert, key } = issueCertificate(temporaryDirectory());
  return { ca: readFileSync(ca), tls: { cert: readFileSync(cert, "utf8"), key: readFileSync(key, "utf8") } };
}

/** Sends one byte every few milliseconds, too few to complete a header or a TLS record within the test. */
function trickle({ socket }: RawConnection): void {
  const timer = setInterval(() => socket.write("x"), 40);
  onTestFinished(() => clearInterval(timer));
}

test("N-141 a connection that times out is closed even if the client keeps its side open", async () => {
  const { port, untilOpen } = await startServer({ receiveMs: 100 });
  const slowBody = head("POST /wait", "content-type: application/json", "content-length: 100000");
  const silent = await openRaw(port, A);
  const slow = [await openRaw(port, A, "GET / HTTP/1.1\r\nx:"), await openRaw(port, A, slowBody)];
  for (const it of slow) trickle(it);
  await expectClosed([silent, ...slow], [true, true, true]);
  await untilOpen(0);
  expect(silent.received).toContain('"code":"REQUEST_TIMEOUT"');
});

test("N-141 a connection is closed if the client stops reading the response", async () => {
  const { port, untilOpen } = await startServer({ idleMs: 100 });
  const connection = await openRaw(port, A, head("GET /endless"));
  // On a slow host, the connection can time out before the response starts.
  await expect.poll(() => connection.received !== "" || connection.isClosed, EVENTUALLY).toBe(true);
  connection.socket.pause();
  await untilOpen(0);
});

test("N-141 a silent or slow TLS handshake times out", async () => {
  const { port, untilOpen } = await startServer({ receiveMs: 100 }, tlsSettings());
  const [silent, slow] = [await openRaw(port, A), await openRaw(port, A, TLS_RECORD_START)];
  trickle(slow);
  await expectClosed([silent, slow], [true, true]);
  await untilOpen(0);
  // The record was never completed, which would have ended the handshake with an error instead.
  expect(slow.socket.bytesWritten).toBeLessThan(400);
});

test("N-141 an address at its limit loses its oldest idle connection, or the new one if all are busy", async () => {
  const { port, openBusy } = await startServer({ connectionsPerClient: 3 });
  const all = [await openRaw(port, B), await openBusy(A), await openRaw(port, A), await openRaw(port, A)];
  all.push(await openBusy(A));
  await expectClosed(all, [false, false, true, false, false]);
  all.push(await openBusy(A), await openRaw(port, A));
  await expectClosed(all, [false, false, true, true, false, false, true]);
});

test("N-141 a full server closes a connection of the address that has the most, even a busy one", async () => {
  const { port, openBusy } = await startServer({ connections: 4 });
  const all = [await openRaw(port, B), await openBusy(A), await openBusy(A), await openBusy(A)];
  expect(await statusOf(`http://127.0.0.1:${port}/`, { localAddress: C })).toBe(200);
  await expectClosed(all, [false, true, false, false]);
});

test("N-141 a full server closes a slow connection before it rejects a new address", async () => {
  const { port, openBusy } = await startServer({ connections: 2 });
  const slowBody = head("POST /wait", "content-type: application/json", "content-length: 9");
  const all = [await openBusy(A), await openRaw(port, B, slowBody), await openBusy(C)];
  await expectClosed(all, [false, true, false]);
  all.push(await openRaw(port, D));
  await expectClosed(all, [false, true, false, true]);
});

test("N-141 a trusted proxy has no limit of its own, and direct clients cannot displace it", async () => {
  const { port, openBusy } = await startServer({ connections: 5, connectionsPerClient: 2 }, { proxies: [A] });
  const all = [await openRaw(port, A), await openRaw(port, A), await openRaw(port, A), await openBusy(A)];
  all.push(await openBusy(B), await openRaw(port, B));
  await expectClosed(all, [false, false, false, false, false, true]);
});

test("N-141 TLS handshakes count as idle connections, and do not displace a request in progress", async () => {
  const { ca, tls } = tlsSettings();
  const { port, untilWaiting } = await startServer({ connectionsPerClient: 2 }, { tls });
  const url = `https://127.0.0.1:${port}`;
  statusOf(`${url}/wait`, { ca, localAddress: A }).catch(() => undefined);
  await untilWaiting(1);
  const handshakes = [await openRaw(port, A, TLS_RECORD_START), await openRaw(port, A)];
  await expectClosed(handshakes, [true, false]);
  expect(await statusOf(`${url}/`, { ca, localAddress: B })).toBe(200);
});

/** Makes each measurement of the server return `ms`. */
function measureAs(ms: number): { time: number } {
  const clock = { time: 0 };
  const spy = vi.spyOn(performance, "now").mockImplementation(() => {
    clock.time += ms;
    return clock.time;
  });
  onTestFinished(() => spy.mockRestore());
  return clock;
}

test("N-141 attack: an address that repeats TLS handshakes is refused for a while, and others are served", async () => {
  const { ca, tls } = tlsSettings();
  const { port } = await startServer({ receiveBurstMs: 6 }, { tls, proxies: [C] });
  const clock = measureAs(0);
  const status = (localAddress: string) =>
    statusOf(`https://127.0.0.1:${port}/`, { ca, localAddress }).catch(() => "refused");
  for (const address of [A, A, C, C, C, C]) expect(await status(address)).toBe(200);
  expect([await status(A), await status(B)]).toEqual(["refused", 200]);
  clock.time += 100;
  expect(await status(A)).toBe(200);
});

test.each([
  [
    "chunks of one byte",
    head("POST /wait", "content-type: text/plain", "transfer-encoding: chunked"),
    "1\r\nx\r\n",
  ],
  ["empty lines", "", "\r\n"],
])(
  "N-141 attack: an address that occupies the parser with %s loses its connections",
  async (_, start, piece) => {
    const { port, openBusy } = await startServer(
      { receiveBurstMs: 100, receiveMs: 60_000 },
      { clientTimePercent: 1 },
    );
    measureAs(0);
    const all = [await openBusy(B), await openBusy(A), await openRaw(port, A, start)];
    measureAs(60);
    all[2]?.socket.write(piece.repeat(100_000));
    await expectClosed(all, [false, true, true]);
  },
);

test.each([
  ["ordinary requests", head("GET /")],
  ["requests without a host", "GET / HTTP/1.1\r\n\r\n"],
  ["requests with an unknown expectation", head("GET /", "expect: more")],
])("N-141 attack: a connection with a long pipeline of %s is closed and charged", async (_, request) => {
  const { port } = await startServer({ receiveBurstMs: 10 });
  measureAs(0);
  const status = (localAddress: string) =>
    statusOf(`http://127.0.0.1:${port}/`, { localAddress }).catch(() => "refused");

  // The budget covers 28 connections, unless their dropped requests count too.
  for (let opened = 0; opened < 20; opened++) {
    const pipeline = await openRaw(port, A, head("GET /wait") + request.repeat(100));
    await expectClosed([pipeline], [true]);
  }

  expect([await status(A), await status(B)]).toEqual(["refused", 200]);
});

test("N-141 attack: unread responses have a memory limit, and the address with the most loses one", async () => {
  const { port, untilOpen } = await startServer({ unsentBytes: 2.5 * LARGE_BYTES });
  const openSlow = async (address: string) => {
    const connection = await openRaw(port, address, head("GET /large"));
    await new Promise((resolve) => connection.socket.once("data", () => resolve(connection.socket.pause())));
    return connection;
  };
  const honest = await openSlow(B);
  for (let i = 0; i < 2; i++) await openSlow(A);
  await untilOpen(2);
  // A response that was read no longer counts.
  honest.socket.resume();
  await expect.poll(() => honest.received.length, EVENTUALLY).toBeGreaterThan(LARGE_BYTES);
  await openSlow(C);
  await untilOpen(3);
});
