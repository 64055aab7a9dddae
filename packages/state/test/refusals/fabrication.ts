import { Amount, DAY, type Id, must, Nanos, toId } from "@touchmark/core";
import { currencies, type Named } from "@touchmark/engine";
import { kitSettings, kits } from "../../src/records/kits.ts";
import { quantity } from "../modules/certification/world.ts";
import { FabricationFixture, NO_JOB, NO_UNIT, SETTINGS } from "../modules/fabrication/fabrication-fixture.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { digestOf } from "../support/parties.ts";
import {
  type Case,
  casesOf,
  dropRoles,
  exhaustOpenObjects,
  mergeLegalEntities,
  session,
  unverify,
} from "./cases.ts";

const setUp = (options: LedgerOptions) => new FabricationFixture(options);
const MAX_AMOUNT = Number.MAX_SAFE_INTEGER;

function open(it: FabricationFixture, changes: Partial<Named> = {}, purpose = it.stock()): string {
  return it.trySend("Mia", { ...it.openOp(purpose), ...changes });
}

function lotsOf(lot: Id<"lot">, ...counts: readonly number[]) {
  return { lots: counts.map((count) => ({ lot, quantity: quantity(count) })) };
}

/** Plants a kit by Otto with the settings that Mia uses. */
function plantKit(it: FabricationFixture, machineModel = "CMM 7"): Id<"kit"> {
  const kit = toId("kit", digestOf("a kit").subarray(0, 20));
  const { version, ledger } = it;
  const fee = Amount.of(10);
  it.ledger.plant(kits, kit, {
    author: ledger.id("Otto"),
    version,
    machineModel,
    settingsDigest: SETTINGS,
    reportDigest: digestOf("report"),
    currency: "EUR",
    fee,
    feeSeq: 1,
    publishedAt: ledger.now,
    status: "LIVE",
  });
  it.ledger.plant(kitSettings, { version, settingsDigest: SETTINGS }, kit);
  return kit;
}

function produce(it: FabricationFixture, changes: Partial<Named> = {}, job = it.running()): string {
  return it.trySend("printer", { ...it.produceOp(job, 1), ...changes });
}

function inspect(it: FabricationFixture, changes: Partial<Named> = {}, by = "Mia"): string {
  return it.trySend(by, { ...it.inspectOp(it.liveUnit()), ...changes });
}

