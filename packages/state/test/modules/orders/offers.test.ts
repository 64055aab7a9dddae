import { DAY, type Id, must, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { licences } from "../../../src/modules/licences/records.ts";
import { offers } from "../../../src/modules/orders/records.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/certified.ts";
import { Trade } from "./trade.ts";

function takeOf(offer: Id<"offr">, qty = 1) {
  return { kind: "offer.take", offer, qty, configDigest: undefined } as const;
}

describe("licences", () => {
  test("A-4 an order may get its licence after it was accepted, for what isn't in the making yet", () => {
    const trade = new Trade();
    const order = trade.accepted();
    trade.must("Mia", { kind: "workshop.open", order, qty: 1 });
    const licence = trade.plantLicence(5);
    trade.must("Mia", { kind: "order.useLicence", order, licence });
    expect(trade.order(order)).toMatchObject({ licence, quota: 2 });
    expect(trade.code("Mia", { kind: "order.useLicence", order, licence })).toBe("WRONG_STATUS");
    trade.ledger.wait(21n * DAY);
    expect(trade.ledger.view.get(licences, licence)).toMatchObject({ reserved: 0 });
  });
});

describe("offers", () => {
  test("A-1 who takes a firm one has an order that is accepted, with bond and quota", () => {
    const trade = new Trade();
    const licence = trade.plantLicence(5);
    const offer = trade.offer({ licence });
    const order = idIn(trade.must("Cy", takeOf(offer, 3)), "order.placed", "ordr", "order");
    const { now } = trade.ledger;
    expect(trade.order(order)).toMatchObject({ status: "ACCEPTED", licence, quota: 3 });
    expect(trade.terms(order)).toMatchObject({
      buyer: trade.ledger.id("Cy"),
      qty: 3,
      dueAt: now + 10n * DAY,
    });
    expect(trade.held("Cy", "Mia")).toEqual([16_797, 1_000]);
    expect(trade.ledger.view.get(licences, licence)).toMatchObject({ reserved: 3 });
    // What is reserved survives the licence, and comes back when the order is over.
    const record = must(trade.ledger.view.get(licences, licence), "a licence");
    trade.ledger.plant(licences, licence, { ...record, status: "REVOKED" });
    trade.must("Mia", { kind: "workshop.open", order, qty: 2 });
    expect(trade.order(order).quota).toBe(1);
    trade.ledger.wait(21n * DAY);
    expect(trade.ledger.view.get(licences, licence)).toMatchObject({ reserved: 0 });
    trade.expectSound();
  });

  test("A-1 of one that isn't firm the maker accepts each order, while the offer stands", () => {
    const trade = new Trade();
    const offer = trade.offer({ firm: false, until: trade.after(2n * DAY) });
    const order = idIn(trade.must("Cy", takeOf(offer)), "order.placed", "ordr", "order");
    expect(trade.order(order)).toMatchObject({ status: "PLACED" });
    expect(trade.terms(order).acceptBy).toBe(must(trade.ledger.view.get(offers, offer), "it").until);
    expect(trade.held("Mia")).toEqual([0]);
    // Nobody empties it by orders that he withdraws.
    expect(trade.ledger.view.get(offers, offer)).toMatchObject({ status: "OPEN", qtyLeft: 5 });
    trade.must("Mia", { kind: "order.accept", order, licence: undefined });
    trade.expectSound();
  });

  test("A-1 it is good up to and with its end, for what is left, at the prices of then", () => {
    const trade = new Trade({ cash: 100_000, mias: 20_000 });
    const offer = trade.offer({ qty: 2 });
    const { until } = must(trade.ledger.view.get(offers, offer), "an offer");
    expect(trade.code("Cy", takeOf(offer, 3))).toBe("QUANTITY_EXCEEDED");
    expect(trade.codeAt(until, "Cy", takeOf(offer))).toBe("ok");
    expect(trade.codeAt(until + 1n, "Cy", takeOf(offer))).toBe("WRONG_STATUS");
    const other = trade.offer({ qty: 1 });
    trade.plantKit({ fee: amount(4_000), feeSeq: 2 });
    expect(trade.code("Cy", takeOf(other))).toBe("TERMS_CHANGED");
    trade.plantKit({});
    expect(trade.code("Cy", takeOf(other))).toBe("ok");
    expect(trade.ledger.view.get(offers, other)).toMatchObject({ status: "CLOSED", qtyLeft: 0 });
    trade.expectSound();
  });

  test("A-1 a withdrawn one is taken by nobody, and orders on it run on", () => {
    const trade = new Trade();
    const offer = trade.offer({ leadTime: Nanos.of(DAY) });
    const order = idIn(trade.must("Cy", takeOf(offer)), "order.placed", "ordr", "order");
    trade.must("Mia", { kind: "offer.withdraw", offer });
    expect(trade.code("Cy", takeOf(offer))).toBe("WRONG_STATUS");
    expect(trade.order(order).status).toBe("ACCEPTED");
    trade.expectSound();
  });
});
