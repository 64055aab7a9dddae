import { Height, MILLISECOND, Nanos, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { CheckingPace } from "../../src/mempool/checking-pace.ts";
import { ClientPace } from "../../src/mempool/client-pace.ts";

/** Validators that execute so many a second, in a block each so many milliseconds, and each after so many at the least. */
interface Network {
  readonly perSecond: number;
  readonly leastMs: bigint;
  readonly betweenMs: bigint;
}

interface Waiting {
  readonly key: string;
  readonly of: number;
  readonly at: bigint;
}

const SECONDS = 20n;

/**
 * Validators whose clients always have more, from the beginning or from a second on. What is executed counts from the
 * middle on: at first only few may come in.
 */
function flood(
  { perSecond, leastMs, betweenMs }: Network,
  begins: readonly bigint[] = [0n],
): { readonly executed: readonly number[]; readonly waited: bigint } {
  const paces = begins.map((begin) => ({ pace: new ClientPace(), begin: begin * SECOND, executed: 0 }));
  const queue: Waiting[] = [];
  let [waited, next, height] = [0n, 0, Height.of(1)];
  const perBlock = (perSecond * Number(betweenMs)) / 1_000;
  for (let now = 0n; now < SECONDS * SECOND; now += betweenMs * MILLISECOND) {
    const due = queue.filter((it) => now - it.at >= leastMs * MILLISECOND).slice(0, perBlock);
    queue.splice(0, due.length);
    height = Height.of(height + 1);
    const keys = due.map((it) => it.key);
    for (const { at } of due) waited = now - at;
    for (const [of, it] of paces.entries()) {
      it.pace.ordered(height, keys);
      it.pace.executed(height, Nanos.of(now));
      if (2n * now >= SECONDS * SECOND) it.executed += due.filter((one) => one.of === of).length;
      while (now >= it.begin && it.pace.mayRead(Nanos.of(now))) {
        next += 1;
        it.pace.read(`${next}`, Nanos.of(now));
        queue.push({ key: `${next}`, of, at: now });
      }
    }
  }
  return { executed: paces.map((it) => it.executed), waited };
}

test.each([
  { perSecond: 200, leastMs: 50n, betweenMs: 10n },
  { perSecond: 1_000, leastMs: 50n, betweenMs: 10n },
  { perSecond: 8_000, leastMs: 50n, betweenMs: 10n },
  // Distant ones.
  { perSecond: 400, leastMs: 800n, betweenMs: 10n },
  // Busy machines: what is read while one block is on its way comes into the next one.
  { perSecond: 1_000, leastMs: 100n, betweenMs: 400n },
])(
  "N-68 validators are kept busy, and nothing waits in them for long: $perSecond a second, after $leastMs ms, each $betweenMs ms",
  (network) => {
    const { executed, waited } = flood(network);
    expect(executed[0]).toBeGreaterThan((0.8 * network.perSecond * Number(SECONDS)) / 2);
    expect(waited).toBeLessThanOrEqual(1_250n * MILLISECOND);
  },
);

test("N-68 a validator whose clients come later gets its part of the blocks", () => {
  const { executed } = flood({ perSecond: 1_000, leastMs: 50n, betweenMs: 50n }, [0n, 1n]);
  const [first = 0, second = 0] = executed;
  expect(first + second).toBeGreaterThan(9_000);
  expect(second).toBeGreaterThan(0.7 * first);
});

test("N-68 what is turned away, or in no block for long, keeps nobody out, and what is in a block does", () => {
  const pace = new ClientPace();
  const fill = (now: bigint): readonly string[] => {
    const keys: string[] = [];
    for (; pace.mayRead(Nanos.of(now)); keys.push(`${now} ${keys.length}`))
      pace.read(`${now} ${keys.length}`, Nanos.of(now));
    return keys;
  };
  const first = fill(SECOND);
  expect(fill(2n * SECOND)).toEqual([]);
  pace.ended(`${SECOND} 0`);
  expect(fill(2n * SECOND)).toHaveLength(1);
  const second = fill(10n * SECOND);
  expect(second).toHaveLength(first.length);
  pace.ordered(Height.of(7), second);
  expect(fill(20n * SECOND)).toEqual([]);
  pace.executed(Height.of(7), Nanos.of(20n * SECOND));
  expect(fill(20n * SECOND).length).toBeGreaterThan(first.length);
});

test("N-68 a machine that is full lets half as many in, and all of them as soon as its checks are quick again", () => {
  const [pace, checks] = [new ClientPace(), new CheckingPace({ verifyHold: Nanos.of(100n * MILLISECOND) })];
  const now = Nanos.of(SECOND);
  const roomAfter = (checkMs: bigint): number => {
    for (let i = 0; i < 200; i++) checks.checked(checkMs * MILLISECOND);
    let room = 0;
    while (pace.mayRead(now, checks.isStrained)) pace.read(`${room++}`, now);
    for (let i = 0; i < room; i++) pace.ended(`${i}`);
    return room;
  };
  const executed = Array.from({ length: 400 }, (_, i) => `executed ${i}`);
  for (const key of executed) pace.read(key, now);
  pace.ordered(Height.of(1), executed);
  pace.executed(Height.of(1), now);
  expect([5n, 60n, 60n, 5n].map(roomAfter)).toEqual([64 + 200, 64 + 100, 64 + 100, 64 + 200]);
});
