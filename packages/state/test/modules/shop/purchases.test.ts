import { bytesToHex, DAY, encode, HOUR, must, ZERO_DIGEST } from "@touchmark/core";
import { outage, plantAccount } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { registry } from "../../../src/ledger/ledger.ts";
import { ordersLeft, rateCards } from "../../../src/modules/shop/records.ts";
import { advances } from "../../../src/records/finance.ts";
import { orderOutcomes, orders, TAX_BPS_MAX } from "../../../src/records/orders.ts";
import { expectCost } from "../../staff/approver.ts";
import { amount } from "../../support/money.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { ADDRESS, type BuyChange, days, NO_RULING, PurchaseFixture } from "./purchase-fixture.ts";

const [CY_START, MIA_START] = [30_000, 2_000];

describe("rate cards", () => {
  test("A-13 only its maker changes or withdraws a card, and setting it again reopens it", () => {
    const it = new PurchaseFixture();
    const { card } = it;
    const withdraw = { kind: "rateCard.withdraw", card } as const;
    expect([it.code("Max", it.cardOp({ card })), it.code("Max", withdraw)]).toEqual([
      "NOT_YOURS",
      "NOT_YOURS",
    ]);
    it.mustSend("Mia", withdraw);
    expect(it.code("Cy", it.buyOp())).toBe("WRONG_STATUS");
    it.revise();
    expect(it.ledger.view.get(rateCards, card)).toMatchObject({ revision: 2, status: "ACTIVE" });
    expect(it.code("Cy", it.buyOp())).toBe("ok");
  });

  test("A-13 a card with an ambiguous price or unusable terms is refused", () => {
    const it = new PurchaseFixture();
    const { zones, materials } = it.cardOp();
    const cards = [
      it.cardOp({ zones: [...zones, ...zones] }),
      it.cardOp({ materials: [...materials, ...materials] }),
      it.cardOp({ discounts: [10, 10].map((minQuantity) => ({ minQuantity, bps: 500 })) }),
      it.cardOp({ discounts: [{ minQuantity: 2, bps: 10_000 }] }),
      it.cardOp({}, { acceptWithin: days(6) }),
      it.cardOp({}, { window: days(1) }),
      it.cardOp({ leadTime: days(720) }),
      it.cardOp({}, { arbiter: it.ledger.id("Max") }),
      it.cardOp({ currency: "CHF" }),
    ];
    expect(cards.map((op) => it.code("Mia", op))).toEqual([
      ...["DUPLICATE", "DUPLICATE", "INVALID_BOUNDS", "INVALID_BOUNDS"],
      ...["DEADLINE_OUT_OF_BOUNDS", "DEADLINE_OUT_OF_BOUNDS", "DEADLINE_OUT_OF_BOUNDS"],
      ...["ROLE_MISSING", "NOT_FOUND"],
    ]);
  });

  test("A-13 a card cannot lock a buyer's money with a long grace period", () => {
    const it = new PurchaseFixture();
    const codes = [30, 31].map((count) => it.code("Mia", it.cardOp({}, { lateMax: days(count) })));
    expect(codes).toEqual(["ok", "DEADLINE_OUT_OF_BOUNDS"]);
  });

  test("A-13 a maker cannot avoid the fund's share with an arbitrary tax rate", () => {
    const it = new PurchaseFixture();
    const encodeWith = (taxBps: number) => () => encode(registry.operationSchema, it.cardOp({ taxBps }));
    expect(encodeWith(TAX_BPS_MAX)).not.toThrow();
    expect(encodeWith(TAX_BPS_MAX + 1)).toThrow();
  });
});

