import { createServer, type Server, type ServerResponse } from "node:http";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { nodeFetch } from "../native/node-fetch.ts";
import { Api } from "../src/http/api.ts";
import { statusJson } from "./fake-nodes.ts";

const PATIENT_MS = 60_000;
const servers: Server[] = [];

afterEach(async () => {
  await Promise.all(
    servers.splice(0).map((it) => {
      it.closeAllConnections();
      return new Promise((resolve) => it.close(resolve));
    }),
  );
});

async function listen(handler: (response: ServerResponse) => void): Promise<string> {
  const server = createServer((_, response) => handler(response));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  return `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}`;
}

test("nodeFetch repeats a read, but no other request, if the server has closed a reused connection", async () => {
  const used = new Set<unknown>();
  const url = await listen((it) => {
    if (used.has(it.socket)) it.destroy();
    else used.add(it.socket);
    it.end("ok");
  });
  const send = async (method: string) => {
    const { body } = await nodeFetch(url, { method, headers: {}, signal: new AbortController().signal });
    return await new Response(body).text();
  };
  expect([await send("GET"), await send("GET"), used.size]).toEqual(["ok", "ok", 2]);
  await expect(send("POST")).rejects.toThrow("fetch failed");
});

describe.each([
  ["the standard fetch", {}],
  ["nodeFetch", { fetch: nodeFetch }],
])("with %s", (_name, transport) => {
  async function serve(handler: (response: ServerResponse) => void): Promise<Api> {
    return new Api({ url: await listen(handler), timeoutMs: PATIENT_MS, ...transport });
  }

  const VALID = JSON.stringify(statusJson(5n));
  const JSON_HEAD = { "content-type": "application/json" };

  test("N-81 a valid response is accepted, even with an unknown field", async () => {
    const api = await serve((it) => it.writeHead(200, JSON_HEAD).end(`{"more":1,${VALID.slice(1)}`));
    expect(await api.status()).toMatchObject({ chainId: "story-0011223344556677", horizon: 5n });
  });

  test.each<[string, string, (response: ServerResponse) => void]>([
    ["a missing field", "RESPONSE_MALFORMED", (it) => it.writeHead(200, JSON_HEAD).end("{}")],
    ["invalid JSON", "RESPONSE_MALFORMED", (it) => it.writeHead(200, JSON_HEAD).end("{")],
    [
      "invalid UTF-8",
      "RESPONSE_MALFORMED",
      (it) => it.writeHead(200, JSON_HEAD).end(Buffer.from([0x22, 0xff, 0x22])),
    ],
    [
      "an HTML page",
      "RESPONSE_MALFORMED",
      (it) => it.writeHead(200, { "content-type": "text/html" }).end(VALID),
    ],
    ["an error without problem details", "RESPONSE_MALFORMED", (it) => it.writeHead(404).end("nothing")],
    [
      "problem details without a code",
      "RESPONSE_MALFORMED",
      (it) => it.writeHead(404, { "content-type": "application/problem+json" }).end("{}"),
    ],
    ["a redirect", "NODE_UNREACHABLE", (it) => it.writeHead(302, { location: "http://127.0.0.1:1/" }).end()],
    ["a closed connection", "NODE_UNREACHABLE", (it) => it.destroy()],
    [
      "a truncated body",
      "NODE_UNREACHABLE",
      (it) => it.writeHead(200, { ...JSON_HEAD, "content-length": 9_999 }).write(VALID, () => it.destroy()),
    ],
    [
      "a switch of protocols",
      "NODE_UNREACHABLE",
      (it) => it.socket?.write("HTTP/1.1 101 Switching\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n"),
    ],
    [
      "a stalled body without a length",
      "NODE_TIMEOUT",
      (it) => it.socket?.write(`HTTP/1.1 200 OK\r\ncontent-type: application/json\r\n\r\n${VALID}`),
    ],
    ["silence", "NODE_TIMEOUT", () => undefined],
    [
      "an endless body",
      "RESPONSE_TOO_LARGE",
      (it) => {
        it.writeHead(200, JSON_HEAD);
        const more = (error?: Error | null) => {
          if (!error && !it.destroyed) it.write("1".repeat(1_048_576), more);
        };
        more();
      },
    ],
  ])("N-81 %s fails with %s", async (_, code, handler) => {
    const api = await serve(handler);
    const client = new Api({
      url: api.url,
      timeoutMs: code === "NODE_TIMEOUT" ? 100 : PATIENT_MS,
      ...transport,
    });
    await expect(client.status()).rejects.toMatchObject({ code });
  });

  test("N-81 problem details become an ApiError with the code, status and Retry-After", async () => {
    const api = await serve((response) => {
      response.writeHead(503, { "content-type": "application/problem+json", "retry-after": "7" });
      response.end(JSON.stringify({ code: "NODE_BUSY", title: "busy", detail: "later", advice: "wait" }));
    });
    const expected = {
      code: "NODE_BUSY",
      status: 503,
      message: "busy: later",
      retryAfterMs: 7_000,
      isRetryable: true,
    };
    await expect(api.status()).rejects.toMatchObject(expected);
  });

  test("N-81 silence on a reused connection fails with NODE_TIMEOUT", async () => {
    let requests = 0;
    const timeout = new AbortController();
    const timeouts = vi.spyOn(AbortSignal, "timeout").mockReturnValue(timeout.signal);
    onTestFinished(() => timeouts.mockRestore());
    const api = await serve((response) => {
      if (requests++ === 0) response.writeHead(200, JSON_HEAD).end(VALID);
      else timeout.abort(new DOMException("timed out", "TimeoutError"));
    });
    await api.status();
    await expect(api.status()).rejects.toMatchObject({ code: "NODE_TIMEOUT" });
    expect(requests).toBe(2);
  });

  test("N-81 aborting a call fails with ABORTED", async () => {
    const api = await serve(() => undefined);
    const stop = new AbortController();
    const call = api.status({ signal: stop.signal });
    stop.abort();
    await expect(call).rejects.toMatchObject({ code: "ABORTED" });
  });
});

test.each(["127.0.0.1:7702", "ftp://node", "http://node/v1", "http://me@node", "http://node/?x=1"])(
  "N-81 %s is rejected as a node URL",
  (url) => {
    expect(() => new Api({ url })).toThrow(expect.objectContaining({ code: "ADDRESS_INVALID" }));
  },
);
