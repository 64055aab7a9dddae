import { Prng } from "@touchmark/core";
import { afterEach, expect, test, vi } from "vitest";
import { NodeClock } from "../../src/clock/node-clock.ts";
import { processClock } from "../consensus/fakes.ts";
import { clockSuite } from "./clock-suite.ts";
import { FakeTime, MS, SECOND } from "./fake-time.ts";

const CHECK = 10n * SECOND;
const HOUR = 3_600n * SECOND;
const silent = { jumped: () => undefined, stoodStill: () => undefined };

const opened: NodeClock[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const clock of opened.splice(0)) clock.close();
});

interface Noticed {
  readonly jumps: bigint[];
  readonly stills: bigint[];
}

function openOn(time: FakeTime): { clock: NodeClock; noticed: Noticed } {
  const noticed: Noticed = { jumps: [], stills: [] };
  const listener = {
    jumped: (by: bigint) => noticed.jumps.push(by),
    stoodStill: (nanos: bigint) => noticed.stills.push(nanos),
  };
  const clock = NodeClock.start(listener, 0n, time);
  opened.push(clock);
  return { clock, noticed };
}

function size(value: bigint): bigint {
  return value < 0n ? -value : value;
}

clockSuite("a node's clock", () => {
  const clock = NodeClock.start(silent);
  opened.push(clock);
  return clock;
});
clockSuite("the clock of tests", () => processClock);

test("N-20 starts at wall time, to a fraction of a microsecond though wall time has only milliseconds", () => {
  for (let seed = 0; seed < 10; seed++) {
    const time = new FakeTime(new Prng(seed), 60);
    const { clock } = openOn(time);
    expect(size(clock.now() - time.truth)).toBeLessThan(500n);
  }
});

test("N-20 a machine whose clock stands before the chain's beginning gets that time, it passes, and it is told", () => {
  const time = new FakeTime(new Prng(1), 60);
  const jumps: bigint[] = [];
  const beginning = time.truth + HOUR;
  const clock = NodeClock.start({ ...silent, jumped: (by) => jumps.push(by) }, beginning, time);
  opened.push(clock);
  expect(size(clock.now() - beginning)).toBeLessThan(SECOND);
  time.pass(CHECK);
  clock.check();
  expect(jumps.map((by) => size(by + HOUR) < SECOND)).toEqual([true]);
  expect(size(clock.now() - beginning - CHECK)).toBeLessThan(SECOND);
});

test("N-20 starts and stays at wall time on a machine that is interrupted all the time", () => {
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
      expect(size(clock.now() - time.truth)).toBeLessThan(5_000n);
      time.pass(CHECK);
      clock.check();
    }
  }
});

test("N-20 a wall clock that is set doesn't move it, and is told", () => {
  for (const by of [-HOUR, HOUR, 200n * MS, -200n * MS]) {
    const time = new FakeTime(new Prng(1));
    const { clock, noticed } = openOn(time);
    time.wrong += by;
    time.pass(CHECK);
    clock.check();
    expect(size(clock.now() - time.truth)).toBeLessThan(10_000n);
    expect(noticed.jumps.length).toBe(1);
    expect(size((noticed.jumps[0] ?? 0n) - by)).toBeLessThan(10_000n);
    time.pass(CHECK);
    clock.check();
    expect(noticed.jumps.length).toBe(1);
    // Set back to where it was.
    time.wrong = 0n;
    time.pass(CHECK);
    clock.check();
    expect(noticed.jumps.length).toBe(2);
    expect(size(clock.now() - time.truth)).toBeLessThan(20_000n);
    expect(noticed.stills).toEqual([]);
  }
});

test("N-20 what wall time is ahead or behind is made up for, slowly", () => {
  for (const by of [4n * MS, -4n * MS, 50n * MS, -50n * MS]) {
    const time = new FakeTime(new Prng(2));
    const { clock, noticed } = openOn(time);
    time.wrong = by;
    let checks = 0;
    for (; size(clock.now() - time.truth - by) > 100_000n && checks < 20; checks++) {
      time.pass(CHECK);
      clock.check();
    }
    // Half a millisecond a second: five in ten seconds, from the first check on.
    expect(checks).toBe(size(by) === 4n * MS ? 2 : 11);
    for (let i = 0; i < 3; i++) {
      time.pass(CHECK);
      clock.check();
      expect(size(clock.now() - time.truth - by)).toBeLessThan(100_000n);
    }
    expect(noticed).toEqual({ jumps: [], stills: [] });
  }
});

