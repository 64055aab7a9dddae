import { DAY, type Id, must, Nanos } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { Op } from "../../../src/modules/all.ts";
import type { Ruling } from "../../../src/modules/orders/records.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { plantParticipant } from "../certification/certified.ts";
import { sessionGrant } from "../identity/world.ts";
import { Trade } from "./trade.ts";

type Proposal = Extract<Op, { kind: "order.propose" }>["proposal"];
const AS_AGREED: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
const CANCEL: Proposal = { kind: "cancel" };

function settleOf(ruling: Partial<Ruling> = {}): Proposal {
  return { kind: "settle", ruling: { ...AS_AGREED, ...ruling } };
}

function amendOf(trade: Trade, order: Id<"ordr">, change: object): Proposal {
  const { qty, unitPrice, dueAt, lateMax, inspectionFee, lines, configDigest } = trade.terms(order);
  const terms = { qty, unitPrice, dueAt, lateMax, inspectionFee, lines, configDigest, ...change };
  return { kind: "amend", terms };
}

/** One proposes it and the other approves it. */
function agree(trade: Trade, order: Id<"ordr">, proposal: Proposal): string {
  const proposed = trade.code("Cy", { kind: "order.propose", order, proposal });
  return proposed === "ok" ? trade.code("Mia", { kind: "order.approve", order, proposal }) : proposed;
}

describe("what both agree on", () => {
  test("L-8 a session promises no money that is taken later, when nobody asks its limit", () => {
    const trade = new Trade();
    const order = trade.accepted();
    const { ledger } = trade;
    for (const [name, key] of [
      ["Cy", "gate of Cy"],
      ["Mia", "gate of Mia"],
    ] as const) {
      const grant = sessionGrant(ledger, ledger.id(name), key);
      trade.must(name, { ...grant, ops: [600, 619], limits: [] });
    }
    const { unitPrice, qty } = trade.terms(order);
    const propose = (by: string, change: object) =>
      trade.code(by, { kind: "order.propose", order, proposal: amendOf(trade, order, change) });
    expect(propose("gate of Cy", { unitPrice: amount(unitPrice + 1) })).toBe("NOT_PERMITTED");
    expect(propose("gate of Cy", { qty: qty + 1 })).toBe("NOT_PERMITTED");
    expect(propose("gate of Cy", { unitPrice: amount(unitPrice - 1) })).toBe("ok");
    expect(propose("gate of Mia", { unitPrice: amount(unitPrice + 1) })).toBe("ok");
    expect(propose("Cy", { unitPrice: amount(unitPrice + 1) })).toBe("ok");
    expect(trade.code("gate of Mia", trade.offerOf({ firm: true }))).toBe("NOT_PERMITTED");
    expect(trade.code("gate of Mia", trade.offerOf({ firm: false }))).toBe("ok");
    trade.expectSound();
  });

  test("A-8 it takes both, and the very same words", () => {
    const trade = new Trade();
    const order = trade.accepted();
    const propose = (by: string, proposal: Proposal) =>
      trade.code(by, { kind: "order.propose", order, proposal });
    const approve = (by: string, proposal: Proposal) =>
      trade.code(by, { kind: "order.approve", order, proposal });
    expect(approve("Mia", CANCEL)).toBe("TERMS_CHANGED");
    expect(propose("Max", CANCEL)).toBe("NOT_YOURS");
    expect(propose("Cy", CANCEL)).toBe("ok");
    expect(approve("Cy", CANCEL)).toBe("NOT_YOURS");
    expect(approve("Max", CANCEL)).toBe("NOT_YOURS");
    expect(approve("Mia", amendOf(trade, order, {}))).toBe("TERMS_CHANGED");
    expect(approve("Mia", CANCEL)).toBe("ok");
    expect(trade.free("Cy", "Mia")).toEqual([30_000, 2_000]);
    trade.expectSound();
  });

  test("A-8 a settlement is as they agree, and no arbiter is paid", () => {
    const trade = new Trade();
    const order = trade.shipped();
    const [unit] = trade.order(order).units;
    expect(agree(trade, order, settleOf({ voidUnits: [must(unit, "a unit")], buyerBps: 3_333 }))).toBe("ok");
    expect(trade.free("Cy", "Mia", "Arb")).toEqual([21_798, 7_994, 0]);
    trade.expectSound();
  });

  test("A-8 once there is a ruling, either party makes it final, and both may still agree otherwise", () => {
    const trade = new Trade({ cash: 100_000, mias: 20_000 });
    const ruling = { ...AS_AGREED, buyerBps: 5_000 };
    const ruled = () => {
      const order = trade.disputed();
      trade.must("Arb", { kind: "order.rule", order, ruling, digest: digestOf("why") });
      return order;
    };
    for (const name of ["Cy", "Mia"]) {
      const order = ruled();
      const other = { kind: "order.approve", order, proposal: settleOf({ buyerBps: 4_999 }) } as const;
      expect(trade.code(name, other)).toBe("TERMS_CHANGED");
      expect(trade.code("Max", { kind: "order.approve", order, proposal: settleOf(ruling) })).toBe(
        "NOT_YOURS",
      );
      expect(trade.code(name, { kind: "order.approve", order, proposal: settleOf(ruling) })).toBe("ok");
      expect(trade.order(order).status).toBe("SETTLED");
    }
    expect(agree(trade, ruled(), settleOf())).toBe("ok");
    expect(trade.free("Arb")).toEqual([1_800]);
    trade.expectSound();
  });
});

