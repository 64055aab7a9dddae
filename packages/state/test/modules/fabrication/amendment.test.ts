import { DAY, type Id } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { accept, register, rotate } from "../../../src/modules/production/machines/equipment.ts";
import { partLine } from "../../../src/records/bills.ts";
import { lots } from "../../../src/records/materials.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { ADD_PARTNER } from "../purchasing/outside-fixture.ts";
import { REFUND } from "../recalls/recall-fixture.ts";
import { BatchFixture } from "./batch-fixture.ts";

let it: BatchFixture;
let wrong: Id<"lot">;
let right: Id<"lot">;
beforeEach(() => {
  it = new BatchFixture();
  [wrong, right] = [it.giveLot("Mia", 100), it.giveLot("Mia", 100)];
});
afterEach(() => it.expectInvariants());

const subject = (id: Id<"lot">) => ({ kind: "lot", id }) as const;
const of = (lot: Id<"lot">, quantity = 10) => [{ lot, quantity }];
const batchFrom = (lot: Id<"lot">) => it.make(it.declareBatchOp({}, lot));
const ownBatchFrom = (lot: Id<"lot">) => it.make(it.declareBatchOp({ version: it.part() }, lot));
function billOp(version: Id<"vers">, max = 5): Named {
  const item = { kind: "class", class: it.lot(wrong).class, unit: it.lot(wrong).unit };
  return {
    kind: "part.setBill",
    version,
    lines: [{ item, min: 5, max, per: 1, isOptional: false, isInstalled: false }],
  };
}
const hire = () => new Company(it.ledger, "Mia").hire("Max", "production", 1_000);

function amendUnits(job: Id<"job">, changes: Partial<Named>) {
  return it.trySend("Mia", {
    kind: "job.amend",
    job,
    reason: "Mistake",
    added: [],
    returned: [],
    ...changes,
  });
}

test.each([false, true])(
  "CO-8 CO-9 both lots' recalls reach the batch (true lot is empty: %s)",
  (isEmpty) => {
    const batch = isEmpty ? ownBatchFrom(wrong) : batchFrom(wrong);
    if (isEmpty) it.split(right, 100);
    // CO-10: stock with a warning replaces no input, so its recall must follow the amendment.
    const earlier = isEmpty ? it.recall("Sue", subject(right)) : undefined;
    it.spread();
    const op = it.amendOp(batch, of(right), of(wrong));
    expect(hire().code("Max", op)).toBe("APPROVAL_NEEDED");
    const restored = idIn(it.mustSend("Mia", op), "lot.restored", "lot", "into");
    const recall = earlier ?? it.recall("Sue", subject(right));
    it.recall("Sue", subject(wrong));
    it.spread();
    expect([it.marksAdded(batch), it.isMarked(recall, subject(restored))]).toEqual([2, false]);
    expect([it.lot(restored).left, it.lot(right).consumed]).toEqual([10, isEmpty ? 0 : 10]);
    for (const again of [op, it.reverseOp(batch, 2, of(wrong))])
      expect(it.trySend("Mia", again)).toBe("QUANTITY_EXCEEDED");
  },
);

test("CO-9 attack: a lot that was bought after the output is refused", () => {
  const [late, batch] = [it.register(10), batchFrom(wrong)];
  expect(it.trySend("Mia", it.amendOp(batch, of(it.pass(late, "Sue", "Mia"), 1)))).toBe("WRONG_STATUS");
});

test("CO-9 attack: a lot that was delivered outside is refused", () => {
  const note = { reference: "D1", partner: digestOf("Nord"), token: digestOf("D1") };
  const sent = it.mustSend("Mia", ADD_PARTNER, { kind: "delivery.send", ...note, items: of(right) });
  const [delivered, batch] = [idIn(sent, "delivery.sent", "lot", "lot"), ownBatchFrom(wrong)];
  const codes = [delivered, right].map((lot) => it.trySend("Mia", it.amendOp(batch, of(lot), of(wrong))));
  expect(codes).toEqual(["WRONG_STATUS", "ok"]);
});

test("CO-10 attack: an empty lot frees no input of a design's batch", () => {
  const batch = batchFrom(wrong);
  it.split(right, 100);
  expect(it.trySend("Mia", it.amendOp(batch, of(right), of(wrong)))).toBe("MASS_OUT_OF_BOUNDS");
  expect(it.trySend("Mia", it.amendOp(batch, of(right)))).toBe("ok");
});

test.each([false, true])(
  "CO-8 attack: an empty lot recovers no clean input from a recalled batch (it is marked: %s)",
  (isMarked) => {
    const batch = ownBatchFrom(wrong);
    it.split(right, 100);
    if (isMarked) it.recall("Sue", subject(right));
    const recall = it.recall("Mia", subject(batch));
    const receipt = it.mustSend("Mia", it.amendOp(batch, of(right), of(wrong)));
    expect(it.isMarked(recall, subject(idIn(receipt, "lot.restored", "lot", "into")))).toBe(true);
  },
);

