import { Amount, DAY, SECOND } from "@touchmark/core";
import { canRead, usageOf } from "@touchmark/engine";
import { beforeEach, expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import type { Op } from "../../../src/ledger/ledger.ts";
import { PURCHASE_LINES_MAX, purchaseOrders, shipments } from "../../../src/modules/purchasing/records.ts";
import { invoices } from "../../../src/records/finance.ts";
import { batchDetails } from "../../../src/records/materials.ts";
import { change, session } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { eventsOf } from "../../support/ledger.ts";
import { expectMoneyConserved, free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn, quantity, REASON } from "../certification/world.ts";
import { NET_60 } from "../orders/payment-terms.ts";
import { difference, LOGGED, OUTSIDE, PurchasingFixture } from "./purchasing-fixture.ts";

const INVOICED = { payment: { kind: "invoice", terms: NET_60 } } as const;

let it: PurchasingFixture;
beforeEach(() => {
  it = new PurchasingFixture();
  return () => expectMoneyConserved(it.ledger);
});

function supplierGain(act: () => unknown): number {
  const before = free(it.ledger, "Mia");
  act();
  return free(it.ledger, "Mia") - before;
}

function hiddenTerms() {
  return {
    hiddenPrices: { registrant: it.ledger.id("Cy"), digest: REASON },
    lines: [{ ...it.line(), price: undefined }],
  };
}

test("PO-1 SH-1 unwanted orders and shipments use none of their recipient's limits or references", () => {
  const max = it.ledger.id("Max");
  const before = usageOf(it.ledger.view, max);
  it.placed({ supplier: max, reference: "1" });
  it.despatched(1, { receiver: max });
  expect(usageOf(it.ledger.view, max)).toEqual(before);
  it.placed({ reference: "1" }, "Max");
});

test("PO-1 hidden prices and outside suppliers need payment outside the ledger", () => {
  const create = (changes: Parameters<typeof it.createOp>[0]) => it.trySend("Cy", it.createOp(changes));
  expect(create(hiddenTerms())).toBe("PURCHASE_TERMS");
  expect(create({ ...hiddenTerms(), payment: OUTSIDE.payment })).toBe("ok");
  expect(create({ ...OUTSIDE, ...INVOICED })).toBe("PURCHASE_TERMS");
  expect(create({ lines: [{ ...it.line(), received: quantity(1) }] })).toBe("PURCHASE_TERMS");
  expect(create({ lines: [it.line(2, Amount.max, 1)] })).toBe("OVERFLOW");
});

test("PO-2 a staff key cannot create debt above its limit, and a session can create none", () => {
  const cy = new Company(it.ledger).hire("Ada", "buyer", 99);
  expect(cy.code("Ada", it.createOp(INVOICED))).toBe("ok");
  for (const terms of [
    INVOICED,
    {},
    OUTSIDE,
    { ...OUTSIDE, ...hiddenTerms() },
    { ...OUTSIDE, currency: "USD" },
  ])
    expect(cy.code("Ada", it.createOp(terms))).toBe("APPROVAL_NEEDED");
  const key = session(it.ledger, "Cy", it.ledger.registry.operation("purchase.create").number);
  expect(it.trySend(key, it.createOp({ lines: [it.line(2)] }))).toBe("NOT_PERMITTED");
});

test("PO-2 an integration trades freely outside the ledger, but commits no ledger money above its limit", () => {
  const cy = new Company(it.ledger).hire("Ada", "integration", 10);
  for (const terms of [OUTSIDE, { ...OUTSIDE, ...hiddenTerms() }, { ...OUTSIDE, currency: "USD" }])
    expect(cy.code("Ada", it.createOp(terms))).toBe("ok");
  const purchase = it.confirmed(INVOICED);
  const raises = [it.proposed("Mia", purchase, it.line(2, 25, 1)), it.proposeOp(purchase)];
  const terms = { ...NET_60, lateInterest: { bpsPerYear: 800, capBps: 1_000 } };
  const highInterest = it.createOp({ lines: [it.line(20)], payment: { kind: "invoice", terms } });
  for (const op of [it.createOp(INVOICED), it.createOp({}), highInterest, ...raises])
    expect(cy.code("Ada", op)).toBe("APPROVAL_NEEDED");
  expect(cy.code("Ada", it.createOp({ ...INVOICED, lines: [it.line(2)] }))).toBe("ok");
});

const CAP = { kind: "pay.cap", cost: { currency: "EUR", amount: Amount.of(1) } } as const;

test("I-21 attack: an order that is paid outside the ledger does not evade a cap", () => {
  const cy = new Company(it.ledger).hire("Ada", "integration");
  const codes = [{}, hiddenTerms(), { currency: "USD" }, { lines: [it.line(2)] }].map((terms) =>
    cy.code("Ada", it.createOp({ ...OUTSIDE, ...terms }), CAP),
  );
  expect(codes).toEqual(["COST_ABOVE_CAP", "COST_UNKNOWN", "COST_UNKNOWN", "ok"]);
});

test("I-21 attack: under a cap, an integration can neither give goods away nor agree to sell them", () => {
  const cy = new Company(it.ledger).hire("Ada", "integration");
  const shipment = it.despatched(100, { order: it.confirmed() });
  expect(cy.code("Ada", it.receiveOp(shipment), CAP)).toBe("ok");
  const [lot, receiver] = [it.lotsOf(shipment).id, it.ledger.id("Max")];
  const purchase = it.placed({ supplier: cy.id }, "Mia");
  const expectOnlyWithoutCap = (op: Op) =>
    expect([cy.code("Ada", op, CAP), cy.code("Ada", op)], op.kind).toEqual(["COST_UNKNOWN", "ok"]);
  expectOnlyWithoutCap(it.despatchOp(it.portion(1, lot), { receiver }));
  expectOnlyWithoutCap({ kind: "purchase.confirm", purchase });
  expectOnlyWithoutCap(it.proposeOp(purchase));
  expectOnlyWithoutCap(it.proposed("Mia", purchase));
});

test("PO-2 a raise counts against the approver's limit, from either party and even if the total stays", () => {
  const cy = new Company(it.ledger).hire("Ada", "buyer", 10).hire("Ben", "approver", 40);
  const purchase = it.confirmed(INVOICED);
  const agreement = it.proposed("Mia", purchase, it.line(2, 25, 1));
  for (const op of [agreement, it.proposeOp(purchase)]) {
    expect(cy.code("Ada", op)).toBe("APPROVAL_NEEDED");
    expect(cy.code("Ben", cy.request("Ada", 60, op), op)).toBe("APPROVER_LIMIT");
  }
});

test("PO-2 SH-1 warehouse staff without a limit can receive, but cannot ship without an order", () => {
  const cy = new Company(it.ledger).hire("Ada", "production");
  for (const terms of [INVOICED, {}]) {
    const shipment = it.despatched(100, { order: it.confirmed(terms) });
    expect(cy.code("Ada", it.receiveOp(shipment))).toBe("ok");
    const gift = it.despatchOp(it.portion(1, it.lotsOf(shipment).id), { receiver: it.ledger.id("Max") });
    expect(cy.code("Ada", gift)).toBe("APPROVAL_NEEDED");
  }
});

test("PO-3 a party can neither agree to its own proposal nor swap it before the agreement", () => {
  const purchase = it.placed();
  const first = it.proposed("Mia", purchase);
  expect(it.trySend("Mia", first)).toBe("NOT_YOURS");
  const second = it.proposed("Mia", purchase, it.line(300));
  expect(it.trySend("Cy", first)).toBe("TERMS_CHANGED");
  it.mustSend("Cy", second);
  expect(it.purchase(purchase)).toMatchObject({ status: "CONFIRMED", lines: [{ quantity: 300 }] });
});

test("PO-4 deliveries never exceed the order, and only the supplier can make them", () => {
  const order = it.confirmed();
  const first = it.despatched(60, { order });
  expect(it.trySend("Mia", it.despatchOp(41, { order }))).toBe("LINE_EXCEEDED");
  expect(it.trySend("Mia", it.despatchOp(1, { order, receiver: it.ledger.id("Max") }))).toBe("LINE_MISMATCH");
  expect(it.trySend("Mia", it.despatchOp(1, { order: it.placed() }))).toBe("WRONG_STATUS");
  expect(it.trySend("Sue", it.despatchOp(it.portion(1, it.register(1)), { order }))).toBe("NOT_YOURS");
  it.mustSend("Cy", it.receiveOp(first, difference({ missing: 10 })));
  it.mustSend("Cy", it.receiveOp(it.despatched(50, { order })));
  expect(it.purchase(order)).toMatchObject({ status: "COMPLETED", lines: [{ received: 100, inTransit: 0 }] });
});

test("PO-4 closing an order does not make the goods in transit free", () => {
  const order = it.confirmed();
  const shipment = it.despatched(100, { order });
  it.mustSend("Cy", { kind: "purchase.close", purchase: order });
  expect(supplierGain(() => it.mustSend("Cy", it.receiveOp(shipment)))).toBe(50);
});

test("PO-5 small deliveries cost the same in total as one, and a shipment without an order costs nothing", () => {
  const order = it.confirmed();
  const paid = [{ order }, { order }, { order }, { order }, {}].map((terms) =>
    supplierGain(() => it.mustSend("Cy", it.receiveOp(it.despatched(1, terms)))),
  );
  expect(paid).toEqual([1, 0, 1, 0, 0]);
});

test("PO-5 a receipt is invoiced once", () => {
  const order = it.confirmed(INVOICED);
  const receive = it.receiveOp(it.despatched(40, { order }));
  it.mustSend("Cy", receive);
  expect(it.trySend("Cy", receive)).toBe("WRONG_STATUS");
  expect(it.ledger.store.all(invoices)).toMatchObject([[{}, { amount: 20, purchaseOrder: order }]]);
});

test.each([
  ["short", 10_000_000, () => undefined, "DEFAULTED"],
  ["frozen", 1, () => freeze(it, "Cy"), "DEFAULTED"],
  ["paused", 1, () => pause(it), "OPEN"],
])("PO-5 if the money is %s at receipt, an invoice is due at once", (_, cents, prepare, status) => {
  const shipment = it.despatched(1, { order: it.confirmed({ lines: [it.line(1, cents, 1)] }) });
  prepare();
  const invoice = idIn(it.send("Cy", it.receiveOp(shipment)), "invoice.issued", "inv", "invoice");
  it.ledger.wait(SECOND);
  expect(it.ledger.view.get(invoices, invoice)).toMatchObject({ amount: cents, status });
});

test("PO-6 an outside delivery becomes stock, but not of another owner's part or on a member's order", () => {
  const purchase = it.placed(
    { ...OUTSIDE, currency: "USD", lines: [{ ...it.line(), received: quantity(70) }] },
    "Mia",
  );
  const lot = idIn(it.send("Mia", it.deliveryOp(purchase, 30)), "purchase.received", "lot", "lot");
  expect(it.ledger.view.get(batchDetails, lot)?.supplier).toEqual(digestOf("Acme"));
  expect(it.purchase(purchase).status).toBe("COMPLETED");
  expect(it.trySend("Cy", it.deliveryOp(it.placed(OUTSIDE), 1))).toBe("NOT_YOURS");
  expect(it.trySend("Mia", it.deliveryOp(it.confirmed(), 1))).toBe("WRONG_STATUS");
});

test.each(["COMPLETED", "CLOSED", "CANCELLED"] as const)(
  "PO-6 an order that starts as %s names no member, uses no open object and takes no delivery",
  (endedAs) => {
    const openObjects = () => usageOf(it.ledger.view, it.ledger.id("Mia")).openObjects;
    const before = openObjects();
    const purchase = it.placed(
      { ...OUTSIDE, endedAs, lines: [{ ...it.line(), received: quantity(900) }] },
      "Mia",
    );
    expect(it.purchase(purchase)).toMatchObject({ status: endedAs, lines: [{ received: 900 }] });
    expect(openObjects()).toBe(before);
    expect(it.trySend("Mia", it.deliveryOp(purchase, 1))).toBe("WRONG_STATUS");
    expect(it.trySend("Mia", { kind: "purchase.close", purchase })).toBe("WRONG_STATUS");
    expect(it.trySend("Cy", it.createOp({ endedAs }))).toBe("PURCHASE_TERMS");
    expect(it.trySend("Mia", it.createOp({ ...OUTSIDE, endedAs: "COMPLETED" }))).toBe("PURCHASE_TERMS");
  },
);

test("SH-1 a lot in transit cannot be shipped again, changed or released", () => {
  const { id: lot } = it.lotsOf(it.despatched(1_000));
  const attempts = [
    it.despatchOp(1),
    it.despatchOp(it.portion(1, lot)),
    { kind: "lot.lose", lot, quantity: 1 },
    { kind: "lot.quarantine", lot },
    { kind: "lot.release", lot },
  ];
  for (const op of attempts) expect(it.trySend("Mia", op), op.kind).toBe("WRONG_STATUS");
});

test("SH-1 SH-3 unblocking does not free a lot in transit, and a blocked lot can only be rejected", () => {
  const despatch = it.despatchOp(it.portion(10, it.register(10, { programme: it.programme() })));
  const shipment = idIn(it.send("Sue", despatch), "shipment.despatched", "ship", "shipment");
  const block = { kind: "lot.block", lot: it.lotsOf(shipment).id, reason: REASON };
  it.mustSend("Cert", block, { kind: "lot.unblock", lot: block.lot });
  expect(it.lotsOf(shipment).shipped?.status).toBe("IN_TRANSIT");
  it.mustSend("Cert", block);
  expect(it.trySend("Cy", it.receiveOp(shipment, difference({ rejected: 1 })))).toBe("WRONG_STATUS");
  it.mustSend("Cy", it.receiveOp(shipment, difference({ rejected: 10 })));
  expect(it.lotsOf(shipment).shipped?.status).toBe("BLOCKED");
});

test("SH-1 a unit in transit stays as it is, until its receiver owns it", () => {
  const [unit, other] = [it.liveUnit(), it.liveUnit()];
  const shipment = it.despatched(unit);
  const attempts = [
    it.despatchOp(unit),
    it.offerOp(unit, { what: "custody", price: undefined }),
    { kind: "unit.install", unit, into: other, slot: "a" },
    { kind: "unit.install", unit: other, into: unit, slot: "a" },
    { kind: "unit.scrap", unit },
  ];
  for (const op of attempts) expect(it.trySend("Mia", op), op.kind).toBe("WRONG_STATUS");
  it.mustSend("Cy", it.receiveOp(shipment));
  it.mustSend("Cy", it.despatchOp(unit, { receiver: it.ledger.id("Max") }));
});

test("SH-2 only the holder hands over, and a carrier reads the shipment but not its order", () => {
  const order = it.confirmed();
  const shipment = it.despatched(1, { order });
  const reads = () => {
    const moe = { id: it.ledger.id("Moe"), state: it.ledger.view, now: it.ledger.now, isBusiness: true };
    return [canRead(moe, shipments, shipment), canRead(moe, purchaseOrders, order)];
  };
  expect(reads()).toEqual([false, false]);
  expect(it.handOver(shipment, "Mia", "Moe")).toBe("ok");
  expect(reads()).toEqual([true, false]);
  expect(it.handOver(shipment, "Mia", "Max")).toBe("NOT_YOURS");
  for (const name of ["Mia", "Moe"]) expect(it.trySend(name, it.receiveOp(shipment))).toBe("NOT_YOURS");
});

test("SH-3 the receiver gets no more than was sent, and the rest stays the sender's", () => {
  const shipment = it.despatched(10);
  const damaged = (position: number) => difference({ damaged: 1 }, [{ first: position, last: position }]);
  expect(it.trySend("Cy", it.receiveOp(shipment, damaged(10)))).toBe("PIECES_MISMATCH");
  expect(it.trySend("Cy", it.receiveOp(shipment, damaged(1), damaged(2)))).toBe("DUPLICATE");
  expect(it.trySend("Cy", it.receiveOp(shipment, { ...damaged(1), item: 1 }))).toBe("NOT_FOUND");
  // A sender must not be able to force a receipt of all or nothing.
  change(it.ledger, "Mia", { openObjects: 10_010 });
  it.mustSend("Cy", it.receiveOp(shipment, damaged(9)));
  expect(it.lotsOf(shipment)).toMatchObject({
    shipped: { owner: it.ledger.id("Mia"), left: 1, status: "QUARANTINED" },
    received: { owner: it.ledger.id("Cy"), left: 9, positions: [{ first: 0, last: 8 }], status: "OPEN" },
  });
});

test("SH-3 the largest order is despatched and partly received within the default quota", () => {
  const lines = Array.from({ length: PURCHASE_LINES_MAX }, () => it.line(3));
  const items = lines.map((_, line) => ({ ...it.portion(3), line }));
  const shipment = it.despatched(0, { order: it.confirmed({ lines }), items });
  const differences = lines.map((_, item) => ({ ...difference({ missing: 1 }), item }));
  expect(eventsOf(it.mustSend("Cy", it.receiveOp(shipment, ...differences)))).toContain("pay.transferred");
});

test("SH-4 a shipment is either received or, after its deadline, taken back", () => {
  const order = it.confirmed();
  const [shipment, late] = [it.despatched(60, { order }), it.despatched(40, { order })];
  const takeBack = { kind: "shipment.takeBack", shipment };
  expect(it.trySend("Mia", takeBack)).toBe("WRONG_STATUS");
  it.ledger.wait(DAY);
  it.mustSend("Cy", it.receiveOp(late));
  expect(it.trySend("Mia", { ...takeBack, shipment: late })).toBe("WRONG_STATUS");
  it.mustSend("Mia", takeBack);
  expect(it.trySend("Cy", it.receiveOp(shipment))).toBe("WRONG_STATUS");
  it.despatched(it.portion(60, it.lotsOf(shipment).id), { order });
});

test("SH-5 a reading from another shipment, from before the despatch or with another value is refused", () => {
  const earlier = it.ledger.now;
  const [shipment, other] = [it.despatched(1, LOGGED), it.despatched(1, LOGGED)];
  expect(it.trySend("Cy", { ...it.breachOp(other), shipment })).toBe("READING_UNSIGNED");
  expect(it.trySend("Cy", { ...it.breachOp(shipment, 5_000), value: 9_000 })).toBe("READING_UNSIGNED");
  expect(it.trySend("Cy", it.breachOp(shipment, 9_000, "logger", earlier))).toBe("NOT_A_BREACH");
});

test("SH-5 after a breach, the goods are in quarantine whether they are accepted or taken back", () => {
  const [accepted, returned] = [it.breached(), it.breached()];
  it.mustSend("Cy", it.receiveOp(accepted, { ...difference({}), acknowledged: 1 }));
  it.ledger.wait(DAY);
  it.mustSend("Mia", { kind: "shipment.takeBack", shipment: returned });
  expect(it.lotsOf(accepted).received?.status).toBe("QUARANTINED");
  expect(it.lotsOf(returned).shipped?.status).toBe("QUARANTINED");
});

test("SH-6 the code of a case cannot be used again for a case or a pallet", () => {
  const caseCodes = [{ block: "106141412345678", numbers: [89, 90] }];
  it.despatched(1, { caseCodes });
  expect(it.trySend("Mia", it.despatchOp(1, { caseCodes }))).toBe("SSCC_USED");
  expect(it.trySend("Mia", it.despatchOp(1, { ssccs: ["106141412345678908"] }))).toBe("SSCC_USED");
  it.despatched(1, { ssccs: ["106141412345678915"] });
});

test("CO-3 reversing an outside delivery reopens its order, unless that is closed", () => {
  const purchase = it.placed({ ...OUTSIDE, lines: [it.line(20, 1, 1)] }, "Mia");
  const lot = idIn(it.send("Mia", it.deliveryOp(purchase, 20)), "purchase.received", "lot", "lot");
  const reverse = (count: number) =>
    it.trySend("Mia", { kind: "batch.reverse", lot, reason: "Typo", returned: [], quantity: count });
  expect(reverse(18)).toBe("ok");
  expect(it.purchase(purchase)).toMatchObject({ status: "CONFIRMED", lines: [{ received: 2 }] });
  expect(it.trySend("Mia", it.deliveryOp(purchase, 10))).toBe("ok");
  expect(it.trySend("Mia", { kind: "purchase.close", purchase })).toBe("ok");
  expect(reverse(2)).toBe("ok");
  expect(it.purchase(purchase)).toMatchObject({ status: "CLOSED", lines: [{ received: 10 }] });
  it.expectInvariants();
});

test("CO-3 a reversal reopens its order with an event, even at the limit of open objects", () => {
  const purchase = it.placed({ ...OUTSIDE, lines: [it.line(20, 1, 1)] }, "Mia");
  const lot = idIn(it.send("Mia", it.deliveryOp(purchase, 20)), "purchase.received", "lot", "lot");
  change(it.ledger, "Mia", { openObjects: 10_010 });
  const reversal = { lot, reason: "Typo", returned: [], quantity: quantity(1), positions: undefined };
  const receipt = it.send("Mia", { kind: "batch.reverse", ...reversal });
  expect(idIn(receipt, "purchase.changed", "pord", "purchase")).toEqual(purchase);
  expect(it.purchase(purchase).status).toBe("CONFIRMED");
  expect(usageOf(it.ledger.view, it.ledger.id("Mia")).openObjects).toBe(10_011);
});
