import { once } from "node:events";
import { readdirSync } from "node:fs";
import { MessageChannel, Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { NodeError } from "../../src/runtime/errors.ts";
import {
  buffersOf,
  type RpcOptions,
  startWorker,
  stopWorker,
  Transfer,
  WorkerRpc,
} from "../../src/runtime/worker-rpc.ts";
import { temporaryDirectory } from "../execution/threads.ts";

interface Server {
  echo(bytes: Uint8Array): Uint8Array;
  progress(label: string): string;
  fail(isNodeError: boolean): void;
  hang(): void;
}

interface Client {
  event(label: string): void;
}

const origin = { code: "EXECUTOR_FAILED", at: "server" } as const;

function connect(options: Pick<RpcOptions<Client>, "timeout"> = {}) {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const events: string[] = [];
  const received: Uint8Array[] = [];
  const server: WorkerRpc<Client, Server> = new WorkerRpc<Client, Server>(port2, {
    origin,
    handlers: {
      echo: (bytes) => {
        received.push(bytes);
        return new Transfer(bytes, buffersOf([bytes]));
      },
      progress: (label) => {
        server.notify("event", [`event ${label}`]);
        return `result ${label}`;
      },
      fail: (isNodeError) => {
        if (isNodeError)
          return Promise.reject(new NodeError("STORE_IO", { at: "/data", detail: "disk full" }));
        throw new TypeError("unexpected");
      },
      hang: () => new Promise<void>(() => undefined),
    },
  });
  const handlers = { event: (label: string) => void events.push(label) };
  return { client: new WorkerRpc<Server, Client>(port1, { origin, handlers, ...options }), events, received };
}

test("responses and notifications arrive in the order in which they were sent", async () => {
  const { client, events } = connect();
  await Promise.all(
    ["a", "b"].map((it) => client.call("progress", [it]).then((result) => events.push(result))),
  );
  expect(events).toEqual(["event a", "result a", "event b", "result b"]);
});

test("buffers in a transfer list are moved in both directions", async () => {
  const { client, received } = connect();
  const bytes = Uint8Array.of(1, 2, 3);
  expect(await client.call("echo", [bytes], buffersOf([bytes]))).toEqual(Uint8Array.of(1, 2, 3));
  expect([bytes, ...received].map((it) => it.length)).toEqual([0, 0]);
});

test("a NodeError keeps its fields across threads, and any other error gets the server's code", async () => {
  const { client } = connect();
  await expect(client.call("fail", [true])).rejects.toMatchObject({
    code: "STORE_IO",
    at: "/data",
    detail: "disk full",
  });
  await expect(client.call("fail", [false])).rejects.toMatchObject({
    ...origin,
    cause: expect.stringContaining("unexpected"),
  });
});

test("abort rejects pending and later calls", async () => {
  const { client } = connect();
  const pending = client.call("hang", []);
  client.abort(new Error("stopped"));
  await expect(pending).rejects.toThrow("stopped");
  await expect(client.call("progress", ["a"])).rejects.toThrow("stopped");
});

test("a call without a response is rejected after the timeout", async () => {
  const { client } = connect({ timeout: { ms: 10, error: (method) => new Error(`${method} timed out`) } });
  await expect(client.call("hang", [])).rejects.toThrow("hang timed out");
});

test("stopWorker lets a worker finish loading, and returns if the worker fails to load", async () => {
  const url = new URL("./loading-worker.ts", import.meta.url);
  const isLoaded = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  await stopWorker(startWorker(url, "verifier", isLoaded));
  expect(isLoaded[0]).toBe(1);
  const errors: unknown[] = [];
  await stopWorker(startWorker(url, "verifier", undefined).on("error", (it) => errors.push(it)));
  expect(errors).toHaveLength(1);
});

test.each(["blocks", "throws"])("N-660 the child of a worker that %s finishes loading", async (fault) => {
  const isLoaded = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const worker = startWorker(new URL("./parent-worker.ts", import.meta.url), "api", { isLoaded, fault });
  const errors: string[] = [];
  await stopWorker(worker.on("error", (it) => errors.push(String(it))));
  expect(errors).toEqual(fault === "throws" ? ["Error: the parent failed"] : []);
  expect(isLoaded[0]).toBe(1);
});

test("N-411 combined calls share one message each way, and a slow or failed call does not affect the others", async () => {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  let messages = 0;
  for (const port of [port1, port2]) port.on("message", () => messages++);
  const slow = Promise.withResolvers<string>();
  const handlers = {
    progress(label: string) {
      if (label === "bad") throw new TypeError(label);
      return label === "slow" ? slow.promise : label;
    },
  };
  new WorkerRpc<Client, typeof handlers>(port2, { origin, handlers });
  const client = new WorkerRpc<Server>(port1, { origin, handlers: {}, combined: "progress" });
  const [first, ...others] = ["slow", "a", "bad", "b"].map((it) =>
    client.call("progress", [it]).catch(() => "failed"),
  );
  expect([await Promise.all(others), messages]).toEqual([["a", "failed", "b"], 2]);
  slow.resolve("done");
  expect(await first).toBe("done");
});

test("a worker saves its compiled code once it has loaded, so that a restart after a kill can use it", async () => {
  const cache = temporaryDirectory();
  const worker = new Worker(new URL("./loading-worker.ts", import.meta.url), {
    workerData: new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)),
    env: { NODE_COMPILE_CACHE: cache },
    execArgv: [],
  });
  onTestFinished(() => stopWorker(worker));
  await once(worker, "message");

  const entries = readdirSync(cache, { recursive: true, withFileTypes: true });
  expect(entries.filter((it) => it.isFile())).not.toEqual([]);
});
