import { type Id, Nanos } from "@touchmark/core";
import { allows } from "@touchmark/engine";
import { readAll } from "@touchmark/engine/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { usedCapacity } from "../../../src/records/certification.ts";
import { JOB_LOTS_MAX, JOB_UNITS_MAX, STOCK_PIECES_MAX } from "../../../src/records/fabrication.ts";
import { licences } from "../../../src/records/licences.ts";
import { batchDetails, IMPORT_ROWS_MAX, lots } from "../../../src/records/materials.ts";
import { digestOf } from "../../support/parties.ts";
import { lotDespatchOp } from "../../support/shipments.ts";
import { REASON } from "../certification/world.ts";
import { BatchFixture } from "./batch-fixture.ts";

let it: BatchFixture;
beforeEach(() => {
  it = new BatchFixture();
});
afterEach(() => it.expectInvariants());

function productOf(lot: Id<"lot">, by = "Mia") {
  return it.declareBatchOp({ version: it.part(by), consumed: [{ lot, quantity: 1 }] }, lot);
}

const WAYS = {
  machine: (licence?: Id<"licn">) => it.produceBatchOp(it.running(it.stock(licence))),
  declared: (licence?: Id<"licn">) => it.declareBatchOp({ licence }),
  imported: (licence?: Id<"licn">) => it.importOp({ licence }),
};

test.each(Object.entries(WAYS))(
  "BA-2 BA-3 BA-4 a batch of origin %s pays royalties and uses licence quota",
  (origin, opOf) => {
    it.plantVersion({ policy: "licensed" });
    const [licence, before] = [it.plantLicence(), it.free("Mia")];
    const lot = it.make(opOf(licence));
    expect(it.batch(lot)).toMatchObject({ origin, maker: it.ledger.id("Mia"), verdict: "NONE" });
    expect(it.lot(lot)).toMatchObject({ version: it.version, batch: lot, left: 2, unit: "pcs" });
    expect(before - it.free("Mia")).toBe(200);
    expect(it.view.get(licences, licence)).toMatchObject({ used: 2, reserved: 0 });
  },
);

test.each([WAYS.declared, WAYS.imported])(
  "BA-3 BA-4 stock without a machine keeps the restrictions of J-7 (%#)",
  (opOf) => {
    it.plantVersion({ policy: "licensed" });
    expect(it.trySend("Mia", opOf())).toBe("LICENCE_MISMATCH");
    expect(it.trySend("Mia", opOf(it.plantLicence({ grantee: it.ledger.id("Max") })))).toBe("NOT_YOURS");
    expect(it.trySend("Mia", opOf(it.plantLicence({ machine: it.printer })))).toBe("JOB_REQUIRED");
    it.plantVersion({ requiredSteps: ["print"] });
    expect(it.trySend("Mia", opOf())).toBe("JOB_REQUIRED");
  },
);

test("BA-2 a job for a test or an order, which has paid no royalties, makes no batch", () => {
  for (const purpose of [it.test(), { kind: "order", order: it.plantOrder() }])
    expect(it.trySend("Mia", it.produceBatchOp(it.running(purpose)))).toBe("WRONG_STATUS");
});

test("BA-2 the size of a job is limited, except for a stock job of a part", () => {
  expect(it.trySend("Mia", it.openOp(it.test(), { quantity: JOB_UNITS_MAX + 1, reserve: 1 }))).toBe(
    "QUANTITY_EXCEEDED",
  );
  const quantity = STOCK_PIECES_MAX + 1;
  expect(it.trySend("Mia", it.importOp({ quantity }))).toBe("QUANTITY_EXCEEDED");
  const job = it.running({ ...it.stock(), version: it.part("Mia", "mg") }, { quantity, reserve: 10 });
  expect(it.trySend("Mia", it.produceOp(job, 1))).toBe("WRONG_STATUS");
  expect(it.lot(it.make(it.produceBatchOp(job, { quantity }), "printer"))).toMatchObject({
    left: quantity,
    unit: "mg",
  });
});

