import { expect, test } from "vitest";
import { capacityCurve } from "../src/capacity/curve.ts";
import { predictPeak } from "../src/capacity/prediction.ts";
import { quietPlan } from "../src/plan/plan.ts";
import { runPlan, TOUCHMARK } from "../src/run/run.ts";
import { Cores, Thread } from "../src/world/cores.ts";
import type { Costs, Hardware } from "../src/world/resources.ts";
import { MICROS, MILLIS, Scheduler, SECONDS } from "../src/world/time.ts";

/** Only a WAL write and a block take time. Each test adds one large cost, whose limit is easy to calculate. */
const COSTS: Costs = {
  sign: 0,
  verify: 0,
  packet: 0,
  byte: 0,
  message: 0,
  sighting: 0,
  block: 0,
  arrival: 0,
  walWrite: 0,
  walSync: MILLIS,
  verifyTransfer: 0,
  executeBlock: MILLIS,
  executeTransfer: 0,
  apiRequest: 0,
  apiTransfer: 0,
  backgroundShare: 0,
};

function hardwareWith(costs: Partial<Costs>, changes: Partial<Hardware> = {}): Hardware {
  const host = { cores: 8, isShared: false, verifiers: 1, bitsPerSecond: 1e9 };
  return { ...host, costs: { ...COSTS, ...costs }, ...changes };
}

test("a thread runs one job at a time, and runnable threads share the cores equally", () => {
  const scheduler = new Scheduler();
  const cores = new Cores(scheduler, 2);
  const ends: number[] = [];
  for (const times of [[10], [10], [10], [20, 5]]) {
    const thread = new Thread(cores);
    for (const time of times) thread.work(time, () => ends.push(scheduler.now));
  }
  scheduler.run(SECONDS);
  expect(ends).toEqual([20, 20, 20, 30, 35]);
});

/** Each of these hosts can handle 750 transfers per second. */
const TIME = SECONDS / 750;
const LIMITS: readonly (readonly [limit: string, Hardware])[] = [
  ["consensus thread", hardwareWith({ arrival: TIME })],
  ["verifier threads", hardwareWith({ verifyTransfer: 2 * TIME }, { verifiers: 2 })],
  ["executor thread", hardwareWith({ executeTransfer: TIME })],
  ["API thread", hardwareWith({ apiTransfer: 4 * TIME })],
  ["cores", hardwareWith({ verifyTransfer: TIME / 2, executeTransfer: TIME / 2 }, { cores: 1 })],
  // A host sends a quarter of the bodies and all its sightings and votes to three peers: about 330 bytes per transfer.
  ["link", hardwareWith({}, { bitsPerSecond: 750 * 330 * 8 })],
];

test.each(LIMITS)(
  "a curve ends at the first rate above the calculated capacity if the limit is the %s",
  (limit, hardware) => {
    const [...points] = capacityCurve({
      protocol: TOUCHMARK,
      seed: 1,
      validators: 4,
      delays: [[MILLIS]],
      hardware,
    });
    expect(points).toMatchObject([
      { offered: 500, limit: undefined },
      { offered: 1_000, limit },
    ]);
  },
);

test("validators that share two cores get two seconds of CPU time per second", () => {
  const costs = { ...COSTS, executeBlock: 0, verifyTransfer: 100 * MICROS, backgroundShare: 0.25 };
  const { rate, cpuMicros } = predictPeak({ host: "", cores: 2, costs, peaks: [] }, 4);
  expect(cpuMicros / 125).toBeCloseTo(1, 1);
  expect(rate / 4_000).toBeCloseTo(1, 1);
});

test("a cluster with limited resources keeps every property when a host crashes", () => {
  const hardware = hardwareWith({ packet: 200 * MICROS, verify: 500 * MICROS, verifyTransfer: 20 * MILLIS });
  const faults = [
    { at: 510 * MILLIS, kind: "crash", hosts: [1] },
    { at: 515 * MILLIS, kind: "heal" },
  ] as const;
  const plan = {
    ...quietPlan({ seed: 1, validators: 7, transactions: 15 }),
    hardware,
    faults,
    healedAt: 515 * MILLIS,
  };
  expect(runPlan(plan, { protocol: TOUCHMARK }).violations).toEqual([]);
});