describe("placement", () => {
  test("A-14 an order gets the card's terms, and a later change of the card does not reach it", () => {
    const it = new PurchaseFixture();
    const order = it.buy();
    const { placedAt } = it.order(order);
    it.revise({ taxBps: 0, leadTime: days(50) }, { arbiterFee: amount(1_000) });
    expect(it.order(order)).toMatchObject({
      terms: {
        acceptBy: placedAt + 2n * DAY,
        dueAt: placedAt + 5n * DAY,
        lateMax: 13n * DAY,
        arbiterFee: 600,
      },
      purchase: { revision: 1, material: "PLA", colour: "red", country: "AT", addressDigest: ADDRESS },
    });
    expect(it.held("Cy")).toEqual([5_355 + 600]);
    it.expectInvariants();
  });

  test("A-14 a maker that changes its card after the buyer saw it gets no order", () => {
    const it = new PurchaseFixture();
    const signed = it.buyOp();
    it.revise({}, { arbiterFee: amount(1_000), lateBpsPerDay: 0 });
    expect(it.code("Cy", signed)).toBe("TERMS_CHANGED");
    expect(it.held("Cy")).toEqual([0]);
  });

  test.each<[string, BuyChange, string]>([
    ["another material", { material: "PEEK" }, "NOT_ON_CARD"],
    ["another colour", { colour: "gold" }, "NOT_ON_CARD"],
    ["a country outside the zones", { country: "FR" }, "NOT_ON_CARD"],
    ["less shipping", { shipping: amount(499) }, "PRICE_NOT_AS_CARD"],
    ["less tax", { tax: amount(854) }, "PRICE_NOT_AS_CARD"],
    ["price moved into shipping", { unitPrice: amount(1_000), shipping: amount(2_500) }, "PRICE_NOT_AS_CARD"],
    ["price moved into tax", { unitPrice: amount(1_000), tax: amount(2_855) }, "PRICE_NOT_AS_CARD"],
    ["a price below the minimum", { unitPrice: amount(849), tax: amount(418) }, "PRICE_NOT_AS_CARD"],
    ["the minimum price plus royalties", { unitPrice: amount(850), tax: amount(418) }, "ok"],
    ["a royalty above the buyer's limit", { maxDuesPerUnit: amount(348) }, "TERMS_CHANGED"],
  ])("A-14 an order with %s", (_, change, code) => {
    const it = new PurchaseFixture();
    expect(it.code("Cy", it.buyOp(change))).toBe(code);
  });

  test("A-14 an admitted customer can buy only on a rate card, and an unverified one not at all", () => {
    const it = new PurchaseFixture();
    expect(it.code("Cy", it.placeOp())).toBe("NOT_VERIFIED");
    plantAccount(it.ledger, it.ledger.id("Cy"), { status: "UNVERIFIED" });
    expect(it.code("Cy", it.buyOp())).toBe("NOT_VERIFIED");
  });

  test("A-14 only the order's record holds the destination, and only its parties read it", () => {
    const it = new PurchaseFixture();
    const order = it.received();
    it.mustSend("Cy", { kind: "order.confirm", order });
    const events = it.ledger.blocks.flatMap((block) => block.receipts).flatMap((receipt) => receipt.events);
    expect(events.map((event) => event.kind)).toContain("order.settled");
    for (const event of events) {
      expect(bytesToHex(encode(registry.eventSchema, event))).not.toContain(bytesToHex(ADDRESS));
      expect(Object.values(event)).not.toContain("AT");
    }
    expect(["Cy", "Mia", "Arb", "Max", "Ben"].filter((name) => it.canRead(name, orders, order))).toEqual([
      "Cy",
      "Mia",
      "Arb",
    ]);
  });
});

