import { Duration, Height, MILLISECOND, Nanos, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { InFlightLimit } from "../../src/mempool/admission.ts";
import { VerificationLimit } from "../../src/mempool/mempool.ts";

/** A model of the network: its throughput, its minimum latency and its block interval. */
interface Network {
  readonly perSecond: number;
  readonly minLatencyMs: bigint;
  readonly intervalMs: bigint;
}

interface Waiting {
  readonly key: string;
  readonly validator: number;
  readonly at: bigint;
}

const SECONDS = 20n;

/**
 * Simulates validators under unlimited client load, each starting at the given second. Only the second half
 * is counted, after the limit has ramped up.
 */
function flood(
  { perSecond, minLatencyMs, intervalMs }: Network,
  startSeconds: readonly bigint[] = [0n],
): { readonly executed: readonly number[]; readonly waited: bigint } {
  const validators = startSeconds.map((begin) => ({
    limit: new InFlightLimit(),
    begin: begin * SECOND,
    executed: 0,
  }));
  const queue: Waiting[] = [];
  let [waited, next, height] = [0n, 0, Height.of(1)];
  const perBlock = (perSecond * Number(intervalMs)) / 1_000;
  for (let now = 0n; now < SECONDS * SECOND; now += intervalMs * MILLISECOND) {
    const due = queue.filter((it) => now - it.at >= minLatencyMs * MILLISECOND).slice(0, perBlock);
    queue.splice(0, due.length);
    height = Height.of(height + 1);
    const keys = due.map((it) => it.key);
    for (const { at } of due) waited = now - at;
    for (const [validator, it] of validators.entries()) {
      it.limit.ordered(height, keys);
      it.limit.executed(height, Nanos.of(now));
      if (2n * now >= SECONDS * SECOND)
        it.executed += due.filter((one) => one.validator === validator).length;
      while (now >= it.begin && it.limit.hasCapacity(Nanos.of(now))) {
        next += 1;
        it.limit.add(`${next}`, Nanos.of(now));
        queue.push({ key: `${next}`, validator, at: now });
      }
    }
  }
  return { executed: validators.map((it) => it.executed), waited };
}

test.each([
  { perSecond: 200, minLatencyMs: 50n, intervalMs: 10n },
  { perSecond: 1_000, minLatencyMs: 50n, intervalMs: 10n },
  { perSecond: 8_000, minLatencyMs: 50n, intervalMs: 10n },
  // Distant validators.
  { perSecond: 400, minLatencyMs: 800n, intervalMs: 10n },
  // Overloaded hosts: transactions admitted while one block is in progress go into the next.
  { perSecond: 1_000, minLatencyMs: 100n, intervalMs: 400n },
])(
  "N-68 the in-flight limit keeps throughput high and latency bounded at $perSecond per second, $minLatencyMs ms latency and $intervalMs ms blocks",
  (network) => {
    const { executed, waited } = flood(network);
    expect(executed[0]).toBeGreaterThan((0.8 * network.perSecond * Number(SECONDS)) / 2);
    expect(waited).toBeLessThanOrEqual(1_250n * MILLISECOND);
  },
);

test("N-68 a validator whose clients start later gets its share of the blocks", () => {
  const { executed } = flood({ perSecond: 1_000, minLatencyMs: 50n, intervalMs: 50n }, [0n, 1n]);
  const [first = 0, second = 0] = executed;
  expect(first + second).toBeGreaterThan(9_000);
  expect(second).toBeGreaterThan(0.7 * first);
});

test("N-68 rejected and stale transactions free capacity, and ordered ones count until they are executed", () => {
  const limit = new InFlightLimit();
  const fill = (now: bigint): readonly string[] => {
    const keys: string[] = [];
    for (; limit.hasCapacity(Nanos.of(now)); keys.push(`${now} ${keys.length}`))
      limit.add(`${now} ${keys.length}`, Nanos.of(now));
    return keys;
  };
  const first = fill(SECOND);
  expect(fill(2n * SECOND)).toEqual([]);
  limit.remove(`${SECOND} 0`);
  expect(fill(2n * SECOND)).toHaveLength(1);
  const second = fill(10n * SECOND);
  expect(second).toHaveLength(first.length);
  limit.ordered(Height.of(7), second);
  expect(fill(20n * SECOND)).toEqual([]);
  limit.executed(Height.of(7), Nanos.of(20n * SECOND));
  expect(fill(20n * SECOND).length).toBeGreaterThan(first.length);
});

test("N-68 an overloaded host admits half as many, and recovers when verification is fast again", () => {
  const [limit, checks] = [
    new InFlightLimit(),
    new VerificationLimit({ verifyTimeout: Duration.of(100n * MILLISECOND) }),
  ];
  const now = Nanos.of(SECOND);
  const capacityAfter = (checkMs: bigint): number => {
    for (let i = 0; i < 200; i++) checks.record(checkMs * MILLISECOND);
    let capacity = 0;
    while (limit.hasCapacity(now, checks.isOverloaded)) limit.add(`${capacity++}`, now);
    for (let i = 0; i < capacity; i++) limit.remove(`${i}`);
    return capacity;
  };
  const executed = Array.from({ length: 400 }, (_, i) => `executed ${i}`);
  for (const key of executed) limit.add(key, now);
  limit.ordered(Height.of(1), executed);
  limit.executed(Height.of(1), now);
  expect([5n, 60n, 60n, 5n].map(capacityAfter)).toEqual([64 + 200, 64 + 100, 64 + 100, 64 + 200]);
});