test("CO-10 attack: one certified lot cannot be in two products", () => {
  const { lot } = it.certifiedLot();
  const [empty, full] = [it.split(lot, 10), it.split(lot, 10)];
  batchFrom(empty);
  const batch = batchFrom(lot);
  for (const added of [[], of(right), of(empty), of(full, 9)])
    expect(it.trySend("Mia", it.amendOp(batch, added, of(lot)))).toBe("LOTS_MISMATCH");
  expect(it.trySend("Mia", it.amendOp(batch, of(full), of(lot)))).toBe("ok");
  const { job } = it.madeFrom(wrong);
  expect(amendUnits(job, { added: of(empty, 1) })).toBe("ok");
  expect(it.job(job).lots).toHaveLength(1);
});

test("CO-11 attack: an amendment gives no refund", () => {
  const { job, unit } = it.madeFrom(wrong);
  it.sell(unit, "Mia", "Cy");
  expect(amendUnits(job, { added: of(right, 1) })).toBe("ok");
  const recall = it.recall("Sue", subject(right));
  it.mustSend("Mia", {
    kind: "pay.transfer",
    to: it.ledger.id("Sue"),
    currency: "EUR",
    amount: 200,
    memo: "",
  });
  it.spread();
  const claim = it.acceptRemedyOp({ recall, unit }, REFUND);
  expect(it.trySend("Cy", claim)).toBe("REMEDY_NOT_OFFERED");
  it.mustSend("Sue", it.offerRemedyOp({ recall, unit }, REFUND));
  expect(it.trySend("Cy", claim)).toBe("ok");
});

test("CO-10 attack: invented scrap returns, but not the bill's minimum or what a machine signed", () => {
  const job = it.running(it.stock(), { lot: wrong, reserve: 100 });
  it.produce(job, 1);
  it.mustSend("Mia", it.produceOp(job, 1, 18));
  it.mustSend("Mia", { kind: "job.close", job });
  expect([96, 95, 90].map((count) => amendUnits(job, { returned: of(wrong, count) }))).toEqual([
    "QUANTITY_EXCEEDED",
    "MASS_OUT_OF_BOUNDS",
    "ok",
  ]);
});

test("I-33 attack: staff can use certified material, but not scrap it all", () => {
  const [job, mia] = [it.running(it.stock(), { lot: it.certifiedLot().lot, reserve: 100 }), hire()];
  expect([19, 1].map((scrap) => mia.code("Max", it.produceOp(job, 1, scrap)))).toEqual([
    "APPROVAL_NEEDED",
    "ok",
  ]);
});

test("I-33 attack: without a bill, declared material needs an approval, and can return", () => {
  const mia = hire();
  it.plantVersion({ materials: [] });
  expect(mia.code("Max", it.declareFromOp(wrong, 100))).toBe("APPROVAL_NEEDED");
  const job = idIn(mia.send("Mia", [it.declareFromOp(wrong, 100)]), "job.declared", "job", "job");
  expect(amendUnits(job, { returned: of(wrong, 100) })).toBe("ok");
});

test("CO-11 attack: a recall and its withdrawal finish when a job has consumed its own batch", () => {
  const job = it.running({ ...it.stock(), version: it.part() }, { lot: wrong, reserve: 100, quantity: 4 });
  const [first, second] = [it.make(it.produceBatchOp(job)), it.make(it.produceBatchOp(job))];
  it.mustSend("Mia", { kind: "job.close", job });
  it.mustSend("Mia", it.amendOp(second, of(first, 1)));
  const recall = it.recall("Mia", subject(first));
  it.spread();
  expect(it.isMarked(recall, subject(second))).toBe(true);
  it.mustSend("Mia", { kind: "recall.withdraw", recall });
  it.spread();
  expect(it.isMarked(recall, subject(second))).toBe(false);
});

test("I-32 attack: staff cannot merge away a certificate, or merge in a recall", () => {
  const [certified, recalled, mia] = [it.split(wrong, 5), it.split(wrong, 5), hire()];
  it.programme();
  it.certify("Cert", subject(certified));
  it.recall("Sue", subject(recalled));
  expect(
    [certified, recalled, it.split(wrong, 5)].map((lot) => mia.code("Max", it.mergeOp(wrong, lot))),
  ).toEqual(["APPROVAL_NEEDED", "APPROVAL_NEEDED", "ok"]);
});

test("CO-2 attack: inputs that return through a marked lot's sibling get its mark", () => {
  const batch = it.make(it.declareBatchOp({ version: it.part() }, wrong));
  it.recall("Mia", subject(it.split(batch, 1)));
  for (const op of [it.reverseOp(batch, 1, of(wrong, 5)), it.amendOp(batch, [], of(wrong, 5))])
    expect(it.marksAdded(idIn(it.mustSend("Mia", op), "lot.restored", "lot", "into"))).toBe(1);
});

