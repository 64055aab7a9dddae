/**
 * Orders among whatever designs, jobs, units and seals a test wants: these are put into the state as they are, and what
 * their machines tell an order is told by bare operations. So a test of orders says all that it depends on.
 */
import { bytesToHex, Height, integer, must, optional, ZERO_DIGEST } from "@touchmark/core";
import { choice } from "../../../src/engine/choice.ts";
import { type Machine, operation, timer } from "../../../src/engine/module.ts";
import { createRegistry } from "../../../src/engine/registry.ts";
import { MACHINES } from "../../../src/modules/all.ts";
import { JOB_OVERDUE } from "../../../src/modules/fabrication/abort.ts";
import { jobs } from "../../../src/modules/fabrication/records.ts";
import { openObject } from "../../../src/modules/identity/guards.ts";
import { acct, type Equipment, machines } from "../../../src/modules/identity/records.ts";
import { PROGRESS_EVENTS } from "../../../src/modules/orders/events.ts";
import * as progress from "../../../src/modules/orders/progress.ts";
import { orderId, orders } from "../../../src/modules/orders/records.ts";
import { type Seal, sealSlots, seals } from "../../../src/modules/seals/records.ts";
import { CUSTODY_EVENTS } from "../../../src/modules/units/events.ts";
import { type Unit, unitId } from "../../../src/modules/units/records.ts";
import { addUnit, changeUnit } from "../../../src/modules/units/thread.ts";
import { offerExpires } from "../../../src/modules/units/unit.ts";

const common = {
  who: "anybody",
  guard: "as the functions of progress.ts say",
  codes: ["QUANTITY_EXCEEDED"],
  events: [...PROGRESS_EVENTS, ...CUSTODY_EVENTS],
  since: 1,
} as const;

const PRINTER: Omit<Equipment, "owner" | "key"> = {
  kind: "fabricator",
  model: "printer",
  serial: "1",
  site: "",
  region: "",
  tags: [],
  parent: undefined,
  calibratedUntil: undefined,
  openJobs: 1,
  offer: undefined,
  status: "ACTIVE",
};

