import { DAY, Duration, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { licences } from "../../../src/records/licences.ts";
import { offerSales, offers } from "../../../src/records/orders.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/world.ts";
import { OrderFixture } from "./order-fixture.ts";

function takeOp(offer: Id<"offr">, quantity = 1) {
  return { kind: "offer.take", offer, quantity, configDigest: undefined } as const;
}

describe("licences", () => {
  test("A-4 a licence attached after acceptance reserves quota for the unplanned units only", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    fixture.mustSend("Mia", { kind: "stub.open", order, quantity: 1 });
    const licence = fixture.plantLicence(5);
    fixture.mustSend("Mia", { kind: "order.useLicence", order, licence });
    expect(fixture.order(order)).toMatchObject({ licence, quota: 2 });
    expect(fixture.code("Mia", { kind: "order.useLicence", order, licence })).toBe("WRONG_STATUS");
    fixture.ledger.wait(21n * DAY);
    expect(fixture.ledger.view.get(licences, licence)).toMatchObject({ reserved: 0 });
  });
});

describe("offers", () => {
  test("A-1 taking a firm offer creates an accepted order with bond and quota", () => {
    const fixture = new OrderFixture();
    const licence = fixture.plantLicence(5);
    const offer = fixture.offer({ licence });
    const order = idIn(fixture.mustSend("Cy", takeOp(offer, 3)), "order.placed", "ordr", "order");
    const { now } = fixture.ledger;
    expect(fixture.order(order)).toMatchObject({ status: "ACCEPTED", licence, quota: 3 });
    expect(fixture.terms(order)).toMatchObject({
      buyer: fixture.ledger.id("Cy"),
      quantity: 3,
      dueAt: now + 10n * DAY,
    });
    expect(fixture.held("Cy", "Mia")).toEqual([16_797, 2_000]);
    expect(fixture.ledger.view.get(licences, licence)).toMatchObject({ reserved: 5 });
    // Reserved quota outlives the licence and is released when the order ends.
    const record = must(fixture.ledger.view.get(licences, licence), "a licence");
    fixture.ledger.plant(licences, licence, { ...record, status: "REVOKED" });
    fixture.mustSend("Mia", { kind: "stub.open", order, quantity: 2 });
    expect(fixture.order(order).quota).toBe(1);
    fixture.ledger.wait(21n * DAY);
    expect(fixture.ledger.view.get(licences, licence)).toMatchObject({ reserved: 0 });
    fixture.expectInvariants();
  });

  test("A-1 an order on a non-firm offer must be accepted within half of the lead time", () => {
    const fixture = new OrderFixture();
    const offer = fixture.offer({ firm: false, until: fixture.after(20n * DAY) });
    const order = idIn(fixture.mustSend("Cy", takeOp(offer)), "order.placed", "ordr", "order");
    const { now } = fixture.ledger;
    expect(fixture.terms(order)).toMatchObject({ acceptBy: now + 5n * DAY, dueAt: now + 10n * DAY });
  });

  test("A-1 an order on a non-firm offer needs the maker's acceptance before the offer expires", () => {
    const fixture = new OrderFixture();
    const offer = fixture.offer({ firm: false, until: fixture.after(2n * DAY) });
    const order = idIn(fixture.mustSend("Cy", takeOp(offer)), "order.placed", "ordr", "order");
    expect(fixture.order(order)).toMatchObject({ status: "PLACED" });
    expect(fixture.terms(order).acceptBy).toBe(must(fixture.ledger.view.get(offers, offer), "it").until);
    expect(fixture.held("Mia")).toEqual([0]);
    // The quantity is unchanged, so orders that are later withdrawn cannot drain the offer.
    expect(fixture.ledger.view.get(offers, offer)).toMatchObject({ status: "OPEN", quantity: 5 });
    expect(fixture.ledger.view.get(offerSales, offer)).toBeUndefined();
    fixture.mustSend("Mia", { kind: "order.accept", order, licence: undefined });
    fixture.expectInvariants();
  });

  test("A-1 an offer is valid until its exact deadline, for the remaining quantity, at unchanged prices", () => {
    const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
    const offer = fixture.offer({ quantity: 2 });
    const { until } = must(fixture.ledger.view.get(offers, offer), "an offer");
    expect(fixture.code("Cy", takeOp(offer, 3))).toBe("QUANTITY_EXCEEDED");
    expect(fixture.codeAt(until, "Cy", takeOp(offer))).toBe("ok");
    expect(fixture.codeAt(until + 1n, "Cy", takeOp(offer))).toBe("WRONG_STATUS");
    const other = fixture.offer({ quantity: 1 });
    fixture.plantKit({ fee: amount(4_000), feeSeq: 2 });
    expect(fixture.code("Cy", takeOp(other))).toBe("TERMS_CHANGED");
    fixture.plantKit({});
    expect(fixture.code("Cy", takeOp(other))).toBe("ok");
    expect(fixture.ledger.view.get(offers, other)).toMatchObject({ status: "CLOSED" });
    fixture.expectInvariants();
  });

  test.each([
    ["withdrawn", 1_000, 1],
    ["expired", 1_000, 1],
    ["sold out", 2_000, 5],
    ["out of bonds", 3_000, 3],
  ])("A-1 a firm offer that is %s closes, and returns its unused bonds and quota", (how, held, reserved) => {
    const fixture = new OrderFixture({ makerCash: 3_000 });
    const licence = fixture.plantLicence(5);
    const offer = fixture.offer({ licence, maxOrders: 3, until: fixture.after(DAY) });
    fixture.mustSend("Cy", takeOp(offer));
    if (how === "withdrawn") fixture.mustSend("Mia", { kind: "offer.withdraw", offer });
    if (how === "expired") fixture.ledger.wait(DAY);
    if (how === "sold out") fixture.mustSend("Cy", takeOp(offer, 4));
    if (how === "out of bonds") fixture.mustSend("Cy", takeOp(offer), takeOp(offer));
    expect(fixture.ledger.view.get(offers, offer)?.status).toBe("CLOSED");
    expect(fixture.held("Mia")).toEqual([held]);
    expect(fixture.ledger.view.get(licences, licence)).toMatchObject({ reserved });
    fixture.expectInvariants();
  });

  test("A-1 a withdrawn offer cannot be taken, and its existing orders continue", () => {
    const fixture = new OrderFixture();
    const offer = fixture.offer({ leadTime: Duration.of(DAY) });
    const order = idIn(fixture.mustSend("Cy", takeOp(offer)), "order.placed", "ordr", "order");
    fixture.mustSend("Mia", { kind: "offer.withdraw", offer });
    expect(fixture.code("Cy", takeOp(offer))).toBe("WRONG_STATUS");
    expect(fixture.order(order).status).toBe("ACCEPTED");
    fixture.expectInvariants();
  });
});
