import { decode, encode, type Id, must, Nanos, toId } from "@touchmark/core";
import { budgetUsage, type Context, stateUsage } from "@touchmark/engine";
import { expect, test } from "vitest";
import { type Unit, unitEvents, units } from "../../../src/records/units.ts";
import { noted, offerLapsed, threadEventSchema } from "../../../src/shared/digital-thread/events.ts";
import { EMPTY_THREAD } from "../../../src/shared/digital-thread/running-hash.ts";
import { addUnit, changeUnit, emitUnitEvent } from "../../../src/shared/digital-thread/unit-writer.ts";
import { Ledger } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { probe, probeRegistry } from "../../support/probe.ts";
import { eventsOfUnit, headOf } from "../../support/threads.ts";

const id = toId("unit", digestOf("a unit").subarray(0, 20));

function unitOf(holder: Id<"acct">): Unit {
  return {
    job: toId("job", digestOf("a job").subarray(0, 20)),
    order: undefined,
    version: toId("vers", digestOf("a version").subarray(0, 20)),
    kit: undefined,
    maker: holder,
    serial: "A-1",
    fingerprints: [],
    owner: holder,
    custodian: holder,
    royalty: "PAID",
    quality: "NONE",
    isVerdictStated: false,
    concession: undefined,
    parent: undefined,
    slot: undefined,
    children: [],
    height: 0,
    market: "",
    bestBefore: undefined,
    flag: "none",
    lien: undefined,
    compromisedSeal: undefined,
    unsealedSlots: [],
    batch: undefined,
    ...{ passport: "open", madeOn: Nanos.of(0n), isTest: false, partProblems: [] },
    ...{ flagHandle: undefined, counterHandle: undefined, lastChallenge: undefined, matchesBill: undefined },
    offer: undefined,
    ...EMPTY_THREAD,
    status: "LIVE",
  };
}

function note(ctx: Context, text: string): void {
  emitUnitEvent(ctx, noted, { unit: id, by: ctx.acting, digest: digestOf(text), corrects: undefined });
}

function notedUnit() {
  const ledger = new Ledger({ registry: probeRegistry([], [noted, offerLapsed]) });
  expect(probe(ledger, "Mia", (ctx) => addUnit(ctx, id, unitOf(ctx.acting)))).toBe("ok");
  const notes = (ctx: Context) => {
    note(ctx, "one");
    changeUnit(ctx, id, { flag: "lost" });
    note(ctx, "two");
  };
  expect(probe(ledger, "Mia", notes)).toBe("ok");
  expect(probe(ledger, "Cy", (ctx) => emitUnitEvent(ctx, offerLapsed, { unit: id }))).toBe("ok");
  const unit = must(ledger.view.get(units, id), "the unit");
  return {
    ledger,
    unit,
    entries: eventsOfUnit(ledger.blocks, id),
  };
}

test("U-1 the head can be recomputed from the unit's events", () => {
  const { ledger, unit, entries } = notedUnit();
  expect(entries.map((it) => it.event.kind)).toEqual(["unit.noted", "unit.noted", "unit.offerLapsed"]);
  expect(unit).toMatchObject({ seq: 3, flag: "lost" });
  expect(headOf(ledger.registry, ledger.chain, entries)).toEqual(unit.head);
});

test("U-1 omitting, changing, reordering or reattributing an event changes the head", () => {
  const { ledger, unit, entries } = notedUnit();
  const head = (changed: typeof entries) => headOf(ledger.registry, ledger.chain, changed);
  const [first, second, third] = entries;
  if (first === undefined || second === undefined || third === undefined)
    throw new Error("expected three events");
  expect(head([first, second])).not.toEqual(unit.head);
  expect(head([second, first, third])).not.toEqual(unit.head);
  expect(head([first, { ...second, cause: third.cause }, third])).not.toEqual(unit.head);
  const forged = { ...first, event: { ...first.event, digest: digestOf("another note") } };
  expect(head([forged, second, third])).not.toEqual(unit.head);
});

test("U-22 the state has each event of a unit, and can hold the largest one", () => {
  const { ledger, entries } = notedUnit();
  const storedAt = (seq: number) => must(ledger.view.get(unitEvents, { unit: id, seq }), "an event");
  const stored = [0, 1, 2].map(storedAt).map((it) => ({ ...it, event: decode(threadEventSchema, it.event) }));
  expect(stored).toEqual(entries);
  const largest = { ...storedAt(0), event: new Uint8Array(threadEventSchema.maxBytes) };
  expect(() => encode(unitEvents.value, largest)).not.toThrow();
});

test("U-22 a stored event uses state quota, but no more daily budget than any other event", () => {
  const usageAfter = (run: (ctx: Context) => void) => {
    const { ledger } = notedUnit();
    expect(probe(ledger, "Cy", run)).toBe("ok");
    const account = ledger.id("Cy");
    const budget = { payer: { account, by: "key" }, isReserve: false, key: undefined } as const;
    return {
      state: ledger.view.get(stateUsage, { account }) ?? 0,
      budget: ledger.view.get(budgetUsage, budget),
    };
  };
  const plain = usageAfter((ctx) => ctx.emit(offerLapsed, { unit: id }));
  const stored = usageAfter((ctx) => emitUnitEvent(ctx, offerLapsed, { unit: id }));
  expect(stored.state).toBeGreaterThan(plain.state);
  expect(stored.budget).toEqual(must(plain.budget, "the budget's entry"));
});
