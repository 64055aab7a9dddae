import { DAY, type Id } from "@touchmark/core";
import { balances } from "@touchmark/engine";
import { readAll } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { shipments } from "../../../src/modules/purchasing/records.ts";
import { creditRecords } from "../../../src/records/finance.ts";
import { reputations } from "../../../src/shared/reputation/records.ts";
import { countsOf } from "../../../src/shared/warnings/marks.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { idIn } from "../certification/world.ts";
import { difference, LOGGED } from "./purchasing-fixture.ts";
import { ON_TERMS, ReturnFixture } from "./return-fixture.ts";

function freeOf({ ledger }: ReturnFixture, name: string): number {
  return ledger.view.get(balances, { account: ledger.id(name), currency: "EUR" })?.free ?? 0;
}

test("RT-1 RT-3 returned goods stay in quarantine, and only the accepted ones are refunded", () => {
  const it = new ReturnFixture();
  const before = freeOf(it, "Cy");
  const { shipment, order, lot } = it.delivery();
  it.mustSend("Cy", { kind: "lot.quarantine", lot });
  const [back, ignored] = [it.adjustment(shipment, 30), it.adjustment(shipment, 5)];
  it.mustSend("Mia", it.receiveOp(back, difference({ rejected: 10 })));
  expect(it.lotsOf(back)).toMatchObject({
    shipped: { status: "QUARANTINED", left: 10 },
    received: { status: "QUARANTINED", left: 20 },
  });
  expect(it.purchase(order)).toMatchObject({ status: "COMPLETED", lines: [{ quantity: 80, received: 80 }] });
  it.ledger.wait(60n * DAY);
  it.mustSend("Cy", { kind: "shipment.takeBack", shipment: ignored });
  expect([before - freeOf(it, "Cy"), it.lotsOf(ignored).shipped?.status]).toEqual([800, "QUARANTINED"]);
});

test("RT-2 attack: goods cannot be returned twice, or against another delivery", () => {
  const it = new ReturnFixture();
  const [dear, cheap] = [it.delivery(), it.delivery({ lines: [it.line(100, 1, 1)] })];
  expect(it.trySend("Cy", it.adjustOp(dear.shipment, 1, {}, cheap.lot))).toBe("RECEIPT_MISMATCH");
  const back = it.adjustment(dear.shipment, 60);
  it.creditNote(back);
  expect(it.trySend("Cy", it.adjustOp(dear.shipment, 41))).toBe("QUANTITY_EXCEEDED");
  const lot = it.lotsOf(back).id;
  it.mustSend("Mia", { kind: "lot.release", lot });
  const gift = it.despatched(it.portion(60, lot));
  it.mustSend("Cy", it.receiveOp(gift));
  expect(it.trySend("Cy", it.adjustOp(dear.shipment, 1, {}, it.lotsOf(gift).id))).toBe("RECEIPT_MISMATCH");
});

test("RT-2 a unit returns once for each delivery", () => {
  const it = new ReturnFixture();
  const unit = it.liveUnit();
  const first = it.despatched(unit);
  it.mustSend("Cy", it.receiveOp(first));
  it.mustSend("Mia", it.receiveOp(it.adjustment(first, 1)));
  it.mustSend("Cy", it.receiveOp(it.despatched(unit)));
  expect(it.trySend("Cy", it.adjustOp(first, 1))).toBe("QUANTITY_EXCEEDED");
});

test("RT-3 attack: a proposal from before a return cannot restore the quantity without a commitment", () => {
  const it = new ReturnFixture();
  const { shipment, order } = it.delivery({}, 10);
  const agreement = it.proposed("Cy", order, it.line(100, 10, 1));
  it.creditNote(it.adjustment(shipment, 50));
  expect(it.trySend("Mia", agreement)).toBe("WRONG_STATUS");
});

test("RT-4 a receipt changes only when both parties agree", () => {
  const it = new ReturnFixture();
  const { shipment, order } = it.delivery(ON_TERMS, 10);
  it.mustSend("Cy", { kind: "purchase.close", purchase: order });
  expect(it.trySend("Cy", it.adjustOp(shipment, 4, { purpose: "raise" }))).toBe("NOT_YOURS");
  const more = it.adjustment(shipment, 4, { purpose: "raise" });
  expect(it.trySend("Mia", it.receiveOp(more))).toBe("NOT_YOURS");
  expect(new Company(it.ledger).hire("Ada", "warehouse").code("Ada", it.receiveOp(more))).toBe(
    "APPROVAL_NEEDED",
  );
  it.mustSend("Cy", it.receiveOp(more));
  it.creditNote(it.adjustment(shipment, 20, { purpose: "lower" }));
  expect([it.invoiceOf(more).unpaid, it.invoiceOf(shipment).unpaid]).toEqual([40, 700]);
  expect([it.purchase(order).lines[0]?.received, it.lotsOf(more).received?.status]).toEqual([74, "OPEN"]);
});

