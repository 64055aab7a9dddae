import { expect, test } from "vitest";
import { digest, duration, ms, RunBuilder } from "./run-builder.ts";

const HOUR = 3_600_000;

function details(run: RunBuilder): readonly string[] {
  return run.violations().map(({ property, detail }) => `${property}: ${detail.replace(/^lane \w+: /, "")}`);
}

test("S-1 a well-formed lane with heartbeats and a restart is valid", () => {
  const run = new RunBuilder()
    .submit("A")
    .submit("B")
    .batch(0, ms(10), { A: ms(9) })
    .batch(0, ms(20));
  run
    .crash(0, ms(21))
    .start(0, "restart", ms(22))
    .batch(0, ms(30), { B: ms(29) });
  expect(run.violated()).toEqual([]);
});

test("S-1 a timestamp at or below the previous head is a violation", () => {
  const run = new RunBuilder()
    .submit("A")
    .batch(0, ms(10))
    .batch(0, ms(20), { A: ms(10) });
  expect(details(run)).toEqual([
    expect.stringMatching(
      /^lane-integrity: batch 2 sights transaction \w+ with timestamp \d+, not above \d+$/,
    ),
  ]);
});

test("S-1 equal timestamps within a batch are a violation", () => {
  const run = new RunBuilder()
    .submit("A")
    .submit("B")
    .batch(0, ms(10), { A: ms(5), B: ms(5) });
  expect(run.violated()).toEqual(["lane-integrity"]);
});

test("S-1 a timestamp above its batch's head is a violation", () => {
  expect(
    new RunBuilder()
      .submit("A")
      .batch(0, ms(10), { A: ms(11) })
      .violated(),
  ).toEqual(["lane-integrity"]);
});

test("S-1 a decreasing head is a violation", () => {
  expect(new RunBuilder().batch(0, ms(10)).batch(0, ms(9)).violated()).toEqual(["lane-integrity"]);
});

test("S-1 a first timestamp at the genesis time is a violation", () => {
  expect(
    new RunBuilder()
      .submit("A")
      .batch(0, ms(10), { A: ms(0) })
      .violated(),
  ).toEqual(["lane-integrity"]);
});

test("S-3 two batches with one sequence number are a violation, even across a crash", () => {
  const run = new RunBuilder()
    .batch(0, ms(10), {}, { isTip: false })
    .crash(0, ms(11))
    .start(0, "restart", ms(12));
  expect(run.batch(0, ms(13)).violated()).toEqual(["lane-integrity"]);
});

test("P-6 resending the same batch is allowed", () => {
  const run = new RunBuilder();
  const batch = run.lanes.make(0, ms(10));
  run.send(0, { kind: "batch", batch }).send(0, { kind: "batch", batch: { ...batch } });
  expect(run.violated()).toEqual([]);
});

test("batches sent by hosts other than the lane's owner are ignored", () => {
  const run = new RunBuilder({ byzantine: [3] }).batch(0, ms(10));
  const batch = run.lanes.make(0, ms(20), {}, { seq: 1, isTip: false });
  expect(run.send(3, { kind: "batch", batch }).send(1, { kind: "batch", batch }).violated()).toEqual([]);
});

test("Byzantine lanes are not checked", () => {
  const run = new RunBuilder({ byzantine: [3] })
    .submit("A")
    .batch(3, ms(10), { A: ms(11) })
    .batch(3, ms(9));
  expect(run.violated()).toEqual([]);
});

test("S-1 a batch that does not link to its predecessor's digest is a violation", () => {
  const run = new RunBuilder().batch(0, ms(10)).batch(0, ms(20), {}, { prev: digest("elsewhere") });
  expect(run.violated()).toEqual(["lane-integrity"]);
  expect(new RunBuilder().batch(0, ms(10), {}, { prev: digest("elsewhere") }).violated()).toEqual([
    "lane-integrity",
  ]);
});

test("S-3 a gap left by a signed but unsent batch is allowed", () => {
  const run = new RunBuilder().submit("A").batch(0, ms(10));
  run.lanes.make(0, ms(20));
  expect(run.batch(0, ms(30), { A: ms(25) }).violated()).toEqual([]);
});

test("S-2 sighting a transaction twice in one lane is a violation", () => {
  const run = new RunBuilder()
    .submit("A")
    .batch(0, ms(10), { A: ms(9) })
    .batch(0, ms(20), { A: ms(19) });
  expect(run.violated()).toEqual(["lane-integrity"]);
});

test("O-2 a lane may sight a transaction again after its earlier timestamp has aged out", () => {
  const run = new RunBuilder({ params: { ttl: duration(30_000) } });
  run.submit("A", { validUntil: ms(40_000) }).batch(0, ms(11_000), { A: ms(10_000) });
  for (const lane of [1, 2, 3]) run.batch(lane, ms(41_000 + lane));
  run.block({ horizon: ms(41_001) });
  const again = run.batch(0, ms(39_000), { A: ms(38_000) });
  expect(again.violations(["lane-integrity"])).toEqual([]);
});

test("S-2 a timestamp outside the transaction's validity window is a violation", () => {
  const at = (validUntil: number): readonly string[] =>
    new RunBuilder()
      .submit("A", { validUntil: ms(validUntil) })
      .batch(0, ms(10), { A: ms(9) })
      .violated();
  expect(at(9.000001)).toEqual([]);
  expect(at(9)).toEqual(["lane-integrity"]);
  expect(at(300_009)).toEqual([]);
  expect(at(300_010)).toEqual(["lane-integrity"]);
  expect(at(HOUR)).toEqual(["lane-integrity"]);
});

test("S-1 a sighting before the transaction arrived at that host is a violation", () => {
  const run = (): RunBuilder => new RunBuilder().submit("A");
  const options = { arrives: false };
  expect(
    run()
      .batch(0, ms(10), { A: ms(9) }, options)
      .violated(),
  ).toEqual(["lane-integrity"]);
  expect(
    run()
      .arrive(1, "A", ms(8))
      .batch(0, ms(10), { A: ms(9) }, options)
      .violated(),
  ).toEqual(["lane-integrity"]);
  expect(
    run()
      .arrive(0, "A", ms(8))
      .batch(0, ms(10), { A: ms(7) }, options)
      .violated(),
  ).toEqual(["lane-integrity"]);
  expect(
    run()
      .arrive(0, "A", ms(8))
      .batch(0, ms(10), { A: ms(9) }, options)
      .violated(),
  ).toEqual([]);
});

test("S-1 after the clock is set back, a timestamp may follow the later arrival", () => {
  const run = new RunBuilder()
    .submit("A")
    .arrive(0, "A", ms(20))
    .crash(0, ms(21))
    .start(0, "restart", ms(22));
  run.arrive(0, "A", ms(8), ms(23)).batch(0, ms(10), { A: ms(8) }, { arrives: false });
  expect(run.violated()).toEqual([]);
});

test("S-3 batches that differ only in a timestamp are conflicting", () => {
  const run = new RunBuilder()
    .submit("A")
    .batch(0, ms(10), { A: ms(8) }, { isTip: false })
    .batch(0, ms(10), { A: ms(9) });
  expect(run.violated()).toEqual(["lane-integrity"]);
});

test("S-2 a correct lane must not sight a transaction from an unknown sender", () => {
  const run = new RunBuilder().submit("A", { sender: "unknown" }).batch(0, ms(20), { A: ms(10) });
  expect(run.violations(["lane-integrity"])[0]?.detail).toContain("its sender is unknown");
});
