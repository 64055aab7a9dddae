/** Attacks that use a correction or a mixture to harm bought goods, to drop a warning or to multiply a claim. */
import { DAY, type Id, must } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { enact } from "@touchmark/engine/testing";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { publicJobs } from "../../src/records/fabrication.ts";
import { batchDetails, pieceLabels } from "../../src/records/materials.ts";
import { type RecallSubject, recalls } from "../../src/records/recalls.ts";
import { marksOf } from "../../src/shared/warnings/marks.ts";
import { idIn, plantRole } from "../modules/certification/world.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { TestBatch } from "../modules/materials/piece-fixture.ts";
import { digestOf } from "../support/parties.ts";

let it: BatchFixture;
beforeEach(() => {
  it = new BatchFixture();
});
afterEach(() => it.expectInvariants());

const ofLot = (id: Id<"lot">) => ({ kind: "lot", id }) as const;
const of = (lot: Id<"lot">, quantity = 10) => [{ lot, quantity }];
const restoredBy = (...ops: readonly Named[]) =>
  idIn(it.mustSend("Mia", ...ops), "lot.restored", "lot", "into");
const found = (lot: Id<"lot">) =>
  idIn(it.mustSend("Mia", it.countOp(lot, it.lot(lot).left + 10)), "lot.found", "lot", "into");
const sell = (lot: Id<"lot">) => it.pass(it.split(lot, 5), "Mia", "Max");
const block = (lot: Id<"lot">) => it.mustSend("Cert", { kind: "lot.block", lot, reason: digestOf("report") });
const batchOf = (consumed: ReturnType<typeof of>, changes = {}) =>
  it.make(it.declareBatchOp({ version: it.part(), quantity: 10, consumed, ...changes }));

function warningsOn(subject: RecallSubject) {
  it.spread();
  return marksOf(it.view, subject).map(({ recall }) => it.view.get(recalls, recall)?.cause);
}

function tryUse(by: string, lot: Id<"lot">, acknowledged = it.marksAdded(lot)): string {
  return it.trySend(by, it.declareBatchOp({ version: it.part(by), consumed: of(lot, 1), acknowledged }));
}

