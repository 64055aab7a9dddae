import { DAY, HOUR, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { units } from "../../../src/records/units.ts";
import { eventsOf } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { OrderFixture } from "./order-fixture.ts";

const UNINSPECTED = {
  inspector: undefined,
  inspectionFee: amount(0),
  requiresInspection: false,
  activation: "maker",
} as const;

function firstUnit(fixture: OrderFixture, order: Id<"ordr">): Id<"unit"> {
  return must(fixture.order(order).units[0], "a unit");
}

describe("making", () => {
  test("A-4 jobs never exceed the ordered quantity, and a scrapped unit must be made again", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    const open = (quantity: number) => fixture.code("Mia", { kind: "stub.open", order, quantity });
    expect(fixture.code("Max", { kind: "stub.open", order, quantity: 1 })).toBe("NOT_YOURS");
    expect(open(4)).toBe("QUANTITY_EXCEEDED");
    expect([open(2), open(2), open(1)]).toEqual(["ok", "QUANTITY_EXCEEDED", "ok"]);
    fixture.mustSend("Mia", { kind: "stub.make", order, count: 1 });
    fixture.mustSend("Mia", { kind: "stub.end", order });
    expect(fixture.order(order)).toMatchObject({ status: "MAKING", jobs: [expect.anything()] });
    fixture.mustSend("Mia", { kind: "stub.make", order, count: 2 });
    expect(fixture.order(order).status).toBe("READY");
    fixture.mustSend("Mia", { kind: "stub.scrap", order, unit: firstUnit(fixture, order) });
    expect(fixture.order(order)).toMatchObject({ status: "MAKING", units: { length: 2 } });
    expect([open(2), open(1)]).toEqual(["QUANTITY_EXCEEDED", "ok"]);
    fixture.expectInvariants();
  });

  test("A-4 the named inspector is paid once, when every unit has a verdict, pass or fail", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    fixture.makeAll(order);
    const inspect = (by: string, at: number, verdict: string) => {
      const unit = must(fixture.order(order).units[at], "a unit");
      return fixture.mustSend(by, { kind: "stub.inspect", order, unit, verdict });
    };
    inspect("Ivo", 0, "PASS");
    inspect("Ivo", 1, "FAIL");
    expect(fixture.free("Ivo")).toEqual([0]);
    expect(eventsOf(inspect("Ivo", 2, "PASS"))).toContain("order.paid");
    expect(fixture.free("Ivo")).toEqual([1_200]);
    inspect("Ivo", 1, "PASS");
    expect(fixture.free("Ivo")).toEqual([1_200]);
    fixture.expectInvariants();
  });
});