test("BA-2 BA-4 nobody makes a batch in another maker's name, or of its part without consent", () => {
  expect(it.trySend("Max", it.produceBatchOp())).toBe("NOT_YOURS");
  const version = it.part();
  const share = (mayMake: boolean) =>
    it.mustSend("Mia", { kind: "part.share", versions: [version], with: it.ledger.id("Max"), mayMake });
  share(false);
  expect(it.trySend("Max", it.importOp({ version }))).toBe("LICENCE_MISMATCH");
  expect(it.trySend("Max", it.declareBatchOp({ version, consumed: [] }))).toBe("LICENCE_MISMATCH");
  share(true);
  expect(it.batch(it.make(it.importOp({ version, supplier: digestOf("Mia") }), "Max")).maker).toEqual(
    it.ledger.id("Max"),
  );
});

test("BA-2 a batch is certified material only within its maker's own programme's capacity", () => {
  const programme = it.programme();
  const { capacity } = it.programmeRecord(programme);
  const declare = (by: string, quantity: number) =>
    it.declareBatchOp({ version: it.part(by, "mg"), consumed: [], quantity, programme });
  expect(it.trySend("Mia", declare("Mia", 1))).toBe("NOT_YOURS");
  expect(it.lot(it.make(declare("Sue", capacity), "Sue"))).toMatchObject({ class: "PA12", programme });
  expect(it.view.get(usedCapacity, programme)).toBe(capacity);
  expect(it.trySend("Sue", declare("Sue", 1))).toBe("CAPACITY_EXCEEDED");
});

test("BA-3 a declaration cannot omit the material of its bill", () => {
  expect(it.trySend("Mia", it.declareBatchOp({ consumed: [] }))).toBe("MASS_OUT_OF_BOUNDS");
});

test("BA-1 a number is unique, lots merge only within a batch, and the first lot stays with its maker", () => {
  const [lot, other] = [it.make(it.declareBatchOp({ number: "B-1" })), it.make()];
  expect(it.trySend("Mia", it.declareBatchOp({ number: "B-1" }))).toBe("DUPLICATE");
  expect(it.trySend("Mia", it.mergeOp(lot, other))).toBe("LOTS_MISMATCH");
  expect(it.trySend("Mia", { kind: "lot.withdraw", lot })).toBe("LOT_ALREADY_USED");
  const merged = it.merge(it.split(lot, 1), lot);
  expect(it.lot(merged)).toMatchObject({ version: it.version, batch: lot, left: 2 });
  it.pass(other, "Mia", "Max");
  expect(it.lot(other).owner).toEqual(it.ledger.id("Mia"));
});

test("BA-2 one output cannot be both units and a batch", () => {
  const job = it.running();
  const units = it.produceOp(job, 1)["units"];
  expect(it.trySend("Mia", { ...it.produceBatchOp(job), units })).toBe("WRONG_STATUS");
});

test("BA-4 a repeated import changes nothing, and a reference cannot name other goods", () => {
  it.make(it.importOp({ reference: "7" }));
  const before = it.free("Mia");
  expect(it.mustSend("Mia", it.importOp({ reference: "7" })).events).toEqual([]);
  expect(it.free("Mia")).toBe(before);
  expect(it.trySend("Mia", it.importOp({ reference: "7", quantity: 3 }))).toBe("DUPLICATE");
});

test("BA-4 only the importer reads the reference of an outside supplier", () => {
  const key = it.make(it.importOp({ supplier: digestOf("Acme") }));
  const entry = { key, value: it.view.get(batchDetails, key) };
  const reads = (name: string) =>
    allows(batchDetails.visibility, { id: it.ledger.id(name), state: it.view, now: it.ledger.now }, entry);
  expect(["Mia", "Ada", "Max"].filter(reads)).toEqual(["Mia"]);
});

