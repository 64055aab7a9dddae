import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { untilChanged } from "../src/runtime/until-changed.ts";

/** Wakes whoever sleeps again and again, and changes the word only at the end. */
const WAKER = `
  const { workerData: words, parentPort } = require("node:worker_threads");
  parentPort.postMessage("up");
  const end = Date.now() + 100;
  while (Date.now() < end) Atomics.notify(words, 0);
  Atomics.store(words, 0, 7);
  Atomics.notify(words, 0);
`;

test("a thread that is woken for something earlier sleeps on until there is an answer", async () => {
  const words = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const waker = new Worker(WAKER, { eval: true, workerData: words });
  await once(waker, "message");
  untilChanged(words, 0, 60_000);
  expect(words[0]).toBe(7);
  // Nobody will change it now.
  untilChanged(words, 7, 20);
  expect(words[0]).toBe(7);
  await waker.terminate();
});
