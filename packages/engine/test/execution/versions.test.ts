import { AssertionFailed, added, integer, MINUTE, Nanos, text, tuple, versioned } from "@touchmark/core";
import {
  CHAIN_PARAMETERS,
  type Context,
  count,
  createRegistry,
  duration,
  event,
  keyspace,
  type Operation,
  operation,
  parameters,
  refuse,
  timer,
} from "@touchmark/engine";
import { expect, onTestFinished, test, vi } from "vitest";
import { codeOf, TestChain } from "../support/chain.ts";
import { TEST_RIGHTS } from "../support/rights.ts";
import { testLedger } from "../support/test-domain.ts";
import { plantUpgrade } from "../support/upgrades.ts";

const { catalog } = testLedger;

/** A version that exists only here. It takes over the higher numbers of the real codes and parameters. */
const WITH_VERSION_2 = [{ version: 2, handler: 1_200, record: 200 }];

const small = integer(0, 100);
const grown = { size: small, colour: added(2, small) } as const;
const oldSpace = keyspace("old", 40, small, tuple(grown), "public");
const newSpace = keyspace("new", 200, small, small, "public");
const oldEvent = event("toy.old", 1, grown, "public");
const newEvent = event("toy.new", 1_200, {}, "public");
const oldTimer = timer({ name: "toy.old", number: 1, fields: grown, description: "–", run: () => undefined });
const newTimer = timer({ ...oldTimer, name: "toy.new", number: 1_200 });
const newCodes = catalog.refusals.filter((it) => it.number >= 1_200).map((it) => it.code);

/** A ledger whose only operation, from version 1, runs `body`. */
function ledgerRunning(body: (ctx: Context) => void, options: Pick<Operation, "by"> = {}) {
  const run = operation({
    name: "toy.run",
    number: 1,
    fields: { box: tuple(grown) },
    who: "Anyone",
    rights: TEST_RIGHTS,
    description: "–",
    codes: newCodes,
    events: [oldEvent, newEvent],
    run: body,
    ...options,
  });
  const toy = { name: "toy", operations: { "toy.run": run }, timers: [oldTimer, newTimer] };
  const ledger = new TestChain({
    genesis: { ledgerVersion: 1 },
    registry: createRegistry([toy], WITH_VERSION_2),
  });
  const send = (box: object = { size: 1 }) =>
    codeOf(ledger.sendAny({ by: "Cy", ops: [{ kind: "toy.run", box }] }));
  return { ledger, send };
}

test("L-41 an old operation with a new field is refused until the field's version is active", () => {
  const seen: number[] = [];
  const { ledger, send } = ledgerRunning((ctx) => seen.push(ctx.version));
  expect([send(), send({ size: 1, colour: 0 })]).toEqual(["ok", "KIND_NOT_ACTIVE"]);
  plantUpgrade(ledger, 2);
  expect(send({ size: 1, colour: 0 })).toBe("ok");
  expect(seen).toEqual([1, 2]);
});

const soon = (ctx: Context) => Nanos.of(ctx.now + 1n);
const NEW_OUTPUTS: Readonly<Record<string, (ctx: Context) => void>> = {
  "a new keyspace": (ctx) => ctx.put(newSpace, 1, 1),
  "a new record field": (ctx) => ctx.put(oldSpace, 1, { size: 1, colour: 1 }),
  "a new event": (ctx) => ctx.emit(newEvent, {}),
  "a new event field": (ctx) => ctx.emit(oldEvent, { size: 1, colour: 1 }),
  "a new timer": (ctx) => ctx.setTimer(newTimer, soon(ctx), { size: 1 }),
  "a new timer field": (ctx) => ctx.setTimer(oldTimer, soon(ctx), { size: 1, colour: 1 }),
  "a new refusal code": () => refuse(newCodes[0] ?? "NOT_FOUND"),
};

test.each(Object.entries(NEW_OUTPUTS))("L-42 using %s at version 1 stops the engine", (_, body) => {
  expect(() => ledgerRunning(body).send()).toThrow(AssertionFailed);
  const { ledger, send } = ledgerRunning(body);
  plantUpgrade(ledger, 2);
  expect(send).not.toThrow();
});

test("L-42 version 1 can write old values of extended formats", () => {
  const { send } = ledgerRunning((ctx) => {
    ctx.put(oldSpace, 1, { size: 1 });
    ctx.emit(oldEvent, { size: 1 });
    ctx.setTimer(oldTimer, soon(ctx), { size: 1 });
  });
  expect(send()).toBe("ok");
});

test("L-1020 a versioned permission applies from the first block of its version", () => {
  const { ledger, send } = ledgerRunning(() => undefined, {
    by: versioned(["session", "delegation"], { 2: ["key", "session", "delegation"] }),
  });
  expect(send()).toBe("NOT_PERMITTED");
  plantUpgrade(ledger, 2);
  expect(send()).toBe("ok");
});

test("L-1021 a later field, keyspace or timer changes no cost until its version is active", () => {
  const costsOf = (step: (ctx: Context) => unknown) => {
    const { ledger, send } = ledgerRunning((ctx) => Array.from({ length: 64 }, () => step(ctx)));
    send();
    const before = ledger.lastCost;
    plantUpgrade(ledger, 2);
    send();
    return [before, ledger.lastCost];
  };
  const large = keyspace(
    "old",
    40,
    small,
    tuple({ name: text(1, 64), note: added(2, text(1, 8_192)) }),
    "public",
  );
  expect(costsOf((ctx) => ctx.put(large, 1, { name: "x".repeat(64) }))).toEqual([11, 13]);
  expect(costsOf((ctx) => ctx.get(newSpace, 1))).toEqual([1, 3]);
  expect(costsOf((ctx) => ctx.remove(newSpace, 1))).toEqual([1, 11]);
  expect(costsOf((ctx) => ctx.cancelTimer(newTimer, soon(ctx), { size: 1 }))[0]).toBe(1);
});

test("L-1022 an upgrade changes defaults, but keeps voted values and the constraints", () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const { quotaOps, window } = CHAIN_PARAMETERS;
  const quotas = (voted?: number) => {
    const seen: number[] = [];
    const { ledger, send } = ledgerRunning((ctx) => seen.push(ctx.parameter("quotaOps")));
    if (voted !== undefined) ledger.plant(parameters, quotaOps.number, { kind: "number", value: voted });
    send();
    plantUpgrade(ledger, 2);
    send();
    return seen;
  };
  const first = quotaOps.defaultValue;
  vi.spyOn(quotaOps, "at").mockImplementation(
    count(quotaOps.number, versioned(first, { 2: 500 }), [1, first]).at,
  );
  expect([quotas(), quotas(700)]).toEqual([
    [first, 500],
    [700, 700],
  ]);
  const tooLong = versioned<bigint>(window.defaultValue, { 2: 9n * MINUTE });
  vi.spyOn(window, "at").mockImplementation(duration(window.number, tooLong, [window.min, tooLong]).at);
  expect(quotas()).toEqual([first, first]);
});