describe("shipping", () => {
  test("A-5 an order cannot ship until its release conditions are met", () => {
    const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
    const ship = (order: Id<"ordr">) => fixture.send("Mia", { kind: "order.ship", order }).refusal;
    const uninspected = fixture.accepted();
    fixture.makeAll(uninspected);
    expect(ship(uninspected)).toMatchObject({ code: "NOT_READY_TO_SHIP" });
    const bad = fixture.ready({}, ["PASS", "FAIL", "PASS"]);
    expect(ship(bad)).toMatchObject({ code: "NOT_READY_TO_SHIP" });
    const unsealed = fixture.ready({ requiresSeal: true });
    expect(ship(unsealed)).toMatchObject({ code: "NOT_READY_TO_SHIP" });
    for (const unit of fixture.order(unsealed).units)
      fixture.mustSend("Ivo", { kind: "stub.seal", unit, status: "ACTIVE", receivedFor: undefined });
    expect(ship(unsealed)).toBeUndefined();
    fixture.expectInvariants();
  });

  test("A-5 lines are paid on shipping and on delivery", () => {
    const fixture = new OrderFixture();
    const payee = fixture.ledger.id("Sue");
    const carrier = fixture.ledger.id("Moe");
    const order = fixture.ready({
      carrier,
      lines: [
        { payee, amount: amount(70), when: "shipped" },
        { payee: carrier, amount: amount(30), when: "delivered" },
      ],
    });
    expect(fixture.free("Sue", "Moe")).toEqual([0, 0]);
    fixture.mustSend("Mia", { kind: "order.ship", order });
    expect(fixture.free("Sue", "Moe")).toEqual([70, 0]);
    fixture.expectInvariants();
    for (const unit of fixture.order(order).units)
      fixture.mustSend("Moe", { kind: "stub.take", order, unit });
    expect(fixture.code("Mia", { kind: "order.deliver", order })).toBe("NOT_YOURS");
    fixture.mustSend("Moe", { kind: "order.deliver", order });
    expect(fixture.free("Sue", "Moe")).toEqual([70, 30]);
    fixture.expectInvariants();
  });

  test("A-5 a carrier without custody cannot report delivery", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped({ carrier: fixture.ledger.id("Moe") });
    expect(fixture.code("Moe", { kind: "order.deliver", order })).toBe("NOT_YOURS");
  });

  test("A-5 with a carrier, only the carrier's offer to the buyer stops the lateness clock", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped({ carrier: fixture.ledger.id("Moe") });
    const to = fixture.ledger.id("Cy");
    fixture.mustSend("Mia", { kind: "stub.tender", order, to });
    expect(fixture.order(order).tendered).toEqual([]);
    fixture.mustSend("Moe", { kind: "stub.tender", order, to });
    const { tendered } = fixture.order(order);
    expect(tendered.map(({ at }) => at)).toEqual([
      fixture.ledger.now,
      fixture.ledger.now,
      fixture.ledger.now,
    ]);
    fixture.mustSend("Moe", { kind: "stub.tender", order, to });
    expect(fixture.order(order).tendered).toEqual(tendered);
  });

  /** Settles the order by agreement and returns the late penalty. */
  function penaltyOf(fixture: OrderFixture, order: Id<"ordr">, voidUnits: readonly Id<"unit">[]): unknown {
    const ruling = { voidUnits, buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
    const proposal = { kind: "settle", ruling } as const;
    fixture.mustSend("Mia", { kind: "order.propose", order, proposal });
    const { events } = fixture.mustSend("Cy", { kind: "order.approve", order, proposal });
    fixture.expectInvariants();
    return events.find((it) => it.kind === "order.settled")?.["penalty"];
  }

  function passDueDay(fixture: OrderFixture, order: Id<"ordr">): void {
    fixture.ledger.wait(fixture.terms(order).dueAt - fixture.ledger.now + HOUR);
  }

  test("A-5 lateness is measured on the last payable unit and ignores void units", () => {
    for (const [comesLate, isVoid, penalty] of [
      [true, false, 150],
      [false, false, 150],
      [true, true, 0],
      [false, true, 0],
    ] as const) {
      const fixture = new OrderFixture();
      const order = fixture.shipped({ carrier: fixture.ledger.id("Moe"), lateCapBps: 900 });
      const to = fixture.ledger.id("Cy");
      const last = firstUnit(fixture, order);
      for (const unit of fixture.order(order).units.slice(1))
        fixture.mustSend("Moe", { kind: "stub.tender", order, to, unit });
      passDueDay(fixture, order);
      if (comesLate) fixture.mustSend("Moe", { kind: "stub.tender", order, to, unit: last });
      expect(penaltyOf(fixture, order, isVoid ? [last] : [])).toBe(penalty);
    }
  });

  test("A-5 custody by the buyer before shipping does not count as delivery", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready({ lateCapBps: 900 });
    for (const unit of fixture.order(order).units) {
      fixture.mustSend("Cy", { kind: "stub.take", order, unit });
      fixture.mustSend("Mia", { kind: "stub.take", order, unit });
    }
    passDueDay(fixture, order);
    fixture.mustSend("Mia", { kind: "order.ship", order });
    expect(penaltyOf(fixture, order, [])).toBe(150);
  });

  test("A-5 the penalty counts each started day from one nanosecond after dueAt", () => {
    const costs = [0n, 1n, DAY, DAY + 1n, 9n * DAY + 1n].map((late) => {
      const fixture = new OrderFixture();
      const order = fixture.ready({ lateCapBps: 900 });
      fixture.codeAt(fixture.terms(order).dueAt + late, "Mia", { kind: "order.ship", order });
      fixture.take(order, 3);
      fixture.expectInvariants();
      return 15_485 - (fixture.free("Mia")[0] ?? 0);
    });
    // 1 % of 14,997 is 149.97, 2 % 299.94, the cap 1,349.73.
    expect(costs).toEqual([0, 150, 150, 300, 1_350]);
  });
});