test("CO-12 attack: no staff role or session can give a machine a key", () => {
  for (const { rights } of [register, rotate, accept])
    expect(rights).toMatchObject({ staff: [], session: "never" });
});

test("I-33 attack: a bill that staff wrote lets them consume no material until it is approved", () => {
  const [version, { lot }, mia] = [it.part(), it.certifiedLot(), hire()];
  const bill = billOp(version, 9_999);
  const declare = (id: Id<"lot">) => it.declareBatchOp({ version, quantity: 1, consumed: of(id, 100) });
  const codes = [bill, declare(wrong), declare(lot), bill].map((op) => mia.code("Max", op));
  expect(codes).toEqual(["ok", "APPROVAL_NEEDED", "APPROVAL_NEEDED", "APPROVAL_NEEDED"]);
  it.mustSend("Mia", declare(wrong));
  expect([billOp(version), bill].map((op) => it.trySend("Mia", op))).toEqual(["BILL_FIXED", "ok"]);
  expect(mia.code("Max", declare(lot))).toBe("ok");
});

test("I-33 staff write first bills from the top level down, but need an approval to change one", () => {
  const [top, child, mia] = [it.part(), it.part(), hire()];
  const ops = [{ ...billOp(top), lines: [partLine(child, 1)] }, billOp(child), billOp(child, 9_999)];
  expect(ops.map((op) => mia.code("Max", op))).toEqual(["ok", "ok", "APPROVAL_NEEDED"]);
});

test("CO-10 attack: an empty lot frees an own part's input only with a deviation", () => {
  const version = it.part();
  it.mustSend("Mia", billOp(version));
  const batch = it.make(it.declareBatchOp({ version }, wrong));
  it.split(right, 100);
  it.mustSend("Mia", it.amendOp(batch, of(right), of(wrong)));
  expect(it.batch(batch).hasDeviation).toBe(true);
});

test("CO-8 attack: a spreading recall neither blocks an amendment nor misses the returned input", () => {
  const other = it.imported();
  const batch = it.make(it.declareBatchOp({ version: it.part(), consumed: [...of(wrong), ...of(other)] }));
  const ofTrueLot = it.recall("Sue", subject(it.lose(right, 100)));
  it.spread();
  const op = it.amendOp(batch, of(right), of(wrong));
  const restored = idIn(it.mustSend("Mia", it.recallOp(subject(other)), op), "lot.restored", "lot", "into");
  it.spread();
  expect([it.marksAdded(batch), it.marksAdded(restored)]).toEqual([2, 1]);
  expect(it.isMarked(ofTrueLot, subject(restored))).toBe(false);
});

test("CO-9 attack: a split makes neither a later purchase nor a batch's returned input old enough", () => {
  const [late, batch] = [it.register(10), ownBatchFrom(wrong)];
  const back = idIn(it.mustSend("Mia", it.amendOp(batch, [], of(wrong, 5))), "lot.restored", "lot", "into");
  const codes = [it.pass(late, "Sue", "Mia"), back, right].map((lot) =>
    it.trySend("Mia", it.amendOp(batch, of(it.split(lot, 5), 5), of(wrong, 5))),
  );
  expect(codes).toEqual(["WRONG_STATUS", "WRONG_STATUS", "ok"]);
});

test("I-33 attack: production staff cannot mark inputs by failing their batch", () => {
  const mia = hire().hire("Cy", "quality");
  const batch = it.make(it.declareBatchOp({ version: it.part() }, right));
  expect(mia.code("Max", it.sampleOp(batch))).toBe("ok");
  expect(mia.code("Max", it.sampleOp(batch, 2))).toBe("APPROVAL_NEEDED");
  expect(mia.code("Cy", it.sampleOp(batch, 2))).toBe("ok");
});

test("I-32 attack: staff cannot merge away shelf life or recycled content", () => {
  const [part, plain, mia] = [it.split(wrong, 5), it.lot(wrong), hire()];
  for (const changes of [{ bestBefore: it.after(DAY) }, { recycledBps: 5_000 }]) {
    it.ledger.plant(lots, wrong, { ...plain, ...changes });
    expect(mia.code("Max", it.mergeOp(wrong, part))).toBe("APPROVAL_NEEDED");
  }
  it.ledger.plant(lots, wrong, plain);
});

test("CO-2 attack: material that a batch held during an audit returns without that certificate", () => {
  const [reversed, amended] = [ownBatchFrom(wrong), ownBatchFrom(wrong)];
  for (const lot of [wrong, right]) it.certify("Cert", subject(lot));
  const exchange = it.amendOp(amended, of(right), of(wrong));
  expect(hire().code("Max", exchange)).toBe("APPROVAL_NEEDED");
  const ops = [it.reverseOp(reversed, 2, of(wrong)), exchange, it.reverseOp(amended, 2, of(right))];
  const restored = ops.map((op) => idIn(it.mustSend("Mia", op), "lot.restored", "lot", "into"));
  expect(restored.map((lot) => it.lot(lot).certificates.length)).toEqual([0, 0, 1]);
});
