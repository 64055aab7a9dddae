import { DAY, HOUR, type Id, must, Nanos } from "@touchmark/core";
import { readAll } from "@touchmark/engine";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Op } from "../../../src/ledger/ledger.ts";
import { PAY_IN_FULL } from "../../../src/modules/trade/orders/outcome.ts";
import { orderBonuses, orders, type Ruling } from "../../../src/records/orders.ts";
import { bonusViolations } from "../../invariants/bonuses.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/world.ts";
import { RfqFixture } from "./rfq-fixture.ts";

const BONUS = 2_400;
const OPEN = { kind: "open", tick: amount(10), softClose: undefined } as const;

let it: RfqFixture;
beforeEach(() => {
  it = new RfqFixture();
});
afterEach(() => {
  it.expectInvariants();
  expect(bonusViolations(it.ledger.store)).toEqual([]);
});

type Options = Parameters<RfqFixture["publishOp"]>[0];

/** Bidding lasts exactly 24 hours, so the bonus falls by 100 an hour. */
function publish(change: Options = { bidding: OPEN }): Id<"rfq"> {
  const op = {
    ...it.publishOp({ closesAt: it.after(DAY + 1_000_000_000n), ...change }),
    bonus: amount(BONUS),
  };
  return idIn(it.mustSend("Cy", op), "rfq.published", "rfq", "rfq");
}

function sendAfter(rfq: Id<"rfq">, delay: bigint, by: string, op: Op): void {
  expect(it.codeAt(must(it.rfq(rfq).bonus, "a bonus").from + delay, by, op)).toBe("ok");
}

function bidAfter(rfq: Id<"rfq">, delay: bigint, by: string, price: number): void {
  sendAfter(rfq, delay, by, it.bidOp(rfq, { price }));
}

function awarded(rfq: Id<"rfq">): Id<"ordr"> {
  if (it.rfq(rfq).until !== undefined) it.passDeadline(rfq);
  return must([...readAll(it.ledger.store, orders)][0], "an order")[0];
}

function bonusOf(order: Id<"ordr">) {
  return it.ledger.view.get(orderBonuses, order);
}

/** Mia wins with a bid after six hours, which earns 1,800. */
function wonEarly(): Id<"ordr"> {
  const rfq = publish();
  bidAfter(rfq, 6n * HOUR, "Mia", 5_000);
  return awarded(rfq);
}

/** Makes the units and settles by agreement. Returns what Mia gained beyond her pay and her bond. */
function settle(
  order: Id<"ordr">,
  rulingOf: (units: readonly Id<"unit">[]) => Partial<Ruling> = () => ({}),
): number {
  it.makeAll(order);
  const proposal = {
    kind: "settle",
    ruling: { ...PAY_IN_FULL, ...rulingOf(it.order(order).units) },
  } as const;
  const [before = 0] = it.free("Mia");
  it.mustSend("Mia", { kind: "order.propose", order, proposal });
  const { events } = it.mustSend("Cy", { kind: "order.approve", order, proposal });
  const [after = 0] = it.free("Mia");
  expect(it.held("Cy")).toEqual([0]);
  return (
    after -
    before -
    it.terms(order).bond -
    Number(events.find(({ kind }) => kind === "order.settled")?.["earned"])
  );
}

test.each([
  [1n, 2_399],
  [6n * HOUR, 1_800],
  [6n * HOUR + 1n, 1_799],
  [DAY - HOUR, 100],
  [DAY - 1n, 0],
  [DAY, 0],
])("RW-7, RW-8 a winning bid after %i ns is paid a bonus of %i at settlement", (delay, expected) => {
  const rfq = publish();
  bidAfter(rfq, delay, "Mia", 5_000);
  const order = awarded(rfq);
  expect(it.free("Mia")).toEqual([1_000]);
  expect(settle(order)).toBe(expected);
});

test("RW-7 attack: friends that place early bids which are meant to lose gain nothing, for themselves or the winner", () => {
  const rfq = publish();
  bidAfter(rfq, 1n, "Max", 6_000);
  bidAfter(rfq, 2n, "Moe", 5_900);
  bidAfter(rfq, 23n * HOUR, "Mia", 5_000);
  expect(settle(awarded(rfq))).toBe(100);
  expect(it.free("Max", "Moe")).toEqual([2_000, 2_000]);
});

test("RW-7 attack: an early bid at the highest price does not secure the bonus for a later, lower one", () => {
  const rfq = publish();
  bidAfter(rfq, 1n, "Mia", 6_000);
  bidAfter(rfq, 23n * HOUR, "Mia", 5_000);
  expect(bonusOf(awarded(rfq))?.amount).toBe(100);
});

test("RW-7 a sealed bid earns the bonus of its commitment, not of its reveal", () => {
  const rfq = publish({});
  sendAfter(rfq, 12n * HOUR, "Mia", it.commitOp("Mia", rfq, { price: 5_000 }));
  it.passDeadline(rfq);
  it.reveal("Mia", must(it.rfq(rfq).bids[0], "a bid"), { price: 5_000 });
  expect(bonusOf(awarded(rfq))?.amount).toBe(1_200);
});

test("RW-7 attack: extending the bidding does not extend the bonus", () => {
  const rfq = publish({
    bidding: { ...OPEN, softClose: { window: HOUR, closesBy: Nanos.of(it.after(2n * DAY)) } },
  });
  bidAfter(rfq, DAY - 1n, "Max", 5_500);
  bidAfter(rfq, DAY + 1n, "Mia", 5_000);
  expect(bonusOf(awarded(rfq))).toBeUndefined();
});

test("RW-7 the bonus returns to the buyer if the RFQ fails or is cancelled", () => {
  it.passDeadline(publish());
  const cancelled = publish();
  bidAfter(cancelled, 1n, "Mia", 5_000);
  it.mustSend("Cy", { kind: "rfq.cancel", rfq: cancelled });
  expect([...it.free("Cy"), ...it.held("Cy")]).toEqual([30_000 - 1_000, 0]);
});

test("RW-8 attack: a winner that never delivers receives no bonus", () => {
  const order = wonEarly();
  freeze(it, "Cy");
  pause(it);
  it.ledger.wait(30n * DAY);
  it.ledger.wait(14n * DAY);
  expect(it.order(order).status).toBe("SETTLED");
  expect([...it.free("Mia", "Cy"), ...it.held("Cy")]).toEqual([1_600, 30_400, 0]);
});

test("RW-8 void units and the buyer's share in a ruling reduce the bonus", () => {
  // 1,800 × 2/3 = 1,200, less 25%.
  expect(settle(wonEarly(), (units) => ({ voidUnits: units.slice(0, 1), buyerBps: 2_500 }))).toBe(900);
});

test("RW-8 an order whose units are all void pays no bonus", () => {
  expect(settle(wonEarly(), (voidUnits) => ({ voidUnits }))).toBe(0);
});
