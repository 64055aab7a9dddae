import { Prng } from "@touchmark/core";
import { afterEach, expect, test, vi } from "vitest";
import { NodeClock } from "../../src/clock/clock.ts";
import { processClock } from "../consensus/fakes.ts";
import { clockSuite } from "./clock-suite.ts";
import { FakeTime, MS, SECOND } from "./fake-time.ts";

const CHECK = 10n * SECOND;
const HOUR = 3_600n * SECOND;
const silent = { jumped: () => undefined, suspended: () => undefined };

const opened: NodeClock[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const clock of opened.splice(0)) clock.close();
});

interface ClockEvents {
  readonly jumps: bigint[];
  readonly suspensions: bigint[];
}

function openOn(time: FakeTime): { clock: NodeClock; events: ClockEvents } {
  const events: ClockEvents = { jumps: [], suspensions: [] };
  const listener = {
    jumped: (by: bigint) => events.jumps.push(by),
    suspended: (nanos: bigint) => events.suspensions.push(nanos),
  };
  const clock = NodeClock.start(listener, 0n, time);
  opened.push(clock);
  return { clock, events };
}

function abs(value: bigint): bigint {
  return value < 0n ? -value : value;
}

clockSuite("NodeClock", () => {
  const clock = NodeClock.start(silent);
  opened.push(clock);
  return clock;
});
clockSuite("the test clock", () => processClock);

test("N-20 starts within a microsecond of wall time although the wall clock has millisecond resolution", () => {
  for (let seed = 0; seed < 10; seed++) {
    const time = new FakeTime(new Prng(seed), 60);
    const { clock } = openOn(time);
    expect(abs(clock.now() - time.trueTime)).toBeLessThan(500n);
  }
});

test("N-20 starts at the chain's time if the wall clock is earlier, and detects the correction", () => {
  const time = new FakeTime(new Prng(1), 60);
  const jumps: bigint[] = [];
  const genesisTime = time.trueTime + HOUR;
  const clock = NodeClock.start({ ...silent, jumped: (by) => jumps.push(by) }, genesisTime, time);
  opened.push(clock);
  expect(abs(clock.now() - genesisTime)).toBeLessThan(SECOND);
  time.pass(CHECK);
  expect(clock.wasWallClockSet()).toBe(false);
  time.wallError += HOUR;
  expect(clock.wasWallClockSet()).toBe(true);
  expect(jumps.map((by) => abs(by - HOUR) < SECOND)).toEqual([true]);
  expect(abs(clock.now() - genesisTime - CHECK)).toBeLessThan(SECOND);
});

test("N-20 stays at wall time on a host with frequent interruptions", () => {
  for (let seed = 0; seed < 10; seed++) {
    const prng = new Prng(seed);
    const time = new FakeTime(prng);
    const wall = () => {
      if (prng.chance(0.01)) time.pass(300_000n);
      return time.wall();
    };
    const clock = NodeClock.start(silent, 0n, { monotonic: time.monotonic, uptime: time.uptime, wall });
    opened.push(clock);
    for (let i = 0; i < 5; i++) {
      expect(abs(clock.now() - time.trueTime)).toBeLessThan(5_000n);
      time.pass(CHECK);
      clock.check();
    }
  }
});

test("N-20 ignores and reports a step of the wall clock", () => {
  for (const by of [-HOUR, HOUR, 200n * MS, -200n * MS]) {
    const time = new FakeTime(new Prng(1));
    const { clock, events } = openOn(time);
    time.wallError += by;
    time.pass(CHECK);
    clock.check();
    expect(abs(clock.now() - time.trueTime)).toBeLessThan(10_000n);
    expect(events.jumps.length).toBe(1);
    expect(abs((events.jumps[0] ?? 0n) - by)).toBeLessThan(10_000n);
    time.pass(CHECK);
    clock.check();
    expect(events.jumps.length).toBe(1);
    // Undo the step.
    time.wallError = 0n;
    time.pass(CHECK);
    clock.check();
    expect(events.jumps.length).toBe(2);
    expect(abs(clock.now() - time.trueTime)).toBeLessThan(20_000n);
    expect(events.suspensions).toEqual([]);
  }
});

test("N-20 slews towards wall time at a limited rate", () => {
  for (const by of [4n * MS, -4n * MS, 50n * MS, -50n * MS]) {
    const time = new FakeTime(new Prng(2));
    const { clock, events } = openOn(time);
    time.wallError = by;
    let checks = 0;
    for (; abs(clock.now() - time.trueTime - by) > 100_000n && checks < 20; checks++) {
      time.pass(CHECK);
      clock.check();
    }
    // 0.5 ms per second is 5 ms per check, starting with the first check.
    expect(checks).toBe(abs(by) === 4n * MS ? 2 : 11);
    for (let i = 0; i < 3; i++) {
      time.pass(CHECK);
      clock.check();
      expect(abs(clock.now() - time.trueTime - by)).toBeLessThan(100_000n);
    }
    expect(events).toEqual({ jumps: [], suspensions: [] });
  }
});

