import { expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { OUTSIDE, PurchasingFixture } from "./purchasing-fixture.ts";

test("DV-7 an over-delivery within the tolerance is paid, and completes the order", () => {
  const it = new PurchasingFixture();
  const order = it.confirmed({ lines: [{ ...it.line(100, 1, 1), toleranceBps: 550 }] });
  expect(it.trySend("Mia", it.despatchOp(106, { order }))).toBe("LINE_EXCEEDED");
  const { events } = it.mustSend("Cy", it.receiveOp(it.despatched(105, { order })));
  expect(events).toContainEqual(expect.objectContaining({ kind: "pay.transferred", amount: 105 }));
  expect(it.purchase(order).status).toBe("COMPLETED");
  it.expectInvariants();
});

test("DV-7 attack: a tolerance counts against a buyer's limit", () => {
  const it = new PurchasingFixture();
  const company = new Company(it.ledger, "Cy").hire("Max", "buyer", 105);
  const place = (toleranceBps: number) =>
    company.code("Max", it.createOp({ lines: [{ ...it.line(100, 1, 1), toleranceBps }] }));
  expect([place(600), place(500)]).toEqual(["APPROVAL_NEEDED", "ok"]);
});

test("PO-6 an outside supplier's excess is received, and the order's other lines can still change", () => {
  const it = new PurchasingFixture();
  const purchase = it.placed({ ...OUTSIDE, lines: [it.line(), it.line()] }, "Mia");
  expect(it.trySend("Mia", it.deliveryOp(purchase, 104))).toBe("ok");
  const terms = (count: number) => {
    const { version, quantity, dueAt, price } = it.line(count);
    return { version, quantity, dueAt, price };
  };
  const propose = (first: number) =>
    it.trySend("Mia", {
      kind: "purchase.propose",
      purchase,
      revision: 0,
      change: { lines: [terms(first), terms(50)], hiddenPrices: undefined },
    });
  expect([99, 100].map(propose)).toEqual(["LINE_EXCEEDED", "ok"]);
  expect(it.purchase(purchase).lines).toMatchObject([{ quantity: 100, received: 104 }, { quantity: 50 }]);
  it.expectInvariants();
});

test("PO-6 attack: each excess counts once against the receiver's limit, with its VAT", () => {
  const it = new PurchasingFixture();
  const company = new Company(it.ledger, "Mia").hire("Max", "buyer", 600);
  const line = it.line(100, 100, 1);
  const taxed = { ...line, price: { ...line.price, vatBps: 2_000 }, toleranceBps: 1_000 };
  const purchase = it.placed({ ...OUTSIDE, lines: [taxed, line] }, "Mia");
  const receive = (count: number) => company.code("Max", it.deliveryOp(purchase, count));
  expect([116, 113, 3, 2, 1].map(receive)).toEqual([
    "APPROVAL_NEEDED",
    "ok",
    "APPROVAL_NEEDED",
    "ok",
    "APPROVAL_NEEDED",
  ]);
});

test("PO-6 attack: staff need an approval for an excess without a price", () => {
  const it = new PurchasingFixture();
  const company = new Company(it.ledger, "Mia").hire("Max", "buyer", 600);
  const purchase = it.placed({ ...OUTSIDE, lines: [{ ...it.line(), price: undefined }] }, "Mia");
  const receive = (count: number) => company.code("Max", it.deliveryOp(purchase, count));
  expect([101, 100].map(receive)).toEqual(["APPROVAL_NEEDED", "ok"]);
});

test("PO-5 receipts at a net price cost the same in total as one receipt, and fix the rate", () => {
  const it = new PurchasingFixture();
  const line = it.line(100, 840, 1);
  const at = (vatBps: number) => ({ ...line, price: { ...line.price, vatBps } });
  const order = it.confirmed({ lines: [at(1_900)] });
  for (const amount of [1_000, 999, 1_000]) {
    const { events } = it.mustSend("Cy", it.receiveOp(it.despatched(1, { order })));
    expect(events).toContainEqual(expect.objectContaining({ kind: "pay.transferred", amount }));
  }
  expect(it.trySend("Cy", it.proposeOp(order, at(700)))).toBe("PURCHASE_TERMS");
  it.expectInvariants();
});
