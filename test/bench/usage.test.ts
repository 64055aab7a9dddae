import { expect, test } from "vitest";
import { isSettled, usageBetween } from "../../bench/commits/usage.ts";

function metrics({ final = 30, delivered = 30, prepared = 30, transactions = 500, lag = 0, cpu = 5 } = {}) {
  return `touchmark_height{stage="final"} ${final}
touchmark_height{stage="delivered"} ${delivered}
touchmark_replica_events_total{kind="prepared"} ${prepared}
touchmark_transactions_total ${transactions}
touchmark_index_lag_blocks ${lag}
touchmark_cpu_seconds_total ${cpu}`;
}

const START = metrics({ final: 10, delivered: 10, prepared: 10, transactions: 100, cpu: 2 });

test("the usage excludes the work before the first scrape", () => {
  const usage = { cpuSeconds: 3, transactions: 400, blocks: 20, viewChanges: 0 };
  expect(usageBetween(START, metrics(), 400)).toEqual(usage);
});

test("a validator that missed transactions or votes causes an error", () => {
  expect(() => usageBetween(START, metrics(), 401)).toThrow("ordered 400 transactions, but 401 were sent");
  expect(() => usageBetween(START, metrics({ prepared: 12 }), 400)).toThrow("prepared only 2 of 20 blocks");
});

test("a network is not settled while a validator has blocks to order, finalize or index", () => {
  expect(isSettled([metrics(), metrics()])).toBe(true);
  for (const behind of [{ transactions: 499 }, { final: 29 }, { lag: 1 }])
    expect(isSettled([metrics(), metrics(behind)])).toBe(false);
});
