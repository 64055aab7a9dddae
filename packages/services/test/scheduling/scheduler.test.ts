import {
  currentCharge,
  inTurn,
  type Payer,
  QUEUE_WAIT_MS,
  Scheduler,
} from "@touchmark/client/native/scheduler";
import { expect, test, vi } from "vitest";
import { TestClock } from "./test-clock.ts";

const RUN_MS = 20_000;
const anonymous = (id: number): Payer => ({ group: "anonymous", id: `${id}` });

function setUp(clientTimePercent = 20) {
  const clock = new TestClock();
  const scheduler = new Scheduler({ clock, clientTimePercent });
  const spend = (ms: number): void => {
    clock.time += ms;
  };
  /** Each payer sends one request after another for RUN_MS. Resolves to the share of that time that they got. */
  const flood = async (payers: readonly Payer[], ms: number, work: (ms: number) => unknown = spend) => {
    let served = 0;
    const request = async () => {
      if (clock.time >= RUN_MS) return;
      await work(ms);
      served++;
    };
    const loops = payers.map(async (payer) => {
      while (clock.time < RUN_MS) await scheduler.run(payer, request).catch(() => undefined);
    });
    await Promise.all(loops);
    return (served * ms) / RUN_MS;
  };
  return { clock, scheduler, spend, flood };
}

test("N-100 a caller gets its share of time, whether the work is before an await, after it or on another thread", async () => {
  const { clock, spend, flood } = setUp();
  const shares = [
    flood([anonymous(1)], 10),
    flood([{ group: "member", id: "" }], 100, async (ms) => {
      await new Promise<void>((resolve) => clock.after(0, resolve));
      spend(ms);
    }),
    flood([{ group: "peer", id: "" }], 100, (ms) => inTurn("index", () => currentCharge()?.(ms))),
  ];
  await clock.advance(2 * RUN_MS);
  for (const share of await Promise.all(shares)) expect(share).toBeCloseTo(0.22, 1);
});

test("N-100 attack: 200 addresses and 200 free accounts get no more time than one member or one submitter", async () => {
  const { clock, flood } = setUp(50);
  const many = (group: Payer["group"], length: number) =>
    Array.from({ length }, (_, id) => ({ group, id: `${id}` }));
  const shares = [
    flood(many("anonymous", 200), 70),
    flood(many("customer", 200), 70),
    flood(many("member", 1), 10),
    flood(many("submit", 1), 10),
  ];
  await clock.advance(2 * RUN_MS);
  for (const share of await Promise.all(shares)) expect(share).toBeCloseTo(0.25, 1);
});

test("N-100 callers divide their group's half of a core by time, not by requests", async () => {
  const { clock, flood } = setUp(50);
  const shares = [flood([anonymous(1)], 100), flood([anonymous(2)], 5)];
  await clock.advance(2 * RUN_MS);
  for (const share of await Promise.all(shares)) expect(share).toBeCloseTo(0.27, 1);
});

test("N-100 waiting requests block nobody, and neither the wait nor later background work is charged", async () => {
  const { clock, scheduler, spend } = setUp();
  const [final, later] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const waiting = Array.from({ length: 500 }, () => scheduler.run(anonymous(1), () => final.promise));
  await scheduler.run(anonymous(1), () => void later.promise.then(() => spend(RUN_MS)));
  await clock.advance(RUN_MS);
  later.resolve();
  final.resolve();
  await Promise.all(waiting);
  const work = vi.fn();
  void scheduler.run(anonymous(1), work);
  await clock.advance();
  expect(work).toHaveBeenCalled();
});

test("N-100 attack: a group queues one call on another thread, and its other calls expire without running", async () => {
  const { clock, scheduler } = setUp();
  const slow = Promise.withResolvers<void>();
  const query = vi.fn(() => slow.promise);
  const results = Promise.allSettled(
    [1, 2].map((id) => scheduler.run(anonymous(id), () => inTurn("index", query))),
  );
  await scheduler.run({ group: "member", id: "" }, () => inTurn("index", () => undefined));
  await scheduler.run(anonymous(2), () => inTurn("executor", () => undefined));
  await clock.advance(QUEUE_WAIT_MS);
  slow.reject("failed");
  expect(await results).toMatchObject([{ reason: "failed" }, { reason: { code: "RATE_LIMITED" } }]);
  expect(query).toHaveBeenCalledOnce();
  expect(await scheduler.run(anonymous(2), () => inTurn("index", () => "served"))).toBe("served");
});

test("N-100 the time in which a caller waits for its share is counted, and idle time is not", async () => {
  const { clock, scheduler, flood } = setUp();
  const share = flood([anonymous(1)], 10);
  await clock.advance(2 * RUN_MS);
  expect(scheduler.throttledMs / RUN_MS).toBeCloseTo(1 - (await share), 1);
});