test("BA-3 BA-4 the largest import and a job with the most lots fit the default limits", () => {
  const rows = Array(IMPORT_ROWS_MAX).fill({
    version: it.part(),
    quantity: 1,
    number: "",
    isQuarantined: false,
  });
  for (let count = 0; count < JOB_LOTS_MAX; count += rows.length)
    it.mustSend("Mia", { kind: "lot.import", rows });
  const consumed = [...readAll(it.ledger.store, lots)].map(([lot]) => ({ lot, quantity: 1 }));
  const { events } = it.mustSend("Mia", it.declareBatchOp({ version: it.part(), consumed }));
  expect(events.filter(({ kind }) => kind === "lot.consumed")).toHaveLength(JOB_LOTS_MAX);
});

test("BA-5 recalls of a lot, job, machine, version and batch reach a customer's product", () => {
  const material = it.giveLot("Mia", 100);
  const job = it.running(it.stock(), { lot: material });
  const batch = it.make(it.produceBatchOp(job));
  const product = it.make(productOf(it.pass(it.split(batch, 1), "Mia", "Max"), "Max"), "Max");
  const recalls = [
    it.recall("Sue", { kind: "lot", id: material }),
    it.recall("Mia", { kind: "job", id: job }),
    it.recall("Mia", { kind: "machine", id: it.printer, from: Nanos.of(0n), to: it.ledger.now }),
    it.recall("Ada", { kind: "version", id: it.version }),
    it.recall("Mia", { kind: "lot", id: batch }),
    it.recall("Ada", { kind: "lot", id: batch }),
  ];
  it.spread();
  expect(recalls.filter((recall) => !it.isMarked(recall, { kind: "lot", id: product }))).toEqual([]);
  expect(it.trySend("Max", it.recallOp({ kind: "lot", id: batch }))).toBe("NOT_YOURS");
});

test("BA-5 a version's recall and its withdrawal reach stock that was imported before and after it", () => {
  const version = it.part();
  const earlier = it.imported({ version });
  const recall = it.recall("Mia", { kind: "version", id: version });
  const later = it.imported({ version });
  const results = () => {
    it.spread();
    return [earlier, later].map((lot) => it.trySend("Mia", productOf(lot)));
  };
  expect(results()).toEqual(["LOT_RECALLED", "LOT_RECALLED"]);
  it.mustSend("Mia", { kind: "recall.withdraw", recall });
  expect(results()).toEqual(["ok", "ok"]);
});

test("BA-6 a sample passes up to its acceptance number, and a failure is final", () => {
  const lot = it.imported();
  it.mustSend("Mia", it.sampleOp(lot, 1));
  expect([it.batch(lot).verdict, it.lot(lot).status]).toEqual(["PASS", "OPEN"]);
  it.mustSend("Mia", it.sampleOp(lot, 2));
  expect([it.batch(lot).verdict, it.lot(lot).status]).toEqual(["FAIL", "QUARANTINED"]);
  it.mustSend("Mia", { kind: "lot.release", lot });
  expect(it.trySend("Mia", it.sampleOp(lot))).toBe("WRONG_STATUS");
});

test("BA-7 quarantine stops a running job and a sale, and a split does not escape it", () => {
  const lot = it.giveLot("Mia", 100);
  const job = it.running(it.stock(), { lot });
  it.mustSend("Mia", { kind: "lot.quarantine", lot });
  expect(it.trySend("printer", it.produceBatchOp(job))).toBe("WRONG_STATUS");
  expect(it.trySend("Mia", lotDespatchOp(it.ledger, it.split(lot, 1), "Max"))).toBe("WRONG_STATUS");
  it.mustSend("Mia", { kind: "lot.release", lot });
  expect(it.trySend("printer", it.produceBatchOp(job))).toBe("ok");
});

test("BA-7 a block and a quarantine do not end each other", () => {
  const { lot } = it.certifiedLot();
  const block = { kind: "lot.block", lot, reason: REASON };
  it.mustSend("Mia", { kind: "lot.quarantine", lot });
  it.mustSend("Cert", block, { kind: "lot.unblock", lot });
  expect(it.lot(lot).status).toBe("QUARANTINED");
  it.mustSend("Cert", block);
  expect(it.trySend("Mia", it.splitOp(lot, 1))).toBe("WRONG_STATUS");
  it.mustSend("Mia", { kind: "lot.release", lot });
  expect(it.lot(lot).status).toBe("BLOCKED");
});
