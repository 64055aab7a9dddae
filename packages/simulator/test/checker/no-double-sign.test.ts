import type { Message, MessageOf } from "@touchmark/consensus";
import { Height, View } from "@touchmark/core";
import { expect, test } from "vitest";
import { digest, goodRun, ms, RunBuilder } from "./run-builder.ts";

const VIOLATED = ["no-double-sign"];

test("P-7 two different votes for one phase, view and height are a violation", () => {
  for (const kind of ["prepare", "commit"] as const) {
    const run = new RunBuilder();
    run.send(0, run.vote(kind, 0, "a"));
    expect(run.violated()).toEqual([]);
    expect(run.send(0, run.vote(kind, 0, "b")).violated()).toEqual(VIOLATED);
  }
});

test("P-7 conflicting votes across a restart are a violation", () => {
  const run = new RunBuilder();
  run
    .send(0, run.vote("prepare", 0, "a"))
    .crash(0, ms(1))
    .start(0, "restart", ms(2));
  expect(run.send(0, run.vote("prepare", 0, "b")).violated()).toEqual(VIOLATED);
});

test("P-6 a resent vote, or a vote for another phase, view or height, is allowed", () => {
  const run = new RunBuilder();
  run.send(0, run.vote("prepare", 0, "a")).send(0, run.vote("prepare", 0, "a"));
  run.send(0, run.vote("commit", 0, "b")).send(0, run.vote("prepare", 0, "c", 2));
  expect(run.send(0, run.vote("prepare", 0, "d", 1, 1)).violated()).toEqual([]);
});

test("conflicting votes by a Byzantine key, such as twins, are ignored", () => {
  const run = new RunBuilder({ byzantine: [3] });
  expect(
    run
      .send(3, run.vote("prepare", 3, "a"))
      .send(3, run.vote("prepare", 3, "b"))
      .violated(),
  ).toEqual([]);
});

test("forwarded messages do not count as the forwarder's signature", () => {
  const run = new RunBuilder({ byzantine: [3] });
  run.send(0, run.vote("prepare", 3, "a")).send(0, run.vote("prepare", 3, "b"));
  // Votes that a Byzantine host sends under another index are ignored too.
  run.send(3, run.vote("prepare", 0, "a")).send(3, run.vote("prepare", 0, "b"));
  expect(run.violated()).toEqual([]);
});

test("P-3 two different FINALs for one height are a violation", () => {
  const run = goodRun();
  const block = run.makeBlock({ horizon: ms(40) });
  const final = (root: string): Message => {
    const { signers: _, ...body } = run.finality(block, { stateRoot: digest(root) });
    return { kind: "final", ...body, ...run.by(0) };
  };
  run.send(0, final("one")).send(0, final("one"));
  expect(run.violated()).toEqual([]);
  expect(run.send(0, final("two")).violated()).toEqual(VIOLATED);
});

test("P-11 a validator may sign one FINAL in each view and a plain one, but not two in one view", () => {
  const run = goodRun();
  const { signers: _, ...body } = run.finality(run.makeBlock({ horizon: ms(40) }));
  const plain = { kind: "final", ...body, ...run.by(0) } as const;
  const inView = (view: number, cut: string) => ({ ...plain, view: View.of(view), digest: digest(cut) });
  run.send(0, inView(0, "a")).send(0, inView(1, "b")).send(0, plain);
  expect(run.violated()).toEqual([]);
  expect(run.send(0, inView(1, "a")).violated()).toEqual(VIOLATED);
});

test("P-4 two VIEW-CHANGEs for one view with different certificates are a violation", () => {
  const run = new RunBuilder();
  const change: MessageOf<"viewChange"> = {
    kind: "viewChange",
    ...run.at(1),
    finality: undefined,
    prepared: [],
    ...run.by(0),
  };
  const finality = run.finality(run.makeBlock({ horizon: ms(40) }));
  run.send(0, change).send(0, { ...change });
  expect(run.violated()).toEqual([]);
  expect(run.send(0, { ...change, finality }).violated()).toEqual(VIOLATED);
});

