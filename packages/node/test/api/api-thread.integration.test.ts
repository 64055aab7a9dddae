import { createServer } from "node:net";
import { join } from "node:path";
import { Height, must, packList } from "@touchmark/core";
import { expect, onTestFinished, test } from "vitest";
import { ApiThread } from "../../src/api/api-thread.ts";
import { API_LIMITS } from "../../src/api/limits.ts";
import type { NodeLink } from "../../src/api/node-link.ts";
import { finalityOf } from "../execution/test-chain.ts";
import { temporaryDirectory } from "../execution/threads.ts";
import { testFileSettings, testMessageSettings } from "../files/settings.ts";
import { openExecutor } from "./executor.ts";
import { FeedClient } from "./feed-client.ts";
import { call, GENESIS, hexTxid, payment, post, problem, TestLoop } from "./node.ts";

const LOCAL = { host: "127.0.0.1", port: 0 } as const;

interface Started {
  readonly loop: TestLoop;
  readonly thread: ApiThread;
  readonly url: string;
  readonly errors: string[];
}

function hostOf(loop: TestLoop): NodeLink {
  return {
    submit: (transactions) => loop.submit(transactions),
    pendingTransaction: (txid) => loop.pendingTransaction(txid),
    status: () => loop.status(),
    peers: () => loop.peers(),
    clocks: () => loop.clocks(),
    validatorVersions: () => loop.validatorVersions(),
    network: () => loop.network(),
    metrics: () => loop.metrics(),
    prove: (key) => loop.prove(key),
    proveAll: (keys) => loop.proveAll(keys),
    requestPeer: loop.requestPeer,
    log: loop.log,
  };
}

function ledgerOf({ builder }: TestLoop) {
  const { chainId, secret } = builder.start.chain;
  return { chainId, secret };
}

async function start(overrides: Partial<NodeLink> = {}): Promise<Started> {
  const path = join(temporaryDirectory(), "chain");
  const loop = new TestLoop(await openExecutor({ path, genesis: GENESIS }));
  const errors: string[] = [];
  const thread = await ApiThread.start({
    path,
    finalHeight: Height.of(0),
    access: "public" as const,
    ledger: ledgerOf(loop),
    files: testFileSettings(),
    messages: testMessageSettings(),
    api: LOCAL,
    metrics: LOCAL,
    limits: { ...API_LIMITS, linkMs: 2_000 },
    host: { ...hostOf(loop), ...overrides },
    onInternalError: (message) => errors.push(message),
    onFailure: (error) => errors.push(`${error}`),
  });
  onTestFinished(() => thread.close());
  loop.final = (height, block) => {
    const { stateRoot } = loop.executor.store.outcome(height);
    thread.final(height, finalityOf(block, stateRoot));
    return Promise.resolve();
  };
  await loop.commit(loop.builder.funding(loop.builder.nextTime));
  return { loop, thread, url: `http://127.0.0.1:${thread.apiPort}`, errors };
}

test("N-70 the API thread serves submissions, waits, reads, proofs and events", async () => {
  const { loop, thread, url, errors } = await start();
  const all = Array.from({ length: 20 }, () => payment(loop));
  const batch = post(url, "/v1/transactions/batch?wait=final", packList(all.slice(10)));
  const singles = all.slice(0, 10).map((it) => post(url, "/v1/transactions?wait=final", it));
  await expect.poll(() => loop.waiting.size).toBe(20);
  const height = await loop.commit();
  for (const [i, response] of (await Promise.all(singles)).entries()) {
    const txid = hexTxid(must(all[i], "a transaction"));
    expect(response).toMatchObject({ status: 200, body: { txid, status: "ok", height } });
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
  await client.read(() => client.received.length === 20);
  expect((await call(url, "/v1/proofs/0033ff")).body).toMatchObject({ height, finality: { height } });
  expect((await call(url, "/v1/peers")).body).toMatchObject({ items: [{ direction: "outbound" }] });
  const metrics = await fetch(`http://127.0.0.1:${thread.metricsPort}/metrics`);
  expect(await metrics.text()).toContain("touchmark_api_event_subscribers");
  thread.halted("state root mismatch");
  await expect.poll(async () => (await call(url, "/v1/status")).body["halted"]).toBe("state root mismatch");
  expect(errors).toEqual([]);
});

test("N-70 a slow submission does not delay the response to another client", async () => {
  const slow = Promise.withResolvers<[{ readonly status: "busy" }]>();
  let submissions = 0;
  const { loop, url } = await start({
    submit: () =>
      ++submissions === 1 ? slow.promise : Promise.resolve([{ status: "rejected", code: "NO_TRANSACTION" }]),
  });
  const first = post(url, "/v1/transactions", payment(loop));
  await expect.poll(() => submissions).toBe(1);
  expect(await problem(post(url, "/v1/transactions", payment(loop)))).toBe("422 NO_TRANSACTION");
  slow.resolve([{ status: "busy" }]);
  expect(await problem(first)).toBe("503 NODE_BUSY");
});

test("N-70 an error on the consensus thread is logged and returned as INTERNAL", async () => {
  const { url, errors } = await start({ peers: () => Promise.reject(new Error("no peers")) });
  expect(await problem(call(url, "/v1/peers"))).toBe("500 INTERNAL");
  expect(errors.join()).toContain("no peers");
});

test("N-70 start fails with a specific code when the port is in use or the database is missing", async () => {
  const occupant = createServer().listen(0, "127.0.0.1");
  await new Promise((resolve) => occupant.once("listening", resolve));
  onTestFinished(() => void occupant.close());
  const address = occupant.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  const path = join(temporaryDirectory(), "chain");
  const loop = new TestLoop(await openExecutor({ path, genesis: GENESIS }));
  const options = {
    finalHeight: Height.of(0),
    access: "public" as const,
    ledger: ledgerOf(loop),
    metrics: LOCAL,
    host: hostOf(loop),
    files: testFileSettings(),
    messages: testMessageSettings(),
    onInternalError: () => undefined,
    onFailure: () => undefined,
  };
  await expect(ApiThread.start({ ...options, path, api: { host: "127.0.0.1", port } })).rejects.toMatchObject(
    {
      code: "API_LISTEN",
      at: `127.0.0.1:${port}`,
    },
  );
  const missingPath = join(temporaryDirectory(), "chain");
  await expect(ApiThread.start({ ...options, path: missingPath, api: LOCAL })).rejects.toMatchObject({
    code: expect.stringMatching(/^STORE_/),
  });
});

test("N-70 close succeeds while subscribers and waiting requests are connected", async () => {
  const { loop, thread, url } = await start();
  const client = new FeedClient(url, "0.0");
  const reading = client.read(() => false);
  await expect.poll(() => client.received.length).toBeGreaterThan(0);
  const waiting = post(url, "/v1/transactions?wait=final", payment(loop)).catch(() => "disconnected");
  await expect.poll(() => loop.waiting.size).toBe(1);
  await thread.close();
  await reading;
  expect(await waiting).toBe("disconnected");
});