test("RT-5 RT-6 credits never total more than was charged, even if returns are in transit together", () => {
  const it = new ReturnFixture();
  const { shipment } = it.delivery(ON_TERMS);
  expect(it.trySend("Cy", it.adjustOp(shipment, 1, it.stating(1, 1_001)))).toBe("CREDIT_EXCEEDED");
  const send = () => it.adjustment(shipment, 10, it.stating(10, 600));
  const [first, second] = [send(), send()];
  expect(it.creditNote(first).amount).toBe(600);
  expect(it.trySend("Mia", it.receiveOp(second))).toBe("CREDIT_EXCEEDED");
  const codes = [it.creditOp(shipment, 41, "goods"), it.creditOp(shipment, 401), it.creditOp(shipment, 400)];
  expect(codes.map((op) => it.trySend("Mia", op))).toEqual(["CREDIT_EXCEEDED", "CREDIT_EXCEEDED", "ok"]);
  expect(it.invoiceOf(shipment)).toMatchObject({ status: "PAID", unpaid: 0, credited: 1_000 });
});

test.each([
  { purpose: "return", earlier: [200, "price"], count: 80, credit: 640, cost: 160 },
  { purpose: "return", earlier: [10, "goods"], count: 10, credit: 0, cost: 900 },
  { purpose: "lower", earlier: [10, "goods"], count: 10, credit: 0, cost: 900 },
] as const)(
  "RT-5 attack: after a credit of $earlier, a $purpose repays only the credit that both sides sign",
  ({ purpose, earlier, count, credit, cost }) => {
    const it = new ReturnFixture();
    const before = freeOf(it, "Cy");
    const { shipment } = it.delivery();
    it.mustSend("Mia", it.creditOp(shipment, earlier[0], earlier[1]));
    const [atFullPrice, price] = [
      it.adjustment(shipment, count, { purpose }),
      { currency: "EUR", amount: credit },
    ];
    for (const signed of [undefined, price])
      expect(it.trySend("Mia", { ...it.receiveOp(atFullPrice), price: signed })).toBe("TERMS_CHANGED");
    it.mustSend("Mia", it.receiveOp(atFullPrice, difference({ rejected: count })));
    const lot = it.view.get(shipments, atFullPrice)?.items[0]?.goods.id;
    const [goods] = it.stating(count, credit).items;
    const again = it.send("Cy", { ...it.adjustOp(shipment, count, { purpose }), items: [{ ...goods, lot }] });
    it.creditNote(idIn(again, "shipment.despatched", "ship", "shipment"));
    expect(before - freeOf(it, "Cy")).toBe(cost);
  },
);

test("RT-5 an acceptance is refused if the supplier has given another credit since it looked", () => {
  const it = new ReturnFixture();
  const { shipment } = it.delivery();
  const acceptance = it.receiveOp(it.adjustment(shipment, 10));
  it.mustSend("Mia", it.creditOp(shipment, 10, "goods"));
  const codes = [0, 100].map((credited) => it.trySend("Mia", { ...acceptance, credited }));
  expect(codes).toEqual(["TERMS_CHANGED", "ok"]);
});

test("RT-5 a credit can be in a currency that the ledger does not have", () => {
  const it = new ReturnFixture();
  const { shipment } = it.delivery({ currency: "USD", payment: { kind: "outside" } });
  const back = it.adjustment(shipment, 10, it.stating(10, 70));
  expect(it.creditNote(back)).toMatchObject({ currency: "USD", amount: 70, refunded: 0 });
});

test("RT-7 a credit that covers the rest of an invoice pays out its pool", () => {
  const it = new ReturnFixture();
  const { shipment } = it.delivery(ON_TERMS);
  it.mustSend("Cy", { kind: "invoice.pay", invoice: it.invoiceOf(shipment).id, amount: 900 });
  expect(it.creditNote(it.adjustment(shipment, 30))).toMatchObject({ amount: 300, deducted: 100 });
  expect(it.invoiceOf(shipment)).toMatchObject({ status: "PAID", paid: 900, pooled: 0 });
});

test("RT-7 attack: a return ends a default, but does not remove it from the credit record", () => {
  const it = new ReturnFixture();
  const { shipment } = it.delivery(ON_TERMS);
  it.mustSend("Cy", new Company(it.ledger).pay(freeOf(it, "Cy")));
  it.ledger.wait(90n * DAY);
  it.creditNote(it.adjustment(shipment, 100));
  expect(it.invoiceOf(shipment)).toMatchObject({ status: "PAID", interest: 0 });
  expect(it.ledger.view.get(creditRecords, it.ledger.id("Cy"))).toEqual({ defaults: 1, overdue: 0 });
});

