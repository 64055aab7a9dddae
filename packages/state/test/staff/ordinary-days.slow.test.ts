/**
 * Each role does its ordinary work, without grants. Its limit is exactly what that day cost under release 0.10.0,
 * so any new cost adds an approval. The expected approvals are also those of that release.
 */
import { DAY, type Id, must } from "@touchmark/core";
import type { Named, Receipt, StaffRole } from "@touchmark/engine";
import { expect, test } from "vitest";
import { Company } from "../../../engine/test/modules/identity/staff-world.ts";
import { partLine } from "../../src/records/bills.ts";
import { idIn } from "../modules/certification/world.ts";
import { BatchFixture } from "../modules/fabrication/batch-fixture.ts";
import { OrderFixture } from "../modules/orders/order-fixture.ts";
import { difference, OUTSIDE } from "../modules/purchasing/purchasing-fixture.ts";
import { ON_TERMS, ReturnFixture } from "../modules/purchasing/return-fixture.ts";
import { REPAIR } from "../modules/recalls/recall-fixture.ts";
import { amount } from "../support/money.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { Member, REQUESTED_COST_MAX } from "./member.ts";

function shipmentIn(receipt: Receipt): Id<"ship"> {
  return idIn(receipt, "shipment.despatched", "ship", "shipment");
}

/** An escrow order of two units that Mia can make, with no inspector. It holds 1,000 cents. */
function escrowOrderOp({ version }: { readonly version: Id<"vers"> }): Named {
  const plain = {
    inspector: undefined,
    requiresInspection: false,
    kit: undefined,
    activation: "buyer",
  } as const;
  const free = { inspectionFee: amount(0), bond: amount(0), arbiterFee: amount(0) };
  return new OrderFixture().placeOp({ ...plain, ...free, version, quantity: 2, unitPrice: amount(500) });
}

function buyerDay(): readonly string[] {
  const world = new ReturnFixture();
  const buyer = new Member(world.ledger, "Cy", "buyer", 3_000);

  const created = buyer.does(world.createOp({ lines: [world.line(100, 10, 1)] }));
  const purchase = idIn(created, "purchase.created", "pord", "purchase");
  world.mustSend("Mia", { kind: "purchase.confirm", purchase });
  buyer.does(world.proposed("Mia", purchase, world.line(110, 10, 1)));

  const shipment = world.despatched(100, { order: purchase });
  buyer.does(world.receiveOp(shipment));
  buyer.does(world.adjustOp(shipment, 5));
  buyer.does({ kind: "purchase.cancel", purchase: world.placed() });

  const order = idIn(buyer.does(escrowOrderOp(world)), "order.placed", "ordr", "order");
  world.mustSend("Mia", { kind: "order.accept", order });
  const units = world.produce(world.running({ kind: "order", order }, { dueBy: world.after(DAY) }), 2);
  world.mustSend("Mia", { kind: "job.close", job: world.unit(must(units[0], "a unit")).job });
  world.mustSend("Mia", { kind: "order.ship", order });

  for (const unit of units) buyer.does(world.acceptOp(unit, { what: "custody" }));
  buyer.does({ kind: "order.note", order, digest: digestOf("delivery note") });
  buyer.does({ kind: "order.confirm", order });
  return buyer.approvals;
}