describe("inputs that a reversal returned", () => {
  test.each(["block", "recall"])(
    "CN-2 CO-2 an amendment of the reversed job brings no old %s to their buyer",
    (cause) => {
      const { root, lot } = it.certifiedLot();
      const poison = cause === "block" ? lot : it.imported();
      if (cause === "block") block(root);
      else it.recall("Mia", ofLot(poison));
      const bought = it.giveLot("Mia", 10);
      expect(it.trySend("Mia", it.recallOp(ofLot(bought)))).toBe("NOT_YOURS");
      const [dummy, busy] = [batchOf(of(bought)), it.imported()];
      it.split(busy, 1);
      // With a notice spreading, the reversal must leave a link from the dummy.
      const sold = sell(restoredBy(it.recallOp(ofLot(busy)), it.reverseOp(dummy, 10, of(bought))));
      it.ledger.wait(200n * DAY);
      it.mustSend("Mia", it.amendOp(dummy, of(poison, 1)));
      expect(warningsOn(ofLot(dummy))).toHaveLength(1);
      expect(warningsOn(ofLot(sold))).toEqual([]);
      expect(tryUse("Max", sold, 0)).toBe("ok");
    },
  );

  test.each([
    ["a fellow input", false],
    ["a fellow input that also returns", true],
    ["their job", false],
  ])("CO-2 using them at once does not outrun a recall of %s", (what, returnsAll) => {
    const [bought, own] = [it.giveLot("Mia", 10), it.imported()];
    const inputs = [...of(bought), ...of(it.split(own, 10))];
    const batch = batchOf(inputs);
    const jobs = { kind: "jobs", ids: [must(it.view.get(batchDetails, batch)?.job, "a job")] } as const;
    const recall = it.recallOp(what === "their job" ? jobs : ofLot(own));
    const back = restoredBy(recall, it.reverseOp(batch, 10, returnsAll ? inputs : of(bought)));
    it.sendAtOnce("Mia", it.splitOp(back, 5));
    expect(warningsOn(ofLot(back))).toEqual(["recall"]);
    it.mustSend("Mia", it.recallOp(ofLot(own)));
    expect(warningsOn(ofLot(back))).toEqual(["recall"]);
  });

  test.each([
    ["is still spreading", ["correction"]],
    ["comes later", []],
  ])("CO-2 RC-15 if the block of a fellow input that also returns %s, they get %j", (when, expected) => {
    const [bought, { root, lot }] = [it.giveLot("Mia", 10), it.certifiedLot()];
    const inputs = [...of(bought), ...of(lot)];
    const batch = batchOf(inputs);
    if (when === "is still spreading") block(root);
    const back = idIn(it.sendAtOnce("Mia", it.reverseOp(batch, 10, inputs)), "lot.restored", "lot", "into");
    if (when === "comes later") block(root);
    expect(warningsOn(ofLot(back))).toEqual(expected);
    it.mustSend("Cert", { kind: "lot.unblock", lot: root });
    expect(warningsOn(ofLot(back))).toEqual([]);
  });

  test.each([
    ["recall", "recall"],
    ["block", "correction"],
  ])("CO-2 PC-9 their labels show a %s that was still spreading", (cause, shown) => {
    const [pieces, { root, lot }] = [new TestBatch(it).id, it.certifiedLot()];
    const batch = batchOf([...of(pieces, 1), ...of(lot)]);
    if (cause === "block") block(root);
    else it.recall("Sue", ofLot(root));
    const reversal = it.sendAtOnce("Mia", it.reverseOp(batch, 10, of(pieces, 1)));
    expect(warningsOn(ofLot(idIn(reversal, "lot.restored", "lot", "into")))).toEqual([shown]);
    const labels = it.view.get(pieceLabels, { batch: pieces, first: 0 });
    expect(labels?.map((label) => warningsOn(ofLot(label.lot)))).toEqual([[shown], []]);
  });

  test("CO-2 they cannot outrun the failure of their batch", () => {
    const bought = it.giveLot("Mia", 10);
    const batch = batchOf(of(bought));
    const back = restoredBy(it.sampleOp(batch, 5), it.reverseOp(it.split(batch, 10), 10, of(bought)));
    it.sendAtOnce("Mia", it.splitOp(back, 5));
    expect(warningsOn(ofLot(back))).toEqual(["failure"]);
  });

  test("CO-2 RC-15 those of a blocked batch have a warning until the block ends", () => {
    const [bought, { root, lot }] = [it.giveLot("Mia", 10), it.certifiedLot()];
    const batch = batchOf([...of(bought), ...of(lot)]);
    block(root);
    it.spread();
    const back = restoredBy(it.reverseOp(batch, 10, of(bought)));
    expect([tryUse("Mia", back, 0), tryUse("Mia", back)]).toEqual(["LOT_RECALLED", "ok"]);
    it.mustSend("Cert", { kind: "lot.unblock", lot: root });
    expect(warningsOn(ofLot(back))).toEqual([]);
  });
});

/** Each returns goods of Mia's that only may contain the lot. */
const ROUTES: Readonly<Record<string, (lot: Id<"lot">) => Id<"lot">>> = {
  "an amendment"(lot) {
    const batch = batchOf([]);
    it.mustSend("Mia", it.amendOp(batch, of(lot, 1)));
    return batch;
  },
  "a count": found,
  "a reused number"(lot) {
    const same = { version: it.part(), number: "B-1" };
    it.mustSend("Mia", it.reverseOp(batchOf(of(lot), same), 10));
    return batchOf([], same);
  },
  "an input that fully returned"(lot) {
    const other = it.pass(
      it.register(10, { programme: must(it.lot(lot).programme, "a programme") }),
      "Sue",
      "Mia",
    );
    const batch = batchOf(of(lot));
    it.mustSend("Mia", it.amendOp(batch, of(other), of(lot)));
    return batch;
  },
};

