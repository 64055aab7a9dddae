/**
 * Stub operations that replace the fabrication, units and seals modules. They write records directly and
 * call the order hooks, so order tests do not depend on those modules' rules.
 */

import { bytesToHex, Height, integer, must, Nanos, optional, ZERO_DIGEST } from "@touchmark/core";
import {
  acct,
  choice,
  createRegistry,
  isSameId,
  type Machine,
  type Module,
  machines,
  openObject,
  operation,
  timer,
} from "@touchmark/engine";
import { TEST_RIGHTS } from "@touchmark/engine/testing";
import { MODULES } from "../../../src/ledger/ledger.ts";
import * as hooks from "../../../src/modules/trade/orders/hooks.ts";
import { ORDER_HOOK_EVENTS } from "../../../src/modules/trade/orders/lifecycle.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { openJobCounts } from "../../../src/records/machines.ts";
import { orderId, orders } from "../../../src/records/orders.ts";
import { type Seal, sealSlots, seals } from "../../../src/records/seals.ts";
import { type Unit, unitId, units } from "../../../src/records/units.ts";
import { CUSTODY_EVENTS } from "../../../src/shared/digital-thread/events.ts";
import { offerExpires } from "../../../src/shared/digital-thread/transitions.ts";
import { addUnit, changeUnit } from "../../../src/shared/digital-thread/unit-writer.ts";
import { JOB_OVERDUE } from "../../../src/shared/jobs/transitions.ts";

const common = {
  who: "Any participant",
  rights: TEST_RIGHTS,
  description: "Test stub.",
  codes: ["QUANTITY_EXCEEDED"],
  events: [...ORDER_HOOK_EVENTS, ...CUSTODY_EVENTS],
} as const;

const PRINTER: Omit<Machine, "owner" | "key"> = {
  kind: "fabricator",
  model: "printer",
  serial: "1",
  site: "",
  region: "",
  tags: [],
  parent: undefined,
  calibratedUntil: undefined,
  offer: undefined,
  status: "ACTIVE",
};

const openJob = operation({
  ...common,
  name: "stub.open",
  number: 60_101,
  fields: { order: orderId, quantity: integer(1, 256) },
  run(ctx, { order, quantity }) {
    const { terms } = ctx.require(orders, order);
    const job = ctx.newId("job");
    const { version, currency, table, priceSeq, kit, fee, maker } = terms;
    const licence = ctx.require(orders, order).licence;
    const reserved = hooks.jobOpened(ctx, order, job, quantity);
    const machine = ctx.newId("mach");
    ctx.put(machines, machine, { ...PRINTER, owner: maker, key: ctx.cause });
    ctx.put(openJobCounts, machine, 1);
    openObject(ctx, maker);
    ctx.put(jobs, job, {
      maker,
      type: "order",
      openedAt: ctx.now,
      region: undefined,
      order,
      version,
      priceSeq,
      currency,
      table,
      kit,
      fee,
      licence,
      machine,
      lots: [],
      quantity,
      made: 0,
      scrapped: reserved,
      royaltyHold: undefined,
      settingsDigest: ZERO_DIGEST,
      head: ZERO_DIGEST,
      seq: 0,
      stepsDone: [],
      tested: [],
      passed: 0,
      failed: 0,
      dueBy: ctx.now,
      status: "OPEN",
    });
  },
});

const UNIT: Omit<Unit, "job" | "order" | "version" | "maker" | "owner" | "custodian" | "serial"> = {
  kit: undefined,
  fingerprints: [],
  royalty: "DUE",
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
  head: ZERO_DIGEST,
  seq: 0,
  status: "MADE",
};

/** Makes units in the order's latest job. */
const make = operation({
  ...common,
  name: "stub.make",
  number: 60_102,
  fields: { order: orderId, count: integer(1, 256) },
  run(ctx, { order, count }) {
    const { terms, jobs: open } = ctx.require(orders, order);
    const job = must(open.at(-1), "a job");
    const { version, maker } = terms;
    const made = Array.from({ length: count }, () => {
      const id = ctx.newId("unit");
      const holders = { owner: maker, custodian: maker } as const;
      addUnit(ctx, id, { ...UNIT, job, order, version, maker, ...holders, serial: bytesToHex(id) });
      return id;
    });
    const record = ctx.require(jobs, job);
    ctx.put(jobs, job, { ...record, made: record.made + count });
    hooks.unitsMade(ctx, order, made);
  },
});