const begin = operation({
  ...common,
  name: "workshop.open",
  number: 60_101,
  fields: { order: orderId, qty: integer(1, 256) },
  run(ctx, { order, qty }) {
    const { terms } = ctx.need(orders, order);
    const job = ctx.newId("job");
    const { version, currency, table, priceSeq, kit, fee, maker } = terms;
    const licence = ctx.need(orders, order).licence;
    const reserved = progress.jobOpened(ctx, order, job, qty);
    const machine = ctx.newId("mach");
    ctx.put(machines, machine, { ...PRINTER, owner: maker, key: ctx.cause });
    openObject(ctx, maker);
    ctx.put(jobs, job, {
      maker,
      type: "order",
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
      qty,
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
  concession: undefined,
  parent: undefined,
  slot: undefined,
  children: [],
  height: 0,
  market: "",
  bestBefore: undefined,
  flag: "none",
  lien: undefined,
  offer: undefined,
  head: ZERO_DIGEST,
  seq: 0,
  status: "MADE",
};

/** The units of the last job. */
const make = operation({
  ...common,
  name: "workshop.make",
  number: 60_102,
  fields: { order: orderId, count: integer(1, 256) },
  run(ctx, { order, count }) {
    const { terms, jobs: open } = ctx.need(orders, order);
    const job = must(open.at(-1), "a job");
    const { version, maker } = terms;
    const made = Array.from({ length: count }, () => {
      const id = ctx.newId("unit");
      const holders = { owner: maker, custodian: maker } as const;
      addUnit(ctx, id, { ...UNIT, job, order, version, maker, ...holders, serial: bytesToHex(id) });
      return id;
    });
    const record = ctx.need(jobs, job);
    ctx.put(jobs, job, { ...record, made: record.made + count });
    progress.unitsMade(ctx, order, made);
  },
});

const end = operation({
  ...common,
  name: "workshop.end",
  number: 60_103,
  fields: { order: orderId },
  run(ctx, { order }) {
    const job = must(ctx.need(orders, order).jobs.at(-1), "a job");
    progress.jobEnded(ctx, order, job);
  },
});

/** By the acting participant, of all units. */
const inspect = operation({
  ...common,
  name: "workshop.inspect",
  number: 60_104,
  fields: { order: orderId, unit: unitId, verdict: choice(["PASS", "FAIL"]) },
  run(ctx, { order, unit, verdict }) {
    changeUnit(ctx, unit, { quality: verdict });
    progress.unitsInspected(ctx, order, ctx.acting);
  },
});

const scrap = operation({
  ...common,
  name: "workshop.scrap",
  number: 60_105,
  fields: { order: orderId, unit: unitId },
  run(ctx, { order, unit }) {
    changeUnit(ctx, unit, { status: "SCRAPPED", royalty: "VOID" });
    progress.unitScrapped(ctx, order, unit);
  },
});

const tender = operation({
  ...common,
  name: "workshop.tender",
  number: 60_106,
  fields: { order: orderId, to: acct, unit: optional(unitId) },
  run(ctx, { order, to, unit }) {
    const tendered = unit === undefined ? ctx.need(orders, order).units : [unit];
    for (const it of tendered) progress.custodyOffered(ctx, order, it, to);
  },
});

const take = operation({
  ...common,
  name: "workshop.take",
  number: 60_107,
  fields: { order: orderId, unit: unitId },
  run(ctx, { order, unit }) {
    changeUnit(ctx, unit, { custodian: ctx.acting, offer: undefined });
    progress.custodyTaken(ctx, order, unit, ctx.acting);
  },
});

const SEAL: Omit<Seal, "issuer" | "uid" | "unit" | "receivedFor" | "status"> = {
  chip: { kind: "challenge", algorithm: "ed25519", key: ZERO_DIGEST },
  slot: "lid",
  boundBy: undefined,
  counter: 0,
  shownAt: Height.of(0),
  signature: undefined,
  answeredTo: Height.of(0),
  lastProof: undefined,
  accused: undefined,
  suspendedBy: undefined,
};

/** The unit's one seal, as it is to be. */
const seal = operation({
  ...common,
  name: "workshop.seal",
  number: 60_108,
  fields: { unit: unitId, status: choice(["BOUND", "ACTIVE", "SUSPECT"]), receivedFor: optional(orderId) },
  run(ctx, { unit, status, receivedFor }) {
    const id = ctx.get(sealSlots, unit)?.[0]?.seal ?? ctx.newId("seal");
    ctx.put(seals, id, { ...SEAL, issuer: ctx.acting, uid: id.slice(0, 7), unit, receivedFor, status });
    ctx.put(sealSlots, unit, [{ slot: "lid", seal: id }]);
    if (receivedFor !== undefined) progress.sealProven(ctx, receivedFor);
  },
});

const doubt = operation({
  ...common,
  name: "workshop.doubt",
  number: 60_109,
  fields: { order: orderId, unit: unitId, status: choice(["REPORTED", "CLONED", "TAMPERED"]) },
  run: (ctx, { order, unit, status }) => progress.sealDoubted(ctx, order, unit, status),
});

const TIMERS = new Set(MACHINES.flatMap((it) => it.timers.map(({ name }) => name)));

/** No job is ever overdue here: orders end them. */
const jobOverdue = timer({
  ...JOB_OVERDUE,
  number: 60_101,
  guard: "",
  codes: [],
  events: [],
  run: () => undefined,
});

export const workshop = {
  name: "workshop",
  operations: {
    "workshop.open": begin,
    "workshop.make": make,
    "workshop.end": end,
    "workshop.inspect": inspect,
    "workshop.scrap": scrap,
    "workshop.tender": tender,
    "workshop.take": take,
    "workshop.seal": seal,
    "workshop.doubt": doubt,
  },
  timers: [offerExpires, jobOverdue].filter(({ name }) => !TIMERS.has(name)),
} as const satisfies Machine;

export const WORKSHOP = createRegistry([...MACHINES, workshop]);
