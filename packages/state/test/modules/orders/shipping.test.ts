import { DAY, HOUR, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { orderProposals } from "../../../src/records/orders.ts";
import { units } from "../../../src/records/units.ts";
import { OrderFixture } from "./order-fixture.ts";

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

  test("A-4 the inspector earns once for each unit, pass or fail, and is paid when the order ends", () => {
    const fixture = new OrderFixture();
    const order = fixture.accepted();
    fixture.makeAll(order);
    const [one, two] = fixture.order(order).units;
    const inspect = (unit: Id<"unit"> | undefined, verdict: string) =>
      fixture.mustSend("Ivo", { kind: "stub.inspect", order, unit, verdict });
    inspect(one, "PASS");
    inspect(two, "FAIL");
    inspect(one, "PASS");
    fixture.ledger.wait(25n * DAY);
    expect(fixture.free("Ivo")).toEqual([0]);
    fixture.ledger.wait(10n * DAY);
    expect(fixture.free("Ivo")).toEqual([800]);
    fixture.expectInvariants();
  });
});

describe("shipping", () => {
  test("A-5 an order cannot ship without the inspections and seals that its terms require", () => {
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
      fixture.mustSend("Ivo", { kind: "stub.seal", unit, status: "ACTIVE" });
    expect(ship(unsealed)).toBeUndefined();
    fixture.expectInvariants();
  });

  test("A-5 only a carrier that has custody of every unit can report delivery", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped({ carrier: fixture.ledger.id("Moe") });
    for (const unit of fixture.order(order).units) {
      expect(fixture.code("Moe", { kind: "order.deliver", order })).toBe("NOT_YOURS");
      fixture.mustSend("Moe", { kind: "stub.take", order, unit });
    }
    expect(fixture.code("Mia", { kind: "order.deliver", order })).toBe("NOT_YOURS");
    expect(fixture.code("Moe", { kind: "order.deliver", order })).toBe("ok");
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
    const proposal = fixture.withFacts(order, { kind: "settle", ruling });
    fixture.mustSend("Mia", { kind: "order.propose", order, proposal });
    const { events } = fixture.mustSend("Cy", { kind: "order.approve", order, proposal });
    fixture.expectInvariants();
    return events.find((it) => it.kind === "order.settled")?.["penalty"];
  }

  function passDueDay(fixture: OrderFixture, order: Id<"ordr">): void {
    fixture.ledger.wait(fixture.terms(order).dueAt - fixture.ledger.now + HOUR);
  }

  test("A-5 only the late unit has a penalty, and none if it is void", () => {
    for (const [comesLate, isVoid, penalty] of [
      [true, false, 50],
      [false, false, 50],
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
      fixture.ledger.wait(2n * DAY);
      fixture.expectInvariants();
      return 15_485 - (fixture.free("Mia")[0] ?? 0);
    });
    // 1 % of 14,997 is 149.97, 2 % 299.94, the cap 1,349.73.
    expect(costs).toEqual([0, 150, 150, 300, 1_350]);
  });
});

describe("undisputed orders", () => {
  test("A-6 with a late penalty, a confirmation settles only once the maker approves it", () => {
    const fixture = new OrderFixture();
    const order = fixture.ready();
    fixture.ledger.wait(11n * DAY);
    fixture.mustSend("Mia", { kind: "order.ship", order });
    fixture.take(order, 3);
    fixture.mustSend("Cy", { kind: "order.confirm", order });
    expect(fixture.order(order).status).toBe("DELIVERED");
    const proposal = fixture.ledger.view.get(orderProposals, order);
    fixture.mustSend("Mia", { kind: "order.approve", order, proposal });
    expect(fixture.free("Mia")).toEqual([15_485 - 300]);
    fixture.expectInvariants();
  });

  test("A-6 an order settles only on confirmation or at the end of the window", () => {
    const fixture = new OrderFixture({ buyerCash: 100_000, makerCash: 20_000 });
    const [one, two] = [fixture.shipped(), fixture.shipped()];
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

  test("A-6 the buyer does not pay for a unit that is back with the maker at the end of the window", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped();
    fixture.take(order, 3);
    const unit = firstUnit(fixture, order);
    fixture.mustSend("Mia", { kind: "stub.take", order, unit });
    fixture.ledger.block([], must(fixture.order(order).until, "a deadline"));
    expect(fixture.ledger.view.get(units, unit)).toMatchObject({ status: "MADE", royalty: "DUE" });
    const events = fixture.ledger.blocks.flatMap(({ receipts }) => receipts).flatMap((it) => it.events);
    expect(events.find((it) => it.kind === "order.settled")).toMatchObject({ units: 2, voided: 1 });
    fixture.expectInvariants();
  });

  test("A-7 the buyer cannot accept a unit that a ruling has voided", () => {
    const fixture = new OrderFixture();
    const order = fixture.shipped();
    const [unit, ...others] = fixture.order(order).units;
    const ruling = { voidUnits: [must(unit, "a unit")], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
    const digest = fixture.agreement().termsDigest;
    fixture.mustSend("Cy", { kind: "order.dispute", order, digest });
    fixture.mustSend("Arb", {
      kind: "order.rule",
      order,
      ruling,
      digest,
      ...seenUnits(fixture.order(order)),
    });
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
    expect(fixture.codeAt(must(over, "a deadline") + 1n, "Mia", ship(two))).toBe("WRONG_STATUS");
    expect([fixture.order(one).status, fixture.order(two).status]).toEqual(["OVERDUE", "OVERDUE"]);
    fixture.expectInvariants();
  });
});
