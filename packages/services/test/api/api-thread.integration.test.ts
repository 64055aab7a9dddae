import { createServer } from "node:net";
import { join } from "node:path";
import { MessageChannel, type Worker } from "node:worker_threads";
import { Height, must, packList } from "@touchmark/core";
import { serveProofs } from "@touchmark/node/execution/prover";
import { expect, onTestFinished, test, vi } from "vitest";
import { finalityOf } from "../../../node/test/execution/test-chain.ts";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { type ApiHost, ApiThread } from "../../src/api/api-thread.ts";
import { API_LIMITS } from "../../src/api/limits.ts";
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

function hostOf(loop: TestLoop, errors: string[] = []): ApiHost {
  return {
    submit: (transactions) => loop.submit(transactions),
    view: () => loop.currentView(),
    metrics: () => loop.metrics(),
    openProofPort() {
      const { port1, port2 } = new MessageChannel();
      serveProofs(port1, (keys) => loop.executor.proveAll(keys));
      return port2;
    },
    internalError: (stack) => errors.push(stack),
    serviceFailed: (name, cause) => errors.push(`${name}: ${cause}`),
    whileApiIsDown: (delay) => delay,
    requestPeer: loop.requestPeer,
    log: loop.log,
    reportMissingFiles: loop.reportMissingFiles,
  };
}

function ledgerOf({ builder }: TestLoop) {
  const { chainId, secret } = builder.start.chain;
  return { chainId, secret };
}

async function start(overrides: Partial<ApiHost> = {}): Promise<Started> {
  const path = join(temporaryDirectory(), "chain");
  const loop = new TestLoop(await openExecutor({ path, genesis: GENESIS }));
  const errors: string[] = [];
  const thread = await ApiThread.start(
    {
      path,
      finalHeight: Height.of(0),
      access: "public" as const,
      ledger: ledgerOf(loop),
      files: testFileSettings(),
      messages: testMessageSettings(),
      api: LOCAL,
      metrics: LOCAL,
      limits: { ...API_LIMITS, linkMs: 2_000 },
    },
    { ...hostOf(loop, errors), ...overrides },
  );
  onTestFinished(() => thread.close());
  loop.final = (height, block) => {
    const { stateRoot } = loop.executor.store.outcome(height);
    thread.final(height, finalityOf(block, stateRoot));
    return Promise.resolve();
  };
  await loop.commit(loop.builder.funding(loop.builder.nextTime));
  return { loop, thread, url: `http://127.0.0.1:${thread.ports.api}`, errors };
}

test("N-70 the API thread serves submissions, waits, reads, proofs and events", async () => {
  const { loop, thread, url, errors } = await start();
  const all = Array.from({ length: 20 }, () => payment(loop));
  const batch = post(url, "/v1/transactions/batch?wait=final", packList(all.slice(10)));
  const singles = all.slice(0, 10).map((it) => post(url, "/v1/transactions?wait=final", it));
  await expect.poll(() => loop.waiting.size, { timeout: 60_000 }).toBe(20);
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
  const metrics = await fetch(`http://127.0.0.1:${thread.ports.metrics}/metrics`);
  expect(await metrics.text()).toContain("touchmark_api_event_subscribers");
  loop.statusOverrides = { halted: "state root mismatch" };
  await expect.poll(async () => (await call(url, "/v1/status")).body["halted"]).toBe("state root mismatch");
  expect(errors).toEqual([]);
});

/** Stops the timer that publishes the status, and collects the workers that start. */
function controlThreads(): Worker[] {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const workers: Worker[] = [];
  const collect = (worker: Worker) => workers.push(worker);
  process.on("worker", collect);
  onTestFinished(() => {
    vi.useRealTimers();
    process.off("worker", collect);
  });
  return workers;
}

test("N-661 reads make no call to the consensus thread", async () => {
  const workers = controlThreads();
  const { loop, thread, url } = await start();
  const calls: string[] = [];
  workers.at(-1)?.on("message", (message) => {
    // Message replication calls its peers on a timer.
    for (const it of message.messages ?? [message])
      if (it.kind === "request" && it.args[1] !== "message") calls.push(it.method);
  });
  const pending = payment(loop);
  await post(url, "/v1/transactions", pending);
  for (const path of [
    "status",
    "overview",
    "peers",
    "clocks",
    "proofs/0033ff",
    `transactions/${hexTxid(pending)}`,
  ]) {
    thread.statusChanged();
    expect(await call(url, `/v1/${path}`), path).toMatchObject({ status: 200 });
  }
  expect(calls).toEqual(["submit"]);
});

test("N-660 a silent thread is replaced, and the new one knows what happened in between", async () => {
  controlThreads();
  const [down, mayRestart] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const { loop, thread, errors } = await start({
    whileApiIsDown() {
      down.resolve();
      return mayRestart.promise;
    },
  });
  // No response can arrive during this call.
  vi.advanceTimersByTime(61_000);
  await down.promise;
  expect(errors).toEqual(["api: the thread stopped responding"]);
  await expect(thread.overview()).rejects.toMatchObject({ code: "API_FAILED" });
  const finalHeight = await loop.commit([payment(loop)]);
  loop.statusOverrides = { halted: "state root mismatch" };
  mayRestart.resolve();
  const { status } = await vi.waitFor(() => thread.overview(), { timeout: 60_000, interval: 100 });
  expect(status).toMatchObject({ finalHeight, halted: "state root mismatch" });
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
  const { loop, url, errors } = await start({ submit: () => Promise.reject(new Error("no mempool")) });
  expect(await problem(post(url, "/v1/transactions", payment(loop)))).toBe("500 INTERNAL");
  expect(errors.join()).toContain("no mempool");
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
    files: testFileSettings(),
    messages: testMessageSettings(),
  };
  await expect(
    ApiThread.start({ ...options, path, api: { host: "127.0.0.1", port } }, hostOf(loop)),
  ).rejects.toMatchObject({
    code: "API_LISTEN",
    at: `127.0.0.1:${port}`,
  });
  const missingPath = join(temporaryDirectory(), "chain");
  await expect(
    ApiThread.start({ ...options, path: missingPath, api: LOCAL }, hostOf(loop)),
  ).rejects.toMatchObject({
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
