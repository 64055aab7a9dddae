import { expect, onTestFinished, test, vi } from "vitest";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";
import { readCostMs, rotationRestMs, TimeBudgets } from "../../src/runtime/time-budgets.ts";

test.each([
  { work: "compute", cpuShare: 1, expected: 0.27 },
  { work: "wait for a core a third of the time", cpuShare: 2 / 3, expected: 0.41 },
  { work: "wait for the disk", cpuShare: 0, expected: 0.54 },
])(
  "N-57 attack: sixteen peers whose requests $work occupy $expected of a thread",
  ({ cpuShare, expected }) => {
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const cpu = vi.spyOn(process, "threadCpuUsage");
    cpu.mockImplementation(() => ({ user: 1_000 * cpuShare * performance.now(), system: 0 }));
    onTestFinished(() => cpu.mockRestore());
    const peers = toValidatorKeys(Array.from({ length: 16 }, (_, at) => new Uint8Array(32).fill(at)));
    const budgets = new TimeBudgets(readCostMs);
    let served = 0;
    for (let round = 0; round < 500; round++) {
      for (const peer of peers) {
        const tenMs = () => vi.advanceTimersByTime(10);
        if (budgets.isExhausted(peer)) tenMs();
        else {
          budgets.charge(peer, tenMs);
          served += 1;
        }
      }
    }
    expect(served / (500 * peers.length)).toBeCloseTo(expected, 1);
  },
);

test("T-18 a short wait shortens the pause to no less than a quarter of the step, and a long wait lengthens the pause", () => {
  const pauses = [10, 15, 50, 1_000].map((wallMs) => Math.round(rotationRestMs({ cpuMs: 10, wallMs })));
  expect(pauses).toEqual([10, 5, 13, 900]);
});