describe.each(Object.entries(ROUTES))("goods that are linked by %s", (_, route) => {
  test.each(["a vote", "unblocking"])(
    "RC-15 a block only warns the author and its buyer, until %s",
    (end) => {
      const { root, lot } = it.certifiedLot();
      const kept = route(lot);
      const sold = sell(kept);
      block(root);
      expect(warningsOn(ofLot(sold))).toEqual(["correction"]);
      expect([tryUse("Mia", kept, 0), tryUse("Mia", kept)]).toEqual(["LOT_RECALLED", "ok"]);
      expect([tryUse("Max", sold, 0), tryUse("Max", sold)]).toEqual(["LOT_RECALLED", "ok"]);
      const resold = it.pass(it.split(sold, 1, "Max"), "Max", "Moe");

      const { recall } = must(marksOf(it.view, ofLot(sold))[0], "a mark");
      if (end === "a vote") enact(it.ledger, { kind: "recall.withdraw", recall });
      else it.mustSend("Cert", { kind: "lot.unblock", lot: root });
      expect(warningsOn(ofLot(resold))).toEqual([]);
      expect(warningsOn(ofLot(lot))).toEqual(end === "a vote" ? ["block"] : []);
    },
  );

  test('RC-3 a recall reaches their buyer as "may contain"', () => {
    const { root, lot } = it.certifiedLot();
    const sold = sell(route(lot));
    const recall = it.recall("Sue", ofLot(root));
    it.spread();
    expect(marksOf(it.view, ofLot(sold))).toMatchObject([{ recall, mayContain: true }]);
  });
});

test("RC-15 an amendment with a lot that is already blocked only warns the buyer", () => {
  const [{ root, lot }, batch] = [it.certifiedLot(), batchOf([])];
  block(root);
  const sold = sell(batch);
  it.mustSend("Mia", it.amendOp(batch, of(lot, 1)));
  expect(warningsOn(ofLot(sold))).toEqual(["correction"]);
  expect(tryUse("Max", sold)).toBe("ok");
});

test("RC-3 RC-15 an amendment does not weaken the block or the recall of material that goods contain", () => {
  const { root, lot } = it.certifiedLot();
  const batch = batchOf(of(it.split(it.split(lot, 20), 10)));
  const sold = sell(batch);
  it.mustSend("Mia", it.amendOp(batch, of(lot, 1)));
  it.recall("Sue", ofLot(root));
  it.spread();
  expect(marksOf(it.view, ofLot(sold)).map((mark) => mark.mayContain)).toEqual([undefined]);
  block(root);
  it.spread();
  expect(tryUse("Max", sold)).toBe("LOT_BLOCKED");
});

test("QU-6 a maker cannot undo the decision about a sold batch by amending its job with that batch", () => {
  const job = it.running({ ...it.stock(), version: it.part() }, { reserve: 20, quantity: 20 });
  const [failed, later] = [
    it.make(it.produceBatchOp(job, { quantity: 10 })),
    it.make(it.produceBatchOp(job)),
  ];
  it.mustSend("Mia", { kind: "job.close", job }, it.sampleOp(failed, 5));
  const decision = { failures: [it.batch(failed).failure], decision: "useAsIs", reason: "Cosmetic" };
  it.mustSend("Mia", { kind: "lot.decide", lot: failed, ...decision }, { kind: "lot.release", lot: failed });
  const sold = sell(failed);
  it.mustSend("Max", { kind: "lot.release", lot: sold });
  expect(tryUse("Max", sold)).toBe("ok");
  it.mustSend("Mia", it.amendOp(later, of(failed, 1)));
  expect(warningsOn(ofLot(later))).toEqual(["failure"]);
  expect(tryUse("Max", sold)).toBe("ok");
});