test("N-20 what is made up for ends where it is made up for, however late the next look is", () => {
  const time = new FakeTime(new Prng(8));
  const { clock } = openOn(time);
  time.wrong = 4n * MS;
  time.pass(CHECK);
  clock.check();
  time.pass(20n * CHECK);
  expect(size(clock.now() - time.truth - 4n * MS)).toBeLessThan(10_000n);
});

test("N-21 a machine that slept is told, and its clock is right again, never earlier", () => {
  const time = new FakeTime(new Prng(3));
  const { clock, noticed } = openOn(time);
  const before = clock.now();
  time.sleep(HOUR);
  time.pass(CHECK);
  clock.check();
  expect(size(clock.now() - time.truth)).toBeLessThan(10_000n);
  expect(clock.now() - before).toBeGreaterThan(HOUR);
  expect(noticed.jumps).toEqual([]);
  expect(noticed.stills.length).toBe(1);
  expect(size((noticed.stills[0] ?? 0n) - HOUR)).toBeLessThan(20n * MS);
  // Set back by an hour while it slept: that hour isn't believed.
  time.sleep(HOUR);
  time.wrong = -HOUR;
  time.pass(CHECK);
  clock.check();
  expect(size(clock.now() - time.truth)).toBeLessThan(20n * MS);
  expect(noticed.jumps.length).toBe(1);
});

test("N-21 a process that was stopped is told for how long, and its clock has gone on", () => {
  const time = new FakeTime(new Prng(4));
  const { clock, noticed } = openOn(time);
  time.pass(CHECK + 30n * SECOND);
  clock.check();
  expect(noticed.stills.length).toBe(1);
  expect(size((noticed.stills[0] ?? 0n) - 30n * SECOND)).toBeLessThan(5n * MS);
  expect(noticed.jumps).toEqual([]);
  expect(size(clock.now() - time.truth)).toBeLessThan(10_000n);
});

test("N-20 where wall time has no edges, it starts within a millisecond of it, and still notices that it is set", () => {
  const time = new FakeTime(new Prng(5));
  const coarse = {
    monotonic: time.monotonic,
    uptime: time.uptime,
    wall: () => time.wall() - (time.wall() % 16),
  };
  const jumps: bigint[] = [];
  const clock = NodeClock.start({ ...silent, jumped: (by) => jumps.push(by) }, 0n, coarse);
  opened.push(clock);
  expect(size(clock.now() - time.truth)).toBeLessThan(20n * MS);
  time.wrong = HOUR;
  time.pass(CHECK);
  clock.check();
  expect(jumps.length).toBe(1);
  expect(size(clock.now() - time.truth)).toBeLessThan(20n * MS);
});

test("N-20 is never back and never faster or slower than it may be, whatever is done to the machine", () => {
  for (let seed = 0; seed < 40; seed++) {
    const prng = new Prng(seed);
    const time = new FakeTime(prng, 500);
    const { clock } = openOn(time);
    let [last, lastElapsed, hasSlept] = [clock.now(), time.elapsed, false];
    for (let step = 0; step < 60; step++) {
      const drawn = prng.below(10);
      if (drawn < 4) time.pass(BigInt(prng.below(2_000_000_000)));
      else if (drawn < 6) time.pass(BigInt(prng.below(5_000)));
      else if (drawn === 6) time.wrong += BigInt(prng.between(0, 200_000_000)) - 100n * MS;
      else if (drawn === 7) time.wrong += (BigInt(prng.below(7_200)) - 3_600n) * SECOND;
      else if (drawn === 8) time.drift = BigInt(prng.below(600)) - 300n;
      else if (prng.chance(0.2)) {
        time.sleep(BigInt(prng.below(7_200)) * SECOND);
        hasSlept = true;
      }
      if (prng.chance(0.3)) clock.check();
      const now = clock.now();
      const passed = now - last;
      const elapsed = time.elapsed - lastElapsed;
      expect(passed >= 0n, `seed ${seed}, step ${step}`).toBe(true);
      // Two readings of the machine, and what they rounded, lie in between.
      const most = elapsed / 2_000n + 1_002n;
      if (!hasSlept) expect(size(passed - elapsed), `seed ${seed}, step ${step}`).toBeLessThanOrEqual(most);
      [last, lastElapsed] = [now, time.elapsed];
    }
  }
});

test("N-20 stands still where the machine's own clock goes back, until that has caught up", () => {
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

test("N-20 looks at the wall clock every ten seconds until it is closed", () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const time = new FakeTime(new Prng(6));
  const { clock, noticed } = openOn(time);
  time.wrong = HOUR;
  vi.advanceTimersByTime(9_999);
  expect(noticed.jumps).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(noticed.jumps.length).toBe(1);
  clock.close();
  time.wrong = 0n;
  vi.advanceTimersByTime(100_000);
  expect(noticed.jumps.length).toBe(1);
});
