import { setImmediate } from "node:timers/promises";
import { InputError } from "@touchmark/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { HttpError } from "../../src/server/http-error.ts";
import { JOBS_PER_CALLER_MAX, WALL_TIME_FACTOR, WorkerPool } from "../../src/workers/worker-pool.ts";
import type { TestJobs } from "./test-pool-worker.ts";

/** The clock stands still, so a job reaches its limit on wall time only when the test says so. */
function startPool(cpuSecondsMax = 600) {
  const stopped = new AbortController();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => {
    stopped.abort();
    vi.useRealTimers();
  });
  const entry = new URL("./test-pool-worker.ts", import.meta.url);
  const pool = new WorkerPool<TestJobs>(entry, { cpuSecondsMax, memoryMiBMax: 512 }, stopped.signal);
  return { pool, stop: () => stopped.abort() };
}

test("while one caller fills its queue with endless queries, another is served, and each query is stopped", async () => {
  const { pool, stop } = startPool(1);
  await pool.run("rival", "echo", "started");
  const [first, ...waiting] = Array.from({ length: JOBS_PER_CALLER_MAX + 1 }, () =>
    pool.run("rival", "query").catch((error: unknown) => error),
  );
  expect(await waiting.pop()).toMatchObject({ status: 503, message: expect.stringContaining("in progress") });
  expect(await pool.run("erp", "echo", "served")).toBe("served");
  expect(await first).toMatchObject({
    status: 413,
    message: expect.stringContaining("than 1 s of CPU time"),
  });
  stop();
  for (const it of waiting) expect(await it).toMatchObject({ status: 503 });
});

test("when two callers occupy all workers, a third waits for only one job of each, which ends at the wall limit", async () => {
  const cpuSecondsMax = 600;
  const { pool } = startPool(cpuSecondsMax);
  await Promise.all(["a", "b"].map((it) => pool.run(it, "echo", "started")));
  const [first] = ["a", "a", "a", "b", "b", "b"].map((it) =>
    pool.run(it, "wait").catch((error: unknown) => error),
  );
  await setImmediate();
  const third = pool.run("c", "echo", "served");
  await setImmediate();
  vi.advanceTimersByTime(WALL_TIME_FACTOR * cpuSecondsMax * 1_000);
  expect(await first).toMatchObject({ status: 503, message: expect.stringContaining("too busy") });
  expect(await third).toBe("served");
});

test("a job that exceeds a memory limit or fails gets a clear error, and the next job runs", async () => {
  const { pool } = startPool();
  await expect(pool.run("cad", "allocate", 600)).rejects.toThrow(/needs more than .* of memory/);
  await expect(pool.run("cad", "expand")).rejects.toThrow("expands to more than");
  await expect(pool.run("cad", "quote")).rejects.toThrow("expands to more than");
  await expect(pool.run("cad", "exit")).rejects.toMatchObject({ status: 500, code: "WORKER_FAILED" });
  const refusal = await pool.run("cad", "refuse").catch((error: unknown) => error);
  expect(refusal).toBeInstanceOf(InputError);
  expect(refusal).toMatchObject({ message: "a.csv is empty", advice: "Export it again.", code: "EMPTY" });
  expect(await pool.run("cad", "echo", "next")).toBe("next");
});

test("a job gets the results and errors of its own services, and its signal ends it", async () => {
  const { pool } = startPool();
  const ask = (answer: (text: string) => unknown, signal = new AbortController().signal) =>
    pool.runFor({ caller: "erp", services: { answer }, signal }, "ask", "rows");
  expect(await ask((it) => `no ${it}`)).toBe("no rows");

  const refused = ask(() => Promise.reject(new HttpError(403, "SPENDING_LIMIT", "Raise the limit.")));
  await expect(refused).rejects.toBeInstanceOf(HttpError);
  await expect(refused).rejects.toMatchObject({ status: 403, code: "SPENDING_LIMIT" });

  const cancelled = new AbortController();
  await expect(ask(() => cancelled.abort(), cancelled.signal)).rejects.toMatchObject({ status: 503 });
});
