import { createServer } from "node:net";
import { join } from "node:path";
import { Height, must, packList } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { type ApiHost, ApiThread } from "../../src/api/api-thread.ts";
import { API_LIMITS } from "../../src/api/limits.ts";
import { Driver, temporaryDirectory } from "../execution/threads.ts";
import { finalityOf } from "../execution/world.ts";
import { FeedClient } from "./feed-reader.ts";
import { call, GENESIS, hexTxid, payment, post, problem, TestLoop } from "./node.ts";

const LOCAL = { host: "127.0.0.1", port: 0 } as const;

interface Started {
  readonly loop: TestLoop;
  readonly thread: ApiThread;
  readonly url: string;
  readonly mistakes: string[];
}

function hostOf(loop: TestLoop): ApiHost {
  return {
    submit: async (bytes) => must((await loop.submit([bytes]))[0], "an answer"),
    held: (txid) => loop.held(txid),
    status: () => loop.status(),
    peers: () => loop.peers(),
    clocks: () => loop.clocks(),
    metrics: () => loop.metrics(),
    prove: (key) => loop.prove(key),
    perform: (action) => Promise.resolve({ isDone: action.kind !== "unban", said: action.kind }),
  };
}

async function start(changes: Partial<ApiHost> = {}): Promise<Started> {
  const path = join(temporaryDirectory(), "chain");
  const loop = new TestLoop(await Driver.start({ path, genesis: GENESIS }));
  const mistakes: string[] = [];
  const thread = await ApiThread.start({
    path,
    finalHeight: Height.of(0),
    api: LOCAL,
    metrics: LOCAL,
    admin: { port: 0, token: "open" },
    limits: { ...API_LIMITS, linkMs: 2_000 },
    host: { ...hostOf(loop), ...changes },
    onMistake: (message) => mistakes.push(message),
    onFailure: (error) => mistakes.push(`${error}`),
  });
  onTestFinished(() => thread.close());
  loop.final = (height, block) => {
    const { stateRoot } = must(loop.driver.thread.reader.outcome(height), "an outcome");
    thread.final(height, finalityOf(block, stateRoot));
    return Promise.resolve();
  };
  await loop.seal(loop.maker.funding(loop.maker.nextTime));
  return { loop, thread, url: `http://127.0.0.1:${thread.apiPort}`, mistakes };
}

test("N-70 in a thread of its own the API submits, waits, reads, proves and feeds", async () => {
  const { loop, thread, url, mistakes } = await start();
  const all = Array.from({ length: 20 }, () => payment(loop));
  const batch = post(url, "/v1/transactions/batch?wait=final", packList(all.slice(10)));
  const singles = all.slice(0, 10).map((it) => post(url, "/v1/transactions?wait=final", it));
  await expect.poll(() => loop.waiting.size).toBe(20);
  const height = await loop.seal();
  for (const [i, got] of (await Promise.all(singles)).entries()) {
    const txid = hexTxid(must(all[i], "a transaction"));
    expect(got).toMatchObject({ status: 200, body: { txid, status: "ok", height } });
  }
  expect((await batch).body["transactions"]).toEqual(
    all.slice(10).map((it) => ({ txid: hexTxid(it), status: "ok", height })),
  );
  const waiting = payment(loop);
  await post(url, "/v1/transactions", waiting);
  expect((await call(url, `/v1/transactions/${hexTxid(waiting)}`)).body).toMatchObject({
    status: "received",
  });
  const client = new FeedClient(url, "2.0");
  await client.read(() => client.heard.length === 20);
  expect((await call(url, "/v1/proofs/0033ff")).body).toMatchObject({ height, finality: { height } });
  expect((await call(url, "/v1/peers")).body).toMatchObject({ items: [{ direction: "outbound" }] });
  const metrics = await fetch(`http://127.0.0.1:${thread.metricsPort}/metrics`);
  expect(await metrics.text()).toContain("touchmark_api_readers");
  thread.halted("another root");
  await expect.poll(async () => (await call(url, "/v1/status")).body["halted"]).toBe("another root");
  expect(mistakes).toEqual([]);
});

test("N-101 the admin port does what is asked with the token, and tells nobody else anything", async () => {
  const { thread } = await start();
  const url = `http://127.0.0.1:${thread.adminPort}`;
  const ask = (body: unknown, authorization = "Bearer open", path = "/") =>
    call(url, path, {
      method: "POST",
      body: JSON.stringify(body),
      headers: { authorization, "content-type": "application/json" },
    });
  expect(await ask({ kind: "logLevel", level: "debug" })).toMatchObject({
    status: 200,
    body: { isDone: true, said: "logLevel" },
  });
  expect(await ask({ kind: "unban", who: "192.0.2.7" })).toMatchObject({
    status: 409,
    body: { isDone: false },
  });
  for (const token of ["", "Bearer", "Bearer ope", "Bearer openn", "open"]) {
    expect(await problem(ask({ kind: "stop" }, token))).toBe("401 TOKEN_WRONG");
  }
  expect(await problem(call(url, "/anything"))).toBe("401 TOKEN_WRONG");
  expect(await problem(ask({ kind: "reboot" }))).toBe("400 BODY_MALFORMED");
  expect(await problem(ask({ kind: "profile", seconds: 100_000 }))).toBe("400 BODY_MALFORMED");
  expect(await problem(ask({ kind: "ban", who: "x".repeat(5_000), seconds: 1 }))).toBe("413 BODY_TOO_LONG");
  expect(await problem(ask({ kind: "stop" }, "Bearer open", "/other"))).toBe("404 ROUTE_UNKNOWN");
});

test("N-70 what the loop can't answer is a mistake for the log, and a problem for whoever asked", async () => {
  const { url, mistakes } = await start({ peers: () => Promise.reject(new Error("no peers")) });
  expect(await problem(call(url, "/v1/peers"))).toBe("500 INTERNAL");
  expect(mistakes.join()).toContain("no peers");
});

test("N-70 a port that is taken, and a chain that isn't there, are named", async () => {
  const taken = createServer().listen(0, "127.0.0.1");
  await new Promise((resolve) => taken.once("listening", resolve));
  onTestFinished(() => void taken.close());
  const address = taken.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  const path = join(temporaryDirectory(), "chain");
  const loop = new TestLoop(await Driver.start({ path, genesis: GENESIS }));
  const options = {
    finalHeight: Height.of(0),
    metrics: LOCAL,
    host: hostOf(loop),
    onMistake: () => undefined,
    onFailure: () => undefined,
  };
  await expect(ApiThread.start({ ...options, path, api: { host: "127.0.0.1", port } })).rejects.toMatchObject(
    {
      code: "API_LISTEN",
      at: `127.0.0.1:${port}`,
    },
  );
  const nowhere = join(temporaryDirectory(), "chain");
  await expect(ApiThread.start({ ...options, path: nowhere, api: LOCAL })).rejects.toMatchObject({
    code: expect.stringMatching(/^STORE_/),
  });
});

test("N-70 it closes with readers and waiters still there", async () => {
  const { loop, thread, url } = await start();
  const client = new FeedClient(url, "0.0");
  const reading = client.read(() => false);
  await expect.poll(() => client.heard.length).toBeGreaterThan(0);
  const waiting = post(url, "/v1/transactions?wait=final", payment(loop)).catch(() => "cut off");
  await expect.poll(() => loop.waiting.size).toBe(1);
  await thread.close();
  await reading;
  expect(await waiting).toBe("cut off");
});