describe("shipping and tax", () => {
  test("A-15 they stay in escrow until settlement, and carry no royalty or fund share", () => {
    const it = new PurchaseFixture();
    const order = it.received();
    expect([...it.free("Mia"), ...it.held("Cy")]).toEqual([MIA_START - 1_000, 5_355 + 600]);
    it.mustSend("Cy", { kind: "order.confirm", order });
    const charges = { shipping: 500, tax: 855 };
    expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ fund: 60, earned: 3_242, charges });
    expect(it.free("Cy", "Mia", "Ada", "Ben")).toEqual([CY_START - 5_355, MIA_START + 4_597, 232, 466]);
    it.expectInvariants();
  });

  /** 1.00 for a part without royalties, and 99.00 for shipping. */
  function cheapPartWithDearShipping() {
    const it = new PurchaseFixture();
    const zones = [{ countries: ["AT"], price: amount(9_900), transitTime: days(3) }];
    it.revise({ zones, setupFee: amount(0), minPrice: amount(0) });
    const price = { quantity: 1, unitPrice: amount(100), shipping: amount(9_900), tax: amount(1_900) };
    return { it, order: it.ship(it.bought({ ...price, version: it.part().version })) };
  }

  test("A-16 a maker that charges 1 EUR plus 99 EUR shipping and sends an empty box gets nothing", () => {
    const { it, order } = cheapPartWithDearShipping();
    it.take(order, 1);
    it.rule(order, { voidUnits: it.order(order).units });
    expect(it.free("Cy", "Mia", "Arb")).toEqual([CY_START, MIA_START - 600, 600]);
    it.expectInvariants();
  });

  test("A-16 a ruling for the buyer's full share refunds shipping too", () => {
    const { it, order } = cheapPartWithDearShipping();
    it.take(order, 1);
    it.rule(order, { buyerBps: 10_000 });
    // The fund keeps its 0.02.
    expect(it.free("Cy", "Mia")).toEqual([CY_START - 2, MIA_START - 600]);
  });

  test("A-16 a buyer that never receives the box is refunded in full even if no arbiter rules", () => {
    const { it, order } = cheapPartWithDearShipping();
    it.mustSend("Cy", { kind: "order.dispute", order, digest: ZERO_DIGEST });
    for (const wait of [15n, 15n]) it.ledger.wait(wait * DAY);
    expect(it.order(order).status).toBe("SETTLED");
    expect(it.free("Cy", "Mia")).toEqual([CY_START, MIA_START]);
    it.expectInvariants();
  });

  test("A-16 an agreement on one void unit and a 10% refund reduces shipping and tax in proportion", () => {
    const it = new PurchaseFixture();
    const order = it.received();
    const ruling = { ...NO_RULING, voidUnits: it.order(order).units.slice(1), buyerBps: 1_000 };
    it.agree(order, { kind: "settle", ruling });
    // 19% of 30 + 349 + 1,459 + 225.
    const charges = { shipping: 225, tax: 392 };
    expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ fund: 30, earned: 1_459, charges });
    expect(it.free("Cy")).toEqual([CY_START - 2_063 - 392]);
    it.expectInvariants();
  });

  test("A-16 the buyer pays no tax on a late penalty", () => {
    const it = new PurchaseFixture();
    const order = it.bought();
    it.ledger.wait(10n * DAY - HOUR);
    it.take(it.ship(order), 2);
    it.ledger.wait(must(it.order(order).until, "a deadline") - it.ledger.now);
    const charges = { shipping: 500, tax: 817 };
    expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ penalty: 200, charges });
  });

  test.each<[string, (it: PurchaseFixture) => unknown, number]>([
    ["a withdrawal", (it) => it.mustSend("Cy", { kind: "order.withdraw", order: it.buy() }), 0],
    ["a refusal", (it) => it.mustSend("Mia", { kind: "order.decline", order: it.buy() }), 0],
    ["no answer", (it) => [it.buy(), it.ledger.wait(3n * DAY)], 0],
    ["an agreement", (it) => it.agree(it.bought(), { kind: "cancel" }), 0],
    ["a default", (it) => [it.bought(), it.ledger.wait(19n * DAY), it.ledger.wait(14n * DAY)], 400],
  ])("A-15 an order that ends by %s refunds them", (_, cancel, bond) => {
    const it = new PurchaseFixture();
    cancel(it);
    expect([...it.free("Cy"), ...it.held("Cy")]).toEqual([CY_START + bond, 0]);
    it.expectInvariants();
  });

  test("I-21 a buyer's staff that drop one of two units count half of the shipping, with its tax", () => {
    const it = new PurchaseFixture();
    const order = it.bought();
    plantAccount(it.ledger, it.ledger.id("Cy"), { status: "VERIFIED" });
    const proposal = { kind: "amend", terms: { ...it.terms(order), quantity: 1 } };

    // 25.00 and 22.50 cost 29.75 and 26.78 with tax.
    expectCost(it, "Cy", { kind: "order.propose", order, proposal }, 297);
  });

  test("A-15 an amendment keeps the shipping price and recomputes the tax", () => {
    const it = new PurchaseFixture();
    const order = it.bought();
    expect(it.held("Cy")).toEqual([4_500 + 855 + 600]);
    it.amendQuantity(order, 1);
    expect(it.held("Cy")).toEqual([2_500 + 475 + 600]);
    it.expectInvariants();
  });

  test("A-16 shipping and tax neither secure nor repay an advance", () => {
    const it = new PurchaseFixture();
    plantRole(it.ledger, "Max", "financier");
    const order = it.bought();
    const request = (repayment: number) => ({
      kind: "advance.request",
      ...{ order, financier: it.ledger.id("Max"), amount: 1_000, repayment },
      lateInterest: { bpsPerYear: 0, capBps: 0 },
    });
    expect(it.code("Mia", request(3_243))).toBe("AMOUNT_NOT_COVERED");
    const advance = idIn(it.mustSend("Mia", request(3_242)), "advance.requested", "advn", "advance");
    it.mustSend("Max", { kind: "advance.fund", advance });
    it.take(it.ship(order), 2);
    it.rule(order, { buyerBps: 5_000 });
    expect(it.ledger.view.get(advances, advance)?.status).toBe("INVOICED");
    expect(it.free("Max")).toEqual([1_000 + 1_621]);
  });
});