const OPENING = casesOf(setUp, {
  "job.open": {
    ok: (it) => open(it),
    NOT_FOUND: (it) => open(it, { machine: toId("mach", new Uint8Array(20)) }),
    NOT_YOURS: (it) => open(it, { machine: it.gauge }),
    WRONG_STATUS: (it) => [it.plantVersion({ status: "RETIRED" }), open(it)],
    MACHINE_UNSUITABLE: (it) => open(it, { machine: it.calliper }),
    KIT_MISMATCH: (it) => [plantKit(it), open(it)],
    TERMS_CHANGED: (it) =>
      open(it, {
        purpose: {
          kind: "stock",
          version: it.version,
          kit: undefined,
          licence: undefined,
          maxPerUnit: Amount.of(0),
        },
      }),
    MATERIAL_MISMATCH: (it) => open(it, lotsOf(it.giveLot("Mia", 10, { class: "PA11" }), 5)),
    DUPLICATE: (it) => open(it, lotsOf(it.giveLot("Mia", 10), 5, 5)),
    QUANTITY_ZERO: (it) => open(it, lotsOf(it.giveLot("Mia", 10), 0)),
    QUANTITY_EXCEEDED: (it) => open(it, lotsOf(it.giveLot("Mia", 10), 11)),
    LICENCE_MISMATCH: (it) => [it.plantVersion({ policy: "licensed" }), open(it)],
    LICENCE_EXHAUSTED: (it) => {
      it.plantVersion({ policy: "licensed" });
      open(it, {}, it.stock(it.plantLicence({ quota: 1 })));
    },
    INSUFFICIENT_FUNDS: (it) => open(it, { quantity: 101 }),
    FROZEN: (it) => {
      const order = { account: it.ledger.id("Mia"), order: digestOf("order") };
      it.mustSend("Iss", { kind: "pay.freeze", currency: "EUR", ...order });
      open(it);
    },
    CURRENCY_PAUSED: (it) => {
      const euro = must(it.view.get(currencies, "EUR"), "EUR");
      it.ledger.plant(currencies, "EUR", { ...euro, paused: true });
      open(it);
    },
    OVERFLOW: (it) => {
      it.plantVersion({ table: [{ version: it.version, amount: Amount.of(MAX_AMOUNT) }] });
      open(it);
    },
    SPENDING_LIMIT: (it) => it.trySend(session(it.ledger, "Mia", 700), it.openOp(it.stock())),
    ROLE_MISSING: (it) => [dropRoles(it.ledger, "Mia"), open(it)],
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Mia"), open(it)],
    DEADLINE_PASSED: (it) => open(it, { dueBy: it.ledger.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => open(it, { dueBy: it.after(731n * DAY) }),
    TOO_MANY_OPEN: (it) => {
      const opening = it.openOp(it.stock());
      exhaustOpenObjects(it.ledger, "Mia");
      it.trySend("Mia", opening);
    },
  },
  "job.start": {
    ok: (it) => it.trySend("printer", it.startOp(it.open())),
    NOT_FOUND: (it) => it.trySend("printer", it.startOp(NO_JOB)),
    NOT_YOURS: (it) => it.trySend("calliper", it.startOp(it.open())),
    WRONG_STATUS: (it) => it.trySend("printer", it.startOp(it.running())),
    CONTENT_MISMATCH: (it) => it.trySend("printer", it.startOp(it.open(), SETTINGS)),
  },
  "job.step": {
    ok: (it) => it.trySend("printer", it.stepOp(it.running())),
    NOT_FOUND: (it) => it.trySend("printer", it.stepOp(NO_JOB)),
    NOT_YOURS: (it) => it.trySend("calliper", it.stepOp(it.running())),
    WRONG_STATUS: (it) => it.trySend("printer", it.stepOp(it.open())),
    DEADLINE_OUT_OF_BOUNDS: (it) =>
      it.trySend("printer", { ...it.stepOp(it.running()), from: it.ledger.now, to: Nanos.of(0n) }),
  },
});

const PRODUCTION = casesOf(setUp, {
  "job.produce": {
    ok: (it) => produce(it),
    NOT_FOUND: (it) => produce(it, { job: NO_JOB }),
    NOT_YOURS: (it) => it.trySend("Max", it.produceOp(it.running(), 1)),
    WRONG_STATUS: (it) => it.trySend("Mia", it.produceOp(it.open(), 1)),
    QUANTITY_ZERO: (it) => produce(it, { units: [], consumed: [] }),
    QUANTITY_EXCEEDED: (it) => it.trySend("printer", it.produceOp(it.running(), 3)),
    STEPS_MISSING: (it) => {
      const job = it.open();
      it.trySend("printer", it.startOp(job), it.produceOp(job, 1));
    },
    MASS_OUT_OF_BOUNDS: (it) => produce(it, { consumed: [] }),
    LICENCE_EXHAUSTED: (it) => {
      it.plantVersion({ policy: "licensed" });
      const job = it.running(it.stock(it.plantLicence({ quota: 2, scrapLeft: 0 })));
      it.trySend("printer", it.produceOp(job, 0, 1));
    },
    DUPLICATE: (it) => {
      const job = it.running();
      it.trySend("printer", it.produceOp(job, 2, 0, ["A", "A"]));
    },
  },
  "job.inspect": {
    NOT_APPOINTED: (it) => {
      it.dismiss("Mia", "Otto");
      inspect(it, { instrument: it.calibrated("Otto", "scale"), standard: it.standard }, "Otto");
    },
    ok: (it) => inspect(it),
    NOT_FOUND: (it) => inspect(it, { unit: NO_UNIT }),
    NOT_YOURS: (it) => inspect(it, { instrument: it.gauge }),
    WRONG_STATUS: (it) => {
      const unit = it.liveUnit();
      it.trySend("Mia", it.inspectOp(unit, 0), it.inspectOp(unit));
    },
    NOT_ACCREDITED: (it) => inspect(it, { instrument: it.gauge }, "Ivo"),
    NOT_INDEPENDENT: (it) => {
      const unit = it.liveUnit();
      const instrument = it.calibrated("Otto", "scale");
      mergeLegalEntities(it.ledger, "Otto", "Mia");
      it.trySend("Otto", { ...it.inspectOp(unit), instrument, standard: it.standard });
    },
    NOT_CALIBRATED: (it) => inspect(it, { instrument: it.printer }),
    MEASUREMENTS_MISMATCH: (it) => inspect(it, { values: [] }),
    TERMS_CHANGED: (it) => inspect(it, { partChanges: 1 }),
  },
  "job.close": {
    ok: (it) => [it.made()],
    NOT_FOUND: (it) => it.trySend("Mia", { kind: "job.close", job: NO_JOB }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "job.close", job: it.running() }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "job.close", job: it.running() }),
  },
  "job.declare": {
    ok: (it) => it.trySend("Mia", it.declareOp(it.plantPurchase())),
    NOT_YOURS: (it) => it.trySend("Max", it.declareOp(it.plantPurchase())),
    WRONG_STATUS: (it) => it.trySend("Mia", it.declareOp(it.plantPurchase({ status: "PLACED" }))),
    JOB_REQUIRED: (it) => it.trySend("Mia", it.declareOp(it.plantOrder())),
    QUANTITY_ZERO: (it) => it.trySend("Mia", it.declareFromOp(it.giveLot("Mia", 100), 0)),
    MATERIAL_MISMATCH: (it) =>
      it.trySend("Mia", it.declareFromOp(it.giveLot("Mia", 10, { class: "PA11" }), 10)),
    MASS_OUT_OF_BOUNDS: (it) => it.trySend("Mia", it.declareFromOp(it.giveLot("Mia", 100), 1)),
    QUANTITY_EXCEEDED: (it) => it.trySend("Mia", it.declareOp(it.plantPurchase(), 3)),
    LICENCE_MISMATCH: (it) => {
      it.plantVersion({ policy: "licensed" });
      it.trySend("Mia", it.declareOp(it.plantPurchase()));
    },
    LICENCE_EXHAUSTED: (it) =>
      it.trySend("Mia", it.declareOp(it.plantPurchase({ licence: it.plantLicence({ quota: 1 }) }))),
  },
  "job.abort": {
    ok: (it) => it.trySend("Mia", { kind: "job.abort", job: it.open() }),
    NOT_FOUND: (it) => it.trySend("Mia", { kind: "job.abort", job: NO_JOB }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "job.abort", job: it.open() }),
    WRONG_STATUS: (it) => {
      const abort = { kind: "job.abort", job: it.open() };
      it.trySend("Mia", abort, abort);
    },
  },
  "job.overdue": { ok: (it) => [it.open(), it.ledger.wait(31n * DAY)] },
});

export const FABRICATION: readonly Case[] = [...OPENING, ...PRODUCTION];
