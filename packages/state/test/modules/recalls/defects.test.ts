/** Defective goods get a warning, and sound goods get none. */
import { addNanos, DAY, type Id, must, SECOND } from "@touchmark/core";
import { enact } from "@touchmark/engine/testing";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { pieceLabels } from "../../../src/records/materials.ts";
import { ISSUER_MARKS_MAX } from "../../../src/records/recalls.ts";
import { countsOf, markOf } from "../../../src/shared/warnings/marks.ts";
import { codeOf } from "../../support/ledger.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { QualityFixture } from "../fabrication/quality-fixture.ts";
import { TestBatch } from "../materials/piece-fixture.ts";
import { ADD_PARTNER } from "../purchasing/outside-fixture.ts";

let it: QualityFixture;
beforeEach(() => {
  it = new QualityFixture();
});
afterEach(() => it.expectInvariants());

const ofLot = (id: Id<"lot">) => ({ kind: "lot", id }) as const;
const of = (lot: Id<"lot">, quantity = 10) => [{ lot, quantity }];
const productOf = (lot: Id<"lot">) => it.make(it.declareBatchOp({ version: it.part(), consumed: of(lot) }));
const block = (lot: Id<"lot">) => it.mustSend("Cert", { kind: "lot.block", lot, reason: digestOf("report") });
const warnings = (...ids: readonly Id<"lot">[]) => ids.map((id) => countsOf(it.view, ofLot(id)).open);

function tryUse(by: string, lot: Id<"lot">): string {
  const use = { version: it.part(by), consumed: of(lot, 1), acknowledged: it.marksAdded(lot) };
  return it.trySend(by, it.declareBatchOp(use));
}

function recycledFrom(lot: Id<"lot">): Id<"lot"> {
  const job = it.running(it.stock(), { lot, quantity: 1, reserve: 5 });
  const unit = must(it.produce(job, 1)[0], "a unit");
  it.mustSend("Mia", { kind: "job.close", job });
  plantRole(it.ledger, "Mia", "supplier");
  return idIn(it.mustSend("Mia", it.recycleOp(unit)), "lot.registered", "lot", "lot");
}

type Partner = "customer" | "subcontractor";

function deliver(lot: Id<"lot">, to: Partner): Id<"lot"> {
  const reference = it.serial();
  const note = {
    reference,
    partner: digestOf("Nord"),
    token: to === "customer" ? digestOf(reference) : undefined,
  };
  const sent = it.mustSend("Mia", ADD_PARTNER, { kind: "delivery.send", ...note, items: of(lot) });
  return idIn(sent, "delivery.sent", "lot", "lot");
}

function takeBack(delivered: Id<"lot">): Id<"lot"> {
  const back = it.mustSend("Mia", { kind: "delivery.takeBack", items: of(delivered), reason: "Plated" });
  const lot = idIn(back, "delivery.reduced", "lot", "into");
  it.mustSend("Mia", { kind: "lot.release", lot });
  return lot;
}

