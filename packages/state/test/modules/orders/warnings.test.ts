import type { Id } from "@touchmark/core";
import { expect, test } from "vitest";
import { PAY_IN_FULL } from "../../../src/modules/trade/orders/outcome.ts";
import { BillFixture } from "../bills/bill-fixture.ts";
import { idIn } from "../certification/world.ts";
import { OrderFixture } from "./order-fixture.ts";

/** Recalls the order's first unit. */
function recall(it: OrderFixture, order: Id<"ordr">, by = "Ben"): void {
  it.plantDesign(by);
  const source = { kind: "units", ids: it.order(order).units.slice(0, 1) };
  it.mustSend(by, { kind: "recall.open", source, reason: "May crack", notice: undefined, certificates: [] });
}

test("A-6 attack: a recalled unit can be confirmed only by acknowledging all its marks", () => {
  const it = new OrderFixture();
  const order = it.shipped();
  recall(it, order);
  it.take(order, 3);
  const [unit] = it.order(order).units;
  const confirm = (marks: number) =>
    it.code("Cy", { kind: "order.confirm", order, acknowledged: [{ unit, marks }] });
  expect(it.code("Cy", { kind: "order.confirm", order })).toBe("WARNING_UNACKNOWLEDGED");
  recall(it, order);
  expect([confirm(1), confirm(2)]).toEqual(["WARNING_UNACKNOWLEDGED", "ok"]);
  it.expectInvariants();
});

test("A-8 attack: a settlement that the buyer proposed does not cover a later recall", () => {
  const it = new OrderFixture();
  const order = it.shipped();
  const before = it.withFacts(order, { kind: "settle", ruling: PAY_IN_FULL });
  it.mustSend("Cy", { kind: "order.propose", order, proposal: before });
  recall(it, order, "Mia");
  expect(it.code("Mia", { kind: "order.approve", order, proposal: before })).toBe("WARNING_UNACKNOWLEDGED");
  const proposal = { ...before, acknowledged: [{ unit: it.order(order).units[0], marks: 1 }] };
  it.mustSend("Cy", { kind: "order.propose", order, proposal });
  expect(it.code("Mia", { kind: "order.approve", order, proposal })).toBe("ok");
});

/** Starts one job for an order of two units. `produce` makes one of them. */
function startOrder(it: BillFixture) {
  const order = it.accepted(it.clip, 2);
  const job = it.openJob({ kind: "order", order }, 2, []);
  it.send("printer", { kind: "job.start", job, content: it.version(it.clip).contentDigest });
  const produce = (serial: string) => {
    const units = [{ serial, fingerprints: [], bestBefore: undefined }];
    const receipt = it.send("Mia", { kind: "job.produce", job, units, scrap: 0, consumed: [] });
    return idIn(receipt, "unit.made", "unit", "unit");
  };
  return { order, produce };
}

test.each(["removes", "installs"])("A-8 attack: a settlement fails if the maker %s a part", (change) => {
  const it = new BillFixture();
  const part = it.stock(it.hub);
  const { order, produce } = startOrder(it);
  const install = it.installOp(part, produce("1"));
  produce("2");
  if (change === "removes") it.send("Mia", install);
  const partChanges = change === "removes" ? 1 : undefined;
  const proposal = { kind: "settle", ruling: PAY_IN_FULL, partChanges } as const;
  it.send("Cy", { kind: "order.propose", order, proposal });
  it.send("Mia", change === "removes" ? { kind: "unit.remove", unit: part } : install);
  expect(it.code("Mia", { kind: "order.approve", order, proposal })).toBe("TERMS_CHANGED");
  const renewed = { ...proposal, partChanges: (partChanges ?? 0) + 1 };
  it.send("Cy", { kind: "order.propose", order, proposal: renewed });
  expect(it.code("Mia", { kind: "order.approve", order, proposal: renewed })).toBe("ok");
});
