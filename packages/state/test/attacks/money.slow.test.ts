import { DAY, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { shipments } from "../../src/modules/purchasing/records.ts";
import { PAY_IN_FULL, seenUnits } from "../../src/modules/trade/orders/outcome.ts";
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
  const digest = digestOf("claim");
  const claim = idIn(
    it.send("Cy", { kind: "warranty.claim", unit, warranty: 1, digest }),
    "warranty.claimed",
    "wclm",
    "claim",
  );
  const remedy = { kind: "replacement", unit: it.liveUnit() };
  const give = (changes = {}) => {
    const terms = { recall, unit, remedy: REFUND, ...changes };
    it.mustSend("Mia", { kind: "recall.offerRemedy", ...terms, until: it.after(DAY) });
    return it.trySend("Cy", { kind: "recall.acceptRemedy", ...terms });
  };
  const refund = { currency: "EUR", amount: 50 };
  const repay = {
    refund: () => give(),
    "refund for a part": () => give({ unit: part }),
    replacement: () => give({ remedy }),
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

test("RC-9 another issuer's flood of recalls does not prevent a refund", () => {
  const it = new BatchFixture();
  const { job, unit } = it.madeFrom(it.giveLot("Mia", 100));
  it.sell(unit, "Mia", "Cy");
  it.flood("Ada", { kind: "units", ids: [unit] });
  const key = { recall: it.recall("Mia", { kind: "job", id: job }), unit };
  it.spread();
  it.mustSend("Cy", it.requestRefundOp(key));
  it.mustSend("Mia", it.offerRemedyOp(key, REFUND));
  expect(it.trySend("Cy", it.acceptRemedyOp(key, REFUND))).toBe("ok");
  it.expectInvariants();
});

test("RC-9 an offered refund pays once, and only for its own recall", () => {
  const it = new BatchFixture();
  const first = it.recalledFromCy();
  const second = it.recalled(first.unit);
  it.mustSend("Mia", it.offerRemedyOp(first, REFUND));
  const codes = [second, first, first].map((key) => it.trySend("Cy", it.acceptRemedyOp(key, REFUND)));
  expect(codes).toEqual(["REMEDY_NOT_OFFERED", "ok", "ALREADY_REMEDIED"]);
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
  it.mustSend("Arb", {
    kind: "order.rule",
    order,
    ruling: PAY_IN_FULL,
    digest,
    ...seenUnits(it.order(order)),
  });
  expect(it.code("Mia", { kind: "unit.accept", ...custody })).toBe("WRONG_STATUS");
  it.ledger.wait(30n * DAY);
  expect([it.order(order).status, it.code("Mia", { kind: "unit.accept", ...custody })]).toEqual([
    "SETTLED",
    "NOT_YOURS",
  ]);
});
