import { type Id, must } from "@touchmark/core";
import { stateUsage } from "@touchmark/engine";
import { enact } from "@touchmark/engine/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { pieceLabels } from "../../../src/records/materials.ts";
import { despatchLot, lotReceiptOp } from "../../support/shipments.ts";
import { idIn } from "../certification/world.ts";
import { TestBatch } from "../materials/piece-fixture.ts";
import { QualityFixture } from "./quality-fixture.ts";

let it: QualityFixture;
beforeEach(() => {
  it = new QualityFixture();
});
afterEach(() => it.expectInvariants());

const decisions = (...ids: readonly Id<"lot">[]) => ids.map((id) => it.decisionsOn(id));
const release = (lot: Id<"lot">) => ({ kind: "lot.release", lot });
const use = (lot: Id<"lot">) => it.declareBatchOp({ version: it.part() }, lot);

test("QU-1 QU-2 a failure marks the goods held, and the owner's splits and jobs", () => {
  const lot = it.giveLot("Mia", 100);
  const [product, earlier] = [it.make(use(lot)), it.split(lot, 5)];
  const failed = it.failed(lot);
  expect(it.lot(failed)).toMatchObject({ left: 85, status: "QUARANTINED" });
  expect(decisions(product, it.split(failed, 5), earlier)).toEqual(["undecided", "undecided", "undecided"]);
  enact(it.ledger, { kind: "recall.withdrawAll", participant: it.ledger.id("Mia") });
  it.spread();
  it.mustSend("Mia", it.decideOp(failed));
  enact(it.ledger, { kind: "recall.withdraw", recall: must(it.failuresOn(failed)[0], "a failure") });
  it.spread();
  expect(decisions(product, failed)).toEqual(["", ""]);
});

test("QU-2 a buyer of a lot's remainder cannot fail its supplier's batch, products or other customers", () => {
  const batch = it.imported();
  const lot = it.split(batch, 100);
  const [product, rival] = [it.make(use(lot)), it.pass(it.split(lot, 5), "Mia", "Cy")];
  expect(it.trySend("Max", it.failOp(batch))).toBe("NOT_YOURS");
  const failed = it.failed(it.pass(lot, "Mia", "Max"), "Max");
  expect(decisions(failed, batch, lot, product, rival)).toEqual(["undecided", "", "", "", ""]);
  expect(it.batch(batch).verdict).toBe("NONE");
});

test("QU-2 attack: a failure shows the seller of an unused lot nothing, and misses its job that had reserved it", () => {
  const lot = it.giveLot("Mia", 100);
  const job = it.running(it.stock(), { lot, quantity: 1 });
  it.mustSend("Mia", { kind: "job.abort", job });
  const failed = it.failed(it.pass(lot, "Mia", "Max"), "Max");
  expect(decisions(lot, failed)).toEqual(["", "undecided"]);
  expect(it.isMarked(must(it.failuresOn(failed)[0], "a failure"), { kind: "job", id: job })).toBe(false);
});

test("QU-2 CO-9 an amendment spreads the failures that have moved off the true lot", () => {
  const [wrong, right] = [it.giveLot("Mia", 100), it.giveLot("Mia", 100)];
  const product = it.make(use(wrong));
  const first = it.failed(it.lose(right, 1));
  it.failed(it.lose(first, 1));
  it.mustSend("Mia", it.amendOp(product, [{ lot: right, quantity: 10 }]));
  it.spread();
  expect(it.decisionsOn(product)).toBe("undecided undecided");
});

test.each(["old", "new"])(
  "QU-2 CO-9 an amendment that names the %s lot consumes the failed goods",
  (name) => {
    const [wrong, right] = [it.giveLot("Mia", 100), it.giveLot("Mia", 100)];
    const product = it.make(use(wrong));
    const failed = it.failed(it.lose(right, 1));
    const added = [{ lot: name === "old" ? right : failed, quantity: 10 }];
    it.mustSend("Mia", it.amendOp(product, added));
    it.spread();
    expect([it.lot(failed).left, it.decisionsOn(product)]).toEqual([89, "undecided"]);
  },
);

