import { DAY, type Id, ZERO_DIGEST } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { lots, POSITION_RANGES_MAX } from "../../src/records/materials.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { type Case, casesOf, session } from "./cases.ts";
import { freeze, pause } from "./orders.ts";
import { markedLotCases, withPendingLot } from "./recalls.ts";

type Build = (it: BatchFixture, changes?: Partial<Named>) => Named;

const declare: Build = (it, changes) => it.declareBatchOp(changes);
const produce: Build = (it, changes) => it.produceBatchOp(undefined, changes);
const importStock: Build = (it, changes) => it.importOp(changes);

/** Finds pieces of the design. The lot is planted, because each case prevents making one. */
const findStock: Build = (it, changes) => {
  const lot = it.lose(it.imported({ quantity: 1 }), 1);
  it.ledger.plant(lots, lot, { ...it.lot(lot), version: it.version });
  return { ...it.countOp(lot, 0), ...changes, quantity: 1 + Number(changes?.["quantity"] ?? 2) };
};

function licenceFor(it: BatchFixture, quota: number): Id<"licn"> {
  it.plantVersion({ policy: "licensed" });
  return it.plantLicence({ quota, scrapLeft: 0 });
}

function outputCases(build: Build) {
  return {
    ok: (it: BatchFixture) => it.make(build(it)),
    QUANTITY_ZERO: (it: BatchFixture) => it.trySend("Mia", build(it, { quantity: 0 })),
    QUANTITY_EXCEEDED: (it: BatchFixture) => it.trySend("Mia", build(it, { quantity: 2 ** 40 })),
  };
}

function termsCases(build: Build, number: number) {
  const after = (prepare: (it: BatchFixture) => unknown) => (it: BatchFixture) => [
    prepare(it),
    it.trySend("Mia", build(it)),
  ];
  return {
    JOB_REQUIRED: after((it) => it.plantVersion({ requiredSteps: ["print"] })),
    LICENCE_MISMATCH: after((it) => it.plantVersion({ policy: "licensed" })),
    FROZEN: after((it) => freeze(it, "Mia")),
    CURRENCY_PAUSED: after(pause),
    LICENCE_EXHAUSTED: (it: BatchFixture) => it.trySend("Mia", build(it, { licence: licenceFor(it, 1) })),
    TERMS_CHANGED: (it: BatchFixture) => it.trySend("Mia", build(it, { maxPerUnit: 99 })),
    INSUFFICIENT_FUNDS: (it: BatchFixture) => it.trySend("Mia", build(it, { quantity: 101 })),
    SPENDING_LIMIT: (it: BatchFixture) => it.trySend(session(it.ledger, "Mia", number), build(it)),
  };
}

function programmeCases(build: (it: BatchFixture, version: Id<"vers">, programme: Id<"prog">) => Named) {
  const send = (it: BatchFixture, unit: string, changes = {}) =>
    it.trySend("Mia", build(it, it.part("Mia", unit), it.programme(changes, "Mia")));
  return {
    PROGRAMME_MISMATCH: (it: BatchFixture) => send(it, "pcs"),
    NOT_IN_PERIOD: (it: BatchFixture) => send(it, "mg", { from: it.after(DAY) }),
    CAPACITY_EXCEEDED: (it: BatchFixture) => send(it, "mg", { capacity: 1 }),
  };
}

/** Takes ten pieces from a lot that has the most ranges. Each range has 20 pieces, and a gap of 20 follows it. */
function pieceCases(build: (it: BatchFixture, portion: { lot: Id<"lot">; quantity: number }) => Named) {
  const take = (first: number) => (it: BatchFixture) => {
    const lot = it.giveLot("Mia", 20 * POSITION_RANGES_MAX);
    const positions = Array.from({ length: POSITION_RANGES_MAX }, (_, at) => ({
      first: 40 * at,
      last: 40 * at + 19,
    }));
    it.ledger.plant(lots, lot, { ...it.lot(lot), positions });
    const portion = { lot, quantity: 10, positions: [{ first, last: first + 9 }] };
    it.trySend("Mia", build(it, portion));
  };
  return { PIECES_MISMATCH: take(20), LIST_FULL: take(1) };
}

function addInput(quantity: number, material: { class?: string } = {}) {
  return (it: BatchFixture) => {
    const lot = it.giveLot("Mia", 100, material);
    it.trySend("Mia", it.amendOp(it.make(), [{ lot, quantity }]));
  };
}

