import { must, Nanos, Prng, SECOND, toId } from "@touchmark/core";
import { QUOTA_PERIOD } from "@touchmark/engine";
import { describe, expect, test } from "vitest";
import { type Payer, QuotaUsage } from "../../src/execution/limits/quota.ts";
import { NO_SECRET } from "../../src/store/key-table.ts";

const account = toId("acct", new Uint8Array(20));
const START = Nanos.of(1_000n * SECOND);
const keyOf = (number: number) => new Uint8Array(32).fill(number);

function findExceeded(usage: QuotaUsage, payer: Payer, key: Uint8Array, cost: number, max: number) {
  const found = usage.usageOf(payer, key, max);
  return found.used + cost > found.max ? found : undefined;
}

describe.each<Payer["by"]>(["session", "machine"])("the quota that a participant's %s keys share", (by) => {
  test("L-9 a key that overdraws leaves half to the other keys, and two such keys leave nothing", () => {
    const usage = new QuotaUsage(NO_SECRET);
    const exceeded = (key: number, cost: number) =>
      findExceeded(usage, { account, by }, keyOf(key), cost, 100);
    usage.add({ account, by }, keyOf(1), 60_000, START);
    expect([exceeded(1, 1), exceeded(2, 50)]).toEqual([{ used: 60_000, max: 50 }, undefined]);
    usage.add({ account, by }, keyOf(2), 60_000, START);
    expect(exceeded(3, 1)).toEqual({ used: 100, max: 100 });
  });

  test("L-9 L-12 decisions depend only on the charges in the window, even when the limit changes", () => {
    const prng = new Prng(1);
    const usage = new QuotaUsage(NO_SECRET);
    const charges: { key: number; cost: number; time: Nanos }[] = [];
    const refused = new Set<boolean>();
    for (let step = 0; step < 500; step++) {
      const time = Nanos.of(START + BigInt(step) * SECOND);
      const [key, cost, max] = [prng.below(4), prng.pick([1, 2, 5, 90]), prng.pick([100, 101, 300])];
      const current = charges.filter((it) => it.time + QUOTA_PERIOD >= time);
      const used = [0, 1, 2, 3].map((k) =>
        current.reduce((sum, it) => sum + (it.key === k ? it.cost : 0), 0),
      );
      const half = Math.floor(max / 2);
      const total = used.reduce((sum, it) => sum + Math.min(it, half), 0);
      const isOver = total + 1 > max || must(used[key], "the key's total") + 1 > half;
      usage.advance(time);
      expect(findExceeded(usage, { account, by }, keyOf(key), 1, max) !== undefined).toBe(isOver);
      refused.add(isOver);
      if (isOver) continue;
      usage.add({ account, by }, keyOf(key), cost, time);
      charges.push({ key, cost, time });
    }
    expect(refused.size).toBe(2);
  });
});

test("L-9 charges expire in order while the number of charges in the window keeps growing", () => {
  const usage = new QuotaUsage(NO_SECRET);
  const charges: { cost: number; time: Nanos }[] = [];
  for (let second = 0; second < 60; second++) {
    const time = Nanos.of(START + BigInt(second) * SECOND);
    usage.advance(time);
    for (let cost = 1; cost <= second + 1; cost++) {
      usage.add({ account, by: "key" }, keyOf(1), cost, time);
      charges.push({ cost, time });
    }
    const used = charges.reduce((sum, it) => sum + (it.time + QUOTA_PERIOD >= time ? it.cost : 0), 0);
    expect(findExceeded(usage, { account, by: "key" }, keyOf(1), 1, 0)).toEqual({ used, max: 0 });
    expect(findExceeded(usage, { account, by: "recovery" }, keyOf(2), 1, 1)).toBeUndefined();
  }
});