test("QU-2 attack: a reservation keeps no goods out of a failure", () => {
  const lot = it.lose(it.giveLot("Mia", 101), 1);
  const job = it.running(it.stock(), { lot, reserve: 99 });
  const failed = it.failed(lot);
  it.expectInvariants();
  expect(it.trySend("Mia", it.produceOp(job, 1))).toBe("WRONG_STATUS");
  it.mustSend("Mia", { kind: "job.abort", job });
  expect([it.lot(failed).left, it.decisionsOn(failed)]).toEqual([100, "undecided"]);
});

test("QU-3 QU-4 a failed batch is usable only after rework and a new inspection, and its products show that", () => {
  const batch = it.imported();
  it.mustSend("Mia", it.sampleOp(batch, 5), it.passOp(batch, []));
  expect(it.trySend("Mia", it.passOp(batch))).toBe("WRONG_STATUS");
  it.mustSend("Mia", it.decideOp(batch, "rework"), release(batch));
  expect(it.trySend("Mia", { ...use(batch), acknowledged: 1 })).toBe("WRONG_STATUS");
  it.mustSend("Mia", it.passOp(batch));
  expect(decisions(batch, it.make(use(batch)))).toEqual(["reworked", "reworked"]);
  expect(it.batch(batch).verdict).toBe("FAIL");
});

test("QU-3 the rework of some pieces keeps their positions, and changes no other piece's label", () => {
  const batch = new TestBatch(it, { count: 10 }).id;
  const failed = it.failed(batch);
  const few = it.split(failed, 2);
  expect(it.trySend("Mia", it.decideOp(failed))).toBe("WRONG_STATUS");
  it.mustSend("Mia", it.decideOp(few, "rework"), it.passOp(few));
  expect(it.lot(few).positions).toEqual([{ first: 0, last: 1 }]);
  const labels = it.view
    .get(pieceLabels, { batch, first: 0 })
    ?.map(({ first, lot }) => `${first} ${it.decisionsOn(lot)}`);
  expect(labels).toEqual(["0 reworked", "2 undecided", "10 "]);
});

test("QU-6 splitting and merging resolve no failure", () => {
  const lot = it.failed();
  it.mustSend("Mia", release(lot));
  const accepted = it.split(lot, 10);
  it.mustSend("Mia", it.decideOp(accepted));
  const merged = [
    it.merge(it.split(accepted, 1), it.split(lot, 10)),
    it.merge(it.split(lot, 10), it.split(accepted, 1)),
    it.merge(it.split(lot, 1), it.giveLot("Mia", 100)),
    it.merge(accepted, it.giveLot("Mia", 100)),
  ];
  expect(decisions(...merged)).toEqual(["undecided", "undecided", "undecided", "accepted"]);
  expect(it.trySend("Mia", use(lot))).toBe("LOT_RECALLED");
});

test("QU-6 amending undecided goods into a job removes the decision from its products", () => {
  const lot = it.failed();
  const accepted = it.split(lot, 10);
  it.mustSend("Mia", it.decideOp(accepted), release(accepted));
  const product = it.make(use(accepted));
  it.mustSend("Mia", it.amendOp(product, [{ lot, quantity: 1 }]));
  it.spread();
  expect([it.decisionsOn(product), it.marksAdded(product)]).toEqual(["undecided", 2]);
});

test("QU-6 after an accomplice's pass and decision, a receiver must still acknowledge the failure", () => {
  const failed = it.failed();
  it.mustSend("Mia", release(failed));
  const lot = it.pass(failed, "Mia", "Max");
  it.mustSend("Max", it.passOp(lot, []), it.decideOp(lot));
  const { shipment } = despatchLot(it.ledger, lot, "Max", "Cy");
  expect(it.trySend("Cy", lotReceiptOp(shipment))).toBe("WARNING_UNACKNOWLEDGED");
});

test("QU-3 no decision resolves a recall", () => {
  const id = it.imported();
  it.recall("Mia", { kind: "lot", id });
  expect(it.trySend("Mia", it.decideOp(id))).toBe("WRONG_STATUS");
});

