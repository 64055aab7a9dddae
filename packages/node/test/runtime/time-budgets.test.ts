import { expect, onTestFinished, test, vi } from "vitest";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";
import { TimeBudgets } from "../../src/runtime/time-budgets.ts";

test("N-57 attack: sixteen peers together get little more than a quarter of a thread's time", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const peers = toValidatorKeys(Array.from({ length: 16 }, (_, at) => new Uint8Array(32).fill(at)));
  const budgets = new TimeBudgets();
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
  expect(served / (500 * peers.length)).toBeCloseTo(0.27, 1);
});
