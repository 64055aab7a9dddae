import { DAY, type Id, must } from "@touchmark/core";
import { beforeEach, expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { lots } from "../../src/records/materials.ts";
import { idIn, participantOf, plantParticipant } from "../modules/certification/world.ts";
import { LOGGED, PurchasingFixture } from "../modules/purchasing/purchasing-fixture.ts";
import { codeOf } from "../support/ledger.ts";
import { amount, free } from "../support/money.ts";
import { despatchLot, lotDespatchOp, lotReceiptOp, shipLot } from "../support/shipments.ts";

let it: PurchasingFixture;
beforeEach(() => {
  it = new PurchasingFixture();
});

const sell = (cents?: number) => despatchLot(it.ledger, it.register(50), "Sue", "Cy", cents);
const receive = (...args: Parameters<typeof lotReceiptOp>) => it.trySend("Cy", lotReceiptOp(...args));
const lotOf = (id: Id<"lot">) => must(it.view.get(lots, id), "a lot");
const paid = () => 10_000 - free(it.ledger, "Cy");

function adjust(by: string, shipment: Id<"ship">, purpose: string, count: number, credit?: number) {
  const terms = { reference: it.serial(), reason: "Miscounted", reopens: false, until: it.after(DAY) };
  const op = {
    kind: "shipment.adjust",
    shipment,
    purpose,
    ...terms,
    items: [{ item: 0, quantity: count, credit }],
  };
  return idIn(it.send(by, op), "shipment.despatched", "ship", "shipment");
}

test("B-3 a receiver pays once, and only a price that it repeats", () => {
  const { shipment, lot } = sell(400);
  const codes = [undefined, 399, 401, 400, 400].map((cents) => receive(shipment, { cents }));
  expect(codes).toEqual(["TERMS_CHANGED", "TERMS_CHANGED", "TERMS_CHANGED", "ok", "WRONG_STATUS"]);
  expect([paid(), free(it.ledger, "Sue"), lotOf(lot).owner]).toEqual([400, 400, it.ledger.id("Cy")]);
  expect(receive(sell().shipment, { cents: 1 })).toBe("TERMS_CHANGED");
});

test("B-3 a receiver that cannot pay gets no goods on credit", () => {
  const { shipment, lot } = sell(10_001);
  expect(receive(shipment, { cents: 10_001 })).toBe("INSUFFICIENT_FUNDS");
  expect(lotOf(lot)).toMatchObject({ owner: it.ledger.id("Sue"), status: "IN_TRANSIT" });
});

test("B-3 a receiver that keeps only the dearer item pays that item's price", () => {
  const price = { currency: "EUR", amounts: [amount(10), amount(900)] };
  const shipment = it.despatched(1, { items: [it.portion(100), it.portion(1)], price });
  expect(receive(shipment, { cents: 910, rejected: 100 })).toBe("ok");
  expect(paid()).toBe(900);
});

test("B-3 a supplier cannot add a price to an order, or leave an item without one", () => {
  const price = { currency: "EUR", amounts: [amount(10)] };
  for (const changes of [{ order: it.confirmed() }, { items: [it.portion(1), it.portion(1)] }])
    expect(it.trySend("Mia", it.despatchOp(1, { ...changes, price }))).toBe("LINE_MISMATCH");
  expect(it.trySend("Mia", it.despatchOp(1, { price: { ...price, currency: "USD" } }))).toBe("NOT_FOUND");
});

test("B-3 RT-4 a receiver that understates its receipt pays for the correction", () => {
  const { shipment } = sell(400);
  expect([receive(shipment, { cents: 400, rejected: 40 }), paid()]).toEqual(["ok", 80]);
  const raise = adjust("Sue", shipment, "raise", 40);
  expect([receive(raise), receive(raise, { cents: 320 }), paid()]).toEqual(["TERMS_CHANGED", "ok", 400]);
});

test("B-3 RT-5 returns and credits together repay no more than the price", () => {
  const { shipment } = sell(400);
  const credit = (cents: number) =>
    it.trySend("Sue", {
      kind: "credit.issue",
      shipment,
      reference: "C-1",
      reason: "Late",
      basis: { kind: "price", amount: cents },
    });
  expect([credit(1), receive(shipment, { cents: 400 })]).toEqual(["WRONG_STATUS", "ok"]);
  it.mustSend("Sue", lotReceiptOp(adjust("Cy", shipment, "return", 10, 80), { cents: 80 }));
  expect([paid(), credit(321), credit(300), paid()]).toEqual([320, "CREDIT_EXCEEDED", "ok", 20]);
  it.mustSend("Sue", lotReceiptOp(adjust("Cy", shipment, "return", 40, 20), { cents: 20 }));
  expect(paid()).toBe(0);
});

test("B-3 a price does not let staff sell goods without an approval", () => {
  const cy = new Company(it.ledger).hire("Max", "warehouse", 100);
  const lot = it.giveLot("Cy", 50);
  expect(cy.code("Max", lotDespatchOp(it.ledger, lot, "Ben", 1))).toBe("APPROVAL_NEEDED");
});

test("B-3 an unwanted shipment costs its receiver nothing, and does not keep its account open", () => {
  const before = participantOf(it.ledger, "Cy");
  const { shipment, lot } = sell(400);
  expect(participantOf(it.ledger, "Cy")).toEqual(before);
  expect([receive(shipment, { rejected: 50 }), paid(), lotOf(lot).status]).toEqual(["ok", 0, "OPEN"]);
  const ignored = despatchLot(it.ledger, lot, "Sue", "Ben", 400).shipment;
  expect(it.trySend("Ben", { kind: "participant.close" })).toBe("ok");
  it.ledger.wait(2n * DAY);
  expect(it.trySend("Sue", { kind: "shipment.takeBack", shipment: ignored })).toBe("ok");
  expect(it.trySend("Sue", lotDespatchOp(it.ledger, it.register(1), "Ben"))).toBe("CLOSED");
});

test("B-3 a buyer's lot does not show what the seller has used or sold", () => {
  const source = it.register(100);
  it.mustSend(
    "Sue",
    { kind: "lot.lose", lot: source, quantity: 7 },
    { kind: "lot.split", lot: source, quantities: [13] },
  );
  const bought = lotOf(shipLot(it.ledger, source, "Sue", "Cy"));
  expect(bought).toMatchObject({ registered: 80, left: 80, lost: 0, moved: 0 });
  expect(lotOf(source).owner).toEqual(it.ledger.id("Sue"));
});

test("B-3 an unverified participant can receive a lot and pass it on, but cannot mark it with a logger", () => {
  plantParticipant(it.ledger, "Cy", () => ({ status: "UNVERIFIED" }));
  const despatch = lotDespatchOp(it.ledger, shipLot(it.ledger, it.register(5), "Sue", "Cy"), "Mia");
  expect([it.trySend("Cy", { ...despatch, ...LOGGED }), it.trySend("Cy", despatch)]).toEqual([
    "NOT_VERIFIED",
    "ok",
  ]);
});

test("L-8 B-3 a price counts against the spending limit of the key that receives", () => {
  const shipments = [sell(400).shipment, sell(400).shipment];
  it.delegate("Cy", "Max", [3224], shipments, 500);
  const codes = shipments.map((id) =>
    codeOf(
      it.ledger.sendAny({ by: "Max", for: it.ledger.id("Cy"), ops: [lotReceiptOp(id, { cents: 400 })] }),
    ),
  );
  expect([...codes, paid()]).toEqual(["ok", "SPENDING_LIMIT", 400]);
});