describe("goods that come back from outside", () => {
  test.each(["customer", "subcontractor"] as const)(
    "OP-5 an order that is filled with material from a %s has no warning, and is paid",
    (partner) => {
      const lot = takeBack(deliver(it.giveLot("Mia", 100), partner));
      const agreement = { ...it.terms(), inspector: undefined, requiresInspection: false };
      const placed = it.mustSend("Cy", { ...agreement, kind: "order.place", agreement });
      const [order, before] = [idIn(placed, "order.placed", "ordr", "order"), it.free("Mia")];
      it.mustSend("Mia", { kind: "order.accept", order });
      const job = it.running({ kind: "order", order }, { lot, reserve: 10 });
      it.mustSend("Mia", it.produceOp(job, 2), { kind: "job.close", job }, { kind: "order.ship", order });
      const { units } = it.order(order);
      it.mustSend("Cy", ...units.map((unit) => it.acceptOp(unit, { what: "custody" })));
      it.ledger.wait(30n * DAY);
      expect(units.map((id) => countsOf(it.view, { kind: "unit", id }).open)).toEqual([0, 0]);
      expect(it.order(order).status).toBe("SETTLED");
      expect(it.free("Mia")).toBeGreaterThan(before);
    },
  );

  test("OP-5 they keep a certificate only if no customer's link has shown it", () => {
    const lot = it.giveLot("Mia", 100);
    it.issue(lot);
    const returned = [takeBack(deliver(lot, "customer")), takeBack(deliver(lot, "subcontractor"))];
    expect(returned.map((id) => it.lot(id).certificates.length)).toEqual([0, 1]);
  });

  test("OP-5 RC-15 a block that is still spreading reaches them, and leaves no warning when it ends", () => {
    const source = it.certifiedLot().lot;
    const delivered = deliver(source, "customer");
    const time = addNanos(it.ledger.now, SECOND);
    const { receipts } = it.ledger.block([
      { by: "Cert", ops: [{ kind: "lot.block", lot: source, reason: digestOf("report") }], time },
      { by: "Mia", ops: [{ kind: "delivery.takeBack", items: of(delivered), reason: "Mistake" }], time },
    ]);
    const back = must(
      receipts.findLast((receipt) => receipt.kind === "transaction"),
      "a receipt",
    );
    const lot = idIn(back, "delivery.reduced", "lot", "into");
    it.mustSend("Mia", { kind: "lot.release", lot });
    it.spread();
    // The goods came back before the block reached them, so they also have a correction's warning.
    expect(warnings(lot)).toEqual([2]);
    expect(tryUse("Mia", lot)).toBe("LOT_BLOCKED");
    it.mustSend("Cert", { kind: "lot.unblock", lot: source });
    it.spread();
    expect(warnings(lot)).toEqual([0]);
    expect(tryUse("Mia", lot)).toBe("ok");
  });
});