function productionDay(): readonly string[] {
  const world = new BatchFixture();
  const worker = new Member(world.ledger, "Mia", "production");

  const order = idIn(world.mustSend("Cy", escrowOrderOp(world)), "order.placed", "ordr", "order");
  worker.does({ kind: "order.accept", order });

  const opened = worker.does(world.openOp({ kind: "order", order }, { dueBy: world.after(DAY) }));
  const job = idIn(opened, "job.opened", "job", "job");
  world.mustSend("printer", world.startOp(job));
  worker.does(world.produceOp(job, 2, 0));
  for (const unit of world.order(order).units) worker.does(world.inspectOp(unit));
  worker.does({ kind: "job.close", job });
  worker.does({ kind: "order.ship", order });

  const faulty = world.liveUnit();
  worker.does(world.inspectOp(faulty, 0));
  worker.does({ kind: "unit.rework", unit: faulty, digest: digestOf("rework") });
  worker.does(world.inspectOp(faulty));

  const blank = world.part();
  const washer = world.part();
  const lot = world.imported({ version: blank });
  world.mustSend("Mia", { kind: "part.setBill", version: washer, lines: [partLine(blank, 1)] });
  worker.does(
    world.declareBatchOp({ version: washer, quantity: 90, scrap: 10, consumed: [{ lot, quantity: 100 }] }),
  );
  return worker.approvals;
}

function warehouseDay(): readonly string[] {
  const world = new ReturnFixture();
  const sender = new Member(world.ledger, "Mia", "warehouse");
  const receiver = new Member(world.ledger, "Cy", "warehouse");

  for (const terms of [{}, ON_TERMS, { payment: OUTSIDE.payment }]) {
    const order = world.confirmed({ lines: [world.line(100, 10, 1)], ...terms });
    const shipment = shipmentIn(sender.does(world.despatchOp(100, { order })));
    sender.does({ kind: "shipment.handOver", shipment, carrier: world.ledger.id("Moe") });
    receiver.does(world.receiveOp(shipment, difference({ missing: 1, damaged: 2 })));
  }

  // A free sample comes back, and is delivered again. Reopening the order needs a grant or an approval (RT-8).
  const sample = world.confirmed({ lines: [{ ...world.line(1, 0, 1), version: world.version }] });
  const delivery = shipmentIn(sender.does(world.despatchOp(world.liveUnit(), { order: sample })));
  receiver.does(world.receiveOp(delivery));
  sender.does(world.receiveOp(world.adjustment(delivery, 1, { reopens: true })));
  const replacement = shipmentIn(sender.does(world.despatchOp(world.liveUnit(), { order: sample })));
  sender.does({ kind: "shipment.takeBack", shipment: replacement, reason: "Wrong address" });

  sender.does(world.deliveryOp(world.placed(OUTSIDE, "Mia"), 100));
  sender.does({ kind: "lot.split", lot: world.pieces, quantities: [10] });
  sender.does({ kind: "lot.lose", lot: world.pieces, quantity: 1 });
  return [...sender.approvals, ...receiver.approvals];
}

function qualityDay(): readonly string[] {
  const world = new BatchFixture();
  const inspector = new Member(world.ledger, "Mia", "quality");

  const unit = world.liveUnit();
  inspector.does(world.inspectOp(unit));
  inspector.does(world.inspectOp(unit, 0));
  inspector.does({ kind: "unit.rework", unit, digest: digestOf("rework") });

  const lot = world.imported();
  inspector.does({ kind: "lot.quarantine", lot, reason: "Check" });
  inspector.does(world.sampleOp(lot));
  inspector.does({ kind: "lot.release", lot });
  inspector.does(world.sampleOp(world.imported(), 20));

  const sold = world.liveUnit();
  world.sell(sold, "Mia", "Cy");
  const opened = inspector.does(world.recallOp({ kind: "units", ids: [sold] }));
  const recall = idIn(opened, "recall.opened", "rcll", "recall");
  inspector.does(world.offerRemedyOp({ recall, unit: sold }, REPAIR));
  return inspector.approvals;
}

function holdOp(world: ReturnFixture, payee: string, releaser: string): Named {
  const parties = { payee: world.ledger.id(payee), releaser: world.ledger.id(releaser) };
  return { kind: "pay.hold", currency: "EUR", amount: 200, ...parties, until: world.after(DAY) };
}

function holdIn(receipt: Receipt): Id<"hold"> {
  return idIn(receipt, "pay.held", "hold", "hold");
}