export const BATCHES: readonly Case[] = casesOf((options) => new BatchFixture(options), {
  "job.produce": {
    ...outputCases(produce),
    ...programmeCases((it, version, programme) =>
      it.produceBatchOp(it.running({ ...it.stock(), version }), { programme }),
    ),
    ...markedLotCases((it: BatchFixture, lot) => it.produceBatchOp(it.running(it.stock(), { lot }))),
    ...pieceCases((it, used) => it.produceBatchOp(it.running(it.stock(), used), { consumed: [used] })),
    MASS_OUT_OF_BOUNDS: (it) => it.trySend("Mia", produce(it, { scrap: 1 })),
    DEVIATION_REFUSED: (it) => it.trySend("Mia", produce(it, { deviation: "Spill" })),
    STEPS_MISSING: (it) => [it.plantVersion({ requiredSteps: ["cure"] }), it.trySend("Mia", produce(it))],
    LICENCE_EXHAUSTED: (it) =>
      it.trySend(
        "Mia",
        it.produceBatchOp(it.running(it.stock(licenceFor(it, 2))), { quantity: 1, scrap: 1 }),
      ),
  },
  "job.declare": {
    ...outputCases(declare),
    ...termsCases(declare, 2400),
    ...programmeCases((it, version, programme) => declare(it, { version, programme })),
    ...markedLotCases((it: BatchFixture, lot) => it.declareBatchOp({}, lot)),
    ...pieceCases((it, used) => declare(it, { consumed: [used] })),
    DEVIATION_REFUSED: (it) => it.trySend("Mia", declare(it, { deviation: "Spill" })),
    RECALLS_PENDING: (it) => withPendingLot(it, declare(it), "consumed"),
    MASS_OUT_OF_BOUNDS: (it) => it.trySend("Mia", declare(it, { scrap: 1 })),
    MATERIAL_MISMATCH: (it) => it.trySend("Mia", it.declareBatchOp({}, it.imported())),
  },
  "lot.import": {
    ...outputCases(importStock),
    ...termsCases(importStock, 3144),
    PIECES_MISMATCH: (it) => {
      const serials = { kind: "pattern", prefix: "S1", start: 1, digits: 1, suffix: "" };
      it.trySend("Mia", it.importOp({ pieces: { seed: ZERO_DIGEST, root: ZERO_DIGEST, serials } }));
    },
  },
  "batch.reverse": {
    ok: (it) => it.trySend("Mia", it.reverseOp(it.make(), 2)),
    QUANTITY_ZERO: (it) => it.trySend("Mia", it.reverseOp(it.make(), 0)),
    QUANTITY_EXCEEDED: (it) => it.trySend("Mia", it.reverseOp(it.make(), 3)),
    MASS_OUT_OF_BOUNDS: (it) => {
      const lot = it.giveLot("Mia", 10);
      it.trySend("Mia", it.reverseOp(it.make(it.declareBatchOp({}, lot)), 1, [{ lot, quantity: 9 }]));
    },
    ...pieceCases((it, portion) => {
      it.ledger.plant(lots, portion.lot, {
        ...it.lot(portion.lot),
        batch: it.imported(),
        transferred: false,
      });
      return { ...it.reverseOp(portion.lot, portion.quantity), ...portion };
    }),
  },
  "lot.restore": {
    ok: (it) => it.trySend("Mia", it.restoreOp(it.lose(it.imported(), 2), 2)),
    QUANTITY_ZERO: (it) => it.trySend("Mia", it.restoreOp(it.imported(), 0)),
    QUANTITY_EXCEEDED: (it) => it.trySend("Mia", it.restoreOp(it.imported(), 1)),
    ...pieceCases((it, { lot, ...portion }) => ({
      ...it.restoreOp(it.lose(lot, it.lot(lot).left), 0),
      ...portion,
    })),
  },
  "lot.count": {
    ok: (it) => it.trySend("Mia", findStock(it)),
    QUANTITY_EXCEEDED: outputCases(findStock).QUANTITY_EXCEEDED,
    ...termsCases(findStock, 3501),
  },
  "job.amend": {
    ok: addInput(1),
    QUANTITY_ZERO: addInput(0),
    QUANTITY_EXCEEDED: addInput(101),
    MASS_OUT_OF_BOUNDS: addInput(100),
    MATERIAL_MISMATCH: addInput(1, { class: "Steel" }),
    LOTS_MISMATCH: (it) => {
      const { lot } = it.certifiedLot();
      it.trySend("Mia", it.amendOp(it.make(it.declareBatchOp({}, lot)), [], [{ lot, quantity: 1 }]));
    },
    ...pieceCases((it, portion) => it.amendOp(it.make(), [portion])),
  },
  "batch.inspect": {
    RECALL_LIMIT: (it) => {
      const batch = it.imported();
      const sampleLot = it.giveSample(batch, 1, "Otto");
      const fail = it.sampleOp(batch, 2, { standard: it.standard, sampleLot });
      it.mustSend("Otto", ...Array.from({ length: 64 }, () => fail));
      it.sendAtOnce("Otto", fail);
    },
    NOT_APPOINTED: (it) => {
      const batch = it.imported();
      it.accredit("Moe", "lab");
      const sampleLot = it.giveSample(batch, 1, "Moe");
      it.trySend("Moe", it.sampleOp(batch, 2, { standard: it.standard, sampleLot }));
    },
    ok: (it) => it.trySend("Mia", it.sampleOp(it.make(), 0, { instrument: it.calliper })),
    NOT_ACCREDITED: (it) => it.trySend("Max", it.sampleOp(it.imported())),
    NOT_CALIBRATED: (it) => it.trySend("Mia", it.sampleOp(it.make())),
    SAMPLE_INVALID: (it) => it.trySend("Mia", it.sampleOp(it.imported(), 21)),
  },
  "lot.quarantine": {
    ok: (it) => it.trySend("Mia", { kind: "lot.quarantine", lot: it.imported() }),
    NOT_YOURS: (it) => it.trySend("Max", { kind: "lot.quarantine", lot: it.imported() }),
  },
  "lot.release": {
    ok: (it) => it.trySend("Mia", { kind: "lot.release", lot: it.imported({ isQuarantined: true }) }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "lot.release", lot: it.imported() }),
  },
  "lot.lose": pieceCases((_, portion) => ({ kind: "lot.lose", ...portion })),
  "lot.split": pieceCases((_, portion) => ({
    kind: "lot.split",
    ...portion,
    quantities: [portion.quantity],
  })),
  "part.approveDeviation": {
    ok: (it) => it.trySend("Max", it.approveDeviationOp()),
    NOT_YOURS: (it) => it.trySend("Mia", it.approveDeviationOp()),
    SAME_PARTY: (it) => it.trySend("Max", { ...it.approveDeviationOp(), maker: it.ledger.id("Max") }),
  },
});