describe("an owner's failed inspection", () => {
  test("QU-2 it reaches the products of an earlier split that is used up, until it is withdrawn", () => {
    const receipt = it.giveLot("Mia", 100);
    const line = it.split(it.split(receipt, 20), 10);
    const product = productOf(line);
    const sold = it.pass(it.split(product, 1), "Mia", "Cy");
    const failed = it.failed(receipt);
    expect(warnings(line, product, sold)).toEqual([1, 1, 1]);
    enact(it.ledger, { kind: "recall.withdraw", recall: must(it.failuresOn(failed)[0], "a failure") });
    it.spread();
    expect(warnings(line, product, sold)).toEqual([0, 0, 0]);
  });

  test("QU-2 attack: it reaches no goods that were passed on unchanged from an earlier split or merge", () => {
    const receipt = it.giveLot("Mia", 100);
    const [split, merged] = [it.split(receipt, 30), it.merge(it.split(receipt, 15), it.split(receipt, 15))];
    const passedOn = [split, merged].flatMap((lot) => [
      it.pass(it.split(lot, 5), "Mia", "Cy"),
      deliver(lot, "customer"),
    ]);
    it.failed(receipt);
    expect(warnings(split, merged, ...passedOn)).toEqual([1, 1, 0, 0, 0, 0]);
  });

  test("QU-2 attack: it reaches no goods that were passed on from a blend with recycled material", () => {
    const receipt = it.giveLot("Mia", 100);
    const blend = it.merge(it.split(receipt, 50), recycledFrom(it.giveLot("Mia", 100)));
    const sold = it.pass(it.split(blend, 5), "Mia", "Cy");
    it.failed(receipt);
    expect(warnings(blend, sold)).toEqual([1, 0]);
  });

  test.each(["first", "last"])(
    "QU-2 it reaches a sold blend whose %s source was recycled from it",
    (place) => {
      const receipt = it.giveLot("Mia", 100);
      const [recycled, stock] = [recycledFrom(receipt), it.split(receipt, 50)];
      const blend = place === "first" ? it.merge(recycled, stock) : it.merge(stock, recycled);
      const sold = it.pass(it.split(blend, 5), "Mia", "Cy");
      it.failed(receipt);
      expect(warnings(sold)).toEqual([1]);
    },
  );

  test("QU-2 it reaches a sold blend even if it arrives at the blend before its recycled source", () => {
    const receipt = it.giveLot("Mia", 100);
    let input = it.split(receipt, 40);
    for (let left = 39; left > 30; left--) input = it.split(input, left);
    const blend = it.merge(it.split(receipt, 50), recycledFrom(input));
    const sold = it.pass(it.split(blend, 5), "Mia", "Cy");
    const failed = it.failed(receipt);
    expect(warnings(sold)).toEqual([1]);
    enact(it.ledger, { kind: "recall.withdraw", recall: must(it.failuresOn(failed)[0], "a failure") });
    it.spread();
    expect(warnings(blend, sold)).toEqual([0, 0]);
  });

  test("QU-2 it reaches sold material that the owner recycled from a product of recycled material", () => {
    const receipt = it.merge(recycledFrom(it.giveLot("Mia", 100)), recycledFrom(it.giveLot("Mia", 100)));
    const sold = it.pass(it.split(recycledFrom(receipt), 1), "Mia", "Cy");
    it.failed(receipt);
    expect(warnings(sold)).toEqual([1]);
  });

  test("QU-2 it reaches goods at a subcontractor, and goods that came back from outside", () => {
    const receipt = it.giveLot("Mia", 100);
    const atSubcontractor = deliver(receipt, "subcontractor");
    const products = [deliver(receipt, "subcontractor"), deliver(receipt, "customer")].map((lot) =>
      productOf(takeBack(lot)),
    );
    const failed = it.failed(receipt);
    expect(warnings(takeBack(atSubcontractor), ...products)).toEqual([1, 1, 1]);
    enact(it.ledger, { kind: "recall.withdraw", recall: must(it.failuresOn(failed)[0], "a failure") });
    it.spread();
    expect(warnings(...products)).toEqual([0, 0]);
  });

  test("QU-2 OP-5 it reaches goods that come back from a customer afterwards, until it is withdrawn", () => {
    const receipt = it.giveLot("Mia", 100);
    const delivered = [receipt, it.split(receipt, 10)].map((lot) => deliver(lot, "customer"));
    const failed = it.failed(receipt);
    const returned = delivered.map(takeBack);
    expect(warnings(...delivered, ...returned)).toEqual([0, 0, 1, 1]);
    enact(it.ledger, { kind: "recall.withdraw", recall: must(it.failuresOn(failed)[0], "a failure") });
    it.spread();
    expect(warnings(...returned)).toEqual([0, 0]);
  });

  test("QU-6 OP-5 goods that come back from a customer keep the decision with which they left", () => {
    const failed = it.failed(it.giveLot("Mia", 100));
    it.mustSend("Mia", it.decideOp(failed), { kind: "lot.release", lot: failed });
    const returned = takeBack(deliver(failed, "customer"));
    expect(countsOf(it.view, ofLot(returned))).toMatchObject({ open: 1, resolved: 1 });
  });

  test("QU-2 attack: a sale from an earlier split does not outrun it", () => {
    const receipt = it.giveLot("Mia", 100);
    const line = it.split(receipt, 20);
    const note = { reference: "D1", partner: digestOf("Nord"), token: digestOf("D1") };
    const send = { kind: "delivery.send", ...note, items: of(line) };
    const sent = idIn(
      it.mustSend("Mia", ADD_PARTNER, it.failOp(receipt), send),
      "delivery.sent",
      "lot",
      "lot",
    );
    it.spread();
    expect(warnings(sent)).toEqual([1]);
  });

  test("QU-2 PC-9 it shows on the owner's pieces of an earlier split, and not on sold ones", () => {
    const batch = new TestBatch(it, { count: 10 });
    const line = batch.split([0, 1, 2, 3, 4, 5]);
    it.pass(batch.split([0], line), "Mia", "Cy");
    const [sold, kept] = [batch.convert(1), batch.convert(2)];
    it.sell(sold, "Mia", "Cy");
    batch.lose([3], line);
    const failed = it.failed(batch.id);
    const positions = [{ first: 3, last: 3 }];
    const restored = idIn(
      it.mustSend("Mia", { ...it.restoreOp(line, 1), positions }),
      "lot.restored",
      "lot",
      "into",
    );
    expect(it.view.get(pieceLabels, { batch: batch.id, first: 0 })?.slice(0, 4)).toMatchObject([
      { first: 0, lot: batch.id },
      { first: 3, lot: restored },
      { first: 4, lot: line },
      { first: 6, lot: failed },
    ]);
    expect(warnings(batch.id, restored, line)).toEqual([0, 1, 1]);
    expect([sold, kept].map((id) => countsOf(it.view, { kind: "unit", id }).open)).toEqual([0, 1]);
  });

  test("QU-2 PC-9 it shows on the pieces at a subcontractor, and not on those at a customer", () => {
    const batch = new TestBatch(it, { count: 30 });
    const atSubcontractor = deliver(batch.id, "subcontractor");
    deliver(batch.id, "customer");
    const failed = it.failed(batch.id);
    expect(warnings(atSubcontractor, batch.id)).toEqual([1, 0]);
    expect(it.view.get(pieceLabels, { batch: batch.id, first: 0 })?.slice(0, 3)).toMatchObject([
      { first: 0, lot: atSubcontractor },
      { first: 10, lot: batch.id },
      { first: 20, lot: failed },
    ]);
  });

  test("QU-2 it reaches a sold assembly in which the owner had installed a piece", () => {
    const batch = new TestBatch(it, { count: 10 });
    const [unit, assembly] = [batch.convert(0), it.madeFrom(it.giveLot("Mia", 100)).unit];
    it.mustSend("Mia", { kind: "unit.install", unit, into: assembly, slot: "core" });
    it.sell(assembly, "Mia", "Cy");
    it.failed(batch.id);
    expect(countsOf(it.view, { kind: "unit", id: assembly }).open).toBe(1);
  });
});