const end = operation({
  ...common,
  name: "stub.end",
  number: 60_103,
  fields: { order: orderId },
  run(ctx, { order }) {
    const job = must(ctx.require(orders, order).jobs.at(-1), "a job");
    hooks.jobEnded(ctx, order, job);
  },
});

/** Records a verdict by the acting participant. */
const inspect = operation({
  ...common,
  name: "stub.inspect",
  number: 60_104,
  fields: { order: orderId, unit: unitId, verdict: choice(["PASS", "FAIL"]) },
  run(ctx, { order, unit, verdict }) {
    const isFirst = ctx.require(units, unit).quality === "NONE";
    changeUnit(ctx, unit, { quality: verdict });
    if (isSameId(ctx.acting, ctx.require(orders, order).terms.inspector))
      hooks.unitInspected(ctx, order, isFirst);
  },
});

const scrap = operation({
  ...common,
  name: "stub.scrap",
  number: 60_105,
  fields: { order: orderId, unit: unitId },
  run(ctx, { order, unit }) {
    changeUnit(ctx, unit, { status: "SCRAPPED", royalty: "VOID" });
    hooks.unitScrapped(ctx, order, unit);
  },
});

const tender = operation({
  ...common,
  name: "stub.tender",
  number: 60_106,
  fields: { order: orderId, to: acct, unit: optional(unitId) },
  run(ctx, { order, to, unit }) {
    const tendered = unit === undefined ? ctx.require(orders, order).units : [unit];
    for (const it of tendered) hooks.custodyOffered(ctx, order, it, to);
  },
});

const take = operation({
  ...common,
  name: "stub.take",
  number: 60_107,
  fields: { order: orderId, unit: unitId },
  run(ctx, { order, unit }) {
    changeUnit(ctx, unit, { custodian: ctx.acting, offer: undefined });
    hooks.custodyTaken(ctx, order, unit, ctx.acting);
  },
});

const SEAL: Omit<Seal, "issuer" | "uid" | "unit" | "status"> = {
  chip: { kind: "challenge", algorithm: "ed25519", key: ZERO_DIGEST },
  slot: "lid",
  boundBy: undefined,
  counter: 0,
  counterHeight: Height.of(0),
  signature: undefined,
  challengeHeight: Height.of(0),
  lastProof: undefined,
  cloneCounter: undefined,
};

/** Creates or overwrites the unit's only seal. */
const seal = operation({
  ...common,
  name: "stub.seal",
  number: 60_108,
  fields: { unit: unitId, status: choice(["BOUND", "ACTIVE", "SUSPECT"]) },
  run(ctx, { unit, status }) {
    const id = ctx.get(sealSlots, unit)?.[0]?.seal ?? ctx.newId("seal");
    ctx.put(seals, id, { ...SEAL, issuer: ctx.acting, uid: id.slice(0, 7), unit, status });
    ctx.put(sealSlots, unit, [{ slot: "lid", seal: id }]);
  },
});

const TIMERS = new Set(MODULES.flatMap((it) => it.timers.map(({ name }) => name)));

/** Jobs never become overdue here. Their orders end them. */
const jobOverdue = timer({
  ...JOB_OVERDUE,
  number: 60_101,
  description: "",
  codes: [],
  events: [],
  run: () => undefined,
});

export const orderStubs = {
  name: "stubs",
  operations: {
    "stub.open": openJob,
    "stub.make": make,
    "stub.end": end,
    "stub.inspect": inspect,
    "stub.scrap": scrap,
    "stub.tender": tender,
    "stub.take": take,
    "stub.seal": seal,
  },
  timers: [offerExpires, jobOverdue].filter(({ name }) => !TIMERS.has(name)),
} as const satisfies Module;

export const orderStubRegistry = createRegistry([...MODULES, orderStubs]);
