import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { MODULES } from "../../src/ledger/ledger.ts";
import { type Coverage, timesOf } from "../support/transition-table.ts";
import { SERIES_ACTIONS } from "./actions/all.ts";
import { DISPUTE_STEPS } from "./dispute-steps.ts";
import { Summary, uncoveredTransitions, violationLines } from "./report.ts";
import { type Focus, isChannelWalk } from "./themes/all.ts";
import { type WalkResult, walk } from "./walk.ts";

/** The full size has three walks of each theme, because one walk may never start its workflow. */
const SEEDS = Array.from({ length: sampleSize({ quick: 3, full: 48 }) }, (_, i) => i + 1);
const OPS = sampleSize({ quick: 700, full: 2_000 });

const summary = new Summary();

function lines(result: WalkResult): readonly string[] {
  return violationLines(result);
}

test.each(SEEDS)("B-1 G-1 I-12 L-10 L-22 Q-3 invariants hold after every block of random walk %i", (seed) => {
  const result = walk(seed, { ops: OPS });
  summary.add(result);
  expect(lines(result)).toEqual([]);
  expect(result.ops).toBeGreaterThanOrEqual(OPS);
});

test.each([
  ["on the main chain", 13, ["deposit", "receive", "acknowledge", "refund"]],
  ["in a channel", 14, ["withdraw", "receive", "acknowledge", "refund"]],
])("H-3 H-7 H-8 H-10 invariants hold in short walks of transfers %s", (_, first, verbs) => {
  let missing = verbs;
  // Any change to the generator changes what one seed covers.
  for (let seed = first, walks = 0; missing.length > 0 && walks < FOCUSED_WALKS_MAX; seed++) {
    if (isChannelWalk(seed) !== isChannelWalk(first)) continue;
    walks++;
    const result = walk(seed, { ops: 300, focus: "channels" });
    summary.add(result);
    expect(lines(result)).toEqual([]);
    missing = missing.filter((it) => timesOf(result.coverage, `channel.${it}`, "ok") === 0);
  }
  expect(missing).toEqual([]);
});

test("RT-1 RT-5 RT-7 invariants hold in short walks that return and credit goods", () => {
  let missing = ["shipment.adjust", "credit.issue"];
  for (let seed = 1; missing.length > 0 && seed <= FOCUSED_WALKS_MAX; seed++) {
    const result = walk(seed, { ops: 400, focus: "returns" });
    summary.add(result);
    expect(lines(result)).toEqual([]);
    missing = missing.filter((it) => timesOf(result.coverage, it, "ok") === 0);
  }
  expect(missing).toEqual([]);
});

test("A-7 A-10 AR-6 invariants hold in short walks that reach every step of an order's dispute", () => {
  let missing: readonly string[] = DISPUTE_STEPS;
  for (let seed = 1; missing.length > 0 && seed <= DISPUTE_WALKS_MAX; seed++) {
    const result = walk(seed, { ops: OPS, focus: "disputes" });
    summary.add(result);
    expect(lines(result)).toEqual([]);
    missing = missing.filter((it) => timesOf(result.coverage, it, "ok") === 0);
  }
  expect(missing).toEqual([]);
});

const FOCUSED_WALKS_MIN = sampleSize({ quick: 1, full: 8 });
const FOCUSED_WALKS_MAX = 12;
/** Few walks reach the last steps of a dispute, and every rule change moves them to other seeds. */
const DISPUTE_WALKS_MAX = 100;
/** Seeds 6 and 12 come early, because they reach the rarest operations of identity. */
const FOCUSED_SEEDS = [...new Set([1, 6, 12, ...Array.from({ length: FOCUSED_WALKS_MAX }, (_, i) => i + 1)])];
/** Walks only send these to be refused. modules/identity/staff.slow.test.ts and cost-cap.story cover the rest. */
const NEVER_SUCCEEDS = /^approval\.|^pay\.cap$/;

function transitionsOf(focus: Focus): readonly string[] {
  if (focus === "series") return Object.keys(SERIES_ACTIONS);
  // The walk of identity also acts on machines.
  return (focus === "identity" ? [focus, "machines"] : [focus]).flatMap((name) => {
    const { operations, timers } = must(
      MODULES.find((it) => it.name === name),
      name,
    );
    return [...Object.keys(operations), ...timers.map((it) => it.name)];
  });
}