describe("an owner's failed inspection of a part of a receipt", () => {
  const withdraw = (failed: Id<"lot">) => {
    enact(it.ledger, { kind: "recall.withdraw", recall: must(it.failuresOn(failed)[0], "a failure") });
    it.spread();
  };

  function despatch(lot: Id<"lot">) {
    const note = { reference: it.serial(), receiver: it.ledger.id("Cy"), ssccs: [], until: it.after(DAY) };
    const items = [{ kind: "lot", lot, quantity: 10 }];
    const sent = it.mustSend("Mia", { kind: "shipment.despatch", ...note, items });
    const shipment = idIn(sent, "shipment.despatched", "ship", "shipment");
    return {
      shipped: idIn(sent, "lot.split", "lot", "part"),
      receive: { kind: "shipment.receive", shipment, differences: [] },
    };
  }

  test("QU-2 it reaches no other split, even if the receipt is empty", () => {
    const receipt = it.giveLot("Mia", 100);
    const [product, damaged] = [productOf(it.split(receipt, 90)), it.split(receipt, 10)];
    it.failed(damaged);
    expect(warnings(product)).toEqual([0]);
  });

  test("QU-1 QU-2 a failure of the empty receipt reaches the other splits, until it is withdrawn", () => {
    const receipt = it.giveLot("Mia", 100);
    const [line, sold] = [it.split(receipt, 10), it.pass(it.split(receipt, 60), "Mia", "Cy")];
    const products = [productOf(line), productOf(receipt)];
    const delivered = deliver(receipt, "customer");
    const failed = it.failed(it.lose(receipt, 10));
    const restored = idIn(it.mustSend("Mia", it.restoreOp(receipt, 10)), "lot.restored", "lot", "into");
    const reached = [...products, restored, takeBack(delivered)];
    expect(warnings(receipt, sold, delivered, ...reached)).toEqual([0, 0, 0, 1, 1, 1, 1]);
    it.expectInvariants();
    withdraw(failed);
    expect(warnings(...reached)).toEqual([0, 0, 0, 0]);
  });

  test("QU-1 attack: an empty lot fails only once, and never passes", () => {
    const receipt = it.giveLot("Mia", 10);
    const delivered = deliver(receipt, "customer");
    const pass = it.trySend("Mia", it.passOp(receipt));
    const failures = [receipt, it.failed(receipt), delivered].map((id) => it.trySend("Mia", it.failOp(id)));
    expect([pass, ...failures]).toEqual(Array(4).fill("WRONG_STATUS"));
  });

  test("QU-2 PC-9 a failure of a batch's empty first lot changes no label of a sold piece", () => {
    const batch = new TestBatch(it, { count: 2 });
    const [sold, kept] = [it.pass(batch.split([0]), "Mia", "Cy"), batch.split([1])];
    it.failed(batch.id);
    expect(warnings(batch.id, sold, kept)).toEqual([0, 0, 1]);
    expect(it.view.get(pieceLabels, { batch: batch.id, first: 0 })?.slice(0, 2)).toMatchObject([
      { first: 0, lot: batch.id },
      { first: 1, lot: kept },
    ]);
  });

  test("QU-2 a failure of returned goods does not reach the receipt that they came from", () => {
    const receipt = it.giveLot("Mia", 100);
    const product = productOf(it.split(receipt, 10));
    const [sold, delivered] = [it.pass(it.split(receipt, 80), "Mia", "Cy"), deliver(receipt, "customer")];
    it.failed(it.pass(sold, "Cy", "Mia"));
    it.failed(takeBack(delivered));
    expect(warnings(product)).toEqual([0]);
  });

  test("QU-2 attack: a receiver that accepts a shipment before the timer runs does not outrun it", () => {
    const receipt = it.giveLot("Mia", 100);
    const { shipped, receive } = despatch(receipt);
    it.mustSend("Mia", it.failOp(receipt));
    expect(codeOf(it.sendAtOnce("Cy", receive))).toBe("ok");
    it.spread();
    expect(warnings(shipped)).toEqual([1]);
  });

  test("QU-2 attack: a buyer that accepts a unit before the timer runs does not outrun it", () => {
    const batch = new TestBatch(it, { count: 10 });
    const unit = batch.convert(0);
    it.mustSend("Mia", it.offerOp(unit, { to: it.ledger.id("Cy") }), it.failOp(batch.id));
    expect(codeOf(it.sendAtOnce("Cy", it.acceptOp(unit)))).toBe("ok");
    it.spread();
    expect(countsOf(it.view, { kind: "unit", id: unit }).open).toBe(1);
  });

  test("QU-2 goods that a member has merged and sent back need one more inspection, even if they are used up", () => {
    const receipt = it.giveLot("Mia", 100);
    const lots = [20, 30].map((quantity) => it.pass(it.split(receipt, quantity), "Mia", "Max"));
    const merged = it.mustSend("Max", { kind: "lot.merge", lots, digest: digestOf("merge") });
    const sold = idIn(merged, "lot.merged", "lot", "lot");
    const returned = it.pass(it.split(sold, 10, "Max"), "Max", "Mia");
    const product = productOf(returned);
    it.failed(receipt);
    expect(warnings(product)).toEqual([0]);
    it.failed(returned);
    expect(warnings(product, sold)).toEqual([1, 0]);
  });
});

