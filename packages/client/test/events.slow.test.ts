import { createServer, type Server, type ServerResponse } from "node:http";
import type { FeedEvent } from "@touchmark/api";
import { Prng } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { Api } from "../src/http/api.ts";
import { readEvents } from "../src/http/events.ts";

const servers: Server[] = [];

afterEach(async () => {
  await Promise.all(
    servers.splice(0).map((it) => {
      it.closeAllConnections();
      return new Promise((resolve) => it.close(resolve));
    }),
  );
});

type Serve = (from: string | undefined, response: ServerResponse) => void;

async function serve(handler: Serve): Promise<Api> {
  const server = createServer((request, response) => {
    handler(new URL(request.url ?? "", "http://node").searchParams.get("from") ?? undefined, response);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  return new Api({ url: `http://127.0.0.1:${typeof address === "object" ? address?.port : 0}` });
}

const retryTimer = { sleep: () => new Promise<void>((resolve) => setImmediate(resolve)), random: () => 0.5 };

interface Position {
  readonly height: number;
  readonly index: number;
}

/** Generates blocks with 0 to 4 events each. */
function chainOf(prng: Prng, events: number): readonly Position[] {
  const all: Position[] = [];
  for (let height = 1; all.length < events; height++) {
    const count = prng.between(0, 4);
    for (let index = 1; index <= count; index++) all.push({ height, index });
  }
  return all.slice(0, events);
}

function sseOf({ height, index }: Position): string {
  const cursor = `${height}.${index}`;
  const event = { kind: "currency.paused", currency: "EUR" };
  const json = { cursor, height, time: "5", txid: "ab".repeat(32), event };
  return `id: ${cursor}\ndata: ${JSON.stringify(json)}\n\n`;
}

function isAfter({ height, index }: Position, from: string): boolean {
  const [h = 0, i = 0] = from.split(".").map(Number);
  return height > h || (height === h && index > i);
}

/** A server that sends a few events per connection and then fails in a random way. */
function unreliableServer(prng: Prng, chain: readonly Position[]): Serve {
  return (cursor, response) => {
    const from = cursor ?? "0.0";
    if (prng.chance(0.2)) {
      response.writeHead(503, { "content-type": "application/problem+json", "retry-after": "0" });
      response.end(JSON.stringify({ code: "TOO_MANY_SUBSCRIBERS", title: "full" }));
      return;
    }
    if (prng.chance(0.1)) {
      response.destroy();
      return;
    }
    response.writeHead(200, { "content-type": "text/event-stream" });
    const next = chain.findIndex((it) => isAfter(it, from));
    // Repeat some events that the reader has already seen.
    const first = Math.max(0, (next < 0 ? chain.length : next) - prng.between(0, 3));
    const events = chain.slice(first, first + prng.between(1, 40)).map((it) => {
      const noise = prng.pick(["", ": heartbeat\n\n", "retry: 1\n\n", ""]);
      return noise + sseOf(it);
    });
    const text = `id: ${from}\n\n${events.join("")}`;
    const end = prng.pick(["whole", "half", "cut"]);
    const cut = prng.between(0, text.length - 1);
    const sent = end === "whole" ? text : text.slice(0, cut);
    for (let at = 0; at < sent.length; at += 97) response.write(sent.slice(at, at + 97));
    if (end === "cut") setImmediate(() => response.destroy());
    else response.end();
  };
}

async function read(apis: readonly Api[], count: number, from: string): Promise<readonly string[]> {
  const stop = new AbortController();
  const seen: string[] = [];
  for await (const event of readEvents({ apis, from, retryTimer, signal: stop.signal })) {
    seen.push(event.cursor);
    if (seen.length === count) stop.abort();
  }
  return seen;
}

test.each([1, 2, 3])(
  "N-84 every event arrives exactly once despite failing connections (seed %i)",
  async (seed) => {
    const prng = new Prng(seed);
    const chain = chainOf(prng, 1_500);
    const apis = [
      await serve(unreliableServer(prng, chain)),
      await serve(unreliableServer(prng.fork("other"), chain)),
    ];
    expect(await read(apis, chain.length, "0.0")).toEqual(chain.map((it) => `${it.height}.${it.index}`));
  },
);

test("N-84 a new reader resumes after the given cursor", async () => {
  const prng = new Prng(4);
  const chain = chainOf(prng, 50);
  const api = await serve(unreliableServer(prng, chain));
  const cursors = chain.map((it) => `${it.height}.${it.index}`);
  expect(await read([api], 20, cursors[29] ?? "")).toEqual(cursors.slice(30));
});

test("N-84 a feed that omits an event within a block fails with FEED_GAP", async () => {
  const api = await serve((_, response) => {
    response.writeHead(200, { "content-type": "text/event-stream" });
    response.end([1, 2, 4].map((index) => sseOf({ height: 3, index })).join(""));
  });
  const seen: FeedEvent[] = [];
  const reading = (async () => {
    for await (const event of readEvents({ apis: [api], from: "0.0", retryTimer })) seen.push(event);
  })();
  await expect(reading).rejects.toMatchObject({ code: "FEED_GAP" });
  expect(seen.map((it) => it.cursor)).toEqual(["3.1", "3.2"]);
});

test("N-84 an id without data advances the cursor over empty blocks", async () => {
  let connections = 0;
  const api = await serve((from, response) => {
    connections++;
    response.writeHead(200, { "content-type": "text/event-stream" });
    response.end(from === "9.0" ? sseOf({ height: 9, index: 1 }) : "id: 9.0\n\n");
  });
  expect(await read([api], 1, "3.2")).toEqual(["9.1"]);
  expect(connections).toBe(2);
});

test("N-84 an idle connection is reopened", async () => {
  let connections = 0;
  const api = await serve((_, response) => {
    response.writeHead(200, { "content-type": "text/event-stream" });
    if (++connections === 1) response.write(": nothing more comes\n");
    else response.end(sseOf({ height: 1, index: 1 }));
  });
  const stop = new AbortController();
  for await (const event of readEvents({
    apis: [api],
    from: "0.0",
    retryTimer,
    idleTimeoutMs: 50,
    signal: stop.signal,
  })) {
    expect(event.cursor).toBe("1.1");
    stop.abort();
  }
  // On a slow host, the second connection can time out too.
  expect(connections).toBeGreaterThan(1);
});

test.each([
  ["an endless line", `data: ${"x".repeat(300_000)}`],
  ["invalid JSON", "data: {\n\n"],
  [
    "an unknown field in an event",
    'data: {"cursor":"1.1","height":1,"time":"5","event":{"kind":"currency.paused","currency":"EUR","more":1}}\n\n',
  ],
  [
    "a cursor with the wrong height",
    sseOf({ height: 2, index: 1 }).replace('"cursor":"2.1"', '"cursor":"3.1"'),
  ],
])("N-84 %s closes the connection and the reader reconnects", async (_, text) => {
  let connections = 0;
  const api = await serve((__, response) => {
    response.writeHead(200, { "content-type": "text/event-stream" });
    response.end(++connections === 1 ? text : sseOf({ height: 1, index: 1 }));
  });
  expect(await read([api], 1, "0.0")).toEqual(["1.1"]);
  expect(connections).toBe(2);
});

test("N-84 a cursor that the node rejects is reported to the caller", async () => {
  const api = await serve((_, response) => {
    response.writeHead(400, { "content-type": "application/problem+json" });
    response.end(JSON.stringify({ code: "CURSOR_AHEAD", title: "ahead" }));
  });
  await expect(read([api], 1, "5.0")).rejects.toMatchObject({ code: "CURSOR_AHEAD", status: 400 });
});
