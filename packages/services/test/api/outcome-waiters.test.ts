import { Height, Nanos, toTxid } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { type AwaitedTransaction, OutcomeWaiters } from "../../src/api/outcome-waiters.ts";

const FINAL = { kind: "final", height: Height.of(1), status: undefined } as const;
const [LATE, EXPIRED] = [{ kind: "late" }, { kind: "expired" }] as const;

function transaction(seed: number) {
  return { txid: toTxid(new Uint8Array(32).fill(seed)), validUntil: Nanos.of(BigInt(seed)) };
}

const [a, b, c] = [transaction(1), transaction(2), transaction(3)];

function newWaiters(): OutcomeWaiters {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  return new OutcomeWaiters();
}

function waitForAll(waiters: OutcomeWaiters, transactions: readonly AwaitedTransaction[], ms: number) {
  return waiters.watch(transactions).wait(
    transactions.map(() => true),
    ms,
  );
}

test("N-71 an outcome that arrives before the wait is kept, and a rejected transaction is not awaited", async () => {
  const waiters = newWaiters();
  const watch = waiters.watch([a, b]);
  waiters.resolve(a.txid, FINAL);
  expect(await watch.wait([true, false], 10)).toEqual([FINAL, LATE]);
  expect([waiters.size, waiters.isEmpty, vi.getTimerCount()]).toEqual([0, true, 0]);
});

test("N-71 a request gets a result for each transaction, also if only some end before its timeout", async () => {
  const waiters = newWaiters();
  const results = waitForAll(waiters, [c, b, a, b], 10);
  waiters.resolve(b.txid, FINAL);
  waiters.expire(b.validUntil);
  expect(waiters.size).toBe(1);
  vi.advanceTimersByTime(10);
  expect(await results).toEqual([LATE, FINAL, EXPIRED, FINAL]);
  expect([waiters.size, waiters.has(c.txid)]).toEqual([0, false]);
});

test.each([0, 1, 2])(
  "N-71 when request %i times out, the others still get the transaction's outcome",
  async (short) => {
    const waiters = newWaiters();
    const requests = [0, 1, 2].map((at) => waitForAll(waiters, [a], at === short ? 10 : 100));
    vi.advanceTimersByTime(10);
    waiters.resolve(a.txid, FINAL);
    expect([waiters.size, waiters.has(a.txid), vi.getTimerCount()]).toEqual([0, false, 0]);
    expect(await Promise.all(requests)).toEqual([0, 1, 2].map((at) => [at === short ? LATE : FINAL]));
  },
);

test("O-2 each transaction expires when the horizon reaches its validUntil", async () => {
  const waiters = newWaiters();
  const results = waitForAll(waiters, [c, a, b], 10);
  const sizes = [a, b, c].map(({ validUntil }) => {
    waiters.expire(validUntil);
    return waiters.size;
  });
  expect(sizes).toEqual([2, 1, 0]);
  expect(await results).toEqual([EXPIRED, EXPIRED, EXPIRED]);
});