describe("a lot that a running job has reserved", () => {
  function openWith(spare: Id<"lot">): Id<"job"> {
    const lot = it.giveLot("Mia", 100);
    const opening = it.openOp({ ...it.stock(), version: it.part() }, { lot, quantity: 10 });
    const opened = it.mustSend("Mia", { ...opening, lots: [...of(lot, 100), ...of(spare)] });
    const job = idIn(opened, "job.opened", "job", "job");
    it.mustSend("printer", it.startOp(job));
    return job;
  }

  test.each([
    [false, "ok"],
    [true, "LOT_BLOCKED"],
  ])(
    "RC-3 RC-15 its block stops the maker and its buyer only if some was consumed (%s)",
    (isConsumed, code) => {
      const { root, lot: spare } = it.certifiedLot();
      const job = openWith(spare);
      const product = it.make(it.produceBatchOp(job, isConsumed ? { consumed: of(spare, 1) } : {}));
      const sold = it.pass(it.split(product, 1), "Mia", "Max");
      block(root);
      it.spread();
      expect(warnings(product, sold)).toEqual([1, 1]);
      expect([tryUse("Mia", product), tryUse("Max", sold)]).toEqual([code, code]);
    },
  );

  test("RC-3 its recall may affect the job's earlier output, and affects the output that consumes it", () => {
    const spare = it.giveLot("Mia", 100);
    const job = openWith(spare);
    const earlier = it.make(it.produceBatchOp(job));
    const recall = it.recall("Sue", ofLot(spare));
    it.spread();
    it.mustSend("Mia", { kind: "job.acknowledgeRecalls", job, marks: 1 });
    const later = it.make(it.produceBatchOp(job, { consumed: of(spare) }));
    const marks = [earlier, later].map((id) => must(markOf(it.view, recall, ofLot(id)), "a mark"));
    expect(marks.map((mark) => mark.mayContain === true)).toEqual([true, false]);
  });
});

