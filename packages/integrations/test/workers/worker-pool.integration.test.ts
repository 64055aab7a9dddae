import { InputError } from "@touchmark/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { JOBS_PER_CALLER_MAX, WorkerPool } from "../../src/workers/worker-pool.ts";
import type { TestJobs } from "./test-pool-worker.ts";

/** The clock stands still, so a job reaches its time limit only when the test says so. */
function startPool() {
  const stopped = new AbortController();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    stopped.abort();
    vi.useRealTimers();
  });
  const entry = new URL("./test-pool-worker.ts", import.meta.url);
  const pool = new WorkerPool<TestJobs>(entry, { secondsMax: 5, memoryMiBMax: 512 }, stopped.signal);
  return { pool, stop: () => stopped.abort() };
}

test("while one caller fills its queue with endless queries, another is served, and each query is stopped", async () => {
  const { pool, stop } = startPool();
  await pool.run("rival", "echo", "started");
  const [first, ...waiting] = Array.from({ length: JOBS_PER_CALLER_MAX + 1 }, () =>
    pool.run("rival", "query").catch((error: unknown) => error),
  );
  expect(await waiting.pop()).toMatchObject({ status: 503, message: expect.stringContaining("in progress") });
  expect(await pool.run("erp", "echo", "served")).toBe("served");
  vi.advanceTimersByTime(5_000);
  expect(await first).toMatchObject({ status: 413, message: expect.stringContaining("than 5 seconds") });
  stop();
  for (const it of waiting) expect(await it).toMatchObject({ status: 503 });
});

test("callers take turns when all workers are busy", async () => {
  const { pool } = startPool();
  const served: string[] = [];
  const callers = [...Array<string>(10).fill("a"), ...Array<string>(10).fill("b"), "c"];
  await Promise.all(callers.map(async (it) => served.push(await pool.run(it, "echo", it))));
  const before = served.slice(0, served.indexOf("c"));
  expect(before.length).toBeLessThan(10);
});

test("a job that exceeds a memory limit or fails gets a clear error, and the next job runs", async () => {
  const { pool } = startPool();
  await expect(pool.run("cad", "allocate", 600)).rejects.toThrow(/needs more than .* of memory/);
  await expect(pool.run("cad", "expand")).rejects.toThrow("expands to more than");
  const refusal = await pool.run("cad", "refuse").catch((error: unknown) => error);
  expect(refusal).toBeInstanceOf(InputError);
  expect(refusal).toMatchObject({ message: "a.csv is empty", advice: "Export it again.", code: "EMPTY" });
  expect(await pool.run("cad", "echo", "next")).toBe("next");
});