test("RT-7 without visible prices, a credit note has only quantities", () => {
  const it = new ReturnFixture();
  const { shipment } = it.delivery({
    payment: { kind: "outside" },
    lines: [{ ...it.line(), price: undefined }],
  });
  expect(it.creditNote(it.adjustment(shipment, 30))).toMatchObject({
    amount: 0,
    refunded: 0,
    lines: [{ quantity: 30 }],
  });
  const mia = new Company(it.ledger, "Mia").hire("Ben", "finance", 500);
  expect(mia.code("Ben", it.creditOp(shipment, 1, "goods"))).toBe("APPROVAL_NEEDED");
  expect([71, 70].map((count) => it.trySend("Mia", it.creditOp(shipment, count, "goods")))).toEqual([
    "CREDIT_EXCEEDED",
    "ok",
  ]);
});

test("RT-6 attack: without visible prices, goods that were credited are not credited again when they go back", () => {
  const it = new ReturnFixture();
  const { shipment } = it.delivery({
    payment: { kind: "outside" },
    lines: [{ ...it.line(), price: undefined }],
  });
  it.mustSend("Mia", it.creditOp(shipment, 10, "goods"));
  const credited = [15, 10].map((count) => it.creditNote(it.adjustment(shipment, count)).lines);
  expect(credited).toMatchObject([[{ quantity: 5 }], [{ quantity: 10 }]]);
});

test("RT-8 attack: cycles of returns and deliveries stay within the limits of both parties' staff", () => {
  const it = new ReturnFixture();
  const { shipment, order } = it.delivery();
  const cy = new Company(it.ledger).hire("Ada", "buyer").allow("Ada", "buyer", ["transfer"], 500);
  const mia = new Company(it.ledger, "Mia")
    .hire("Ben", "warehouse")
    .allow("Ben", "warehouse", ["transfer"], 500);
  const sent = cy.send("Ada", [it.adjustOp(shipment, 30, { reopens: true })]);
  expect(mia.code("Ben", it.receiveOp(idIn(sent, "shipment.despatched", "ship", "shipment")))).toBe("ok");
  const again = it.despatched(30, { order });
  expect(cy.code("Ada", it.receiveOp(again))).toBe("ok");
  expect(cy.code("Ada", it.adjustOp(again, 30, { reopens: true }))).toBe("APPROVAL_NEEDED");
  expect(mia.code("Ben", it.receiveOp(it.adjustment(again, 30)))).toBe("APPROVAL_NEEDED");
});

test("RT-7 attack: cycles of paid deliveries and returns improve no credit record or reputation", () => {
  const it = new ReturnFixture();
  const { ledger } = it;
  ledger.plant(creditRecords, ledger.id("Cy"), { defaults: 1, overdue: 0 });
  const standing = () => [
    ...readAll(ledger.store, creditRecords),
    ...readAll(ledger.store, reputations),
    freeOf(it, "Cy"),
  ];
  const before = standing();
  const order = it.confirmed({ ...ON_TERMS, lines: [it.line(10, 10, 1)] });
  for (let cycle = 0; cycle < 3; cycle++) {
    const shipment = it.despatched(10, { order });
    it.mustSend("Cy", it.receiveOp(shipment));
    it.mustSend("Cy", { kind: "invoice.pay", invoice: it.invoiceOf(shipment).id, amount: 100 });
    it.creditNote(it.adjustment(shipment, 10, { reopens: true }));
  }
  ledger.wait(90n * DAY);
  expect(standing()).toEqual(before);
});

test("RT-3 attack: a returned over-delivery cannot be delivered and paid for again", () => {
  const it = new ReturnFixture();
  const { shipment, order } = it.delivery({ lines: [{ ...it.line(50), toleranceBps: 10_000 }, it.line()] });
  it.creditNote(it.adjustment(shipment, 40));
  expect(it.trySend("Mia", it.despatchOp(1, { order }))).toBe("LINE_EXCEEDED");
});

const ACKNOWLEDGED = { ...difference({}), acknowledged: 1 };

test("RT-8 attack: returning the pieces that were rounded down does not make the rest dearer", () => {
  const it = new ReturnFixture();
  const before = freeOf(it, "Cy");
  const order = it.confirmed({ lines: [it.line(10, 1, 10)] });
  const delivered: Id<"ship">[] = [];
  for (let count = 1; count <= 10; count++) {
    const shipment = it.despatched(1, { order });
    it.mustSend("Cy", it.receiveOp(shipment));
    delivered.push(shipment);
    const free = count <= 8 && delivered[count - 5];
    if (free) it.mustSend("Mia", it.receiveOp(it.adjustment(free, 1)));
  }
  expect(before - freeOf(it, "Cy")).toBe(1);
});

