import { Epoch, Height, type Id, Nanos, toId } from "@touchmark/core";
import {
  type Action,
  MemoryStore,
  quorumOf,
  SINGLETON_KEY,
  validatorSet,
  validators,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { majorityOf, tallyOf } from "../../../src/modules/governance/proposals.ts";
import { Overlay } from "../../../src/store/overlay.ts";
import { keyOf } from "../../support/parties.ts";

const START = Nanos.of(1_790_000_000_000_000_000n);
const QUORUM: Action = { kind: "kind.withdraw", operation: 520 };
const MAJORITY: Action = { kind: "currency.pause", currency: "EUR" };

function participant(i: number): Id<"acct"> {
  return toId("acct", new Uint8Array(20).fill(i + 1));
}

/** A state with `n` validators, of which the last `suspended` are suspended by evidence. */
function stateOf(n: number, suspended = 0): Overlay {
  const overlay = new Overlay(new MemoryStore());
  for (let i = 0; i < n; i++) {
    const suspendedAt = i >= n - suspended ? Height.of(5) : undefined;
    overlay.put(validators, keyOf(`v${i}`), {
      participant: participant(i),
      status: suspendedAt === undefined ? "ACTIVE" : "SUSPENDED",
      since: START,
      runsSince: undefined,
      replaces: undefined,
      suspendedAt,
    });
  }
  const keys = Array.from({ length: n }, (_, i) => keyOf(`v${i}`)).sort(Buffer.compare);
  overlay.put(validatorSet, SINGLETON_KEY, { epoch: Epoch.of(0), current: keys, members: keys });
  return overlay;
}

function votes(approving: number, against = 0, from = 0) {
  return Array.from({ length: approving + against }, (_, i) => ({
    participant: participant(from + i),
    approves: i < approving,
  }));
}

test.each([
  [1, 1, 1],
  [2, 2, 2],
  [3, 2, 2],
  [4, 3, 3],
  [5, 4, 3],
  [7, 5, 4],
  [10, 7, 6],
  [31, 21, 16],
])("G-2 with %i validators a quorum is %i and a majority is %i", (n, quorum, majority) => {
  expect([quorumOf(n), majorityOf(n)]).toEqual([quorum, majority]);
  const state = stateOf(n);
  for (const [action, needed] of [
    [QUORUM, quorum],
    [MAJORITY, majority],
  ] as const) {
    expect(tallyOf(state, { action, votes: votes(needed) }).isPassed).toBe(true);
    expect(tallyOf(state, { action, votes: votes(needed - 1) }).isPassed).toBe(false);
    expect(tallyOf(state, { action, votes: votes(0, n - needed) }).cannotPass).toBe(false);
    expect(tallyOf(state, { action, votes: votes(0, n - needed + 1) }).cannotPass).toBe(true);
  }
});

test("G-2 f validators alone can neither pass nor reject a proposal, for any n", () => {
  for (let n = 1; n <= 31; n++) {
    const f = Math.floor((n - 1) / 3);
    const state = stateOf(n);
    for (const action of [QUORUM, MAJORITY]) {
      expect(tallyOf(state, { action, votes: votes(f) }).isPassed).toBe(false);
      expect(tallyOf(state, { action, votes: votes(0, f) }).cannotPass).toBe(false);
      // The other validators can pass it without them.
      expect(tallyOf(state, { action, votes: votes(n - f) }).isPassed).toBe(true);
    }
  }
});

test("G-2 votes from outside the validator set do not count", () => {
  const state = stateOf(4);
  expect(tallyOf(state, { action: QUORUM, votes: votes(3, 0, 2) }).isPassed).toBe(false);
  expect(tallyOf(state, { action: QUORUM, votes: votes(0, 2, 3) }).cannotPass).toBe(false);
});

test("G-2 a validator suspended by evidence has no vote but still counts towards n", () => {
  const state = stateOf(4, 1);
  expect(tallyOf(state, { action: QUORUM, votes: votes(2) }).isPassed).toBe(false);
  expect(tallyOf(state, { action: QUORUM, votes: votes(3) }).isPassed).toBe(true);
  expect(tallyOf(state, { action: QUORUM, votes: votes(3, 0, 1) }).isPassed).toBe(false);
});

test("G-2 with 10 of 31 validators suspended the rest still form a quorum", () => {
  const state = stateOf(31, 10);
  expect(tallyOf(state, { action: QUORUM, votes: votes(21) }).isPassed).toBe(true);
  expect(tallyOf(state, { action: QUORUM, votes: votes(31) }).isPassed).toBe(true);
  expect(tallyOf(state, { action: QUORUM, votes: votes(20) }).isPassed).toBe(false);
});
