import { DAY, HOUR, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { orderOutcomes } from "../../../src/records/orders.ts";
import { digestOf } from "../../support/parties.ts";
import { days, PurchaseFixture } from "./purchase-fixture.ts";

const digest = digestOf("the parcel never arrived");

/** Waits until the parcel is due, which starts the notice. */
function overdue(it: PurchaseFixture, order: Id<"ordr">): Id<"ordr"> {
  it.ledger.wait(must(it.order(order).until, "a deadline") - it.ledger.now);
  expect(it.order(order).status).toBe("OVERDUE");
  return order;
}

describe("a shipped rate-card order", () => {
  test("A-6 a buyer that never answers pays in full after the transit time and the review window", () => {
    const it = new PurchaseFixture();
    it.revise({}, { window: days(20) });
    const [before = 0] = it.free("Cy");
    const order = overdue(it, it.ship(it.bought()));
    const { until, terms } = it.order(order);
    expect(until).toBe(terms.dueAt + 23n * DAY);
    it.ledger.wait(20n * DAY);
    expect(it.order(order)).toMatchObject({ status: "SETTLED", dispute: undefined });
    expect(it.free("Cy")).toEqual([before - 5_355]);
    expect(it.held("Cy", "Mia")).toEqual([0, 0]);
    it.expectInvariants();
  });

  test("A-6 a maker cannot shorten the time to report a problem below 14 days", () => {
    const it = new PurchaseFixture();
    const zones = it.cardOp().zones.map((zone) => ({ ...zone, transitTime: days(0) }));
    it.revise({ zones }, { window: days(2), lateMax: days(0) });
    const order = overdue(it, it.ship(it.bought()));
    const deadline = it.terms(order).dueAt + 14n * DAY;
    expect(it.codeAt(deadline, "Cy", { kind: "order.dispute", order, digest })).toBe("ok");
    it.ledger.wait(DAY);
    expect(it.order(order).status).toBe("DISPUTED");
    it.expectInvariants();
  });

  test("A-6 a maker that claims to ship at once is not paid before the promised parcel is due", () => {
    const it = new PurchaseFixture();
    it.revise({ leadTime: days(60) });
    const order = it.ship(it.bought());
    it.ledger.wait(64n * DAY);
    expect(it.code("Cy", { kind: "order.dispute", order, digest })).toBe("ok");
  });

  test("A-6 an order that ships late gives the buyer the whole period from its shipping", () => {
    const it = new PurchaseFixture();
    const order = it.bought();
    it.ledger.wait(8n * DAY);
    const { until, shippedAt } = it.order(overdue(it, it.ship(order)));
    expect(until).toBe(must(shippedAt, "shipped") + 17n * DAY);
  });

  test.each([
    ["at its due date", 0n],
    ["one hour late", HOUR],
  ])(
    "A-10 an order to a zone without transit time can ship %s, and the buyer gets the whole notice",
    (_, late) => {
      const it = new PurchaseFixture();
      it.revise({ zones: it.cardOp().zones.map((zone) => ({ ...zone, transitTime: days(0) })) });
      const order = it.bought();
      it.makeAll(order);

      const shippedAt = it.terms(order).dueAt + late;
      expect(it.codeAt(shippedAt, "Mia", { kind: "order.ship", order })).toBe("ok");
      expect(it.order(overdue(it, order)).until).toBeGreaterThanOrEqual(shippedAt + 14n * DAY);

      it.take(order, it.terms(order).quantity);
      expect(it.order(order).status).toBe("DELIVERED");
      it.ledger.wait(14n * DAY);
      expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({
        units: it.terms(order).quantity,
        forfeited: 0,
      });
      expect(it.held("Cy", "Mia")).toEqual([0, 0]);
      it.expectInvariants();
    },
  );

  test("A-6 a buyer cannot report a problem after the notice", () => {
    const it = new PurchaseFixture();
    const order = overdue(it, it.ship(it.bought()));
    const late = must(it.order(order).until, "a deadline") + 1n;
    expect(it.codeAt(late, "Cy", { kind: "order.dispute", order, digest })).toBe("WRONG_STATUS");
    expect(it.order(order).status).toBe("SETTLED");
  });

  test("A-6 a buyer does not pay for a unit that it refused, even if the maker offers it again during the notice", () => {
    const it = new PurchaseFixture();
    const order = it.ship(it.bought());
    const { units } = it.order(order);
    const unit = must(units[0], "a unit");
    it.mustSend("Cy", { kind: "unit.rescind", unit });
    overdue(it, order);
    const [to, until] = [it.ledger.id("Cy"), it.after(100n * DAY)];
    it.mustSend("Mia", { kind: "unit.offer", unit, what: "custody", to, price: undefined, until });
    it.ledger.wait(15n * DAY);
    expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ units: units.length - 1 });
    it.expectInvariants();
  });
});
