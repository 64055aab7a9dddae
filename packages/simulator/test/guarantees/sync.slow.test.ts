import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { SECONDS } from "../../src/world/time.ts";
import { expectBlockSync, JOINER, LAST, lateJoinerPlan, offlinePlan, recordHost } from "./sync.ts";

const SMALL = { snapshotEvery: 10, retainedHeights: 12 };

test("Y-1 a validator that was down for many heights catches up through block sync and votes again", () => {
  expectBlockSync(sampleSize({ quick: 60, full: 1_000 }));
});

test("Y-1 a validator that was down for longer than blocks are retained adopts a snapshot and votes again", () => {
  // Use the codec, so that fetched data shares no objects with its source.
  const seen = recordHost({ ...offlinePlan(60, SMALL), encodes: true }, LAST);
  const snapshotHeight = must(seen.adopted.at(-1), "a snapshot");
  expect(snapshotHeight).toBeGreaterThan(60);
  expect(seen.delivered.at(-1)).toBe(seen.highest);
  expect(seen.delivered).toContain(snapshotHeight + 1);
  expect(seen.delivered.filter((height) => height > snapshotHeight).length).toBeGreaterThan(40);
  expect(seen.prepared).toBeGreaterThan(40);
});

test("Y-1, E-2 a joiner that starts several epochs late adopts a snapshot, enters the validator set and votes", () => {
  const seen = recordHost(lateJoinerPlan(4 * SECONDS, { ...SMALL, epochHeights: 20 }), JOINER);
  expect(must(seen.adopted[0], "a snapshot")).toBeGreaterThan(40);
  expect(seen.delivered.at(-1)).toBe(seen.highest);
  expect(seen.prepared).toBeGreaterThan(0);
});

test("Y-1 a joiner adopts a snapshot from after a validator set change, and agrees on later checkpoints", () => {
  const plan = lateJoinerPlan(4 * SECONDS, SMALL);
  const removal = { height: 10, joiner: undefined, leaver: LAST, suspends: false };
  const seen = recordHost({ ...plan, setChanges: [...plan.setChanges, removal], encodes: true }, JOINER);
  expect(must(seen.adopted[0], "a snapshot")).toBeGreaterThan(30);
  expect(seen.delivered.at(-1)).toBe(seen.highest);
  expect(seen.prepared).toBeGreaterThan(0);
});

test("M-2 FINAL signs the first epoch of its validator set, also in later epochs", () => {
  const setChanges = [{ height: 12, joiner: undefined, leaver: LAST, suspends: false }];
  const seen = recordHost({ ...offlinePlan(0, { epochHeights: 10 }), faults: [], setChanges }, 0);
  expect(seen.validatorsSince.slice(0, 4)).toEqual([0, 0, 2, 2]);
});