describe("amendments", () => {
  test("A-8 the escrow follows the terms at once", () => {
    const trade = new Trade();
    const order = trade.accepted();
    expect(agree(trade, order, amendOf(trade, order, { qty: 4, unitPrice: amount(5_000) }))).toBe("ok");
    expect(trade.held("Cy")).toEqual([20_000 + 1_200 + 600]);
    trade.expectSound();
    expect(agree(trade, order, amendOf(trade, order, { qty: 1, inspectionFee: amount(0) }))).toBe("ok");
    expect(trade.held("Cy")).toEqual([5_600]);
    trade.expectSound();
    expect(agree(trade, order, amendOf(trade, order, { qty: 200 }))).toBe("INSUFFICIENT_FUNDS");
  });

  test("A-8 the placement guard holds for them too, with the prices of then", () => {
    const trade = new Trade();
    const order = trade.accepted();
    trade.plantKit({ fee: amount(3_000), feeSeq: 2 });
    expect(agree(trade, order, amendOf(trade, order, { unitPrice: amount(435) }))).toBe("PRICE_TOO_LOW");
    expect(agree(trade, order, amendOf(trade, order, { unitPrice: amount(436) }))).toBe("ok");
    const late = { dueAt: Nanos.of(trade.ledger.now), lateMax: Nanos.of(0n) };
    expect(agree(trade, order, amendOf(trade, order, late))).toBe("DEADLINE_PASSED");
    expect(agree(trade, order, amendOf(trade, order, { lateMax: Nanos.of(731n * DAY) }))).toBe(
      "DEADLINE_OUT_OF_BOUNDS",
    );
    trade.expectSound();
  });

  test("A-8 an end that is moved is the end", () => {
    const trade = new Trade();
    const order = trade.accepted();
    const dueAt = trade.after(30n * DAY);
    expect(agree(trade, order, amendOf(trade, order, { dueAt }))).toBe("ok");
    trade.ledger.block([], Nanos.of(dueAt + 10n * DAY - 1n));
    expect(trade.order(order).status).toBe("ACCEPTED");
    trade.ledger.block([], Nanos.of(dueAt + 10n * DAY));
    expect(trade.order(order).status).toBe("CANCELLED");
    trade.expectSound();
  });

  test("A-8 who is suspended leaves an order, and changes none", () => {
    const trade = new Trade();
    const order = trade.accepted();
    const proposal = amendOf(trade, order, { qty: 4 });
    trade.must("Cy", { kind: "order.propose", order, proposal });
    plantParticipant(trade.ledger, "Mia", () => ({ status: "SUSPENDED" }));
    expect(trade.code("Mia", { kind: "order.approve", order, proposal })).toBe("NOT_VERIFIED");
    trade.must("Cy", { kind: "order.propose", order, proposal: CANCEL });
    expect(trade.code("Mia", { kind: "order.approve", order, proposal: CANCEL })).toBe("ok");
  });
});
