import type { Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { defaultProgress } from "../../src/checker/progress-bound.ts";
import { type BuildOptions, RunBuilder } from "./build.ts";
import { length, ms, txid } from "./names.ts";

const healed: BuildOptions = {
  healedAt: ms(100),
  progress: { within: length(1_000), views: 3, lag: length(200) },
};

function viewChanges(run: RunBuilder, machines: readonly number[], views: number, at = ms(150)): RunBuilder {
  for (const machine of machines) {
    for (let view = 1; view <= views; view++) {
      const change = {
        kind: "viewChange",
        ...run.at(view),
        finality: undefined,
        prepared: [],
        ...run.by(machine),
      } as const;
      run.send(machine, change, at).send(machine, { ...change }, at);
    }
  }
  return run;
}

test("a transaction that was sighted after healing is delivered everywhere in time", () => {
  const run = new RunBuilder(healed).submit("A").batches(230, { A: 200 });
  run.block({ horizon: ms(231), order: [["A", ms(201)]] });
  expect(run.broken(ms(2_000))).toEqual([]);
});

test("a transaction that is never delivered stands for a stall", () => {
  const run = new RunBuilder(healed).submit("A").batches(230, { A: 200 });
  expect(run.broken(ms(1_202))).toEqual([]);
  expect(run.broken(ms(1_203))).toEqual(["progress"]);
});

test("a transaction from before healing is owed from healing on", () => {
  const run = new RunBuilder(healed).submit("A").batches(30, { A: 10 });
  expect(run.broken(ms(1_099))).toEqual([]);
  expect(run.broken(ms(1_100))).toEqual(["progress"]);
});

test("a delivery that comes too late, or leaves one machine out, is no progress", () => {
  const late = new RunBuilder(healed).submit("A").batches(230, { A: 200 });
  late.block({ horizon: ms(231), order: [["A", ms(201)]], at: ms(1_300) });
  expect(late.broken(ms(2_000))).toEqual(["progress"]);
  const partial = new RunBuilder(healed).submit("A").batches(230, { A: 200 });
  partial.block({ horizon: ms(231), order: [["A", ms(201)]], by: [0, 1, 2] });
  expect(partial.broken(ms(2_000))).toEqual(["progress"]);
});

test("without healing nothing is owed", () => {
  expect(new RunBuilder().submit("A").batches(230, { A: 200 }).broken(ms(HOUR))).toEqual([]);
});

const HOUR = 3_600_000;

test("a run that ends soon after healing shows nothing about progress", () => {
  const run = new RunBuilder({ ...healed, healedAt: ms(50_000) }).submit("A").batches(230, { A: 200 });
  expect(run.broken(ms(50_500))).toEqual([]);
});

test("what reached a hostile machine alone, or one correct one that never sighted it, is not owed", () => {
  const hostile = new RunBuilder({ ...healed, hostile: [3] }).submit("A").batch(3, ms(230), { A: ms(200) });
  expect(hostile.broken(ms(9_000))).toEqual([]);
  // S-1: unverified for too long, it counts as never held.
  expect(new RunBuilder(healed).submit("A").arrive(0, "A", ms(200)).broken(ms(9_000))).toEqual([]);
});

test("what reached every correct machine is owed even if no lane says so", () => {
  const run = (): RunBuilder => {
    const built = new RunBuilder(healed).submit("A");
    for (const machine of built.correct) built.arrive(machine, "A", ms(200 + machine));
    return built;
  };
  expect(run().broken(ms(1_202))).toEqual([]);
  expect(run().broken(ms(1_203))).toEqual(["progress"]);
});

test("S-2, S-6 who declines excuses itself, and not those that hold the transaction and say nothing", () => {
  const run = (machines: readonly number[]): readonly string[] => {
    const built = new RunBuilder(healed).submit("A");
    for (const machine of built.correct) built.arrive(machine, "A", ms(200 + machine));
    for (const machine of machines) built.fact(machine, { kind: "declined", txid: txid("A"), why: "SENDER" });
    return built.broken(ms(9_000));
  };
  expect(run([2])).toEqual(["progress"]);
  expect(run([0, 1, 2])).toEqual(["progress"]);
  expect(run([0, 1, 2, 3])).toEqual([]);
  // What another has sighted is owed by all, whoever declined it.
  const sighted = new RunBuilder(healed).submit("A").batch(0, ms(230), { A: ms(200) });
  sighted.fact(2, { kind: "declined", txid: txid("A"), why: "SENDER" });
  expect(sighted.broken(ms(9_000))).toEqual(["progress"]);
});

test("what can have expired in the meantime is not owed", () => {
  const run = (validUntil: number): readonly string[] =>
    new RunBuilder(healed)
      .submit("A", { validUntil: ms(validUntil) })
      .batch(0, ms(230), { A: ms(200) })
      .broken(ms(9_000));
  expect(run(1_230)).toEqual([]);
  expect(run(1_231)).toEqual(["progress"]);
});

describe("O-2, O-4 a cluster that stands still is found, however short-lived its transactions are", () => {
  const shortLived = (options: BuildOptions = {}): RunBuilder =>
    new RunBuilder({ ...healed, ...options }).submit("A", { validUntil: ms(210) });

  /** The blocks here are not right in all else. */
  const progress = (run: RunBuilder, end: Nanos): readonly string[] =>
    run.violations(["progress"], end).map((it) => it.property);

  test("what stands in all lanes must bring a height, even if it has expired by the clocks", () => {
    const run = shortLived().batches(230, { A: 200 });
    expect(run.broken(ms(1_233))).toEqual([]);
    expect(run.violations(["progress"], ms(1_234))).toEqual([
      {
        property: "progress",
        detail: expect.stringMatching(/^no height above 0 came from .*, though .* stood in all lanes$/u),
      },
    ]);
  });

  test("the silence counts from healing on, and from the last height on", () => {
    const early = new RunBuilder(healed).submit("A", { validUntil: ms(25) }).batches(30, { A: 20 });
    expect(early.broken(ms(1_100))).toEqual([]);
    expect(early.broken(ms(1_101))).toEqual(["progress"]);
    const run = new RunBuilder(healed).submit("A", { validUntil: ms(400) }).batches(330, { A: 300 });
    run.block({ horizon: ms(299), at: ms(900) });
    expect(progress(run, ms(1_900))).toEqual([]);
    expect(progress(run, ms(1_901))).toEqual(["progress"]);
  });

  test("a height that came at last was too late", () => {
    const run = (at: number): readonly string[] =>
      shortLived()
        .batches(230, { A: 200 })
        .block({ horizon: ms(231), order: [["A", ms(201)]], at: ms(at) })
        .broken(ms(9_000));
    expect(run(1_233)).toEqual([]);
    expect(run(1_234)).toEqual(["progress"]);
  });

  test("an empty block that passes validUntil ends it for good, and silence is no fault then", () => {
    const run = shortLived()
      .batches(230, { A: 200 })
      .block({ horizon: ms(210) });
    expect(progress(run, ms(9_000))).toEqual([]);
    const kept = shortLived()
      .batches(230, { A: 200 })
      .block({ horizon: ms(199) });
    expect(progress(kept, ms(9_000))).toEqual(["progress"]);
  });

  test("what one lane lacks calls for no height, nor where fewer than n − f lanes speak", () => {
    const partly = shortLived();
    for (const lane of [0, 1, 2]) partly.batch(lane, ms(230), { A: ms(200) });
    expect(partly.broken(ms(9_000))).toEqual([]);
    const hostile = shortLived({ hostile: [3] });
    for (const lane of [0, 1, 2]) hostile.batch(lane, ms(230), { A: ms(200) });
    expect(hostile.broken(ms(9_000))).toEqual(["progress"]);
    const wiped = shortLived({ hostile: [3] })
      .crash(2, ms(10))
      .start(2, "wiped", ms(20));
    for (const lane of [0, 1]) wiped.batch(lane, ms(230), { A: ms(200) });
    expect(wiped.broken(ms(9_000))).toEqual([]);
  });
});

test("what only a machine that is down knew is not owed", () => {
  const run = new RunBuilder(healed)
    .submit("A")
    .batch(0, ms(230), { A: ms(200) })
    .crash(0, ms(240));
  expect(run.broken(ms(9_000))).toEqual([]);
});

test("a machine that has just come back is given time", () => {
  const run = new RunBuilder(healed).submit("A").crash(3, ms(10));
  for (const lane of [0, 1, 2]) run.batch(lane, ms(230 + lane), { A: ms(200 + lane) });
  run.block({ horizon: ms(230), order: [["A", ms(201)]], tips: [1, 1, 1, 0], by: [0, 1, 2] });
  run.start(3, "restart", ms(8_500));
  expect(run.broken(ms(9_000))).toEqual([]);
  expect(run.broken(ms(9_600))).toEqual(["progress"]);
});

test("Y-1 a machine that began with a copy of the chain did not have to deliver what was in it", () => {
  const run = new RunBuilder(healed).submit("A").crash(3, ms(10)).batches(230, { A: 200 });
  run.block({ horizon: ms(231), order: [["A", ms(201)]], by: [0, 1, 2] }).start(3, "wiped", ms(300));
  for (const lane of [0, 1, 2]) run.batch(lane, ms(400 + lane));
  expect(run.block({ horizon: ms(400) }).violations(["progress"], ms(9_000))).toEqual([]);
});

test("a few views are given up after healing, and not more", () => {
  const run = (machines: readonly number[], views: number): readonly string[] =>
    viewChanges(new RunBuilder(healed), machines, views).broken(ms(500));
  expect(run([0, 1, 2], 3)).toEqual([]);
  expect(run([0, 1, 2], 4)).toEqual(["progress"]);
  expect(run([0, 1], 4)).toEqual(["progress"]);
  // P-5: one alone may be far off; it catches up with the others or they with it in one step.
  expect(run([0], 100)).toEqual([]);
});

test("views that were given up before healing, or after the first new height, don't count", () => {
  expect(viewChanges(new RunBuilder(healed), [0, 1, 2], 9, ms(99)).broken(ms(500))).toEqual([]);
  const run = new RunBuilder(healed).submit("A").batches(130, { A: 120 });
  run.block({ horizon: ms(131), order: [["A", ms(121)]] });
  expect(viewChanges(run, [0, 1, 2], 9).broken(ms(500))).toEqual([]);
});

test("P-2 at the end nobody is further behind than the window, unless it happened just now", () => {
  const run = (heights: number, at: number): readonly string[] => {
    const built = new RunBuilder({
      ...healed,
      progress: { within: length(100), views: 3, lag: length(1_000) },
    });
    for (let height = 1; height <= heights; height++) {
      built.batches(height * 10).block({ horizon: ms(height * 10 + 1), by: [0, 1, 2], at: ms(500) });
    }
    return built.broken(ms(at));
  };
  expect(run(4, 5_000)).toEqual([]);
  expect(run(5, 5_000)).toEqual(["progress"]);
  expect(run(5, 1_499)).toEqual([]);
  expect(run(5, 1_500)).toEqual(["progress"]);
});

test("the default bound follows from the timers", () => {
  const { setup } = new RunBuilder({ clockErrorMax: length(5) });
  const milliseconds = (outage: number): number =>
    Number(defaultProgress(setup, length(outage)).within) / 1e6;
  // Timers of 1, 2 and 4 s, and 1.25 times 2 s.
  expect(milliseconds(0)).toBe(10_000 + 7_000 + 2_500 + 10);
  // Three timers at their cap, and 1.25 times 16 s.
  expect(milliseconds(30 * 60_000)).toBe(10_000 + 90_000 + 20_000 + 10);
  expect(defaultProgress(setup).within).toBe(defaultProgress(setup, length(30_000)).within);
  expect(defaultProgress(setup).views).toBe(3);
  expect(defaultProgress(new RunBuilder({ n: 10 }).setup).views).toBe(5);
});

test("E-1 who has left the set need not follow, and who is not in it yet owes nothing", () => {
  const params = { window: 1, epochHeights: 2 };
  const run = new RunBuilder({ ...healed, joiners: 1, params }).batches(20).block({ horizon: ms(21) });
  const keys = [0, 1, 2, 4].flatMap((machine) => run.keys.slice(machine, machine + 1));
  run
    .batches(40)
    .block({ horizon: ms(41) })
    .executed({ nextValidators: keys })
    .submit("A");
  run.changeSet([0, 1, 2, 4]).batches(230, { A: 200 });
  run.block({ horizon: ms(231), epoch: 1, order: [["A", ms(201)]], by: [0, 1, 2, 4] });
  expect(run.broken(ms(9_000))).toEqual([]);
  const joining = new RunBuilder({ ...healed, joiners: 1 }).submit("A").batch(4, ms(230), { A: ms(200) });
  expect(joining.broken(ms(9_000))).toEqual([]);
});

test("S-3 what only a machine without its log had sighted is not owed, nor what a crash took", () => {
  const wiped = new RunBuilder(healed)
    .submit("A")
    .batch(0, ms(50), { A: ms(40) })
    .crash(0, ms(60))
    .start(0, "wiped", ms(70));
  expect(wiped.broken(ms(9_000))).toEqual([]);
  const crashed = new RunBuilder(healed).submit("A");
  for (const machine of crashed.correct)
    crashed.arrive(machine, "A", ms(40)).crash(machine, ms(50)).start(machine, "restart", ms(60));
  expect(crashed.broken(ms(9_000))).toEqual([]);
});

test("S-1 what all machines were too slow to verify is not owed by its arrival", () => {
  const arrived = () => {
    const run = new RunBuilder({ ...healed, n: 3 }).submit("A");
    for (const machine of run.correct) run.arrive(machine, "A", ms(200));
    return run;
  };
  expect(arrived().broken(ms(9_000))).not.toEqual([]);
  const dropped = arrived();
  for (const machine of dropped.correct)
    dropped.fact(machine, { kind: "declined", txid: txid("A"), why: "OVERDUE" });
  expect(dropped.broken(ms(9_000))).toEqual([]);
});