test.each([
  ["I-1 to I-12 L-7", "identity"],
  ["G-1 G-2 G-4", "governance"],
  ["B-1 B-2 B-3 B-4 Q-3", "materials"],
  ["L-22", "payments"],
  ["BA-1 BM-6 PC-1 PC-3 PO-4 PO-5 SH-1 SH-3", "series"],
] as const)("%s invariants hold in walks that run every operation and timer of %s", (_, focus) => {
  let missing = transitionsOf(focus).filter((it) => !NEVER_SUCCEEDS.test(it));
  for (const [walks, seed] of FOCUSED_SEEDS.entries()) {
    if (missing.length === 0 && walks >= FOCUSED_WALKS_MIN) break;
    const result = walk(seed, { ops: OPS, focus });
    summary.add(result);
    expect(lines(result)).toEqual([]);
    missing = missing.filter((it) => timesOf(result.coverage, it, "ok") === 0);
  }
  expect(missing).toEqual([]);
});

test("QU-2 QU-3 QU-5 invariants hold in short walks that fail lots and decide about them", () => {
  let missing = ["lot.inspect", "lot.decide", "lot.resolve"];
  for (let seed = 1; missing.length > 0 && seed <= FOCUSED_WALKS_MAX; seed++) {
    const result = walk(seed, { ops: 300, focus: "quality" });
    summary.add(result);
    expect(lines(result)).toEqual([]);
    missing = missing.filter((it) => timesOf(result.coverage, it, "ok") === 0);
  }
  expect(missing).toEqual([]);
});

test("DV-1 DV-2 invariants hold in a short walk with deviations and their approvals", () => {
  const result = walk(1, { ops: 250, focus: "deviations" });
  summary.add(result);
  expect(lines(result)).toEqual([]);
  for (const kind of ["job.declare", "part.approveDeviation"])
    expect(timesOf(result.coverage, kind, "ok"), kind).toBeGreaterThan(1);
});

test("CO-2 CO-3 CO-8 invariants hold in a short walk that declares, reverses and amends batches", () => {
  const result = walk(1, { ops: 200, focus: "corrections" });
  summary.add(result);
  expect(lines(result)).toEqual([]);
  for (const kind of ["job.declare", "batch.reverse", "job.amend"])
    expect(timesOf(result.coverage, kind, "ok"), kind).toBeGreaterThan(1);
});

test("CO-14 CO-15 CO-17 invariants hold in a short walk that counts stock and reverses despatches", () => {
  const result = walk(1, { ops: 300, focus: "counts" });
  summary.add(result);
  expect(lines(result)).toEqual([]);
  for (const kind of [
    "lot.restore",
    "lot.count",
    "part.correct",
    "shipment.allowReversal",
    "shipment.takeBack",
  ])
    expect(timesOf(result.coverage, kind, "ok"), kind).toBeGreaterThan(0);
});

/** A few walks reach most transitions. */
const UNCOVERED_MAX = sampleSize({ quick: 160, full: 25 });

test("L-5 L-10 the walks cover most operations and timers, and many refusals", () => {
  expect(summary.walks).toBeGreaterThan(SEEDS.length);
  expect(uncoveredTransitions(summary.coverage).length).toBeLessThanOrEqual(UNCOVERED_MAX);
  const refused = [...summary.coverage.values()].filter((it) => it.refused.size > 0);
  expect(refused.length).toBeGreaterThan(60);
  expect(codesOf(summary.coverage).size).toBeGreaterThan(50);
});

function codesOf(coverage: Coverage): ReadonlySet<string> {
  return new Set([...coverage.values()].flatMap(({ refused }) => [...refused.keys()]));
}

test("L-12 a seed gives the same blocks, refusals and state root for any cache size", () => {
  const once = walk(7, { ops: 120 });
  for (const cacheSize of [0, 3]) expect(walk(7, { ops: 120, cacheSize })).toEqual(once);
  expect(walk(8, { ops: 120 }).root).not.toBe(once.root);
});

test("invariants hold in a short walk of outside deliveries", () => {
  const result = walk(1, { ops: 200, focus: "outside" });
  expect(lines(result)).toEqual([]);
  for (const kind of [
    "partner.record",
    "delivery.send",
    "delivery.takeBack",
    "delivery.replaceLink",
    "shipment.despatch",
  ])
    expect(timesOf(result.coverage, kind, "ok"), kind).toBeGreaterThan(0);
});
