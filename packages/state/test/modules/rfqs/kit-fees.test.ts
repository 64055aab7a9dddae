import { DAY, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { bids } from "../../../src/modules/trade/rfq-records.ts";
import { orderOutcomes, orders } from "../../../src/records/orders.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { RfqFixture } from "./rfq-fixture.ts";

/** Each RFQ is for 3 units at up to 6,000 each. */
const PRICE = 5_000;
const quote = { price: PRICE };
const UNINSPECTED = {
  inspector: undefined,
  inspectionFee: amount(0),
  requiresInspection: false,
  activation: "maker",
} as const;

function setKit(it: RfqFixture, author: string, fee: number): void {
  it.plantKit({ author: it.ledger.id(author), fee: amount(fee) });
}

/** Gives the bid a fee that ledger version 2 allowed. The record has the same format in both versions. */
function plantOldFee(it: RfqFixture, bid: Id<"bid">, fee: number): void {
  setKit(it, "Otto", fee);
  it.ledger.plant(bids, bid, { ...it.bidRecord(bid), fee: amount(fee) });
}

function awardedOrder(it: RfqFixture): Id<"ordr"> {
  const [found] = it.ledger.store.all(orders);
  return must(found, "the awarded order")[0];
}

/** Makes and ships the order, and the buyer accepts every unit. */
function deliver(it: RfqFixture, order: Id<"ordr">): void {
  it.makeAll(order);
  it.mustSend("Mia", { kind: "order.ship", order });
  it.take(order, 3);
}

function settledOutcome(it: RfqFixture, order: Id<"ordr">) {
  it.ledger.wait(must(it.order(order).until, "a deadline") - it.ledger.now);
  expect(it.held("Cy", "Mia")).toEqual([0, 0]);
  it.expectInvariants();
  return it.ledger.view.get(orderOutcomes, order);
}

const open = {
  kind: "an open bid",
  publish: (it: RfqFixture, terms = {}) => it.auction({ ...UNINSPECTED, ...terms }),
  op: (it: RfqFixture, rfq: Id<"rfq">) => it.bidOp(rfq, quote),
  place: (it: RfqFixture, rfq: Id<"rfq">) => it.bid("Mia", rfq, quote),
  award(it: RfqFixture, rfq: Id<"rfq">, _: Id<"bid">) {
    it.passDeadline(rfq);
    return awardedOrder(it);
  },
};

const sealed = {
  kind: "a sealed bid",
  publish: (it: RfqFixture, terms = {}) => it.publish({ ...UNINSPECTED, ...terms }),
  op: (it: RfqFixture, rfq: Id<"rfq">) => it.commitOp("Mia", rfq, quote),
  place: (it: RfqFixture, rfq: Id<"rfq">) => it.commit("Mia", rfq, quote),
  award(it: RfqFixture, rfq: Id<"rfq">, bid: Id<"bid">) {
    it.passDeadline(rfq);
    it.reveal("Mia", bid, quote);
    return awardedOrder(it);
  },
};

describe.each([open, sealed])("the kit fee of $kind", ({ publish, op, place, award }) => {
  test.each(["Mia", "Otto"])("R-3 a bidder cannot move its price into the fee of %s's kit", (author) => {
    const it = new RfqFixture();
    const rfq = publish(it);
    setKit(it, author, 4_500);

    expect(it.code("Mia", op(it, rfq))).toBe("KIT_FEE_TOO_HIGH");
    expect(it.held("Mia")).toEqual([0]);
  });

  test.each([
    [600, 6_000, "ok"],
    [601, 6_000, "KIT_FEE_TOO_HIGH"],
    [600, 5_999, "KIT_FEE_TOO_HIGH"],
  ])("R-3 a fee of %i with a highest price of %i gives %s", (fee, highest, code) => {
    const it = new RfqFixture();
    const rfq = publish(it, { maxUnitPrice: amount(highest) });
    setKit(it, "Otto", fee);
    expect(it.code("Mia", op(it, rfq))).toBe(code);
  });

  test("R-3 the highest fee leaves the whole late penalty, and most of a ruled refund", () => {
    const it = new RfqFixture();
    const rfq = publish(it);
    setKit(it, "Mia", 600);
    const [before = 0] = it.free("Cy").map((free) => free + (it.held("Cy")[0] ?? 0));
    const order = award(it, rfq, place(it, rfq));

    it.ledger.wait(it.delivery + 9n * DAY - it.ledger.now);
    deliver(it, order);
    const digest = digestOf("worthless");
    const ruling = { voidUnits: [], buyerBps: 10_000, feeOnBuyerBps: 0, bondBps: 0 };
    it.mustSend("Cy", { kind: "order.dispute", order, digest });
    const seen = seenUnits(it.order(order));
    it.mustSend("Arb", { kind: "order.rule", order, ruling, digest, ...seen });

    expect(settledOutcome(it, order)).toMatchObject({ penalty: 1_500, earned: 0 });
    // The buyer pays only the fund's share, the royalties and the kit fee.
    expect(it.free("Cy")).toEqual([before - 225 - 1_047 - 1_800]);
  });

  test.each([
    ["stays the same", 80],
    ["rises above the limit", 4_500],
    ["falls", 0],
  ])("R-3 another maker's kit earns the fee at the time of the bid, if the fee then %s", (_, later) => {
    const it = new RfqFixture();
    const rfq = publish(it);
    const [before = 0] = it.free("Otto");
    const bid = place(it, rfq);
    setKit(it, "Otto", later);

    const order = award(it, rfq, bid);
    deliver(it, order);

    expect(settledOutcome(it, order)).toMatchObject({ kitFee: 240, earned: 13_488 });
    expect(it.free("Otto")).toEqual([before + 240]);
  });

  test("R-3 a higher fee from ledger version 2 still wins, and its order settles", () => {
    const it = new RfqFixture();
    const rfq = publish(it);
    const bid = place(it, rfq);
    plantOldFee(it, bid, 2_000);
    expect(it.code("Max", op(it, rfq))).toBe("KIT_FEE_TOO_HIGH");

    const order = award(it, rfq, bid);
    deliver(it, order);

    expect(settledOutcome(it, order)).toMatchObject({ kitFee: 6_000, earned: 7_728 });
  });
});

test.each([
  ["has risen since", (it: RfqFixture) => setKit(it, "Otto", 2_000)],
  ["is from ledger version 2", (it: RfqFixture, bid: Id<"bid">) => plantOldFee(it, bid, 2_000)],
])("R-3 an open bid can be lowered only without its kit, if a fee above the limit %s", (_, raise) => {
  const it = new RfqFixture();
  const rfq = open.publish(it);
  const bid = open.place(it, rfq);
  raise(it, bid);

  const lower = it.bidOp(rfq, { price: 4_000 });
  expect(it.code("Mia", lower)).toBe("KIT_FEE_TOO_HIGH");
  expect(it.bidRecord(bid)).toMatchObject({ status: "STANDING", quote: { unitPrice: PRICE } });

  it.mustSend("Mia", { ...lower, kit: undefined });
  expect(it.terms(open.award(it, rfq, bid))).toMatchObject({ unitPrice: 4_000, kit: undefined, fee: 0 });
});