describe("undisputed orders", () => {
  test("A-6 an order settles once the buyer has every unit and all release conditions are met", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready({ requiresSeal: true });
    const seal = (by: string, unit: Id<"unit">, receivedFor?: Id<"ordr">) =>
      fixture.mustSend(by, { kind: "stub.seal", unit, status: "ACTIVE", receivedFor });
    for (const unit of fixture.order(order).units) seal("Ivo", unit);
    fixture.mustSend("Mia", { kind: "order.ship", order });
    fixture.take(order, 3);
    const [one, two, three] = fixture.order(order).units;
    expect(fixture.order(order).status).toBe("DELIVERED");
    seal("Cy", must(one, "one"), order);
    seal("Cy", must(two, "two"), order);
    expect(fixture.order(order).status).toBe("DELIVERED");
    seal("Cy", must(three, "three"), order);
    expect(fixture.order(order).status).toBe("SETTLED");
    fixture.expectInvariants();
  });

  test("A-6 without release conditions, an order settles only on confirmation or at the end of the window", () => {
    const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
    const [one, two] = [fixture.shipped(UNINSPECTED), fixture.shipped(UNINSPECTED)];
    fixture.take(one, 3);
    fixture.take(two, 3);
    expect(fixture.order(one).status).toBe("DELIVERED");
    expect(fixture.code("Mia", { kind: "order.confirm", order: one })).toBe("NOT_YOURS");
    fixture.mustSend("Cy", { kind: "order.confirm", order: one });
    expect(fixture.order(one).status).toBe("SETTLED");
    const until = must(fixture.order(two).until, "a deadline");
    fixture.ledger.block([], until);
    expect(fixture.order(two)).toMatchObject({ status: "SETTLED", until: undefined });
    fixture.expectInvariants();
  });

  test("A-6 a unit that is back with the maker at the end of the window opens a dispute", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped(UNINSPECTED);
    fixture.take(order, 3);
    const unit = firstUnit(fixture, order);
    fixture.mustSend("Mia", { kind: "stub.take", order, unit });
    fixture.ledger.block([], must(fixture.order(order).until, "a deadline"));
    expect(fixture.order(order).status).toBe("DISPUTED");
    // Neither arbiter rules, so the buyer pays only for the units it has.
    fixture.ledger.wait(60n * DAY);
    expect(fixture.ledger.view.get(units, unit)).toMatchObject({ status: "MADE", royalty: "DUE" });
    const events = fixture.ledger.blocks.flatMap(({ receipts }) => receipts).flatMap((it) => it.events);
    expect(events.find((it) => it.kind === "order.settled")).toMatchObject({ units: 2, voided: 1 });
    fixture.expectInvariants();
  });

  test("A-10 an inspector that keeps the units does not cost the maker its bond", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready();
    fixture.mustSend("Ivo", { kind: "stub.take", order, unit: firstUnit(fixture, order) });
    expect(fixture.code("Mia", { kind: "order.ship", order })).toBe("NOT_READY_TO_SHIP");
    fixture.ledger.block([], must(fixture.order(order).until, "a deadline"));
    expect(fixture.order(order).status).toBe("DISPUTED");
    fixture.expectInvariants();
  });

  test("A-7 the buyer cannot accept a unit that a ruling has voided", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped(UNINSPECTED);
    const [unit, ...others] = fixture.order(order).units;
    fixture.ledger.block([], must(fixture.order(order).until, "a deadline"));
    expect(fixture.order(order).status).toBe("DISPUTED");
    const ruling = { voidUnits: [must(unit, "a unit")], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
    const digest = fixture.agreement().termsDigest;
    fixture.mustSend("Arb", { kind: "order.rule", order, ruling, digest });
    const take = (it: Id<"unit"> | undefined) =>
      fixture.code("Cy", { kind: "stub.take", order, unit: must(it, "a unit") });
    expect([take(unit), take(others[0])]).toEqual(["WRONG_STATUS", "ok"]);
    fixture.expectInvariants();
  });

  test("A-6 the buyer can confirm or dispute at the exact end of the window and no later", () => {
    for (const kind of ["order.confirm", "order.dispute"] as const) {
      const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
      const digest = fixture.agreement().termsDigest;
      const op = (order: Id<"ordr">) =>
        kind === "order.confirm" ? ({ kind, order } as const) : ({ kind, order, digest } as const);
      const one = fixture.delivered();
      expect(fixture.codeAt(must(fixture.order(one).until, "a deadline"), "Cy", op(one))).toBe("ok");
      const two = fixture.delivered();
      expect(fixture.codeAt(must(fixture.order(two).until, "a deadline") + 1n, "Cy", op(two))).toBe(
        "WRONG_STATUS",
      );
      expect(fixture.order(two).status).toBe("SETTLED");
      fixture.expectInvariants();
    }
  });
});

describe("late orders", () => {
  test("A-10 the maker can ship at exactly dueAt + lateMax and no later", () => {
    const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
    const [one, two] = [fixture.ready(), fixture.ready()];
    const [last, over] = [one, two].map((it) => must(fixture.order(it).until, "a deadline"));
    const ship = (order: Id<"ordr">) => ({ kind: "order.ship", order }) as const;
    expect(fixture.codeAt(must(last, "a deadline"), "Mia", ship(one))).toBe("ok");
    fixture.codeAt(must(over, "a deadline") + 1n, "Mia", ship(two));
    fixture.expectInvariants();
    // The shipped order goes to the arbiter. The unshipped one is the maker's default.
    expect([fixture.order(one).status, fixture.order(two).status]).toEqual(["DISPUTED", "CANCELLED"]);
    fixture.expectInvariants();
  });

  test("A-10 an order blocked only by the inspector or a suspect seal is disputed instead of cancelled", () => {
    const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
    const uninspected = fixture.accepted();
    fixture.makeAll(uninspected);
    const unsealed = fixture.accepted({ requiresSeal: true });
    fixture.makeAll(unsealed);
    const suspect = fixture.ready({ requiresSeal: true });
    for (const unit of fixture.order(suspect).units)
      fixture.mustSend("Ivo", { kind: "stub.seal", unit, status: "SUSPECT", receivedFor: undefined });
    const bound = fixture.ready({ requiresSeal: true });
    for (const unit of fixture.order(bound).units)
      fixture.mustSend("Ivo", { kind: "stub.seal", unit, status: "BOUND", receivedFor: undefined });
    fixture.ledger.wait(25n * DAY);
    expect([uninspected, unsealed, suspect, bound].map((it) => fixture.order(it).status)).toEqual([
      "DISPUTED",
      "CANCELLED",
      "DISPUTED",
      "DISPUTED",
    ]);
    fixture.expectInvariants();
  });
});