describe("a corrected input", () => {
  function bought(programme: Id<"prog">, isCertified: boolean) {
    const root = it.register(10, { programme });
    if (isCertified) it.issue(root);
    return { root, lot: it.pass(root, "Sue", "Mia") };
  }

  test("RC-15 its later block only warns the product, and still blocks the returned input", () => {
    const programme = it.programme();
    const [wrong, right] = [bought(programme, true), bought(programme, true)];
    const batch = productOf(wrong.lot);
    const amended = it.mustSend("Mia", it.amendOp(batch, of(right.lot), of(wrong.lot)));
    const returned = idIn(amended, "lot.restored", "lot", "into");
    block(wrong.root);
    it.spread();
    expect(warnings(batch, returned)).toEqual([1, 1]);
    expect([tryUse("Mia", batch), tryUse("Mia", returned)]).toEqual(["ok", "LOT_BLOCKED"]);
  });

  test("RC-15 attack: its correction lifts no block that has reached the product", () => {
    const programme = it.programme();
    const [wrong, right] = [bought(programme, true), bought(programme, true)];
    const batch = productOf(wrong.lot);
    block(wrong.root);
    it.spread();
    it.mustSend("Mia", it.amendOp(batch, of(right.lot), of(wrong.lot)));
    expect(tryUse("Mia", batch)).toBe("LOT_BLOCKED");
  });

  test.each([
    ["more", true, "ok"],
    ["fewer", false, "LOTS_MISMATCH"],
  ])("CO-10 a replacement with %s certificates (certified: %s) gives %s", (_, isCertified, code) => {
    const programme = it.programme();
    const [wrong, right] = [bought(programme, !isCertified), bought(programme, isCertified)];
    expect(it.trySend("Mia", it.amendOp(productOf(wrong.lot), of(right.lot), of(wrong.lot)))).toBe(code);
  });
});

describe("an amendment whose replacement got a warning after the output", () => {
  test.each(["recall", "block"])("CO-10 attack: it exchanges no certified stock that has a %s", (cause) => {
    const programme = it.programme();
    const bought = () => {
      const root = it.register(10, { programme });
      it.issue(root);
      return { root, lot: it.pass(root, "Sue", "Mia") };
    };
    const [good, bad] = [bought(), bought()];
    const batch = productOf(good.lot);
    it.ledger.wait(30n * DAY);
    if (cause === "block") block(bad.root);
    else it.recall("Sue", ofLot(bad.root));
    it.spread();
    expect(it.trySend("Mia", it.amendOp(batch, of(bad.lot), of(good.lot)))).toBe("LOTS_MISMATCH");
    it.mustSend("Mia", it.amendOp(batch, of(bad.lot)));
    it.spread();
    expect(warnings(batch)).toEqual([1]);
  });

  test.each([
    [1, "ok"],
    [ISSUER_MARKS_MAX, "LOTS_MISMATCH"],
  ])("CO-10 if its marks (%i) remain only from withdrawn recalls, the result is %s", (count, code) => {
    const root = it.register(10);
    const [wrong, right] = [it.pass(it.register(10), "Sue", "Mia"), it.pass(root, "Sue", "Mia")];
    const batch = productOf(wrong);
    const alarms = Array.from({ length: count }, () => it.recall("Sue", ofLot(root)));
    it.spread();
    const time = addNanos(it.ledger.now, SECOND);
    const { receipts } = it.ledger.block([
      { by: "Sue", ops: alarms.map((recall) => ({ kind: "recall.withdraw", recall })), time },
      { by: "Mia", ops: [it.amendOp(batch, of(right), of(wrong))], time },
    ]);
    expect(receipts.filter((receipt) => receipt.kind === "transaction").map(codeOf)).toEqual(["ok", code]);
  });

  test("CO-10 attack: the owner's decision to use failed stock does not make it a replacement", () => {
    const [good, bad] = [it.giveLot("Mia", 100), it.giveLot("Mia", 100)];
    const batch = productOf(good);
    const failed = it.failed(bad);
    it.mustSend("Mia", it.decideOp(failed));
    const codes = [bad, failed].map((lot) => it.trySend("Mia", it.amendOp(batch, of(lot), of(good))));
    expect(codes).toEqual(["LOTS_MISMATCH", "LOTS_MISMATCH"]);
  });
});
