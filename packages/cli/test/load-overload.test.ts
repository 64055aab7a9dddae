import { afterEach, expect, test, vi } from "vitest";
import { runLoad, type Sample } from "../src/load/load-run.ts";
import { type Stage, steadyStage } from "../src/load/schedule.ts";

const [STEP_MS, RUN_MS, CONCURRENCY] = [100, 500, 300];

afterEach(() => {
  vi.useRealTimers();
});

/** The most requests in flight, each of which is an open order. The network serves one request at a time. */
async function mostInFlight(stage: Stage, serviceMs: number, stepMs: number | undefined): Promise<number> {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  let [inFlight, max, freeAt, isDone] = [0, 0, 0, false];
  const serve = async () => {
    max = Math.max(max, ++inFlight);
    freeAt = Math.max(freeAt, performance.now()) + serviceMs;
    await new Promise((resolve) => setTimeout(resolve, freeAt - performance.now()));
    inFlight--;
    return "ok";
  };
  const request = () => ({ action: "step", isRead: false, result: serve() });
  const running = runLoad(
    { stages: [stage], concurrency: CONCURRENCY, stepMs },
    request,
    () => undefined,
  ).finally(() => {
    isDone = true;
  });
  while (!isDone) await vi.advanceTimersByTimeAsync(1);
  await running;
  return max;
}

test.each([
  ["an open", steadyStage(1_000, RUN_MS)],
  ["a closed", { ms: RUN_MS, rates: undefined }],
])("in %s loop, the open orders follow the capacity of an overloaded network", async (_, stage) => {
  expect(await mostInFlight(stage, 4, undefined)).toBe(CONCURRENCY);
  expect(await mostInFlight(stage, 4, STEP_MS)).toBe(32);
  expect(await mostInFlight(stage, 2, STEP_MS)).toBe(STEP_MS / 2);
});

test("requests that are queued behind a waiting one count as delayed, and their wait is queue time", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const samples: Sample[] = [];
  const stall = new Promise<string>((resolve) => setTimeout(resolve, 205, "ok"));
  const running = runLoad(
    { stages: [steadyStage(100, RUN_MS)], concurrency: 1 },
    () => ({ action: "step", isRead: false, result: stall }),
    (it) => samples.push(it),
  );
  while (samples.length < 50) await vi.advanceTimersByTimeAsync(1);
  expect(await running).toMatchObject({ delayed: 20, unsent: 0 });
  expect(samples[1]).toMatchObject({ dueAt: 10, sentAt: 205, endedAt: 205 });
});
