import { Amount, DAY, type Id, must, Nanos, toId } from "@touchmark/core";
import type { Named } from "../../src/engine/registry.ts";
import { kitSettings, kits } from "../../src/modules/kits/records.ts";
import { currencies } from "../../src/modules/payments/records.ts";
import { quantity } from "../modules/certification/certified.ts";
import { Factory, NO_JOB, NO_UNIT, SETTINGS } from "../modules/fabrication/factory.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, dropRoles, fill, session, unite, unverify } from "./cases.ts";

const begin = (options: LedgerOptions) => new Factory(options);
const MOST = Number.MAX_SAFE_INTEGER;

function open(it: Factory, changes: Partial<Named> = {}, purpose = it.stock()): string {
  return it.say("Mia", { ...it.openingOf(purpose), ...changes });
}

function lotsOf(lot: Id<"lot">, ...counts: readonly number[]) {
  return { lots: counts.map((count) => ({ lot, quantity: quantity(count) })) };
}

/** A kit of Otto's with the settings that Mia uses. */
function plantKit(it: Factory, machineModel = "CMM 7"): Id<"kit"> {
  const kit = toId("kit", digestOf("a kit").subarray(0, 20));
  const { version, ledger } = it;
  const fee = Amount.of(10);
  it.ledger.plant(kits, kit, {
    author: ledger.id("Otto"),
    version,
    machineModel,
    settingsDigest: SETTINGS,
    reportDigest: digestOf("report"),
    testJob: NO_JOB,
    currency: "EUR",
    fee,
    feeSeq: 1,
    publishedAt: ledger.now,
    used: 0,
    status: "LIVE",
  });
  it.ledger.plant(kitSettings, { version, settingsDigest: SETTINGS }, kit);
  return kit;
}

function produce(it: Factory, changes: Partial<Named> = {}, job = it.running()): string {
  return it.say("printer", { ...it.produceOf(job, 1), ...changes });
}

function inspect(it: Factory, changes: Partial<Named> = {}, by = "Mia"): string {
  return it.say(by, { ...it.inspectOf(it.one()), ...changes });
}

