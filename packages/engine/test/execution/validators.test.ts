import { addNanos, bytesToHex, Epoch, Height, must, Nanos } from "@touchmark/core";
import {
  MemoryStore,
  Refusal,
  SINGLETON_KEY,
  TIMESTAMP_TTL,
  validatorSet,
  validators,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import {
  admitValidator,
  advanceEpoch,
  assignJoinerSlots,
  JOINER_SLOTS,
  joinersOf,
  markReady,
  maxChangesPerEpoch,
  nextValidatorSet,
  removeValidator,
  suspendedOf,
  suspendsAt,
  suspendValidator,
} from "../../src/execution/validators.ts";
import { Overlay } from "../../src/store/overlay.ts";
import { TestChain } from "../support/chain.ts";
import { keyOf } from "../support/parties.ts";

const START = Nanos.of(1_790_000_000_000_000_000n);
const READY_AT = addNanos(START, TIMESTAMP_TTL);

/** A state that contains only validators, named v0, v1 and so on. */
function stateOf(count: number): Overlay {
  const overlay = new Overlay(new MemoryStore());
  const participant = new TestChain().id("Reg");
  const all = Array.from({ length: count }, (_, i) => `v${i}`);
  for (const name of all) {
    const record = {
      participant,
      since: START,
      runsSince: undefined,
      replaces: undefined,
      suspendedAt: undefined,
    };
    overlay.put(validators, keyOf(name), { ...record, status: "ACTIVE" });
  }
  const current = all.map(keyOf).sort(Buffer.compare);
  overlay.put(validatorSet, SINGLETON_KEY, { epoch: Epoch.of(0), current, members: current });
  return overlay;
}

function admit(state: Overlay, name: string, replaces?: string): void {
  const participant = must(state.get(validators, keyOf("v0")), "v0").participant;
  const replaced = replaces === undefined ? {} : { replaces: keyOf(replaces) };
  admitValidator(state, { key: keyOf(name), participant, now: START, ...replaced });
  assignJoinerSlots(state, START);
}

function names(keys: readonly Uint8Array[]): readonly string[] {
  const known = ["v0", "v1", "v2", "v3", "v4", "v5", "v6", "a", "b", "c"];
  const byKey = new Map(known.map((name) => [bytesToHex(keyOf(name)), name]));
  return keys.map((key) => byKey.get(bytesToHex(key)) ?? "?").sort();
}

function codeOf(run: () => void): string {
  try {
    run();
    return "ok";
  } catch (thrown) {
    if (thrown instanceof Refusal) return thrown.code;
    throw thrown;
  }
}

test("L-19 at most max(1, f) validators join or leave per epoch", () => {
  expect([1, 2, 3, 4, 6, 7, 10, 31].map(maxChangesPerEpoch)).toEqual([1, 1, 1, 1, 1, 2, 3, 10]);
});

test("L-19 a joiner can declare itself ready after TIMESTAMP_TTL and then joins at the next epoch", () => {
  const state = stateOf(4);
  admit(state, "a");
  expect(names(joinersOf(state))).toEqual(["a"]);
  expect(names(nextValidatorSet(state))).toEqual(["v0", "v1", "v2", "v3"]);
  expect(codeOf(() => markReady(state, keyOf("a"), Nanos.of(READY_AT - 1n)))).toBe("NOT_YET_VALID");
  markReady(state, keyOf("a"), READY_AT);
  expect(codeOf(() => markReady(state, keyOf("a"), READY_AT))).toBe("WRONG_STATUS");
  expect(names(nextValidatorSet(state))).toEqual(["a", "v0", "v1", "v2", "v3"]);
  advanceEpoch(state, Epoch.of(0));
  expect(state.get(validators, keyOf("a"))?.status).toBe("READY");
  advanceEpoch(state, Epoch.of(1));
  expect(state.get(validators, keyOf("a"))?.status).toBe("ACTIVE");
  expect(names(must(state.get(validatorSet, SINGLETON_KEY), "set").current)).toEqual([
    "a",
    "v0",
    "v1",
    "v2",
    "v3",
  ]);
  expect(joinersOf(state)).toEqual([]);
});

test("L-19 with four validators, two joiners run at once, but only one joins per epoch", () => {
  const state = stateOf(4);
  for (const name of ["a", "b"]) {
    admit(state, name);
    markReady(state, keyOf(name), READY_AT);
  }
  expect(nextValidatorSet(state)).toHaveLength(5);
  advanceEpoch(state, Epoch.of(1));
  expect(joinersOf(state)).toHaveLength(1);
  expect(names(nextValidatorSet(state))).toEqual(["a", "b", "v0", "v1", "v2", "v3"]);
});

test("L-19 E-2 a key has one pending replacement, and a freed slot goes to a new validator, whose wait starts then", () => {
  const state = stateOf(4);
  admit(state, "a", "v1");
  expect(codeOf(() => admit(state, "b", "v1"))).toBe("DUPLICATE");
  for (let i = 1; i < JOINER_SLOTS; i++) admit(state, `more ${i}`);
  admit(state, "rotation", "v2");
  admit(state, "b");
  expect(codeOf(() => markReady(state, keyOf("b"), READY_AT))).toBe("WRONG_STATUS");
  suspendValidator(state, keyOf("v1"), Height.of(7));
  assignJoinerSlots(state, READY_AT);
  expect(joinersOf(state)).toHaveLength(JOINER_SLOTS);
  const later = addNanos(READY_AT, TIMESTAMP_TTL);
  expect(codeOf(() => markReady(state, keyOf("b"), Nanos.of(later - 1n)))).toBe("NOT_YET_VALID");
  markReady(state, keyOf("b"), later);
  expect(state.get(validators, keyOf("a"))).toBeUndefined();
});

test("L-19 a removed validator stays in the set until the epoch ends", () => {
  const state = stateOf(4);
  removeValidator(state, keyOf("v2"));
  removeValidator(state, keyOf("v1"));
  expect(nextValidatorSet(state)).toHaveLength(3);
  advanceEpoch(state, Epoch.of(1));
  advanceEpoch(state, Epoch.of(2));
  expect(names(nextValidatorSet(state))).toEqual(["v0", "v3"]);
  expect(state.get(validators, keyOf("v1"))).toBeUndefined();
  expect(codeOf(() => removeValidator(state, keyOf("v1")))).toBe("NOT_FOUND");
});

test("L-19 the last validator cannot leave", () => {
  const state = stateOf(1);
  removeValidator(state, keyOf("v0"));
  expect(names(nextValidatorSet(state))).toEqual(["v0"]);
  admit(state, "a");
  markReady(state, keyOf("a"), READY_AT);
  expect(names(nextValidatorSet(state))).toEqual(["a"]);
});

test("L-19 a replacement key joins in the same epoch in which the old key leaves", () => {
  const state = stateOf(4);
  admit(state, "a", "v1");
  expect(names(nextValidatorSet(state))).toEqual(["v0", "v1", "v2", "v3"]);
  markReady(state, keyOf("a"), READY_AT);
  expect(names(nextValidatorSet(state))).toEqual(["a", "v0", "v2", "v3"]);
  advanceEpoch(state, Epoch.of(1));
  expect(state.get(validators, keyOf("a"))?.replaces).toBeUndefined();
  expect(codeOf(() => admit(state, "b", "v1"))).toBe("NOT_FOUND");
});

test("L-19 removing a validator also drops its pending replacement", () => {
  const state = stateOf(4);
  admit(state, "a", "v1");
  removeValidator(state, keyOf("v1"));
  expect(state.get(validators, keyOf("a"))).toBeUndefined();
  expect(names(nextValidatorSet(state))).toEqual(["v0", "v2", "v3"]);
});

test("L-19 a suspended validator is reported as suspended and stays in the set until it is removed", () => {
  const state = stateOf(4);
  suspendValidator(state, keyOf("v3"), Height.of(7));
  expect(suspendsAt(state, Height.of(7))).toBe(true);
  expect(suspendsAt(state, Height.of(8))).toBe(false);
  expect(names(suspendedOf(state))).toEqual(["v3"]);
  expect(nextValidatorSet(state)).toHaveLength(4);
  expect(codeOf(() => suspendValidator(state, keyOf("v3"), Height.of(8)))).toBe("DUPLICATE");
  removeValidator(state, keyOf("v3"));
  expect(names(nextValidatorSet(state))).toEqual(["v0", "v1", "v2"]);
});

test("L-19 a joiner that is suspended or removed never joins", () => {
  const state = stateOf(4);
  admit(state, "a");
  admit(state, "b");
  suspendValidator(state, keyOf("a"), Height.of(7));
  removeValidator(state, keyOf("b"));
  expect(joinersOf(state)).toEqual([]);
  expect(state.get(validators, keyOf("a"))).toBeUndefined();
  expect(codeOf(() => admit(state, "v0"))).toBe("DUPLICATE");
});

test("L-19 there are at most 31 validators and 64 members", () => {
  const state = stateOf(31);
  admit(state, "a");
  markReady(state, keyOf("a"), READY_AT);
  expect(nextValidatorSet(state)).toHaveLength(31);
  for (let i = 0; i < 32; i++) admit(state, `more ${i}`);
  expect(codeOf(() => admit(state, "one too many"))).toBe("TOO_MANY_OPEN");
});

test("L-19 the engine reports the next set and switches to it in the first block of an epoch", () => {
  const ledger = new TestChain();
  const participant = ledger.id("Reg");
  const record = {
    participant,
    status: "READY" as const,
    since: START,
    runsSince: START,
    replaces: undefined,
    suspendedAt: undefined,
  };
  ledger.plant(validators, keyOf("a"), record);
  const set = must(ledger.view.get(validatorSet, SINGLETON_KEY), "set");
  const members = [...set.members, keyOf("a")].sort(Buffer.compare);
  ledger.plant(validatorSet, SINGLETON_KEY, { ...set, members });
  expect(ledger.wait(1n).nextValidators).toEqual(members);
  ledger.newEpoch();
  const firstBlock = ledger.wait(1n);
  expect([firstBlock.nextValidators, firstBlock.joiners, firstBlock.suspends, firstBlock.suspended]).toEqual([
    undefined,
    [],
    false,
    [],
  ]);
  expect(ledger.view.get(validatorSet, SINGLETON_KEY)?.current).toEqual(members);
});