test("RT-8 attack: a replacement that costs less than half a cent counts against the limit", () => {
  const it = new ReturnFixture();
  const { shipment } = it.delivery({ lines: [it.line(100, 1, 10)] });
  const cy = new Company(it.ledger).hire("Ada", "buyer").allow("Ada", "buyer", ["transfer"], 1);
  const replace = () => cy.code("Ada", it.adjustOp(shipment, 4, { reopens: true }));
  expect([replace(), replace()]).toEqual(["ok", "APPROVAL_NEEDED"]);
});

test("RT-1 a blocked lot returns with an acknowledgement, and keeps its block", () => {
  const it = new ReturnFixture();
  const despatch = it.despatchOp(it.portion(10, it.register(10, { programme: it.programme() })));
  const shipment = idIn(it.send("Sue", despatch), "shipment.despatched", "ship", "shipment");
  it.mustSend("Cy", it.receiveOp(shipment));
  it.mustSend("Cert", { kind: "lot.block", lot: it.lotsOf(shipment).id, reason: digestOf("report") });
  const back = it.adjustment(shipment, 6);
  expect(it.trySend("Sue", it.receiveOp(back))).toBe("WARNING_UNACKNOWLEDGED");
  it.mustSend("Sue", it.receiveOp(back, ACKNOWLEDGED));
  const { id, received } = it.lotsOf(back);
  expect([received?.status, countsOf(it.ledger.view, { kind: "lot", id }).blocks]).toEqual([
    "QUARANTINED",
    1,
  ]);
  it.expectInvariants();
});

test("RT-2 restored goods, and goods that a failed inspection split off, can be returned", () => {
  const it = new ReturnFixture();
  const { shipment, lot } = it.delivery();
  it.mustSend("Cy", { kind: "lot.lose", lot, quantity: 10 });
  const restored = it.send("Cy", { kind: "lot.restore", lot, quantity: 10, reason: "Found" });
  it.creditNote(it.adjustment(shipment, 10, {}, idIn(restored, "lot.restored", "lot", "into")));
  const inspection = { kind: "lot.inspect", lot, verdict: "FAIL", reworked: [], digest: digestOf("report") };
  const failed = idIn(it.send("Cy", inspection), "lot.inspected", "lot", "lot");
  expect(failed).not.toEqual(lot);
  const back = it.adjustment(shipment, 90, {}, failed);
  it.mustSend("Mia", it.receiveOp(back, ACKNOWLEDGED));
  expect(it.lotsOf(back).received).toMatchObject({ status: "QUARANTINED", left: 90 });
});

test("RT-4 attack: raising a receipt does not avoid the quarantine after a breach", () => {
  const it = new ReturnFixture();
  const shipment = it.breached();
  it.mustSend("Cy", it.receiveOp(shipment, difference({ missing: 10 })));
  const more = it.adjustment(shipment, 10, { purpose: "raise" });
  it.mustSend("Cy", it.receiveOp(more, { ...difference({ missing: 5 }), acknowledged: 1 }));
  expect(it.lotsOf(more).received?.status).toBe("QUARANTINED");
  expect(it.trySend("Mia", it.adjustOp(more, 5, { purpose: "raise" }))).toBe("WRONG_STATUS");
});

test("RT-8 attack: staff without a grant return nothing, whatever the goods cost", () => {
  const it = new ReturnFixture();
  const cy = new Company(it.ledger).hire("Ada", "warehouse");
  const outside = { payment: { kind: "outside" } } as const;
  const orders = [
    {},
    outside,
    { lines: [it.line(100, 0)] },
    { ...outside, lines: [{ ...it.line(), price: undefined }] },
  ];
  const withoutOrder = it.despatched(10, { price: { currency: "EUR", amounts: [amount(100)] } });
  it.mustSend("Cy", { ...it.receiveOp(withoutOrder), price: { currency: "EUR", amount: 100 } });
  const deliveries = [...orders.map((terms) => it.delivery(terms).shipment), withoutOrder];
  const sendBack = () => new Set(deliveries.map((id) => cy.code("Ada", it.adjustOp(id, 10))));
  expect(sendBack()).toEqual(new Set(["APPROVAL_NEEDED"]));
  cy.allow("Ada", "warehouse", ["transfer"]);
  expect(sendBack()).toEqual(new Set(["ok"]));
});

test("I-32 attack: staff cannot choose the logger whose reading marks the goods", () => {
  const it = new ReturnFixture();
  const order = it.confirmed();
  const mia = new Company(it.ledger, "Mia").hire("Ben", "warehouse");
  expect(mia.code("Ben", it.despatchOp(10, { order, ...LOGGED }))).toBe("APPROVAL_NEEDED");
  expect(mia.code("Ben", it.despatchOp(10, { order }))).toBe("ok");
});
