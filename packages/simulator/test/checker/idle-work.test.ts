import { expect, test } from "vitest";
import { type BuildOptions, goodRun, ms, type RunBuilder } from "./run-builder.ts";

const END_MS = 10_000;

type Action = (run: RunBuilder, atMs: number) => unknown;

const createBlock: Action = (run, atMs) => run.block({ horizon: ms(atMs) });
const sendVote: Action = (run, atMs) => run.send(0, run.vote("prepare", 0, "cut"), ms(atMs));
const storeRecord: Action = (run, atMs) => {
  const batch = run.lanes.make(0, ms(atMs));
  return run.push(ms(atMs), 0, { kind: "persisted", record: { kind: "batch", batch } });
};

/** Repeats the actions after the last transaction, until the run ends. */
function violationsOf(
  actions: readonly Action[],
  everyMs: number,
  options: BuildOptions = {},
): readonly string[] {
  const run = goodRun({ healedAt: ms(0), ...options });
  for (let atMs = 100; atMs < END_MS; atMs += everyMs) {
    for (const action of actions) action(run, atMs);
  }
  return run.violations(["idle-work"], ms(END_MS)).map((it) => it.detail);
}

test.each([
  ["empty blocks", createBlock],
  ["messages from host 0", sendVote],
  ["bytes stored by host 0", storeRecord],
])(
  "%s in an idle cluster are a violation if they are frequent, but not if they are rare",
  (subject, action) => {
    expect(violationsOf([action], 20)).toEqual([expect.stringContaining(subject)]);
    expect(violationsOf([action], 3_000)).toEqual([]);
  },
);

test("a cluster is not idle while a Byzantine host sends messages", () => {
  const provoke: Action = (run, atMs) => run.send(3, run.vote("prepare", 3, "cut"), ms(atMs));
  expect(violationsOf([provoke, sendVote], 20, { byzantine: [3] })).toEqual([]);
});

test("a cluster is not idle until its faults have ended", () => {
  expect(violationsOf([sendVote], 20, { healedAt: ms(END_MS) })).toEqual([]);
});

test("a cluster is not idle while a host catches up", () => {
  const adopt: Action = (run, atMs) => run.push(ms(atMs), 1, { kind: "adopted", height: 1 });
  expect(violationsOf([adopt, sendVote], 20)).toEqual([]);
});
