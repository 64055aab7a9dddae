import { expect, test } from "vitest";
import { digest, goodRun, ms } from "./run-builder.ts";

test("different cuts delivered at one height violate agreement", () => {
  const run = goodRun().batches(50);
  const other = run.makeBlock({ horizon: ms(40) });
  run.block({ horizon: ms(51), by: [0, 1, 2] });
  expect(run.deliver(other, 3).violated()).toEqual(["agreement"]);
});

test("the same cut with a different transaction time violates agreement", () => {
  const run = goodRun().submit("C").batches(50, { C: 40 });
  const block = run.makeBlock({ horizon: ms(51), order: [["C", ms(41)]] });
  const moved = block.transactions.map((it) => ({ ...it, time: ms(42) }));
  run.block({ horizon: ms(51), order: [["C", ms(41)]], by: [0, 1, 2] });
  expect(run.deliver({ ...block, transactions: moved }, 3).violated()).toEqual(["agreement"]);
});

test("deliveries by a Byzantine host are ignored", () => {
  const run = goodRun({ byzantine: [3] }).batches(50);
  const other = run.makeBlock({ horizon: ms(40) });
  expect(
    run
      .block({ horizon: ms(51) })
      .deliver(other, 3)
      .violated(),
  ).toEqual([]);
});

test("skipping a height violates agreement", () => {
  const run = goodRun()
    .batches(50)
    .block({ horizon: ms(51), by: [0, 1, 2] })
    .batches(70);
  expect(run.block({ horizon: ms(71) }).violated()).toEqual(["agreement"]);
});

test("delivering a height twice without a restart violates agreement", () => {
  const run = goodRun();
  const [block] = run.blocks;
  expect(block === undefined ? [] : run.deliver(block, 0).violated()).toEqual(["agreement"]);
});

test("P-7 a host may redeliver heights after a restart", () => {
  const run = goodRun()
    .batches(50)
    .block({ horizon: ms(51) })
    .crash(0, ms(52))
    .start(0, "restart", ms(53));
  for (const block of run.blocks) run.deliver(block, 0);
  expect(
    run
      .batches(70)
      .block({ horizon: ms(71) })
      .violated(),
  ).toEqual([]);
});

test("skipping a height after a restart violates agreement", () => {
  const run = goodRun().crash(0, ms(52)).start(0, "restart", ms(53)).batches(50);
  run.block({ horizon: ms(51), by: [1, 2, 3] }).batches(70);
  expect(run.block({ horizon: ms(71) }).violated()).toEqual(["agreement"]);
});

test("Y-1 a host that lost its WAL may start at any height", () => {
  const run = goodRun()
    .batches(50)
    .block({ horizon: ms(51), by: [1, 2, 3] });
  run.crash(0, ms(52)).start(0, "wiped", ms(53)).batches(70, {});
  const names = ["agreement", "deterministic-order"] as const;
  expect(run.block({ horizon: ms(71) }).violations(names)).toEqual([]);
});

test("a finality certificate that does not match the delivered block violates agreement", () => {
  const run = goodRun();
  const [block] = run.blocks;
  if (block === undefined) throw new Error("goodRun() produced no block");
  expect(run.final(0, run.finality(block)).violated()).toEqual([]);
  for (const field of ["digest", "blockHash"] as const) {
    const other = goodRun();
    expect(other.final(0, other.finality(block, { [field]: digest("other") })).violated()).toEqual([
      "agreement",
    ]);
  }
});

test("P-3 certificates for one height with different state roots violate agreement", () => {
  const run = goodRun();
  const [block] = run.blocks;
  if (block === undefined) throw new Error("goodRun() produced no block");
  run.final(0, run.finality(block));
  expect(run.final(1, run.finality(block, { stateRoot: digest("other") })).violated()).toEqual(["agreement"]);
});

test("a halt violates agreement on a correct host but not on a Byzantine host", () => {
  expect(
    goodRun({ byzantine: [3] })
      .halt(3)
      .violated(),
  ).toEqual([]);
  expect(goodRun().halt(3).violated()).toEqual(["agreement"]);
});
