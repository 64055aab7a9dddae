import type { Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { defaultProgress } from "../../src/checker/progress.ts";
import { type BuildOptions, duration, ms, RunBuilder, txid } from "./run-builder.ts";

const healed: BuildOptions = {
  healedAt: ms(100),
  progress: { within: duration(1_000), views: 3, lag: duration(200) },
};

function viewChanges(run: RunBuilder, hosts: readonly number[], views: number, at = ms(150)): RunBuilder {
  for (const host of hosts) {
    for (let view = 1; view <= views; view++) {
      const change = {
        kind: "viewChange",
        ...run.at(view),
        finality: undefined,
        prepared: [],
        ...run.by(host),
      } as const;
      run.send(host, change, at).send(host, { ...change }, at);
    }
  }
  return run;
}

test("a transaction sighted after healing and delivered in time satisfies progress", () => {
  const run = new RunBuilder(healed).submit("A").batches(230, { A: 200 });
  run.block({ horizon: ms(231), order: [["A", ms(201)]] });
  expect(run.violated(ms(2_000))).toEqual([]);
});

test("a sighted transaction that is never delivered violates progress", () => {
  const run = new RunBuilder(healed).submit("A").batches(230, { A: 200 });
  expect(run.violated(ms(1_202))).toEqual([]);
  expect(run.violated(ms(1_203))).toEqual(["progress"]);
});

test("the deadline of a transaction from before healing starts at healing", () => {
  const run = new RunBuilder(healed).submit("A").batches(30, { A: 10 });
  expect(run.violated(ms(1_099))).toEqual([]);
  expect(run.violated(ms(1_100))).toEqual(["progress"]);
});

test("a late delivery, or a host that misses it, violates progress", () => {
  const late = new RunBuilder(healed).submit("A").batches(230, { A: 200 });
  late.block({ horizon: ms(231), order: [["A", ms(201)]], at: ms(1_300) });
  expect(late.violated(ms(2_000))).toEqual(["progress"]);
  const partial = new RunBuilder(healed).submit("A").batches(230, { A: 200 });
  partial.block({ horizon: ms(231), order: [["A", ms(201)]], by: [0, 1, 2] });
  expect(partial.violated(ms(2_000))).toEqual(["progress"]);
});

test("progress is not checked in a run that never heals", () => {
  expect(new RunBuilder().submit("A").batches(230, { A: 200 }).violated(ms(HOUR))).toEqual([]);
});

const HOUR = 3_600_000;

test("progress is not checked in a run that ends soon after healing", () => {
  const run = new RunBuilder({ ...healed, healedAt: ms(50_000) }).submit("A").batches(230, { A: 200 });
  expect(run.violated(ms(50_500))).toEqual([]);
});

test("delivery is not required if only a Byzantine host sighted the transaction or only one correct host received it", () => {
  const byzantine = new RunBuilder({ ...healed, byzantine: [3] })
    .submit("A")
    .batch(3, ms(230), { A: ms(200) });
  expect(byzantine.violated(ms(9_000))).toEqual([]);
  // S-1: the host may have dropped it after a verification timeout.
  expect(new RunBuilder(healed).submit("A").arrive(0, "A", ms(200)).violated(ms(9_000))).toEqual([]);
});

test("delivery is required once all correct hosts have received the transaction, even without sightings", () => {
  const run = (): RunBuilder => {
    const builder = new RunBuilder(healed).submit("A");
    for (const host of builder.correct) builder.arrive(host, "A", ms(200 + host));
    return builder;
  };
  expect(run().violated(ms(1_202))).toEqual([]);
  expect(run().violated(ms(1_203))).toEqual(["progress"]);
});

test("S-2, S-6 delivery is required unless every host declined the transaction", () => {
  const run = (hosts: readonly number[]): readonly string[] => {
    const builder = new RunBuilder(healed).submit("A");
    for (const host of builder.correct) builder.arrive(host, "A", ms(200 + host));
    for (const host of hosts)
      builder.replicaEvent(host, { kind: "declined", txid: txid("A"), reason: "SENDER" });
    return builder.violated(ms(9_000));
  };
  expect(run([2])).toEqual(["progress"]);
  expect(run([0, 1, 2])).toEqual(["progress"]);
  expect(run([0, 1, 2, 3])).toEqual([]);
  // One sighting obliges all hosts, including those that declined.
  const sighted = new RunBuilder(healed).submit("A").batch(0, ms(230), { A: ms(200) });
  sighted.replicaEvent(2, { kind: "declined", txid: txid("A"), reason: "SENDER" });
  expect(sighted.violated(ms(9_000))).toEqual(["progress"]);
});

test("delivery is not required if the transaction may have expired by the deadline", () => {
  const run = (validUntil: number): readonly string[] =>
    new RunBuilder(healed)
      .submit("A", { validUntil: ms(validUntil) })
      .batch(0, ms(230), { A: ms(200) })
      .violated(ms(9_000));
  expect(run(1_230)).toEqual([]);
  expect(run(1_231)).toEqual(["progress"]);
});

describe("O-2, O-4 stall detection with short-lived transactions", () => {
  const shortLived = (options: BuildOptions = {}): RunBuilder =>
    new RunBuilder({ ...healed, ...options }).submit("A", { validUntil: ms(210) });

  /** Checks progress only, because these blocks violate other properties. */
  const progress = (run: RunBuilder, end: Nanos): readonly string[] =>
    run.violations(["progress"], end).map((it) => it.property);

  test("a transaction in all lanes requires a new height, even if it has expired by the clock", () => {
    const run = shortLived().batches(230, { A: 200 });
    expect(run.violated(ms(1_233))).toEqual([]);
    expect(run.violations(["progress"], ms(1_234))).toEqual([
      {
        property: "progress",
        detail: expect.stringMatching(
          /^no height above 0 was delivered from .*, although .* was in all lanes$/u,
        ),
      },
    ]);
  });

  test("a stall is measured from healing or from the last height, whichever is later", () => {
    const early = new RunBuilder(healed).submit("A", { validUntil: ms(25) }).batches(30, { A: 20 });
    expect(early.violated(ms(1_100))).toEqual([]);
    expect(early.violated(ms(1_101))).toEqual(["progress"]);
    const run = new RunBuilder(healed).submit("A", { validUntil: ms(400) }).batches(330, { A: 300 });
    run.block({ horizon: ms(299), at: ms(900) });
    expect(progress(run, ms(1_900))).toEqual([]);
    expect(progress(run, ms(1_901))).toEqual(["progress"]);
  });

  test("a height that arrives after the deadline is a violation", () => {
    const run = (at: number): readonly string[] =>
      shortLived()
        .batches(230, { A: 200 })
        .block({ horizon: ms(231), order: [["A", ms(201)]], at: ms(at) })
        .violated(ms(9_000));
    expect(run(1_233)).toEqual([]);
    expect(run(1_234)).toEqual(["progress"]);
  });

  test("no further height is required once an empty block's horizon reaches validUntil", () => {
    const run = shortLived()
      .batches(230, { A: 200 })
      .block({ horizon: ms(210) });
    expect(progress(run, ms(9_000))).toEqual([]);
    const stillValid = shortLived()
      .batches(230, { A: 200 })
      .block({ horizon: ms(199) });
    expect(progress(stillValid, ms(9_000))).toEqual(["progress"]);
  });

  test("no height is required if a correct lane lacks the transaction or fewer than n − f lanes can sign", () => {
    const partly = shortLived();
    for (const lane of [0, 1, 2]) partly.batch(lane, ms(230), { A: ms(200) });
    expect(partly.violated(ms(9_000))).toEqual([]);
    const byzantine = shortLived({ byzantine: [3] });
    for (const lane of [0, 1, 2]) byzantine.batch(lane, ms(230), { A: ms(200) });
    expect(byzantine.violated(ms(9_000))).toEqual(["progress"]);
    const wiped = shortLived({ byzantine: [3] })
      .crash(2, ms(10))
      .start(2, "wiped", ms(20));
    for (const lane of [0, 1]) wiped.batch(lane, ms(230), { A: ms(200) });
    expect(wiped.violated(ms(9_000))).toEqual([]);
  });
});

test("delivery is not required if only a crashed host had the transaction", () => {
  const run = new RunBuilder(healed)
    .submit("A")
    .batch(0, ms(230), { A: ms(200) })
    .crash(0, ms(240));
  expect(run.violated(ms(9_000))).toEqual([]);
});

test("a recently restarted host gets time to catch up", () => {
  const run = new RunBuilder(healed).submit("A").crash(3, ms(10));
  for (const lane of [0, 1, 2]) run.batch(lane, ms(230 + lane), { A: ms(200 + lane) });
  run.block({ horizon: ms(230), order: [["A", ms(201)]], tips: [1, 1, 1, 0], by: [0, 1, 2] });
  run.start(3, "restart", ms(8_500));
  expect(run.violated(ms(9_000))).toEqual([]);
  expect(run.violated(ms(9_600))).toEqual(["progress"]);
});

test("Y-1 a host that starts from a copy of the chain need not deliver the blocks in it", () => {
  const run = new RunBuilder(healed).submit("A").crash(3, ms(10)).batches(230, { A: 200 });
  run.block({ horizon: ms(231), order: [["A", ms(201)]], by: [0, 1, 2] }).start(3, "wiped", ms(300));
  for (const lane of [0, 1, 2]) run.batch(lane, ms(400 + lane));
  expect(run.block({ horizon: ms(400) }).violations(["progress"], ms(9_000))).toEqual([]);
});

test("more failed views after healing than the bound allows violate progress", () => {
  const run = (hosts: readonly number[], views: number): readonly string[] =>
    viewChanges(new RunBuilder(healed), hosts, views).violated(ms(500));
  expect(run([0, 1, 2], 3)).toEqual([]);
  expect(run([0, 1, 2], 4)).toEqual(["progress"]);
  expect(run([0, 1], 4)).toEqual(["progress"]);
  // P-5: a single host may run far ahead, since views resynchronize in one step.
  expect(run([0], 100)).toEqual([]);
});

test("views that fail before healing or after the first new height are not counted", () => {
  expect(viewChanges(new RunBuilder(healed), [0, 1, 2], 9, ms(99)).violated(ms(500))).toEqual([]);
  const run = new RunBuilder(healed).submit("A").batches(130, { A: 120 });
  run.block({ horizon: ms(131), order: [["A", ms(121)]] });
  expect(viewChanges(run, [0, 1, 2], 9).violated(ms(500))).toEqual([]);
});

test("P-2 a host that ends more than a window behind for longer than the lag violates progress", () => {
  const run = (heights: number, at: number): readonly string[] => {
    const builder = new RunBuilder({
      ...healed,
      progress: { within: duration(100), views: 3, lag: duration(1_000) },
    });
    for (let height = 1; height <= heights; height++) {
      builder.batches(height * 10).block({ horizon: ms(height * 10 + 1), by: [0, 1, 2], at: ms(500) });
    }
    return builder.violated(ms(at));
  };
  expect(run(4, 5_000)).toEqual([]);
  expect(run(5, 5_000)).toEqual(["progress"]);
  expect(run(5, 1_499)).toEqual([]);
  expect(run(5, 1_500)).toEqual(["progress"]);
});

test("the default bound is derived from the view timeouts", () => {
  const { setup } = new RunBuilder({ clockErrorMax: duration(5) });
  const milliseconds = (outage: number): number =>
    Number(defaultProgress(setup, duration(outage)).within) / 1e6;
  // Timeouts of 1, 2 and 4 s, plus 1.25 × 2 s.
  expect(milliseconds(0)).toBe(10_000 + 7_000 + 2_500 + 10);
  // Three timeouts at the cap, plus 1.25 × 16 s.
  expect(milliseconds(30 * 60_000)).toBe(10_000 + 90_000 + 20_000 + 10);
  expect(defaultProgress(setup).within).toBe(defaultProgress(setup, duration(30_000)).within);
  expect(defaultProgress(setup).views).toBe(3);
  expect(defaultProgress(new RunBuilder({ n: 10 }).setup).views).toBe(5);
});

test("E-1 departed validators and pending joiners are exempt from progress", () => {
  const params = { window: 1, epochHeights: 2 };
  const run = new RunBuilder({ ...healed, joiners: 1, params }).batches(20).block({ horizon: ms(21) });
  const keys = [0, 1, 2, 4].flatMap((host) => run.keys.slice(host, host + 1));
  run
    .batches(40)
    .block({ horizon: ms(41) })
    .executed({ nextValidators: keys })
    .submit("A");
  run.changeSet([0, 1, 2, 4]).batches(230, { A: 200 });
  run.block({ horizon: ms(231), epoch: 1, order: [["A", ms(201)]], by: [0, 1, 2, 4] });
  expect(run.violated(ms(9_000))).toEqual([]);
  const joining = new RunBuilder({ ...healed, joiners: 1 }).submit("A").batch(4, ms(230), { A: ms(200) });
  expect(joining.violated(ms(9_000))).toEqual([]);
});

test("S-3 delivery is not required if the transaction was lost with a WAL or in a crash", () => {
  const wiped = new RunBuilder(healed)
    .submit("A")
    .batch(0, ms(50), { A: ms(40) })
    .crash(0, ms(60))
    .start(0, "wiped", ms(70));
  expect(wiped.violated(ms(9_000))).toEqual([]);
  const crashed = new RunBuilder(healed).submit("A");
  for (const host of crashed.correct)
    crashed.arrive(host, "A", ms(40)).crash(host, ms(50)).start(host, "restart", ms(60));
  expect(crashed.violated(ms(9_000))).toEqual([]);
});

test("S-1 delivery is not required if every host dropped the transaction after a verification timeout", () => {
  const arrived = () => {
    const run = new RunBuilder({ ...healed, n: 3 }).submit("A");
    for (const host of run.correct) run.arrive(host, "A", ms(200));
    return run;
  };
  expect(arrived().violated(ms(9_000))).not.toEqual([]);
  const dropped = arrived();
  for (const host of dropped.correct)
    dropped.replicaEvent(host, { kind: "declined", txid: txid("A"), reason: "OVERDUE" });
  expect(dropped.violated(ms(9_000))).toEqual([]);
});