describe("leaving after checking the file", () => {
  const leave = (order: ReturnType<PurchaseFixture["buy"]>) =>
    ({ kind: "order.leaveAfterCheck", order }) as const;

  test("A-17 the maker can leave until the last nanosecond, and its public record counts the order", () => {
    const it = new PurchaseFixture();
    const [first, second] = [it.bought(), it.bought()];
    const deadlineOf = (order: typeof first) => must(it.order(order).committedAt, "the acceptance") + DAY;
    expect(it.code("Cy", leave(first))).toBe("NOT_YOURS");
    expect(it.codeAt(deadlineOf(first), "Mia", leave(first))).toBe("ok");
    expect(it.codeAt(deadlineOf(second) + 1n, "Mia", leave(second))).toBe("DEADLINE_PASSED");
    expect(it.held("Cy", "Mia")).toEqual([5_355 + 600, 1_000]);
    expect(it.free("Cy", "Mia")).toEqual([CY_START - 5_955, MIA_START - 1_000]);
    expect(it.ledger.view.get(orderOutcomes, first)).toMatchObject({ reason: "checked" });
    expect(it.ledger.view.get(ordersLeft, it.ledger.id("Mia"))).toBe(1);
    it.expectInvariants();
  });

  test("A-17 it cannot leave after opening a job, even one that has ended", () => {
    const it = new PurchaseFixture();
    const order = it.bought();
    it.mustSend("Mia", { kind: "stub.open", order, quantity: 2 }, { kind: "stub.end", order });
    expect(it.code("Mia", leave(order))).toBe("WRONG_STATUS");
  });

  test("A-17 it cannot leave an order that was not placed on a rate card", () => {
    const it = new PurchaseFixture();
    plantAccount(it.ledger, it.ledger.id("Cy"), { status: "VERIFIED" });
    expect(it.code("Mia", leave(it.accepted()))).toBe("WRONG_STATUS");
  });

  test("A-17 L-54 an outage extends a period that is running, and does not revive one that is over", () => {
    const it = new PurchaseFixture();
    const old = it.bought();
    it.ledger.wait(2n * DAY);
    const recent = it.bought();
    outage(it.ledger, 3n * DAY);
    expect([old, recent].map((order) => it.code("Mia", leave(order)))).toEqual(["DEADLINE_PASSED", "ok"]);
  });
});
