/** Attacks that combine parts, batches and shipments with other modules. */
import { Amount, DAY, Duration, type Id, Quantity, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { purchaseTotal } from "../../../src/modules/purchasing/records.ts";
import { invoices } from "../../../src/records/finance.ts";
import { change } from "../../refusals/cases.ts";
import { despatchLot, lotReceiptOp } from "../../support/shipments.ts";
import { BillFixture } from "../bills/bill-fixture.ts";
import { idIn, plantRole, REASON } from "../certification/world.ts";
import { BatchFixture } from "../fabrication/batch-fixture.ts";
import { NET_60 } from "../orders/payment-terms.ts";
import { difference, PurchasingFixture } from "./purchasing-fixture.ts";

function shareOp(it: BillFixture, version: Id<"vers">, company: string, mayMake: boolean) {
  return { kind: "part.share", versions: [version], with: it.ledger.id(company), mayMake } as const;
}

test("BM-7 a company that only knows a part's id cannot fix its bill", () => {
  const it = new BillFixture();
  const part = it.numberedPart();
  const place = it.placeOp("Max", it.agreement(part, 1));
  expect([it.code("Cy", place), it.setBill(part, [])]).toEqual(["WRONG_STATUS", "ok"]);
  it.send("Mia", shareOp(it, part, "Cy", false));
  expect([it.code("Cy", place), it.setBill(part, [])]).toEqual(["ok", "BILL_FIXED"]);
});

test("PT-3 a part's owner cannot stop its own accepted order by withdrawing its consent", () => {
  const it = new BillFixture();
  plantRole(it.ledger, "Cy", "designer");
  const part = it.numberedPart("Cy");
  it.send("Cy", shareOp(it, part, "Mia", true));
  const withdraw = () => it.send("Cy", shareOp(it, part, "Mia", false));
  const earlier = it.accepted(part);
  withdraw();
  const later = it.accepted(part);
  withdraw();
  it.make(earlier);
  expect(() => it.make(later)).toThrow("LICENCE_MISMATCH");
});

test("PT-3 attack: another buyer's orders make nothing after the consent ends, and the maker can dispute them", () => {
  const it = new BillFixture();
  const part = it.numberedPart("Max");
  it.send("Max", shareOp(it, part, "Mia", true), shareOp(it, part, "Cy", false));
  const published = it.send("Mia", {
    kind: "offer.publish",
    ...{
      agreement: it.agreement(part, 1),
      kit: undefined,
      licence: undefined,
      machineModel: "P",
      region: "",
    },
    ...{
      unitPrice: Amount.of(500),
      leadTime: Duration.of(DAY),
      quantity: 2,
      firm: true,
      until: it.after(DAY),
    },
  });
  const offer = idIn(published, "offer.published", "offr", "offer");
  const take = { kind: "offer.take", offer, quantity: 1, configDigest: undefined } as const;
  const earlier = it.accepted(part);
  const job = it.openJob({ kind: "order", order: earlier }, 1);
  it.send("printer", { kind: "job.start", job, content: ZERO_DIGEST });
  it.send("Max", shareOp(it, part, "Mia", false));
  const later = idIn(it.send("Cy", take), "order.placed", "ordr", "order");
  expect(() => it.make(later)).toThrow("LICENCE_MISMATCH");
  const units = [{ serial: "1", fingerprints: [], bestBefore: undefined }];
  expect(it.code("printer", { kind: "job.produce", job, units, scrap: 0, consumed: [] })).toBe("NOT_YOURS");
  it.ledger.wait(12n * DAY);
  for (const order of [earlier, later])
    expect(it.code("Mia", { kind: "order.dispute", order, digest: ZERO_DIGEST })).toBe("ok");
});

test("PO-1 staff cannot give stock away by confirming an accomplice's free order", () => {
  const it = new PurchasingFixture();
  const cy = new Company(it.ledger).hire("Ada", "production").hire("Ben", "approver", 1);
  const purchase = it.placed({ supplier: cy.id, lines: [it.line(1_000, 0)] }, "Max");
  const confirm = { kind: "purchase.confirm", purchase } as const;
  expect(cy.code("Ada", confirm)).toBe("APPROVAL_NEEDED");
  cy.allow("Ben", "approver", ["transfer"], 1);
  expect(cy.code("Ben", cy.request("Ada", 1, confirm), confirm)).toBe("ok");
});

test("SH-3 goods cannot be accepted after a block of the lot that they came from", () => {
  const it = new PurchasingFixture();
  const lot = it.register(10, { programme: it.programme() });
  const despatched = it.send("Sue", it.despatchOp(it.portion(10, lot)));
  const shipment = idIn(despatched, "shipment.despatched", "ship", "shipment");
  it.mustSend("Cert", { kind: "lot.block", lot, reason: REASON });
  it.ledger.wait(DAY);
  expect(it.trySend("Cy", it.receiveOp(shipment))).toBe("WRONG_STATUS");
  it.mustSend("Cy", it.receiveOp(shipment, difference({ rejected: 10 })));
});

test("B-3 a lot cannot be received after a block of the lot that it came from", () => {
  const it = new BatchFixture();
  const parent = it.register(10, { programme: it.programme() });
  const lot = it.split(parent, 4, "Sue");
  it.mustSend("Cert", { kind: "lot.block", lot: parent, reason: REASON });
  it.ledger.wait(DAY);
  const { shipment } = despatchLot(it.ledger, lot, "Sue", "Max");
  expect(it.trySend("Max", lotReceiptOp(shipment))).toBe("WRONG_STATUS");
});

test("I-21 the highest possible late interest counts against a buyer's limit", () => {
  const it = new PurchasingFixture();
  const total = purchaseTotal([it.line()]);
  const cy = new Company(it.ledger)
    .hire("Ada", "buyer", total + total / 10 - 1)
    .hire("Ben", "buyer", total + total / 10);
  const terms = { ...NET_60, lateInterest: { bpsPerYear: 800, capBps: 1_000 } };
  const op = it.createOp({ payment: { kind: "invoice", terms } });
  expect([cy.code("Ada", op), cy.code("Ben", op)]).toEqual(["APPROVAL_NEEDED", "ok"]);
});

test("BA-6 no job can use a lot that was split off before its batch failed", () => {
  const it = new BatchFixture();
  const batch = it.imported();
  const lot = it.split(batch, 100);
  const use = () => it.trySend("Mia", it.declareBatchOp({ version: it.part() }, lot));
  expect(use()).toBe("ok");
  it.mustSend("Mia", it.sampleOp(batch, 2));
  expect([it.lot(lot).status, use()]).toEqual(["OPEN", "WRONG_STATUS"]);
});

test("BA-6 a laboratory can fail a batch only with its own lot that the maker split off", () => {
  const it = new BatchFixture();
  const batch = it.imported();
  const fail = (sampleLot?: Id<"lot">) =>
    it.trySend("Otto", it.sampleOp(batch, 2, { standard: it.standard, sampleLot }));
  const sold = it.pass(it.split(batch, 100), "Mia", "Max");
  const resold = it.pass(it.split(sold, 20, "Max"), "Max", "Otto");
  const unrelated = it.giveSample(it.imported(), 20, "Otto");
  for (const lot of [undefined, sold, resold, unrelated]) expect(fail(lot)).toBe("NOT_YOURS");
  expect(fail(it.giveSample(batch, 20, "Otto"))).toBe("ok");
});

test("BA-6 a lot that was split off before its batch failed reaches its buyer in quarantine", () => {
  const it = new BatchFixture();
  const batch = it.imported();
  const pallet = it.split(batch, 999);
  it.mustSend("Mia", it.sampleOp(batch, 2));
  expect(it.lot(it.pass(pallet, "Mia", "Max")).status).toBe("QUARANTINED");
});

test("SH-1 the verdict of a unit in transit can be neither cleared nor given", () => {
  const it = new PurchasingFixture();
  const [failed, untested] = [it.liveUnit(), it.liveUnit()];
  it.mustSend("Mia", { ...it.inspectOp(failed), defect: "Cracked" });
  for (const unit of [failed, untested]) it.despatched(unit);
  const attempts = [{ kind: "unit.rework", unit: failed, digest: REASON }, it.inspectOp(untested)];
  expect(attempts.map((op) => it.trySend("Mia", op))).toEqual(["WRONG_STATUS", "WRONG_STATUS"]);
});

test("SH-4 a suspended sender takes goods back from a closed receiver", () => {
  const it = new PurchasingFixture();
  const shipment = it.despatched(10, { order: it.confirmed() });
  change(it.ledger, "Cy", { status: "CLOSED" });
  change(it.ledger, "Mia", { status: "SUSPENDED" });
  it.ledger.wait(2n * DAY);
  it.mustSend("Mia", { kind: "shipment.takeBack", shipment });
  expect(it.lotsOf(shipment).shipped?.status).toBe("OPEN");
});

test("PO-5 an invoice for the largest amount defaults and takes a payment without a fault", () => {
  const it = new PurchasingFixture();
  const payment = { kind: "invoice", terms: NET_60 } as const;
  const order = it.confirmed({ payment, lines: [it.line(1, Amount.max, 1)] });
  const received = it.send("Cy", it.receiveOp(it.despatched(1, { order })));
  const invoice = idIn(received, "invoice.issued", "inv", "invoice");
  it.ledger.wait(70n * DAY);
  expect(it.ledger.view.get(invoices, invoice)?.status).toBe("DEFAULTED");
  it.mustSend("Mia", { kind: "pay.transfer", to: it.ledger.id("Cy"), currency: "EUR", amount: 1 });
  it.mustSend("Cy", { kind: "invoice.pay", invoice, amount: 1 });
});

test("BA-3 the largest quantities cause no fault", () => {
  const it = new BatchFixture();
  const largest = { version: it.part(), consumed: [], quantity: Quantity.max };
  expect(it.trySend("Mia", it.declareBatchOp(largest))).toBe("ok");
  expect(it.trySend("Mia", it.declareBatchOp({ ...largest, scrap: 1 }))).toBe("OVERFLOW");
});
