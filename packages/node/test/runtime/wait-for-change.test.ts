import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { waitForChange } from "../../src/runtime/wait-for-change.ts";

/** Sends spurious wake-ups for 100 ms, and then changes the word. */
const WAKER = `
  const { workerData: words, parentPort } = require("node:worker_threads");
  parentPort.postMessage("up");
  const end = Date.now() + 100;
  while (Date.now() < end) Atomics.notify(words, 0);
  Atomics.store(words, 0, 7);
  Atomics.notify(words, 0);
`;

test("waitForChange ignores spurious wake-ups and returns on a change or a timeout", async () => {
  const words = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const waker = new Worker(WAKER, { eval: true, workerData: words });
  await once(waker, "message");
  waitForChange(words, 0, 60_000);
  expect(words[0]).toBe(7);
  // No further change, so this call times out.
  waitForChange(words, 7, 20);
  expect(words[0]).toBe(7);
  await waker.terminate();
});
