import { DAY, HOUR, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { units } from "../../../src/modules/units/records.ts";
import { eventsOf } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { Trade } from "./trade.ts";

const UNINSPECTED = {
  inspector: undefined,
  inspectionFee: amount(0),
  releaseInspection: false,
  activation: "maker",
} as const;

function first(trade: Trade, order: Id<"ordr">): Id<"unit"> {
  return must(trade.order(order).units[0], "a unit");
}

describe("making", () => {
  test("A-4 jobs never make more than was ordered, and what is scrapped is made anew", () => {
    const trade = new Trade();
    const order = trade.accepted();
    const open = (qty: number) => trade.code("Mia", { kind: "workshop.open", order, qty });
    expect(trade.code("Max", { kind: "workshop.open", order, qty: 1 })).toBe("NOT_YOURS");
    expect(open(4)).toBe("QUANTITY_EXCEEDED");
    expect([open(2), open(2), open(1)]).toEqual(["ok", "QUANTITY_EXCEEDED", "ok"]);
    trade.must("Mia", { kind: "workshop.make", order, count: 1 });
    trade.must("Mia", { kind: "workshop.end", order });
    expect(trade.order(order)).toMatchObject({ status: "MAKING", jobs: [expect.anything()] });
    trade.must("Mia", { kind: "workshop.make", order, count: 2 });
    expect(trade.order(order).status).toBe("READY");
    trade.must("Mia", { kind: "workshop.scrap", order, unit: first(trade, order) });
    expect(trade.order(order)).toMatchObject({ status: "MAKING", units: { length: 2 } });
    expect([open(2), open(1)]).toEqual(["QUANTITY_EXCEEDED", "ok"]);
    trade.expectSound();
  });

  test("A-4 the named inspector is paid once, when all units have a verdict, whatever it is", () => {
    const trade = new Trade();
    const order = trade.accepted();
    trade.makeAll(order);
    const inspect = (by: string, at: number, verdict: string) => {
      const unit = must(trade.order(order).units[at], "a unit");
      return trade.must(by, { kind: "workshop.inspect", order, unit, verdict });
    };
    inspect("Ivo", 0, "PASS");
    inspect("Ivo", 1, "FAIL");
    expect(trade.free("Ivo")).toEqual([0]);
    expect(eventsOf(inspect("Ivo", 2, "PASS"))).toContain("order.paid");
    expect(trade.free("Ivo")).toEqual([1_200]);
    inspect("Ivo", 1, "PASS");
    expect(trade.free("Ivo")).toEqual([1_200]);
    trade.expectSound();
  });
});

describe("shipping", () => {
  test("A-5 nothing leaves before what `release` asks for is there", () => {
    const trade = new Trade({ cash: 100_000, mias: 20_000 });
    const ship = (order: Id<"ordr">) => trade.send("Mia", { kind: "order.ship", order }).refusal;
    const unseen = trade.accepted();
    trade.makeAll(unseen);
    expect(ship(unseen)).toMatchObject({ code: "RELEASE_UNMET" });
    const bad = trade.ready({}, ["PASS", "FAIL", "PASS"]);
    expect(ship(bad)).toMatchObject({ code: "RELEASE_UNMET" });
    const unsealed = trade.ready({ releaseSeal: true });
    expect(ship(unsealed)).toMatchObject({ code: "RELEASE_UNMET" });
    for (const unit of trade.order(unsealed).units)
      trade.must("Ivo", { kind: "workshop.seal", unit, status: "ACTIVE", receivedFor: undefined });
    expect(ship(unsealed)).toBeUndefined();
    trade.expectSound();
  });

  test("A-5 lines are paid when the order gets there, and what isn't reached comes back", () => {
    const trade = new Trade();
    const payee = trade.ledger.id("Sue");
    const carrier = trade.ledger.id("Moe");
    const order = trade.ready({
      carrier,
      lines: [
        { payee, amount: amount(70), when: "shipped" },
        { payee: carrier, amount: amount(30), when: "delivered" },
      ],
    });
    expect(trade.free("Sue", "Moe")).toEqual([0, 0]);
    trade.must("Mia", { kind: "order.ship", order });
    expect(trade.free("Sue", "Moe")).toEqual([70, 0]);
    trade.expectSound();
    for (const unit of trade.order(order).units) trade.must("Moe", { kind: "workshop.take", order, unit });
    expect(trade.code("Mia", { kind: "order.deliver", order })).toBe("NOT_YOURS");
    trade.must("Moe", { kind: "order.deliver", order });
    expect(trade.free("Sue", "Moe")).toEqual([70, 30]);
    trade.expectSound();
  });

  test("A-5 a carrier delivers what it has", () => {
    const trade = new Trade();
    const order = trade.shipped({ carrier: trade.ledger.id("Moe") });
    expect(trade.code("Moe", { kind: "order.deliver", order })).toBe("NOT_YOURS");
  });

  test("A-5 with a carrier only its own offer to the buyer stops the days of lateness", () => {
    const trade = new Trade();
    const order = trade.shipped({ carrier: trade.ledger.id("Moe") });
    const to = trade.ledger.id("Cy");
    trade.must("Mia", { kind: "workshop.tender", order, to });
    expect(trade.order(order).tendered).toEqual([]);
    trade.must("Moe", { kind: "workshop.tender", order, to });
    const { tendered } = trade.order(order);
    expect(tendered.map(({ at }) => at)).toEqual([trade.ledger.now, trade.ledger.now, trade.ledger.now]);
    trade.must("Moe", { kind: "workshop.tender", order, to });
    expect(trade.order(order).tendered).toEqual(tendered);
  });

  /** What the maker loses of three units for a day, or for two of them. */
  function penaltyOf(trade: Trade, order: Id<"ordr">, voidUnits: readonly Id<"unit">[]): unknown {
    const ruling = { voidUnits, buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
    const proposal = { kind: "settle", ruling } as const;
    trade.must("Mia", { kind: "order.propose", order, proposal });
    const { events } = trade.must("Cy", { kind: "order.approve", order, proposal });
    trade.expectSound();
    return events.find((it) => it.kind === "order.settled")?.["penalty"];
  }

  function passDueDay(trade: Trade, order: Id<"ordr">): void {
    trade.ledger.wait(trade.terms(order).dueAt - trade.ledger.now + HOUR);
  }

  test("A-5 one unit in time doesn't make the others come in time, and one that is lost or void makes none late", () => {
    for (const [comesLate, isVoid, penalty] of [
      [true, false, 150],
      [false, false, 150],
      [true, true, 0],
      [false, true, 0],
    ] as const) {
      const trade = new Trade();
      const order = trade.shipped({ carrier: trade.ledger.id("Moe"), lateCapBps: 900 });
      const to = trade.ledger.id("Cy");
      const last = first(trade, order);
      for (const unit of trade.order(order).units.slice(1))
        trade.must("Moe", { kind: "workshop.tender", order, to, unit });
      passDueDay(trade, order);
      if (comesLate) trade.must("Moe", { kind: "workshop.tender", order, to, unit: last });
      expect(penaltyOf(trade, order, isVoid ? [last] : [])).toBe(penalty);
    }
  });

  test("A-5 what the buyer had in hand before the shipping was no delivery", () => {
    const trade = new Trade();
    const order = trade.ready({ lateCapBps: 900 });
    for (const unit of trade.order(order).units) {
      trade.must("Cy", { kind: "workshop.take", order, unit });
      trade.must("Mia", { kind: "workshop.take", order, unit });
    }
    passDueDay(trade, order);
    trade.must("Mia", { kind: "order.ship", order });
    expect(penaltyOf(trade, order, [])).toBe(150);
  });

  test("A-5 lateness costs by days begun, from the nanosecond after dueAt", () => {
    const costs = [0n, 1n, DAY, DAY + 1n, 9n * DAY + 1n].map((late) => {
      const trade = new Trade();
      const order = trade.ready({ lateCapBps: 900 });
      trade.codeAt(trade.terms(order).dueAt + late, "Mia", { kind: "order.ship", order });
      trade.take(order, 3);
      trade.expectSound();
      return 15_485 - (trade.free("Mia")[0] ?? 0);
    });
    // 1 % of 14,997 is 149.97, 2 % 299.94, the cap 1,349.73.
    expect(costs).toEqual([0, 150, 150, 300, 1_350]);
  });
});

describe("the end of an order that nobody disputes", () => {
  test("A-6 evidence is all of `release`, and every unit in the buyer's own hands", () => {
    const trade = new Trade();
    const order = trade.ready({ releaseSeal: true });
    const seal = (by: string, unit: Id<"unit">, receivedFor?: Id<"ordr">) =>
      trade.must(by, { kind: "workshop.seal", unit, status: "ACTIVE", receivedFor });
    for (const unit of trade.order(order).units) seal("Ivo", unit);
    trade.must("Mia", { kind: "order.ship", order });
    trade.take(order, 3);
    const [one, two, three] = trade.order(order).units;
    expect(trade.order(order).status).toBe("DELIVERED");
    seal("Cy", must(one, "one"), order);
    seal("Cy", must(two, "two"), order);
    expect(trade.order(order).status).toBe("DELIVERED");
    seal("Cy", must(three, "three"), order);
    expect(trade.order(order).status).toBe("SETTLED");
    trade.expectSound();
  });

  test("A-6 where `release` is empty only the buyer's word settles it, or the end of its time", () => {
    const trade = new Trade({ cash: 100_000, mias: 20_000 });
    const [one, two] = [trade.shipped(UNINSPECTED), trade.shipped(UNINSPECTED)];
    trade.take(one, 3);
    trade.take(two, 3);
    expect(trade.order(one).status).toBe("DELIVERED");
    expect(trade.code("Mia", { kind: "order.confirm", order: one })).toBe("NOT_YOURS");
    trade.must("Cy", { kind: "order.confirm", order: one });
    expect(trade.order(one).status).toBe("SETTLED");
    const until = must(trade.order(two).until, "an end");
    trade.ledger.block([], until);
    expect(trade.order(two)).toMatchObject({ status: "SETTLED", until: undefined });
    trade.expectSound();
  });

  test("A-6 what the maker has back at the end is paid for only if somebody says so", () => {
    const trade = new Trade();
    const order = trade.shipped(UNINSPECTED);
    trade.take(order, 3);
    const unit = first(trade, order);
    trade.must("Mia", { kind: "workshop.take", order, unit });
    trade.ledger.block([], must(trade.order(order).until, "an end"));
    expect(trade.order(order).status).toBe("DISPUTED");
    // Both arbiters let it be: then only what the buyer has is.
    trade.ledger.wait(60n * DAY);
    expect(trade.ledger.view.get(units, unit)).toMatchObject({ status: "MADE", royalty: "DUE" });
    const events = trade.ledger.blocks.flatMap(({ receipts }) => receipts).flatMap((it) => it.events);
    expect(events.find((it) => it.kind === "order.settled")).toMatchObject({ units: 2, voided: 1 });
    trade.expectSound();
  });

  test("A-10 an inspector that keeps the units takes no maker's bond, whatever its verdict was", () => {
    const trade = new Trade();
    const order = trade.ready();
    trade.must("Ivo", { kind: "workshop.take", order, unit: first(trade, order) });
    expect(trade.code("Mia", { kind: "order.ship", order })).toBe("RELEASE_UNMET");
    trade.ledger.block([], must(trade.order(order).until, "an end"));
    expect(trade.order(order).status).toBe("DISPUTED");
    trade.expectSound();
  });

  test("A-7 what a ruling leaves to the maker the buyer can't take any more", () => {
    const trade = new Trade();
    const order = trade.shipped(UNINSPECTED);
    const [unit, ...others] = trade.order(order).units;
    trade.ledger.block([], must(trade.order(order).until, "an end"));
    expect(trade.order(order).status).toBe("DISPUTED");
    const ruling = { voidUnits: [must(unit, "a unit")], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
    const digest = trade.agreement().termsDigest;
    trade.must("Arb", { kind: "order.rule", order, ruling, digest });
    const take = (it: Id<"unit"> | undefined) =>
      trade.code("Cy", { kind: "workshop.take", order, unit: must(it, "a unit") });
    expect([take(unit), take(others[0])]).toEqual(["WRONG_STATUS", "ok"]);
    trade.expectSound();
  });

  test("A-6 the buyer confirms and disputes up to and with the end of the window", () => {
    for (const kind of ["order.confirm", "order.dispute"] as const) {
      const trade = new Trade({ cash: 100_000, mias: 20_000 });
      const digest = trade.agreement().termsDigest;
      const op = (order: Id<"ordr">) =>
        kind === "order.confirm" ? ({ kind, order } as const) : ({ kind, order, digest } as const);
      const one = trade.delivered();
      expect(trade.codeAt(must(trade.order(one).until, "an end"), "Cy", op(one))).toBe("ok");
      const two = trade.delivered();
      expect(trade.codeAt(must(trade.order(two).until, "an end") + 1n, "Cy", op(two))).toBe("WRONG_STATUS");
      expect(trade.order(two).status).toBe("SETTLED");
      trade.expectSound();
    }
  });
});

describe("an order that isn't delivered in time", () => {
  test("A-10 ships up to and with dueAt + lateMax", () => {
    const trade = new Trade({ cash: 100_000, mias: 20_000 });
    const [one, two] = [trade.ready(), trade.ready()];
    const [last, over] = [one, two].map((it) => must(trade.order(it).until, "an end"));
    const ship = (order: Id<"ordr">) => ({ kind: "order.ship", order }) as const;
    expect(trade.codeAt(must(last, "an end"), "Mia", ship(one))).toBe("ok");
    trade.codeAt(must(over, "an end") + 1n, "Mia", ship(two));
    trade.expectSound();
    // What has left is judged; what hasn't is the maker's fault.
    expect([trade.order(one).status, trade.order(two).status]).toEqual(["DISPUTED", "CANCELLED"]);
    trade.expectSound();
  });

  test("A-10 where only the inspector is missing, or a seal is in doubt, the maker keeps its case", () => {
    const trade = new Trade({ cash: 100_000, mias: 20_000 });
    const unseen = trade.accepted();
    trade.makeAll(unseen);
    const unsealed = trade.accepted({ releaseSeal: true });
    trade.makeAll(unsealed);
    const doubted = trade.ready({ releaseSeal: true });
    for (const unit of trade.order(doubted).units)
      trade.must("Ivo", { kind: "workshop.seal", unit, status: "SUSPECT", receivedFor: undefined });
    const bound = trade.ready({ releaseSeal: true });
    for (const unit of trade.order(bound).units)
      trade.must("Ivo", { kind: "workshop.seal", unit, status: "BOUND", receivedFor: undefined });
    trade.ledger.wait(25n * DAY);
    expect([unseen, unsealed, doubted, bound].map((it) => trade.order(it).status)).toEqual([
      "DISPUTED",
      "CANCELLED",
      "DISPUTED",
      "DISPUTED",
    ]);
    trade.expectSound();
  });
});