const OPENING = casesOf(begin, {
  "job.open": {
    ok: (it) => open(it),
    NOT_FOUND: (it) => open(it, { machine: toId("mach", new Uint8Array(20)) }),
    NOT_YOURS: (it) => open(it, { machine: it.gauge }),
    WRONG_STATUS: (it) => [it.plantVersion({ status: "RETIRED" }), open(it)],
    MACHINE_UNFIT: (it) => open(it, { machine: it.calliper }),
    KIT_DIFFERS: (it) => [plantKit(it), open(it)],
    MATERIAL_DIFFERS: (it) => open(it, lotsOf(it.give("Mia", 10, { class: "PA11" }), 5)),
    DUPLICATE: (it) => open(it, lotsOf(it.give("Mia", 10), 5, 5)),
    QUANTITY_ZERO: (it) => open(it, lotsOf(it.give("Mia", 10), 0)),
    QUANTITY_EXCEEDED: (it) => open(it, lotsOf(it.give("Mia", 10), 11)),
    LICENCE_DIFFERS: (it) => [it.plantVersion({ policy: "licensed" }), open(it)],
    LICENCE_USED_UP: (it) => {
      it.plantVersion({ policy: "licensed" });
      open(it, {}, it.stock(it.plantLicence({ quota: 1 })));
    },
    INSUFFICIENT_FUNDS: (it) => open(it, { qty: 101 }),
    FROZEN: (it) => {
      const order = { account: it.ledger.id("Mia"), order: digestOf("order") };
      it.done("Iss", { kind: "pay.freeze", currency: "EUR", ...order });
      open(it);
    },
    CURRENCY_PAUSED: (it) => {
      const euro = must(it.view.get(currencies, "EUR"), "EUR");
      it.ledger.plant(currencies, "EUR", { ...euro, paused: true });
      open(it);
    },
    OVERFLOW: (it) => {
      it.plantVersion({ table: [{ version: it.version, amount: Amount.of(MOST) }] });
      open(it);
    },
    SPENDING_LIMIT: (it) => it.say(session(it.ledger, "Mia", 700), it.openingOf(it.stock())),
    ROLE_MISSING: (it) => [dropRoles(it.ledger, "Mia"), open(it)],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Mia"), open(it)],
    DEADLINE_PASSED: (it) => open(it, { dueBy: it.ledger.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => open(it, { dueBy: it.after(731n * DAY) }),
    TOO_MANY_OPEN: (it) => {
      const opening = it.openingOf(it.stock());
      fill(it.ledger, "Mia");
      it.say("Mia", opening);
    },
  },
  "job.start": {
    ok: (it) => it.say("printer", it.startOf(it.open())),
    NOT_FOUND: (it) => it.say("printer", it.startOf(NO_JOB)),
    NOT_YOURS: (it) => it.say("calliper", it.startOf(it.open())),
    WRONG_STATUS: (it) => it.say("printer", it.startOf(it.running())),
    CONTENT_MISMATCH: (it) => it.say("printer", it.startOf(it.open(), SETTINGS)),
  },
  "job.step": {
    ok: (it) => it.say("printer", it.stepOf(it.running())),
    NOT_FOUND: (it) => it.say("printer", it.stepOf(NO_JOB)),
    NOT_YOURS: (it) => it.say("calliper", it.stepOf(it.running())),
    WRONG_STATUS: (it) => it.say("printer", it.stepOf(it.open())),
    DEADLINE_OUT_OF_BOUNDS: (it) =>
      it.say("printer", { ...it.stepOf(it.running()), from: it.ledger.now, to: Nanos.of(0n) }),
  },
});

const MAKING = casesOf(begin, {
  "job.produce": {
    ok: (it) => produce(it),
    NOT_FOUND: (it) => produce(it, { job: NO_JOB }),
    NOT_YOURS: (it) => it.say("Max", it.produceOf(it.running(), 1)),
    WRONG_STATUS: (it) => it.say("Mia", it.produceOf(it.open(), 1)),
    QUANTITY_ZERO: (it) => produce(it, { units: [], consumed: [] }),
    QUANTITY_EXCEEDED: (it) => it.say("printer", it.produceOf(it.running(), 3)),
    STEPS_MISSING: (it) => {
      const job = it.open();
      it.say("printer", it.startOf(job), it.produceOf(job, 1));
    },
    MASS_OUT_OF_BOUNDS: (it) => produce(it, { consumed: [] }),
    LICENCE_USED_UP: (it) => {
      it.plantVersion({ policy: "licensed" });
      const job = it.running(it.stock(it.plantLicence({ quota: 2, scrapLeft: 0 })));
      it.say("printer", it.produceOf(job, 0, 1));
    },
    DUPLICATE: (it) => {
      const job = it.running();
      it.say("printer", it.produceOf(job, 2, 0, ["A", "A"]));
    },
  },
  "job.inspect": {
    ok: (it) => inspect(it),
    NOT_FOUND: (it) => inspect(it, { unit: NO_UNIT }),
    NOT_YOURS: (it) => inspect(it, { instrument: it.gauge }),
    WRONG_STATUS: (it) => {
      const unit = it.one();
      it.say("Mia", it.inspectOf(unit, 0), it.inspectOf(unit));
    },
    NOT_ACCREDITED: (it) => inspect(it, { instrument: it.gauge }, "Ivo"),
    NOT_INDEPENDENT: (it) => {
      const unit = it.one();
      unite(it.ledger, "Otto", "Mia");
      it.say("Otto", { ...it.inspectOf(unit), standard: it.standard });
    },
    NOT_CALIBRATED: (it) => inspect(it, { instrument: it.printer }),
    VALUES_DIFFER: (it) => inspect(it, { values: [] }),
  },
  "job.close": {
    ok: (it) => [it.made()],
    NOT_FOUND: (it) => it.say("Mia", { kind: "job.close", job: NO_JOB }),
    NOT_YOURS: (it) => it.say("Max", { kind: "job.close", job: it.running() }),
    WRONG_STATUS: (it) => it.say("Mia", { kind: "job.close", job: it.running() }),
  },
  "job.abort": {
    ok: (it) => it.say("Mia", { kind: "job.abort", job: it.open() }),
    NOT_FOUND: (it) => it.say("Mia", { kind: "job.abort", job: NO_JOB }),
    NOT_YOURS: (it) => it.say("Max", { kind: "job.abort", job: it.open() }),
    WRONG_STATUS: (it) => {
      const abort = { kind: "job.abort", job: it.open() };
      it.say("Mia", abort, abort);
    },
  },
  "job.overdue": { ok: (it) => [it.open(), it.ledger.wait(31n * DAY)] },
});

export const FABRICATION: readonly Case[] = [...OPENING, ...MAKING];
