import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import { violationLines } from "../report.ts";
import { AREA_NAMES, areaOf } from "./areas.ts";
import { HOSTILE_FAULTS } from "./faults.ts";
import { hostileWalk } from "./walk.ts";

const SEEDS = Array.from({ length: AREA_NAMES.length * sampleSize({ quick: 1, full: 12 }) }, (_, at) => at);
const OPS = sampleSize({ quick: 160, full: 1_000 });
/** Any change to an operation changes what one seed covers, so a walk that misses a target is followed by another. */
const WALKS_MAX = 10;

test.each(SEEDS)("CN-1 hostile walk %i reaches its targets, and no attack succeeds", (seed) => {
  const missing = new Set(areaOf(seed).targets?.map((it) => it.name));
  for (let at = 0; at < WALKS_MAX; at++) {
    const result = hostileWalk(seed + at * SEEDS.length, { ops: OPS });
    expect(violationLines(result)).toEqual([]);
    for (const name of result.reached) missing.delete(name);
    if (missing.size === 0) break;
  }
  expect([...missing]).toEqual([]);
});

/** Most walks detect the quick one. */
const FAULTS = sampleSize({ quick: ["credit-by-rival"], full: [...HOSTILE_FAULTS.keys()] });
const SEARCH = { walks: 300, ops: 600 } as const;

test.each(FAULTS)("hostile walks detect the planted fault %s", (name) => {
  const plantedFault = must(HOSTILE_FAULTS.get(name), name);
  const { area, finding } = plantedFault;
  // Any change to an operation changes what one seed covers.
  const seeds = Array.from(
    { length: SEARCH.walks },
    (_, at) => at * AREA_NAMES.length + AREA_NAMES.indexOf(area),
  );
  const detects = (seed: number) =>
    hostileWalk(seed, { ops: SEARCH.ops, plantedFault }).violations.some((it) => it.detail.includes(finding));
  expect(seeds.some(detects)).toBe(true);
});
