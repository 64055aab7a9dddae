import { Nanos, Prng } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Clock, RUN_EPOCH, Scheduler, SECONDS } from "../../src/world/time.ts";

describe("Scheduler", () => {
  test("runs entries in time order and breaks ties by insertion order", () => {
    const prng = new Prng(3);
    const scheduler = new Scheduler();
    const expected = Array.from({ length: 500 }, (_, order) => ({ at: prng.below(50), order }));
    const ran: { at: number; order: number }[] = [];
    for (const entry of expected) scheduler.at(entry.at, () => ran.push(entry));
    scheduler.run(100);
    expect(ran).toEqual([...expected].sort((a, b) => a.at - b.at || a.order - b.order));
  });

  test("an entry may schedule further entries, including for the same time", () => {
    const scheduler = new Scheduler();
    const ran: string[] = [];
    scheduler.at(5, () => {
      ran.push("first");
      scheduler.after(0, () => ran.push("third"));
      scheduler.after(1, () => ran.push("fourth"));
    });
    scheduler.at(5, () => ran.push("second"));
    scheduler.run(10);
    expect(ran).toEqual(["first", "second", "third", "fourth"]);
    expect(scheduler.now).toBe(10);
  });

  test("stops at the given time or condition and can resume", () => {
    const scheduler = new Scheduler();
    let count = 0;
    for (let at = 1; at <= 10; at++) scheduler.at(at, () => (count += 1));
    scheduler.run(4);
    expect([count, scheduler.now]).toEqual([4, 4]);
    scheduler.run(10, () => count === 7);
    expect([count, scheduler.now]).toEqual([7, 7]);
  });

  test("rejects a time in the past or a fractional time", () => {
    const scheduler = new Scheduler();
    scheduler.run(10);
    expect(() => scheduler.at(9, () => undefined)).toThrow("not in the past");
    expect(() => scheduler.at(10.5, () => undefined)).toThrow("whole");
  });
});

describe("Clock", () => {
  test("applies its offset, drift and jumps", () => {
    const clock = new Clock(-500, 100);
    expect(clock.read(0)).toBe(RUN_EPOCH - 500n);
    expect(clock.read(10 * SECONDS)).toBe(RUN_EPOCH + 10_000_000_000n - 500n + 1_000_000n);
    clock.jump(10 * SECONDS, -2 * SECONDS);
    expect(clock.ahead(10 * SECONDS)).toBe(1_000_000 - 500 - 2 * SECONDS);
  });

  test("whenReads returns the earliest time at which the clock reaches a reading", () => {
    const prng = new Prng(11);
    for (let run = 0; run < 200; run++) {
      const clock = new Clock(prng.between(-1_000_000, 1_000_000), prng.between(-300, 300));
      let now = 0;
      for (let round = 0; round < 5; round++) {
        now += prng.below(1_000_000_000);
        if (prng.chance(0.3)) clock.jump(now, prng.between(-1_000_000, 1_000_000));
        const target = Nanos.of(clock.read(now) + BigInt(prng.below(1_000_000_000)));
        const at = clock.whenReads(target, now);
        expect(clock.read(at)).toBeGreaterThanOrEqual(target);
        if (at !== now) expect(clock.read(at - 1)).toBeLessThan(target);
      }
    }
  });
});
