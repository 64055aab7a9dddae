import { DAY, type Id, must, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { PieceTree, patternSerial } from "../../src/modules/lot-lifecycle/piece-tokens.ts";
import { shipments } from "../../src/modules/purchasing/records.ts";
import { PAY_IN_FULL } from "../../src/modules/trade/orders/outcome.ts";
import { orderOutcomes } from "../../src/records/orders.ts";
import { idIn } from "../modules/certification/world.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { OrderFixture } from "../modules/orders/order-fixture.ts";
import { difference } from "../modules/purchasing/purchasing-fixture.ts";
import { ReturnFixture } from "../modules/purchasing/return-fixture.ts";
import { REFUND } from "../modules/recalls/recall-fixture.ts";
import { free } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";

function sellUnit(it: ReturnFixture, unit: Id<"unit">, price: number): Id<"ship"> {
  const order = it.confirmed({ lines: [{ ...it.line(1, price, 1), version: it.version }] });
  const shipment = it.despatched(unit, { order });
  it.mustSend("Cy", it.receiveOp(shipment));
  return shipment;
}

/** What the supplier can read about a return before it signs. */
function shownFor(it: ReturnFixture, back: Id<"ship">) {
  return it.view.get(shipments, back)?.adjusts;
}

/** Cy has paid Mia 2,000 for a unit with a part. Both are recalled, and the unit has a warranty. */
function soldAssembly() {
  const it = new ReturnFixture();
  const plan = { meters: [], unmeteredMax: DAY, conditions: [], warranty: 100n * DAY };
  it.mustSend("Ada", { kind: "service.plan", version: it.version, ...plan });
  const [unit, part, before] = [it.liveUnit(), it.liveUnit(), free(it.ledger, "Cy")];
  const install = { kind: "unit.install", unit: part, into: unit, slot: "motor" };
  it.mustSend("Mia", install);
  const shipment = sellUnit(it, unit, 2_000);
  const open = {
    kind: "recall.open",
    source: { kind: "units", ids: [unit, part] },
    reason: "Cracks",
    certificates: [],
  };
  const recall = idIn(it.send("Mia", open), "recall.opened", "rcll", "recall");
  it.mustSend("Mia", {
    kind: "recall.fund",
    recall,
    currency: "EUR",
    perUnit: 50,
    units: 2,
    until: it.after(DAY),
  });
  const digest = digestOf("claim");
  const claim = idIn(
    it.send("Cy", { kind: "warranty.claim", unit, warranty: 1, digest }),
    "warranty.claimed",
    "wclm",
    "claim",
  );
  const remedy = { kind: "replacement", unit: it.liveUnit() };
  it.mustSend("Mia", { kind: "recall.offerRemedy", recall, unit, remedy, until: it.after(DAY) });
  const take = { kind: "recall.acceptRemedy", recall, unit, remedy: REFUND };
  const refund = { currency: "EUR", amount: 50 };
  const repay = {
    refund: () => it.trySend("Cy", take),
    "refund for a part": () => it.trySend("Cy", { ...take, unit: part }),
    replacement: () => it.trySend("Cy", { ...take, remedy }),
    "warranty refund": () =>
      it.trySend("Mia", { kind: "warranty.answer", claim, remedy: "refund", refund, digest }),
  };
  const accept = (back: Id<"ship">) =>
    it.trySend("Mia", it.receiveOp(back, { ...difference({}), acknowledged: 1 }));
  return { it, shipment, unit, part, install, repay, accept, cost: () => before - free(it.ledger, "Cy") };
}

describe.each(["refund", "refund for a part", "replacement", "warranty refund"] as const)(
  "RT-2 a %s",
  (way) => {
    test("is shown to the supplier, and the unit can go back for the rest of its price", () => {
      const { it, shipment, repay, accept } = soldAssembly();
      expect(repay[way]()).toBe("ok");
      const back = it.adjustment(shipment, 1, it.stating(1, 1_950));
      expect([shownFor(it, back)?.refundedItems, accept(back)]).toEqual([[0], "ok"]);
    });

    test("prevents the acceptance of a return that is in transit", () => {
      const { it, shipment, repay, accept } = soldAssembly();
      const back = it.adjustment(shipment, 1);
      expect([repay[way](), accept(back)]).toEqual(["ok", "TERMS_CHANGED"]);
    });

    test("is refused after a return", () => {
      const { it, shipment, repay, accept, cost } = soldAssembly();
      expect(accept(it.adjustment(shipment, 1))).toBe("ok");
      expect(repay[way]()).not.toBe("ok");
      expect(cost()).toBe(0);
    });
  },
);

test("RT-2 a refund is shown even if the part was removed for it and installed again", () => {
  const { it, shipment, part, install, repay } = soldAssembly();
  it.mustSend("Cy", { kind: "unit.remove", unit: part });
  expect(repay["refund for a part"]()).toBe("ok");
  it.mustSend("Cy", { ...install, acknowledged: 1 });
  expect(shownFor(it, it.adjustment(shipment, 1))?.refundedItems).toEqual([0]);
});

test.each(["before", "after"])("RT-2 an earlier owner's refund %s the sale prevents no return", (when) => {
  const { it, unit, repay, accept } = soldAssembly();
  if (when === "before") expect(repay.refund()).toBe("ok");
  it.mustSend("Cy", it.offerOp(unit, { to: it.ledger.id("Mia") }));
  it.mustSend("Mia", it.acceptOp(unit, { acknowledged: 1 }));
  const again = it.despatched(unit, {
    order: it.confirmed({ lines: [{ ...it.line(1, 9, 1), version: it.version }] }),
  });
  it.mustSend("Cy", it.receiveOp(again, { ...difference({}), acknowledged: 1 }));
  if (when === "after") expect(repay["warranty refund"]()).toBe("ok");
  const back = it.adjustment(again, 1);
  expect([shownFor(it, back)?.refundedItems, accept(back)]).toEqual([when === "after" ? [0] : [], "ok"]);
});

test.each(["return", "lower"] as const)(
  "RT-2 a stripped assembly in a %s is shown to the supplier",
  (purpose) => {
    const { it, shipment, part, accept } = soldAssembly();
    it.mustSend("Cy", { kind: "unit.remove", unit: part });
    const back = it.adjustment(shipment, 1, { purpose });
    expect([shownFor(it, back)?.changedItems, accept(back)]).toEqual([[0], "ok"]);
  },
);

test("RT-2 a part cannot be removed after the supplier has seen the return", () => {
  const { it, shipment, part } = soldAssembly();
  expect(shownFor(it, it.adjustment(shipment, 1))?.changedItems).toEqual([]);
  expect(it.trySend("Cy", { kind: "unit.remove", unit: part })).toBe("WRONG_STATUS");
});

test("RT-2 a unit that the supplier bought back and sold again cannot be returned at its first price", () => {
  const it = new ReturnFixture();
  const [unit, price] = [it.liveUnit(), { currency: "EUR", amount: 2_000 }];
  const first = sellUnit(it, unit, 2_000);
  it.mustSend("Cy", it.offerOp(unit, { to: it.ledger.id("Mia"), price }));
  it.mustSend("Mia", it.acceptOp(unit, { price }));
  const second = sellUnit(it, unit, 300);
  expect(it.trySend("Cy", it.adjustOp(first, 1))).toBe("RECEIPT_MISMATCH");
  it.sell(unit, "Cy", "Max");
  it.sell(unit, "Max", "Cy");
  expect(it.creditNote(it.adjustment(second, 1)).amount).toBe(300);
});

test.each([
  ["kept", "ok"],
  ["returned", "ALREADY_REPAID"],
])("RM-13 a warranty refund for a part that is removed from a %s assembly gives %s", (state, code) => {
  const it = new ReturnFixture();
  const plan = { meters: [], unmeteredMax: DAY, conditions: [], warranty: 100n * DAY };
  it.mustSend("Ada", { kind: "service.plan", version: it.version, ...plan });
  const [unit, part, digest] = [it.liveUnit(), it.liveUnit(), digestOf("claim")];
  // The first sale starts the part's warranty.
  it.sell(part, "Mia", "Max");
  it.sell(part, "Max", "Mia");
  it.mustSend("Mia", { kind: "unit.install", unit: part, into: unit, slot: "motor" });
  const shipment = sellUnit(it, unit, 2_000);
  const claimed = it.send("Cy", { kind: "warranty.claim", unit: part, warranty: 1, digest });
  if (state === "returned") it.creditNote(it.adjustment(shipment, 1));
  it.mustSend(state === "returned" ? "Mia" : "Cy", { kind: "unit.remove", unit: part });
  const answer = { remedy: "refund", refund: { currency: "EUR", amount: 500 }, digest };
  const claim = idIn(claimed, "warranty.claimed", "wclm", "claim");
  expect(it.trySend("Mia", { kind: "warranty.answer", claim, ...answer })).toBe(code);
});

function serialised(it: BatchFixture, prefix: string, quantity: number) {
  const [seed, serials] = [
    digestOf(prefix),
    { kind: "pattern", prefix, start: 1, digits: 5, suffix: "" } as const,
  ];
  const all = Array.from({ length: quantity }, (_, at) => patternSerial(serials, at));
  const tree = new PieceTree(it.ledger.chain.hasher, seed, all);
  const claim = (by: string, recall: Id<"rcll">, lot: Id<"lot">, position: number) => {
    const proof = { serial: all[position], siblings: tree.slice(position, position).siblings };
    const unit = idIn(
      it.send(by, { kind: "piece.convert", lot, position, ...proof }),
      "piece.converted",
      "unit",
      "into",
    );
    return it.trySend(by, it.acceptRemedyOp({ recall, unit }, REFUND));
  };
  return { fields: { quantity, pieces: { seed, root: tree.root, serials } }, claim };
}

test.each(["machine", "lot"] as const)(
  "RC-9 good pieces that a reversal marks get no refund in a %s's recall",
  (kind) => {
    const it = new BatchFixture();
    const [faulty, good] = [serialised(it, "SN-", 5), serialised(it, "W-", 5)];
    const washers = it.pass(it.split(it.imported({ version: it.part(), ...good.fields }), 5), "Mia", "Max");
    const job = it.running({ ...it.stock(), version: it.part() }, { quantity: 5 });
    const batch = it.make(it.produceBatchOp(job, faulty.fields), "printer");
    const [bad, honest] = [
      it.pass(it.split(batch, 1), "Mia", "Max"),
      it.pass(it.split(batch, 4), "Mia", "Cy"),
    ];
    const period = { from: Nanos.of(0n), to: it.ledger.now };
    const recall = it.recall(
      "Mia",
      kind === "lot" ? { kind, id: batch } : { kind, id: it.printer, ...period },
    );
    it.mustSend("Mia", it.fundOp(recall, { units: 1 }));
    it.spread();
    const consumed = [
      { lot: washers, quantity: 5 },
      { lot: bad, quantity: 1 },
    ];
    const dummy = it.make(
      it.declareBatchOp({ version: it.part("Max"), quantity: 1, consumed, acknowledged: 1 }),
      "Max",
    );
    it.spread();
    const back = idIn(it.send("Max", it.reverseOp(dummy, 1, consumed)), "lot.restored", "lot", "into");
    it.spread();
    expect([good.claim("Max", recall, back, 0), faulty.claim("Cy", recall, honest, 1)]).toEqual([
      "REMEDY_NOT_OFFERED",
      "ok",
    ]);
  },
);

test("RC-9 output after a recall earns no refund, and does not cost the job's earlier units theirs", () => {
  const it = new BatchFixture();
  const job = it.running();
  const sold = () => {
    const unit = must(it.produce(job, 1)[0], "a unit");
    it.mustSend("Mia", it.offerOp(unit));
    it.mustSend("Cy", it.acceptOp(unit, { acknowledged: 1 }));
    return unit;
  };
  const [early, recall, late] = [sold(), it.recall("Mia", { kind: "job", id: job }), sold()];
  it.mustSend("Mia", it.fundOp(recall));
  const codes = [late, early].map((unit) => it.trySend("Cy", it.acceptRemedyOp({ recall, unit }, REFUND)));
  expect(codes).toEqual(["REMEDY_NOT_OFFERED", "ok"]);
});

test("RC-9 a flood of other recalls, which keeps the mark from a unit, does not prevent its refund", () => {
  const it = new BatchFixture();
  const { job, unit } = it.madeFrom(it.giveLot("Mia", 100));
  it.sell(unit, "Mia", "Cy");
  it.flood("Mia", { kind: "units", ids: [unit] });
  const recall = it.recall("Mia", { kind: "job", id: job });
  it.mustSend("Mia", it.fundOp(recall));
  it.spread();
  expect(it.trySend("Cy", it.acceptRemedyOp({ recall, unit }, REFUND))).toBe("ok");
  it.expectInvariants();
});

test("RC-8 RC-9 each fund pays once for a unit, in the order of the claims", () => {
  const it = new BatchFixture();
  const [sold, stock] = [it.liveUnit(), it.liveUnit()];
  it.sell(sold, "Mia", "Cy");
  const funded = () => {
    const recall = it.recall("Mia", { kind: "units", ids: [sold, stock] });
    it.mustSend("Mia", it.fundOp(recall, { units: 1 }));
    return recall;
  };
  const [emptied, first, second] = [funded(), funded(), funded()];
  const claim = (recall: Id<"rcll">) => it.trySend("Cy", it.acceptRemedyOp({ recall, unit: sold }, REFUND));
  it.mustSend("Mia", it.offerOp(stock, { to: it.ledger.id("Max") }));
  it.mustSend("Max", it.acceptOp(stock, { acknowledged: 3 }));
  it.mustSend("Max", it.acceptRemedyOp({ recall: emptied, unit: stock }, REFUND));
  expect([emptied, first, second, second].map(claim)).toEqual([
    "REMEDY_NOT_OFFERED",
    "ok",
    "ok",
    "ALREADY_REMEDIED",
  ]);
});

test("RC-9 an issuer cannot take its fund back by claiming for its own stock", () => {
  const it = new BatchFixture();
  const own = it.recalled();
  it.mustSend("Mia", it.fundOp(own.recall));
  expect(it.trySend("Mia", it.acceptRemedyOp(own, REFUND))).toBe("REMEDY_NOT_OFFERED");
});

test.each([
  ["took back and passed on", ["Mia", "Max"], 2],
  ["repaired and delivered again", ["Mia", "Cy"], 3],
])("A-6 with a unit that the maker %s (%j), the buyer pays for %i", (_, holders, units) => {
  const it = new OrderFixture();
  const order = it.shipped({ requiresInspection: false });
  it.take(order, 3);
  const [unit, until] = [must(it.order(order).units[0], "a unit"), must(it.order(order).until, "a deadline")];
  it.mustSend("Cy", {
    kind: "unit.offer",
    unit,
    what: "custody",
    to: it.ledger.id("Mia"),
    until: until + DAY,
  });
  for (const name of holders) it.mustSend(name, { kind: "stub.take", order, unit });
  it.ledger.wait(3n * DAY);
  expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ kind: "settled", units });
});

test("A-6 a maker cannot use an earlier offer to take back a unit that the buyer must pay for", () => {
  const it = new OrderFixture();
  const [order, digest] = [it.shipped({ requiresInspection: false }), digestOf("dispute")];
  it.take(order, 3);
  const custody = { unit: must(it.order(order).units[0], "a unit"), what: "custody" };
  const offer = { kind: "unit.offer", ...custody, to: it.ledger.id("Mia"), until: it.ledger.now + 90n * DAY };
  it.mustSend("Cy", offer, { kind: "order.dispute", order, digest });
  it.mustSend("Arb", { kind: "order.rule", order, ruling: PAY_IN_FULL, digest });
  expect(it.code("Mia", { kind: "unit.accept", ...custody })).toBe("WRONG_STATUS");
  it.ledger.wait(30n * DAY);
  expect([it.order(order).status, it.code("Mia", { kind: "unit.accept", ...custody })]).toEqual([
    "SETTLED",
    "NOT_YOURS",
  ]);
});
