import { DEFAULT_SETTINGS, defaultParams, RULES } from "@touchmark/consensus";
import { Epoch, Height, must, Seq } from "@touchmark/core";
import type { OutcomeRecord } from "@touchmark/node/execution/tables";
import { expect, test } from "vitest";
import { batchOf, digestOf } from "../../../../node/test/execution/test-chain.ts";
import { LaneRoster } from "../../../src/admin/order-audit.ts";

const WINDOW = 4;
const EPOCH = 20;
const [a, b, c, d] = [0, 1, 2, 3]
  .map((index) => batchOf(index, Seq.min, []).lane)
  .sort((one, other) => Buffer.compare(one, other));
const [first, second, third, joiner] = [a, b, c, d].map((key) => must(key, "a key"));
const set = [first, second, third].map((key) => must(key, "a key"));
const newcomer = must(joiner, "a key");

function outcomeAt(height: number, overrides: Partial<OutcomeRecord> = {}): OutcomeRecord {
  const digest = digestOf("any");
  return {
    height: Height.of(height),
    epoch: Epoch.of(0),
    blockHash: digest,
    stateRoot: digest,
    receiptsRoot: digest,
    receipts: 0,
    events: 0,
    nextTimerDue: undefined,
    validators: set,
    nextValidators: undefined,
    nextSettings: DEFAULT_SETTINGS,
    joiners: [],
    suspends: false,
    suspended: [],
    ...overrides,
  };
}

/** Executes a range of heights with the same outcome fields. */
function executeHeights(
  roster: LaneRoster,
  from: number,
  to: number,
  overrides: Partial<OutcomeRecord> = {},
): void {
  for (let height = from; height <= to; height++) roster.executed(outcomeAt(height, overrides));
}

function start(): LaneRoster {
  return new LaneRoster(RULES, { ...defaultParams(set.length), window: WINDOW, epochHeights: EPOCH }, set);
}

test("N-45, E-1 a joining validator gets a lane W heights after admission, which counts from the next epoch", () => {
  const roster = start();
  executeHeights(roster, 1, 2);
  const joining = { joiners: [newcomer] };
  executeHeights(roster, 3, 9, joining);
  expect(roster.lanesAt(3 + WINDOW - 1).length).toBe(3);
  expect(roster.lanesAt(3 + WINDOW).map((it) => it.counts)).toEqual([true, true, true, false]);
  const changing = { ...joining, nextValidators: [...set, newcomer] };
  executeHeights(roster, 10, 10 + WINDOW - 1, changing);
  const last = outcomeAt(10 + WINDOW, changing);
  expect(roster.nextSet(outcomeAt(10 + WINDOW - 1, changing))).toBeUndefined();
  expect(roster.nextSet(last)).toEqual([...set, newcomer]);
  expect(roster.committee.epoch).toBe(0);
  roster.executed(last);
  expect(roster.committee.epoch).toBe(1);
  expect(roster.lanesAt(15).map((it) => it.counts)).toEqual([true, true, true, true]);
});

test("N-45, E-1 an epoch ends at its regular end with the same set, and a joining validator keeps its lane", () => {
  const roster = start();
  executeHeights(roster, 1, EPOCH, { joiners: [newcomer] });
  expect(roster.committee).toMatchObject({ epoch: 1, n: 3 });
  expect(roster.lanesAt(EPOCH + 1).map((it) => it.counts)).toEqual([true, true, true, false]);
});

test("N-45, S-5 a suspension ends the epoch, and the suspended lane no longer counts", () => {
  const roster = start();
  const suspending = { suspends: true, suspended: [must(first, "a key")] };
  executeHeights(roster, 1, 1 + WINDOW, suspending);
  expect(roster.committee.epoch).toBe(1);
  expect(roster.lanesAt(2 + WINDOW).map((it) => it.counts)).toEqual([false, true, true]);
});
