import { expect, test } from "vitest";
import { secondsByGroup } from "../../bench/net/node-figures.ts";

/** The CPU seconds of a validator's threads, by their names in Node 26. */
const THREADS = [
  { name: "node-MainThread", cpuSeconds: 1 },
  { name: "node-V8Worker", cpuSeconds: 2 },
  { name: "node-V8Worker", cpuSeconds: 3 },
  { name: "executor", cpuSeconds: 4 },
  { name: "verifier", cpuSeconds: 6 },
  { name: "api", cpuSeconds: 7 },
  { name: "index", cpuSeconds: 0 },
  { name: "database", cpuSeconds: 8 },
  { name: "libuv-worker", cpuSeconds: 9 },
];

test("consensus and V8 have their own groups, and an idle thread fills its group", () => {
  const expected = { loop: 1, runtime: 5, executor: 4, verifier: 6, api: 7, indexer: 0, files: 17 };
  expect(Object.fromEntries(secondsByGroup(THREADS))).toEqual(expected);
});

test("a renamed thread causes an error that names its group", () => {
  const renamed = THREADS.map((it) => ({ ...it, name: it.name.replace("MainThread", "main") }));
  expect(() => secondsByGroup(renamed)).toThrow(/counts as loop\. Its threads are node-main, /);
});