test("CN-2 RC-1 a reseller with the role supplier gains no right to recall by merging or counting", () => {
  plantRole(it.ledger, "Mia", "supplier");
  const bought = () => it.giveLot("Mia", 10);
  const [merged, mixed] = [it.merge(bought(), bought()), it.merge(bought(), found(bought()))];
  const lots = [merged, sell(merged), mixed, sell(mixed), found(bought()), sell(found(bought()))];
  for (const lot of lots) expect(it.trySend("Mia", it.recallOp(ofLot(lot)))).toBe("NOT_YOURS");
  expect([merged, mixed].map((lot) => it.trySend("Sue", it.recallOp(ofLot(lot))))).toEqual([
    "ok",
    "NOT_YOURS",
  ]);
});

test("U-25 a mixture does not borrow the name of one input's supplier", () => {
  const unnamed = it.giveLot("Mia", 1_000);
  it.mustSend("Sue", { kind: "passport.consent", isGiven: true });
  const named = it.merge(it.giveLot("Mia", 1), it.giveLot("Mia", 1));
  expect(it.lot(named).suppliers).toEqual([it.ledger.id("Sue")]);
  expect(it.lot(it.merge(named, unnamed)).suppliers).toEqual([]);
});

describe("an order of certified material", () => {
  function certified(until?: bigint): Id<"lot"> {
    const lot = it.giveLot("Mia", 100);
    it.issue(lot, "PASS", "Otto", until === undefined ? undefined : it.after(until));
    return lot;
  }

  function fill(lot: Id<"lot">, consumed = of(lot)) {
    const release = { requiresInspection: false, lotStandards: [it.standard] };
    const agreement = { ...it.terms(), inspector: undefined, ...release };
    const order = idIn(
      it.mustSend("Cy", { ...agreement, kind: "order.place", agreement }),
      "order.placed",
      "ordr",
      "order",
    );
    it.mustSend("Mia", { kind: "order.accept", order });
    const job = it.running({ kind: "order", order }, { lot, reserve: 10 });
    it.mustSend("Mia", { ...it.produceOp(job, 2), consumed }, { kind: "job.close", job });
    const amend = (added: Id<"lot">, returned = of(lot)) =>
      it.trySend("Mia", { kind: "job.amend", job, reason: "Typo", added: of(added), returned });
    const unit = { kind: "unit", id: must(it.order(order).units[0], "a unit") } as const;
    return { job, unit, amend, shipped: it.trySend("Mia", { kind: "order.ship", order }) };
  }

  test("CO-10 its material returns only against a lot that could have filled it", () => {
    const [valid, equal, recalled, expired] = [certified(), certified(), certified(), certified(DAY)];
    const [plain, late] = [it.giveLot("Mia", 10), it.giveLot("Mia", 10)];
    it.recall("Sue", ofLot(recalled));
    it.ledger.wait(2n * DAY);
    expect(() => fill(expired)).toThrow("job.produce by Mia was refused with WRONG_STATUS");
    const { amend, shipped, unit } = fill(valid);
    it.issue(late);
    for (const lot of [expired, recalled, plain, late]) expect(amend(lot)).toBe("LOTS_MISMATCH");
    expect([shipped, amend(equal)]).toEqual(["ok", "ok"]);
    expect(warningsOn(unit)).toEqual([]);
  });

  test("CO-9 CO-10 an uncertified lot can still be linked, and marks the units", () => {
    const plain = it.giveLot("Mia", 10);
    const { amend, unit } = fill(certified());
    expect(amend(plain, [])).toBe("ok");
    expect(warningsOn(unit)).toEqual(["correction"]);
  });

  test("U-21 a lot that was only reserved neither fills it nor appears in a passport", () => {
    it.plantVersion({ materials: [] });
    const lot = certified();
    const [borrowed, honest] = [fill(lot, []), fill(lot)];
    expect([borrowed.shipped, honest.shipped]).toEqual(["NOT_READY_TO_SHIP", "ok"]);
    expect([borrowed, honest].map(({ job }) => it.view.get(publicJobs, job)?.lots)).toEqual([[], [lot]]);
  });
});