function financeDay(): readonly string[] {
  const world = new ReturnFixture();
  const creditor = new Member(world.ledger, "Mia", "finance", 350);
  const debtor = new Member(world.ledger, "Cy", "finance", 950);

  creditor.does(creditor.company.pay(100));
  creditor.does(holdOp(world, "Max", "Max"));
  creditor.does({
    kind: "pay.post",
    hold: holdIn(world.mustSend("Cy", holdOp(world, "Mia", "Mia"))),
    amount: 200,
  });

  const { shipment } = world.delivery(ON_TERMS);
  creditor.does(world.creditOp(shipment, 50));
  debtor.does({ kind: "invoice.pay", invoice: world.invoiceOf(shipment).id, amount: 950 });
  return [...creditor.approvals, ...debtor.approvals];
}

function integrationDay(): readonly string[] {
  const world = new ReturnFixture();
  const server = new Member(world.ledger, "Mia", "integration", 150);

  const order = world.placed({ lines: [world.line(100, 10, 1)] });
  server.does({ kind: "purchase.confirm", purchase: order });
  const shipment = shipmentIn(server.does(world.despatchOp(100, { order })));
  world.mustSend("Cy", world.receiveOp(shipment));
  server.does(world.receiveOp(world.adjustment(shipment, 5, { reopens: true })));

  server.does(world.createOp(OUTSIDE));
  server.does(world.despatchOp(10));
  server.does(world.offerOp(world.liveUnit()));
  server.does({ kind: "lot.lose", lot: world.pieces, quantity: 1 });
  server.does(server.company.pay(100));
  return server.approvals;
}

function administratorDay(): readonly string[] {
  const administrator = new Member(new ReturnFixture().ledger, "Mia", "administrator");
  const { company } = administrator;

  administrator.does(company.appointOp("dock", "buyer"));
  administrator.does(company.updateOp("dock", "finance", 50));
  administrator.does(company.addDeviceOp("dock", "phone"));
  administrator.does(company.renewOp("dock", "phone"));
  administrator.does({ kind: "delegation.removeDevice", key: keyOf("phone") });
  administrator.does(company.dismissOp("dock"));
  return administrator.approvals;
}

/** Returns the requests that the approver must pass on. */
function approverDay(): readonly string[] {
  const world = new ReturnFixture();
  const company = new Company(world.ledger, "Mia")
    .appoint("Mia", "clerk", "finance")
    .hire("Ben", "approver", 550);

  const requests = [
    company.pay(500),
    world.creditOp(world.delivery(ON_TERMS).shipment, 50),
    // Mia only holds this money for two other companies.
    { kind: "pay.void", hold: holdIn(world.mustSend("Cy", holdOp(world, "Max", "Mia"))) },
  ];

  const isApproved = (op: Named) =>
    company.code("Ben", company.request("clerk", REQUESTED_COST_MAX, op), op) === "ok";
  return requests.filter((it) => !isApproved(it)).map((it) => it.kind);
}

interface Day {
  readonly run: () => readonly string[];
  readonly approvals: readonly string[];
}

/** A viewer signs nothing. */
const DAYS: Readonly<Record<Exclude<StaffRole, "viewer">, Day>> = {
  buyer: { run: buyerDay, approvals: ["purchase.agree", "shipment.adjust"] },
  production: { run: productionDay, approvals: ["order.accept"] },
  warehouse: { run: warehouseDay, approvals: ["shipment.receive", "lot.lose"] },
  quality: { run: qualityDay, approvals: ["recall.offerRemedy"] },
  finance: { run: financeDay, approvals: [] },
  integration: { run: integrationDay, approvals: [] },
  administrator: { run: administratorDay, approvals: [] },
  approver: { run: approverDay, approvals: [] },
};

test.each(Object.entries(DAYS))("I-21 an ordinary day of the role %s needs no new approval", (_, day) => {
  expect(day.run()).toEqual(day.approvals);
});
