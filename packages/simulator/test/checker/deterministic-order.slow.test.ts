import { compareBytes, concatBytes, type Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { nameOfBytes } from "../../src/checker/helpers.ts";
import { type BlockEntry, chain, digest, duration, goodRun, ms, RunBuilder, txid } from "./run-builder.ts";

const VIOLATED = ["deterministic-order"];

function firstDetail(run: RunBuilder): string | undefined {
  return run.violations(["deterministic-order"])[0]?.detail;
}

test("C-2 the horizon must be the (f + 1)-th smallest head", () => {
  const run = (horizon: number): RunBuilder => new RunBuilder().batches(30).block({ horizon: ms(horizon) });
  expect(run(31).violated()).toEqual([]);
  expect(firstDetail(run(30))).toBe(`height 1: C-2: horizon ${ms(30)}, not ${ms(31)}`);
  expect(run(32).violated()).toEqual(VIOLATED);
});

test("C-2 a cut that adds no batches and cannot advance the horizon is a violation", () => {
  const run = goodRun().block({ horizon: ms(31.000001) });
  expect(firstDetail(run)).toContain("is not after the parent's horizon");
});

test("C-2 the horizon is lowered to just below the first transaction that does not fit, and ties are excluded together", () => {
  const run = (bAgain: number, horizon: number, order: readonly BlockEntry[]): string | undefined => {
    const builder = new RunBuilder({ params: { blockTransactionsMax: 2 } })
      .submit("A")
      .submit("B")
      .submit("C");
    builder.batch(0, ms(30), { A: ms(10), B: ms(20) }).batch(1, ms(31), { A: ms(11), C: ms(19) });
    builder.batch(2, ms(32), { B: ms(bAgain) }).batch(3, ms(33), { C: ms(22) });
    return firstDetail(builder.block({ horizon: ms(horizon), order }));
  };
  const a = ["A", ms(11)] as const;
  const b = ["B", ms(21)] as const;
  expect(run(21, 21.999999, [a, b])).toBeUndefined();
  expect(run(21, 31, [a, b])).toContain("C-2: horizon");
  expect(run(22, 21.999999, [a])).toBeUndefined();
});

test("O-1 a lane that sights a transaction twice counts with its smallest timestamp", () => {
  const run = new RunBuilder({ byzantine: [3] }).submit("A");
  run
    .batch(0, ms(30), { A: ms(20) })
    .batch(1, ms(31))
    .batch(2, ms(32));
  run.batch(3, ms(12), { A: ms(11) }).batch(3, ms(33), { A: ms(25) });
  run.block({ horizon: ms(31), order: [["A", ms(20)]] });
  expect(run.violated()).toEqual([]);
});

test("O-2 timestamps more than a TTL before the parent's horizon are ignored", () => {
  const run = (horizon: number): string | undefined => {
    const params = { ttl: duration(30_000) };
    const builder = new RunBuilder({ byzantine: [3], params }).submit("A", { validUntil: ms(40_000) });
    for (const lane of [0, 1, 2]) builder.batch(lane, ms(horizon + lane));
    builder.batch(3, ms(9_000), { A: ms(8_000) }).block({ horizon: ms(horizon) });
    builder.batch(3, ms(39_000), { A: ms(38_500) }).batch(0, ms(39_000), { A: ms(38_000) });
    builder.batch(1, ms(39_001)).batch(2, ms(39_002));
    return firstDetail(builder.block({ horizon: ms(39_000), order: [["A", ms(38_500)]] }));
  };
  // At 37.999 s, lane 3's timestamp of 8 s still counts and c is 38 s. At 38 s it is ignored and c is 38.5 s.
  expect(run(37_999)).toContain("transaction 0 is");
  expect(run(38_000)).toBeUndefined();
});

test("O-2 a transaction valid for longer than the TTL after its timestamp is not due", () => {
  const run = (order: readonly (readonly [string, Nanos])[]): RunBuilder => {
    const builder = new RunBuilder({ byzantine: [2, 3] }).submit("A", { validUntil: ms(300_020) });
    builder
      .batch(0, ms(30), { A: ms(25) })
      .batch(1, ms(31))
      .batch(2, ms(32), { A: ms(10) })
      .batch(3, ms(33), { A: ms(11) });
    return builder.block({ horizon: ms(31), order });
  };
  expect(firstDetail(run([]))).toBeUndefined();
  expect(firstDetail(run([["A", ms(11)]]))).toBe(
    `height 1: transaction 0 is ${nameOfBytes(txid("A"))} at ${ms(11)}, expected none`,
  );
});

test("O-2 the consensus timestamp changes when a timestamp ages out, even without new sightings", () => {
  const run = new RunBuilder({ byzantine: [3], params: { ttl: duration(30_000) } });
  run
    .submit("A", { validUntil: ms(38_001) })
    .batch(3, ms(8_000), { A: ms(8_000) })
    .batch(3, ms(38_000));
  run
    .batch(0, ms(39_000), { A: ms(38_000.2) })
    .batch(1, ms(39_001), { A: ms(38_000.5) })
    .batch(2, ms(37_999));
  run
    .block({ horizon: ms(38_000) })
    .batch(2, ms(39_002))
    .batch(3, ms(39_003));
  // With lane 3's timestamp, c is 38.0002 s. A parent horizon of 38 s makes that timestamp age out.
  run.block({ horizon: ms(39_001), order: [["A", ms(38_000.5)]] });
  expect(firstDetail(run)).toBeUndefined();
});

test("O-2 a transaction is not due if its consensus timestamp is past validUntil or the parent's horizon has reached it", () => {
  const late = new RunBuilder()
    .submit("A", { validUntil: ms(10.5) })
    .batches(30, { A: 10 })
    .block({ horizon: ms(31) });
  expect(firstDetail(late)).toBeUndefined();
  const run = (validUntil: number, order: readonly BlockEntry[]): string | undefined => {
    // Lane 0 is slow: its sighting at 10 makes c = 12 when the horizon is already 31.
    const builder = new RunBuilder().submit("A", { validUntil: ms(validUntil) });
    builder
      .batch(1, ms(31), { A: ms(12) })
      .batch(2, ms(32))
      .batch(3, ms(33))
      .batch(0, ms(34), { A: ms(10) });
    return firstDetail(builder.block({ horizon: ms(31), tips: [0] }).block({ horizon: ms(32), order }));
  };
  expect(run(31, [])).toBeUndefined();
  expect(run(31.000001, [["A", ms(31.000001)]])).toBeUndefined();
  expect(run(31.000001, [])).toContain("transaction 0");
});

test("C-2 a horizon that would have to drop to the parent's advances by 1 ns instead", () => {
  const run = new RunBuilder({ params: { blockTransactionsMax: 1 } }).submit("A").submit("B");
  run
    .batch(1, ms(31), { A: ms(12) })
    .batch(2, ms(32), { B: ms(13) })
    .batch(3, ms(33), { B: ms(31.000001) });
  run.batch(0, ms(34), { A: ms(10) }).block({ horizon: ms(31), tips: [0] });
  run.block({ horizon: ms(31.000001), order: [["A", ms(31.000001)]] });
  expect(firstDetail(run)).toBeUndefined();
});

test("O-4 a time must be after the last time of the previous block", () => {
  const run = (time: number): string | undefined => {
    const builder = new RunBuilder().submit("A").submit("B").submit("C");
    builder.batch(0, ms(31), { A: ms(30), B: ms(31) }).batch(1, ms(31), { A: ms(31) });
    builder.batch(2, ms(32), { B: ms(31) }).batch(3, ms(33), { B: ms(30.5) });
    builder.block({
      horizon: ms(31),
      order: [
        ["B", ms(31)],
        ["A", ms(31.000001)],
      ],
    });
    builder.batch(0, ms(50), { C: ms(31.000001) }).batch(1, ms(51), { C: ms(31.000001) });
    return firstDetail(builder.block({ horizon: ms(33), order: [["C", ms(time)]] }));
  };
  expect(run(31.000002)).toBeUndefined();
  expect(run(31.000001)).toContain("transaction 0");
});

test("C-1 a cut without a tip for every validator is a violation", () => {
  const run = new RunBuilder().batches(30);
  const block = run.makeBlock({ horizon: ms(31) });
  const short = { ...block, cut: { ...block.cut, tips: block.cut.tips.slice(1) } };
  for (const host of run.correct) run.deliver(short, host, ms(40));
  expect(firstDetail(run)).toContain("3 tips for 4 lanes");
});

test("O-3 later timestamps break ties, and a missing timestamp sorts last", () => {
  const run = (first: string, second: string): string | undefined => {
    const builder = new RunBuilder().submit("A").submit("B");
    // Both have c = 11. The next timestamp is missing for A and is 12 for B.
    builder.batch(0, ms(30), { A: ms(9), B: ms(12) }).batch(1, ms(31), { A: ms(11) });
    builder.batch(2, ms(32), { B: ms(11) }).batch(3, ms(33), { B: ms(10) });
    const order = [[first, ms(11)] as const, [second, ms(11.000001)] as const];
    return firstDetail(builder.block({ horizon: ms(31), order }));
  };
  expect(run("B", "A")).toBeUndefined();
  expect(run("A", "B")).toContain("transaction 0");
});

test("O-3 transactions with equal timestamps are ordered by a hash that includes the parent cut", () => {
  const tieBreakerOf = (name: string): Uint8Array =>
    chain.hasher.sha256(concatBytes(digest("genesis"), txid(name)));
  const names = ["A", "B", "C", "D"].sort((a, b) => compareBytes(tieBreakerOf(a), tieBreakerOf(b)));
  const run = (order: readonly string[]): string | undefined => {
    const builder = new RunBuilder();
    // Submit and sight them in reverse, to show that this order does not matter.
    const seen = Object.fromEntries(names.toReversed().map((name) => [name, ms(10)]));
    for (const name of names.toReversed()) builder.submit(name);
    for (const lane of [0, 1, 2, 3]) builder.batch(lane, ms(30 + lane), seen);
    return firstDetail(
      builder.block({ horizon: ms(31), order: order.map((name, i) => [name, ms(10 + i * 0.000001)]) }),
    );
  };
  expect(run(names)).toBeUndefined();
  expect(run(names.toReversed())).toContain("transaction 0");
});

test("C-1 a cut that refers to an unsent batch is a violation", () => {
  const run = new RunBuilder().batches(30);
  run.lanes.make(0, ms(40));
  expect(firstDetail(run.block({ horizon: ms(32) }))).toContain("was never sent");
});

test("C-1 a tip below the parent's tip is a violation", () => {
  const run = new RunBuilder({ byzantine: [3] }).batches(30);
  run.block({ horizon: ms(31) }).batches(50);
  expect(firstDetail(run.block({ horizon: ms(51), tips: [1, 1] }))).toContain("C-2: horizon");
  const back = new RunBuilder()
    .batches(30)
    .batches(50)
    .block({ horizon: ms(51) });
  back.batches(70).block({ horizon: ms(70), tips: [1] });
  expect(firstDetail(back)).toContain("goes back to 1");
});

test("S-5 a lane that does not extend its committed prefix is a violation", () => {
  const run = new RunBuilder({ byzantine: [3] });
  for (const lane of [0, 1, 2]) run.batch(lane, ms(30 + lane));
  const other = run.lanes.make(3, ms(20), {}, { isTip: false });
  run
    .send(3, { kind: "batch", batch: other })
    .batch(3, ms(33))
    .block({ horizon: ms(31) });
  for (const lane of [0, 1, 2]) run.batch(lane, ms(50 + lane));
  run.batch(3, ms(53), {}, { prev: digest("elsewhere") });
  expect(firstDetail(run.block({ horizon: ms(51) }))).toContain("does not extend its committed prefix");
});

test("C-3 a lane that advances by more than laneAheadBatches is a violation", () => {
  const run = new RunBuilder({ params: { laneAheadBatches: 4 } });
  for (let i = 1; i <= 5; i++) run.batches(10 * i);
  expect(firstDetail(run.block({ horizon: ms(51) }))).toContain("runs too far ahead");
});

test("C-1 a cut with the wrong parent is a violation", () => {
  const run = goodRun().batches(50);
  const block = run.makeBlock({ horizon: ms(51) });
  const wrongParent = { ...block, cut: { ...block.cut, parent: digest("elsewhere") } };
  for (const host of run.correct) run.deliver(wrongParent, host, ms(60));
  expect(run.violated()).toEqual(VIOLATED);
});

test("a wrong digest, block hash or parent hash is a violation", () => {
  for (const field of ["digest", "blockHash", "parentBlockHash"] as const) {
    const run = goodRun().batches(50);
    const block = run.makeBlock({ horizon: ms(51) });
    for (const host of run.correct) run.deliver({ ...block, [field]: digest("other") }, host, ms(60));
    expect(run.violated()).toEqual(VIOLATED);
  }
});

test("E-1 a joiner's tip follows the validators' tips, and its timestamps count from its first epoch", () => {
  const run = new RunBuilder({ joiners: 1, params: { window: 1 } }).submit("A").batches(20);
  run.block({ horizon: ms(21) }).executed({ nextValidators: run.keys });
  run
    .batches(40)
    .batch(4, ms(44), { A: ms(30) })
    .batch(0, ms(45), { A: ms(44.5) });
  // Two lanes sight A, but one of them is a joiner's.
  run.block({ horizon: ms(42), joinerTips: [1] }).executed({ nextValidators: run.keys });
  run.changeSet([0, 1, 2, 3, 4]).batches(60);
  run.block({ horizon: ms(61), epoch: 1, order: [["A", ms(44.5)]] });
  expect(run.violated()).toEqual([]);
});

test("E-1 an epoch that ends too early or too late is a violation", () => {
  const early = new RunBuilder({ joiners: 1 }).batches(20).block({ horizon: ms(21) });
  early
    .changeSet([0, 1, 2, 3])
    .batches(40)
    .block({ horizon: ms(41), epoch: 1 });
  expect(firstDetail(early)).toContain("E-1");
  const fixed = (epoch: number): string | undefined => {
    const run = new RunBuilder({ params: { epochHeights: 1 } }).batches(20).block({ horizon: ms(21) });
    return firstDetail(run.batches(40).block({ horizon: ms(41), epoch }));
  };
  expect(fixed(1)).toBeUndefined();
  expect(fixed(0)).toContain("E-1");
});

test("S-3 only a single-validator chain may order a batch that was never sent because of a crash", () => {
  const run = (n: number): RunBuilder => {
    const builder = new RunBuilder({ n }).submit("A");
    for (const lane of builder.correct)
      builder.arrive(lane, "A", ms(10)).lanes.make(lane, ms(20), { A: ms(10 + lane) });
    builder.crash(0, ms(21)).start(0, "restart", ms(22)).batches(30);
    return builder.block({ horizon: ms(n === 1 ? 30 : 31), order: [["A", ms(n === 1 ? 10 : 11)]] });
  };
  expect(run(1).violated()).toEqual([]);
  expect(run(4).violated()).toEqual(["bounded-time", "deterministic-order"]);
});