test("P-4 two different NEW-VIEWs are a violation for the leader but not for a forwarder", () => {
  const run = new RunBuilder();
  const newView = (value: string): Message => ({
    kind: "newView",
    ...run.at(1),
    viewChanges: [],
    chosen: [{ height: Height.of(1), digest: digest(value) }],
    signature: new Uint8Array(64),
  });
  run.send(1, newView("a")).send(0, newView("a")).send(0, newView("b"));
  expect(run.violated()).toEqual([]);
  expect(run.send(1, newView("b")).violated()).toEqual(VIOLATED);
});

test("P-1 two different PRE-PREPAREs from the leader for one height are a violation", () => {
  const run = goodRun().batches(50);
  const proposal = (horizon: number): Message => {
    const { cut } = run.makeBlock({ horizon: ms(horizon) });
    const signature = new Uint8Array(64);
    return { kind: "preprepare", ...run.at(0), cut, parentCertificate: undefined, signature };
  };
  run.send(0, proposal(51)).send(0, proposal(51));
  expect(run.violated()).toEqual([]);
  expect(run.send(0, proposal(52)).violated()).toEqual(VIOLATED);
});

test("S-3 a new vote, batch or complaint after losing the WAL is a violation", () => {
  const wiped = (): RunBuilder => {
    const run = new RunBuilder();
    return run
      .send(0, run.vote("prepare", 0, "a"))
      .batch(0, ms(10))
      .crash(0, ms(11))
      .start(0, "wiped", ms(12));
  };
  expect(wiped().violated()).toEqual([]);
  const voting = wiped();
  expect(voting.send(0, voting.vote("prepare", 0, "b", 2)).violated()).toEqual(VIOLATED);
  expect(wiped().batch(0, ms(20)).violated()).toEqual(VIOLATED);
  const complaining = wiped();
  const complaint: Message = { kind: "complaint", ...complaining.at(0), ...complaining.by(0) };
  expect(complaining.send(0, complaint).violated()).toEqual(VIOLATED);
});

test("S-3 a host that lost its WAL still may not sign after another restart", () => {
  const run = new RunBuilder()
    .crash(0, ms(1))
    .start(0, "wiped", ms(2))
    .crash(0, ms(3))
    .start(0, "restart", ms(4));
  expect(run.batch(0, ms(10)).violated()).toEqual(VIOLATED);
});

test("S-3 a host that lost its WAL may resend earlier messages and answer pings", () => {
  const run = new RunBuilder();
  const batch = run.lanes.make(0, ms(10));
  run
    .send(0, { kind: "batch", batch })
    .send(0, run.vote("prepare", 0, "a"))
    .crash(0, ms(11))
    .start(0, "wiped", ms(12));
  run.send(0, { kind: "batch", batch }).send(0, run.vote("prepare", 0, "a"));
  const { epoch } = run.at(0);
  expect(run.send(0, { kind: "pong", nonce: ms(1), time: ms(12), epoch, ...run.by(0) }).violated()).toEqual(
    [],
  );
});

test("E-1 validator indexes are resolved in the set of the message's epoch", () => {
  const run = new RunBuilder({ joiners: 1, params: { epochHeights: 5, window: 1 } })
    .batches(10)
    .block({ horizon: ms(11) });
  const keys = [1, 2, 3, 4].flatMap((host) => run.keys.slice(host, host + 1));
  run.executed({ nextValidators: keys });
  // In epoch 1, host 1 has index 0 and host 2 has index 1.
  const vote = (value: string, index: number): Message => ({
    ...run.vote("prepare", index, value),
    ...run.at(0, 1),
  });
  run.send(1, vote("a", 1)).send(1, vote("b", 1));
  expect(run.violated()).toEqual([]);
  expect(run.send(1, vote("a", 0)).send(1, vote("b", 0)).violated()).toEqual(VIOLATED);
});

test("S-3 losing the WAL again does not clear an earlier violation", () => {
  const run = new RunBuilder().crash(0, ms(1)).start(0, "wiped", ms(2)).batch(0, ms(10)).crash(0, ms(11));
  expect(run.start(0, "wiped", ms(12)).violated()).toEqual(VIOLATED);
});
