import type { LaneBatch, Message, ValidatorIndex } from "@touchmark/consensus";
import { expect, test } from "vitest";
import { digest, ms, RunBuilder } from "./run-builder.ts";

function asMessage(batch: LaneBatch): Message {
  return { kind: "batch", batch };
}

/** Host 0 receives two conflicting first batches of lane 3. */
function withConflict(run = new RunBuilder({ byzantine: [3] })): RunBuilder {
  const [first, second] = forks(run);
  return run.receive(0, asMessage(first), ms(20)).receive(0, asMessage(second), ms(30));
}

function forks(run: RunBuilder): readonly [LaneBatch, LaneBatch] {
  const make = (head: number): LaneBatch => run.lanes.make(3, ms(head), {}, { isTip: false });
  return [make(10), make(11)];
}

test("S-5 unreported conflicting batches are a violation", () => {
  expect(withConflict().violated(ms(5_000))).toEqual(["evidence"]);
});

test("S-5 an equivocation event or evidence message from any correct host counts as a report", () => {
  const lane = 3 as ValidatorIndex;
  expect(withConflict().replicaEvent(1, { kind: "equivocation", lane }).violated(ms(5_000))).toEqual([]);
  expect(
    withConflict().replicaEvent(1, { kind: "equivocation", lane: undefined }).violated(ms(5_000)),
  ).toEqual([]);
  const run = withConflict();
  const [first, second] = forks(run);
  expect(run.send(2, { kind: "evidence", first, second }).violated(ms(5_000))).toEqual([]);
});

test("S-5 a report about another lane or from a Byzantine host does not count", () => {
  expect(
    withConflict()
      .replicaEvent(1, { kind: "equivocation", lane: 2 as ValidatorIndex })
      .violated(ms(5_000)),
  ).toEqual(["evidence"]);
  expect(
    withConflict().replicaEvent(3, { kind: "equivocation", lane: undefined }).violated(ms(5_000)),
  ).toEqual(["evidence"]);
});

test("S-5 a duplicate or unsigned batch is not evidence", () => {
  const run = new RunBuilder({ byzantine: [3] });
  const [first, second] = forks(run);
  run.receive(0, asMessage(first)).receive(0, asMessage({ ...first }));
  expect(run.violated(ms(5_000))).toEqual([]);
  const forged = { ...second, signature: new Uint8Array(64) };
  expect(run.receive(0, asMessage(forged)).violated(ms(5_000))).toEqual([]);
});

test("S-5 conflicting batches received by different hosts are not evidence", () => {
  const run = new RunBuilder({ byzantine: [3] });
  const [first, second] = forks(run);
  run.receive(0, asMessage(first)).receive(1, asMessage(second));
  expect(run.violated(ms(5_000))).toEqual([]);
});

test("S-5 a batch received before a crash may be forgotten", () => {
  const run = new RunBuilder({ byzantine: [3] });
  const [first, second] = forks(run);
  run.receive(0, asMessage(first), ms(20)).crash(0, ms(21)).start(0, "restart", ms(22));
  run.receive(0, asMessage(second), ms(30));
  expect(run.violated(ms(5_000))).toEqual([]);
});

test("P-6 a report is due one resend interval after the conflict, unless the host crashes first", () => {
  expect(withConflict().violated(ms(1_029))).toEqual([]);
  expect(withConflict().violated(ms(1_030))).toEqual(["evidence"]);
  expect(withConflict().crash(0, ms(1_029)).violated(ms(5_000))).toEqual([]);
  expect(withConflict().crash(0, ms(1_031)).violated(ms(5_000))).toEqual(["evidence"]);
});

test("S-3 conflicting batches after a gap need not be reported", () => {
  const run = new RunBuilder({ byzantine: [3] });
  const make = (head: number): LaneBatch =>
    run.lanes.make(3, ms(head), {}, { seq: 7, prev: digest("unseen"), isTip: false });
  run.receive(0, asMessage(make(10))).receive(0, asMessage(make(11)));
  expect(run.violated(ms(5_000))).toEqual([]);
});

test("S-3 conflicting batches must be reported once a batch or a delivered cut closes the gap", () => {
  const gap = (): { run: RunBuilder; before: LaneBatch } => {
    const run = new RunBuilder({ byzantine: [3] });
    const before = run.lanes.make(3, ms(33));
    const make = (head: number): LaneBatch => run.lanes.make(3, ms(head), {}, { isTip: false });
    return { run: run.receive(0, asMessage(make(40))).receive(0, asMessage(make(41))), before };
  };
  const open = gap();
  expect(open.run.violated(ms(5_000))).toEqual([]);
  expect(open.run.receive(0, asMessage(open.before)).violated(ms(5_000))).toEqual(["evidence"]);
  const { run, before } = gap();
  run.send(3, asMessage(before));
  for (const lane of [0, 1, 2]) run.batch(lane, ms(30 + lane));
  expect(run.block({ horizon: ms(31) }).violated(ms(5_000))).toEqual(["evidence"]);
});

test.each([
  [33, []],
  [34, ["evidence"]],
])(
  "S-5 after a restart, a batch with head %i is evidence only if it follows the settled batch",
  (head, expected) => {
    const run = new RunBuilder({ byzantine: [3] });
    run.send(3, asMessage(run.lanes.make(3, ms(33))));
    for (const lane of [0, 1, 2]) run.batch(lane, ms(30 + lane));
    run
      .block({ horizon: ms(31) })
      .crash(0, ms(100))
      .start(0, "restart", ms(101));
    for (const it of [head, 40]) run.receive(0, asMessage(run.lanes.make(3, ms(it), {}, { isTip: false })));
    expect(run.violated(ms(5_000))).toEqual(expected);
  },
);

test("S-5 a first batch whose head is the genesis time is not evidence", () => {
  const run = new RunBuilder({ byzantine: [3] });
  for (const it of [0, 10]) run.receive(0, asMessage(run.lanes.make(3, ms(it), {}, { isTip: false })));
  expect(run.violated(ms(5_000))).toEqual([]);
});

test.each([
  [2, ["evidence"]],
  [3, []],
])(
  "S-5, Y-1 a late conflict must be reported only while the settled batch is retained (height %i)",
  (heights, expected) => {
    const run = new RunBuilder({ byzantine: [3], params: { retainedHeights: 2 } });
    const [late] = forks(run);
    run.receive(0, asMessage(run.lanes.make(3, ms(5))));
    for (let height = 1; height <= heights; height++)
      run.batches(30 * height).block({ horizon: ms(30 * height + 1) });
    expect(run.receive(0, asMessage(late)).violated(ms(5_000))).toEqual(expected);
  },
);

test("a host that is not a validator or has lost its WAL need not report", () => {
  const run = new RunBuilder({ byzantine: [3], joiners: 1 });
  const [first, second] = forks(run);
  run.receive(4, asMessage(first)).receive(4, asMessage(second));
  expect(run.violated(ms(5_000))).toEqual([]);
  const wiped = new RunBuilder({ byzantine: [3] }).crash(0, ms(1)).start(0, "wiped", ms(2));
  expect(withConflict(wiped).violated(ms(5_000))).toEqual([]);
});

test("a correct host that accuses a correct validator is a violation", () => {
  const run = new RunBuilder({ byzantine: [3] });
  const first = run.lanes.make(1, ms(10));
  const evidence = { kind: "evidence", first, second: undefined } as const;
  expect(run.send(3, evidence).violated(ms(5_000))).toEqual([]);
  expect(run.send(0, evidence).violated(ms(5_000))).toEqual(["evidence"]);
});
