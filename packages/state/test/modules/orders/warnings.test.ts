import { DAY, HOUR, type Id, Quantity, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { PAY_IN_FULL } from "../../../src/modules/trade/orders/settlement.ts";
import { orderOutcomes } from "../../../src/records/orders.ts";
import type { RecallSource } from "../../../src/records/recalls.ts";
import { shipLot } from "../../support/shipments.ts";
import { BillFixture } from "../bills/bill-fixture.ts";
import { idIn } from "../certification/world.ts";
import { recall } from "./interference.ts";
import { OrderFixture } from "./order-fixture.ts";

test("A-6 attack: a recalled unit is paid for only once the buyer has acknowledged all its marks", () => {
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

test("A-6 attack: a failed unit goes to the arbiter when the review window ends", () => {
  const it = new OrderFixture();
  const order = it.ready({ requiresInspection: false }, ["FAIL"]);
  it.mustSend("Mia", { kind: "order.ship", order });
  it.take(order, 3);
  it.ledger.wait(3n * DAY);
  expect(it.order(order).status).toBe("DISPUTED");
});

test("A-7 attack: a rework without a new inspection does not make a failed unit payable by default", () => {
  const it = new OrderFixture();
  const order = it.ready({ requiresInspection: false }, ["FAIL"]);
  const [unit] = it.order(order).units;
  it.mustSend("Mia", { kind: "unit.rework", unit, digest: ZERO_DIGEST }, { kind: "order.ship", order });
  it.take(order, 3);
  it.ledger.wait(100n * DAY);
  expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ units: 2 });
});

test.each([
  ["Ben", "before", 3],
  ["Mia", "after", 2],
  ["Cy", "before", 3],
  ["Ben", "after", 3],
])("A-7 attack: if %s recalls a unit %s shipping and no arbiter rules, Cy pays for %i", (by, when, units) => {
  const it = new OrderFixture();
  const order = it.ready();
  if (when === "before") recall(it, order, by);
  it.mustSend("Mia", { kind: "order.ship", order });
  if (when === "after") recall(it, order, by);
  it.take(order, 3);
  it.ledger.wait(100n * DAY);
  expect(it.order(order).dispute).toBeDefined();
  expect(it.ledger.view.get(orderOutcomes, order)).toMatchObject({ units });
  it.expectInvariants();
});

test("A-8 attack: a settlement that the buyer proposed does not cover a later recall", () => {
  const it = new OrderFixture();
  const order = it.shipped();
  const before = { kind: "settle", ruling: PAY_IN_FULL };
  it.mustSend("Cy", { kind: "order.propose", order, proposal: before });
  recall(it, order, "Mia");
  expect(it.code("Mia", { kind: "order.approve", order, proposal: before })).toBe("WARNING_UNACKNOWLEDGED");
  const proposal = { ...before, acknowledged: [{ unit: it.order(order).units[0], marks: 1 }] };
  it.mustSend("Cy", { kind: "order.propose", order, proposal });
  expect(it.code("Mia", { kind: "order.approve", order, proposal })).toBe("ok");
});

function recallInput(it: BillFixture, by: string, source: RecallSource): void {
  it.send(by, { kind: "recall.open", source, reason: "May crack", notice: undefined, certificates: [] });
  it.ledger.wait(HOUR);
}

/** Starts one job for an order of two units. `produce` makes one of them. */
function startOrder(it: BillFixture, lots: Parameters<BillFixture["openJob"]>[2] = []) {
  const order = it.accepted(it.clip, 2);
  const job = it.openJob({ kind: "order", order }, 2, lots);
  it.send("printer", { kind: "job.start", job, content: it.version(it.clip).contentDigest });
  const produce = (serial: string, consumed: typeof lots = []) => {
    const units = [{ serial, fingerprints: [], bestBefore: undefined }];
    const receipt = it.send("Mia", { kind: "job.produce", job, units, scrap: 0, consumed });
    return idIn(receipt, "unit.made", "unit", "unit");
  };
  return { order, job, produce };
}

function outcomeWithoutRuling(it: BillFixture, order: Id<"ordr">) {
  it.send("Mia", { kind: "order.ship", order });
  for (const unit of it.order(order).units)
    it.send("Cy", { kind: "unit.accept", unit, what: "custody", price: undefined });
  it.ledger.wait(100n * DAY);
  expect(it.order(order).dispute).toBeDefined();
  return it.ledger.view.get(orderOutcomes, order);
}

test.each([
  ["recall, install, finish", 1],
  ["finish, recall, install", 1],
  ["install, recall, finish", 2],
  ["recall, install, remove, finish", 2],
])("A-7 attack: after the steps %s for a part, and no ruling, the buyer pays for %i", (steps, units) => {
  const it = new BillFixture();
  const part = it.stock(it.hub);
  const { order, produce } = startOrder(it);
  const unit = produce("1");
  for (const step of steps.split(", ")) {
    if (step === "recall") recallInput(it, "Ben", { kind: "units", ids: [part] });
    else if (step === "install") it.send("Mia", { ...it.installOp(part, unit), acknowledged: 1 });
    else if (step === "remove") it.send("Mia", { kind: "unit.remove", unit: part });
    else produce("2");
  }
  recallInput(it, "Ben", { kind: "units", ids: [unit, part] });
  expect(outcomeWithoutRuling(it, order)).toMatchObject({ units });
});

test.each([
  ["stops using", 2],
  ["acknowledges", 1],
])(
  "A-7 attack: if the maker %s a lot that is recalled during the job, the buyer pays for %i",
  (choice, units) => {
    const it = new BillFixture();
    const quantity = Quantity.of(2);
    const goods = { class: "PA12", unit: "mg", quantity, programme: undefined, digest: ZERO_DIGEST };
    const dates = { producedAt: it.ledger.now, bestBefore: undefined };
    const source = idIn(
      it.send("Sue", { kind: "lot.register", ...goods, ...dates }),
      "lot.registered",
      "lot",
      "lot",
    );
    const lot = shipLot(it.ledger, source, "Sue", "Mia");
    const { order, job, produce } = startOrder(it, [{ lot, quantity }]);
    const consumed = [{ lot, quantity: Quantity.of(1) }];
    produce("1", consumed);
    recallInput(it, "Sue", { kind: "lot", id: lot });
    if (choice === "acknowledges") it.send("Mia", { kind: "job.acknowledgeRecalls", job, marks: 1 });
    produce("2", choice === "acknowledges" ? consumed : []);
    expect(outcomeWithoutRuling(it, order)).toMatchObject({ units });
  },
);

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