test("QU-5 only the same laboratory or its standards body resolves a laboratory's failure", () => {
  const [kept, reworked] = [it.awaitingLaboratory(), it.awaitingLaboratory("rework")];
  expect(it.trySend("Mia", use(kept))).toBe("LOT_RECALLED");
  expect(it.trySend("Mia", it.passOp(reworked))).toBe("NOT_YOURS");
  for (const by of ["Mia", "Cert"]) expect(it.trySend(by, it.resolveOp(kept))).toBe("NOT_YOURS");
  expect(it.trySend("Otto", it.resolveOp(kept, "rework"))).toBe("WRONG_STATUS");
  it.mustSend("Std", it.resolveOp(kept));
  it.mustSend("Otto", it.resolveOp(reworked, "rework"));
  expect(decisions(kept, reworked)).toEqual(["accepted", "reworked"]);
});

test("QU-5 a maker cannot exclude its laboratory by failing the batch first", () => {
  const batch = it.imported();
  const [sampleLot, lot] = [it.giveSample(batch, 1, "Otto"), it.split(batch, 100)];
  const byLaboratory = it.sampleOp(batch, 5, { standard: it.standard, sampleLot });
  it.mustSend("Mia", it.sampleOp(batch, 5));
  it.mustSend("Otto", byLaboratory);
  it.spread();
  it.mustSend("Mia", it.decideOp(lot));
  expect(it.trySend("Mia", use(lot))).toBe("LOT_RECALLED");
});

test("QU-2 goods that are restored from the original lot get all its later failures", () => {
  const lot = it.lose(it.giveLot("Mia", 100), 1);
  it.failed(it.lose(it.failed(lot), 1));
  const receipt = it.mustSend("Mia", { kind: "lot.restore", lot, reason: "Found", quantity: 1 });
  expect(it.decisionsOn(idIn(receipt, "lot.restored", "lot", "into"))).toBe("undecided undecided");
});

test("BA-6 attack: the number of a failure's events does not show a laboratory that the first lot is used up", () => {
  const [withStock, withoutStock] = [1, 0].map((kept) => {
    const batch = it.imported();
    const sampleLot = it.giveSample(batch, 1, "Otto");
    it.split(batch, it.lot(batch).left - kept);
    const sample = it.sampleOp(batch, 0, { standard: it.standard, sampleLot });
    return it.mustSend("Otto", { ...sample, result: { kind: "stated", verdict: "FAIL" } }).events.length;
  });
  expect(withoutStock).toBe(withStock);
});

test("BA-6 attack: a pass cannot cover pieces that left before the inspection", () => {
  const codes = [0, 1, 999].map((gone) => {
    const batch = it.imported();
    if (gone > 0) it.pass(it.split(batch, gone), "Mia", "Cy");
    const byMaker = it.trySend("Mia", it.sampleOp(batch));
    const sampleLot = it.giveSample(batch, 1, "Otto");
    return `${byMaker} ${it.trySend("Otto", it.sampleOp(batch, 0, { standard: it.standard, sampleLot }))}`;
  });
  // A laboratory cannot tell a first lot that is used up from one that lacks a single piece.
  expect(codes).toEqual(["ok ok", "WRONG_STATUS WRONG_STATUS", "WRONG_STATUS WRONG_STATUS"]);
});

test.each([
  ["useAsIs", "ok"],
  ["rework", "WRONG_STATUS"],
])("QU-3 after goods have left a first lot, a laboratory's confirmation of %s gives %s", (decision, code) => {
  const batch = it.imported();
  it.mustSend("Otto", it.certificateOp(batch, "FAIL"));
  it.mustSend("Mia", it.decideOp(batch, decision));
  const removed = it.split(batch, 1);
  expect([it.trySend("Otto", it.resolveOp(batch, decision)), it.decisionsOn(removed)]).toEqual([
    code,
    decision,
  ]);
});

test("QU-7 a full state quota refuses a split, but no quarantine, inspection or recall", () => {
  const lot = it.imported();
  it.ledger.plant(stateUsage, { account: it.ledger.id("Mia") }, 2 ** 40);
  expect(it.trySend("Mia", it.splitOp(lot, 1))).toBe("STATE_QUOTA");
  const ops = [
    { kind: "lot.quarantine", lot },
    it.failOp(lot),
    it.sampleOp(lot, 5),
    it.recallOp({ kind: "lot", id: lot }),
  ];
  expect(ops.map((op) => it.trySend("Mia", op))).toEqual(["ok", "ok", "ok", "ok"]);
});