test("N-20 stops slewing once the gap is closed, even if the next check is late", () => {
  const time = new FakeTime(new Prng(8));
  const { clock } = openOn(time);
  time.wallError = 4n * MS;
  time.pass(CHECK);
  clock.check();
  time.pass(20n * CHECK);
  expect(abs(clock.now() - time.trueTime - 4n * MS)).toBeLessThan(10_000n);
});

test("N-21 reports a host suspension and jumps forward to the correct time", () => {
  const time = new FakeTime(new Prng(3));
  const { clock, events } = openOn(time);
  const before = clock.now();
  time.sleep(HOUR);
  time.pass(CHECK);
  clock.check();
  expect(abs(clock.now() - time.trueTime)).toBeLessThan(10_000n);
  expect(clock.now() - before).toBeGreaterThan(HOUR);
  expect(events.jumps).toEqual([]);
  expect(events.suspensions.length).toBe(1);
  expect(abs((events.suspensions[0] ?? 0n) - HOUR)).toBeLessThan(20n * MS);
  // A step back by an hour during the suspension is ignored.
  time.sleep(HOUR);
  time.wallError = -HOUR;
  time.pass(CHECK);
  clock.check();
  expect(abs(clock.now() - time.trueTime)).toBeLessThan(20n * MS);
  expect(events.jumps.length).toBe(1);
});

test("N-21 reports how long the process was paused, and keeps the correct time", () => {
  const time = new FakeTime(new Prng(4));
  const { clock, events } = openOn(time);
  time.pass(CHECK + 30n * SECOND);
  clock.check();
  expect(events.suspensions.length).toBe(1);
  expect(abs((events.suspensions[0] ?? 0n) - 30n * SECOND)).toBeLessThan(5n * MS);
  expect(events.jumps).toEqual([]);
  expect(abs(clock.now() - time.trueTime)).toBeLessThan(10_000n);
});

test("N-20 with a coarse wall clock, starts close to wall time and still detects steps", () => {
  const time = new FakeTime(new Prng(5));
  const coarse = {
    monotonic: time.monotonic,
    uptime: time.uptime,
    wall: () => time.wall() - (time.wall() % 16),
  };
  const jumps: bigint[] = [];
  const clock = NodeClock.start({ ...silent, jumped: (by) => jumps.push(by) }, 0n, coarse);
  opened.push(clock);
  expect(abs(clock.now() - time.trueTime)).toBeLessThan(20n * MS);
  time.wallError = HOUR;
  time.pass(CHECK);
  clock.check();
  expect(jumps.length).toBe(1);
  expect(abs(clock.now() - time.trueTime)).toBeLessThan(20n * MS);
});

test("N-20 stays monotonic and within the slew limit under random drift, steps and suspensions", () => {
  for (let seed = 0; seed < 40; seed++) {
    const prng = new Prng(seed);
    const time = new FakeTime(prng, 500);
    const { clock } = openOn(time);
    let [last, lastElapsed, hasSlept] = [clock.now(), time.elapsed, false];
    for (let step = 0; step < 60; step++) {
      const choice = prng.below(10);
      if (choice < 4) time.pass(BigInt(prng.below(2_000_000_000)));
      else if (choice < 6) time.pass(BigInt(prng.below(5_000)));
      else if (choice === 6) time.wallError += BigInt(prng.between(0, 200_000_000)) - 100n * MS;
      else if (choice === 7) time.wallError += (BigInt(prng.below(7_200)) - 3_600n) * SECOND;
      else if (choice === 8) time.drift = BigInt(prng.below(600)) - 300n;
      else if (prng.chance(0.2)) {
        time.sleep(BigInt(prng.below(7_200)) * SECOND);
        hasSlept = true;
      }
      if (prng.chance(0.3)) clock.check();
      const now = clock.now();
      const passed = now - last;
      const elapsed = time.elapsed - lastElapsed;
      expect(passed, `seed ${seed}, step ${step}`).toBeGreaterThanOrEqual(0n);
      // Allows for the time and rounding of two readings.
      const tolerance = elapsed / 2_000n + 1_002n;
      if (!hasSlept)
        expect(abs(passed - elapsed), `seed ${seed}, step ${step}`).toBeLessThanOrEqual(tolerance);
      [last, lastElapsed] = [now, time.elapsed];
    }
  }
});

test("N-20 holds still while the monotonic clock has gone backwards", () => {
  const time = new FakeTime(new Prng(7));
  let back = 0n;
  const sources = { monotonic: () => time.monotonic() - back, wall: time.wall, uptime: time.uptime };
  const clock = NodeClock.start(silent, 0n, sources);
  opened.push(clock);
  const before = clock.now();
  back = MS;
  expect(clock.now()).toBe(before);
  time.pass(2n * MS);
  expect(clock.now() - before).toBeGreaterThan(MS / 2n);
});

test("N-20 checks the wall clock every ten seconds until it is closed", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const time = new FakeTime(new Prng(6));
  const { clock, events } = openOn(time);
  time.wallError = HOUR;
  vi.advanceTimersByTime(9_999);
  expect(events.jumps).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(events.jumps.length).toBe(1);
  clock.close();
  time.wallError = 0n;
  vi.advanceTimersByTime(100_000);
  expect(events.jumps.length).toBe(1);
});
