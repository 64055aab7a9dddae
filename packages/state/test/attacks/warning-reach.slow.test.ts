/** Honest work during which a warning could miss defective goods, or a block could stop sound ones. */
import { DAY, type Id, must } from "@touchmark/core";
import { enact } from "@touchmark/engine/testing";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { pieceLabels } from "../../src/records/materials.ts";
import { qualitySources, recalls } from "../../src/records/recalls.ts";
import { idIn, REASON } from "../modules/certification/world.ts";
import { QualityFixture } from "../modules/fabrication/quality-fixture.ts";
import { TestBatch } from "../modules/materials/piece-fixture.ts";
import { LARGE_BUDGETS } from "../modules/recalls/recall-fixture.ts";
import { despatchLot, lotReceiptOp } from "../support/shipments.ts";

let it: QualityFixture;
beforeEach(() => {
  it = new QualityFixture(LARGE_BUDGETS);
});
afterEach(() => it.expectInvariants());

const causesOn = (lot: Id<"lot">) => it.failuresOn(lot).map((id) => it.view.get(recalls, id)?.cause);

/** Gives the company a recall that takes several blocks to spread, and so delays its next warning. */
function occupyQueue(company: string): void {
  const lot = it.make(it.importOp({ version: it.part(company), quantity: 5_000 }), company);
  it.fanOut(company, lot, 4_000);
  it.recall(company, { kind: "lot", id: lot });
}

describe("a delivery that its buyer's own laboratory fails", () => {
  beforeEach(() => {
    it.dismiss("Sue", "Otto");
    it.dismiss("Mia", "Otto");
    it.ledger.wait(91n * DAY);
  });

  const appoint = () => it.mustSend("Mia", it.assessorOp("appoint", "Otto"));

  function useDelivery() {
    const delivery = it.giveLot("Mia", 1_000);
    const atLine = it.split(delivery, 300);
    const consumed = [{ lot: atLine, quantity: 100 }];
    const product = it.make(it.declareBatchOp({ version: it.part(), quantity: 100, consumed }));
    return { delivery, atLine, product };
  }

  test.each([
    ["before the appointment", false, 1n],
    ["over 90 days ago", true, 91n],
  ])("Q-5 warns the products of a split that was made %s", (_, isAppointedFirst, days) => {
    if (isAppointedFirst) appoint();
    const { delivery, atLine, product } = useDelivery();
    it.ledger.wait(days * DAY);
    if (!isAppointedFirst) appoint();

    it.issue(delivery, "FAIL");
    it.spread();

    expect([atLine, product].map(causesOn)).toEqual([["failure"], ["failure"]]);
    const { shipment } = despatchLot(it.ledger, product, "Mia", "Cy");
    expect(it.trySend("Cy", lotReceiptOp(shipment))).toBe("WARNING_UNACKNOWLEDGED");
  });

  test("Q-5 RC-19 loses all its warnings when the laboratory revokes the certificate", () => {
    const { delivery, atLine, product } = useDelivery();
    const sold = it.pass(it.split(product, 10), "Mia", "Cy");
    const lots = [delivery, atLine, product, sold];
    it.ledger.wait(200n * DAY);
    appoint();
    const certificate = it.issue(delivery, "FAIL");
    it.spread();
    expect(lots.flatMap(causesOn)).toHaveLength(lots.length);

    it.mustSend("Otto", { kind: "certificate.revoke", certificate, reason: REASON });
    it.spread();

    expect(lots.flatMap(causesOn)).toEqual([]);
  });

  test("Q-5 finishes spreading without the time limit that ledger version 1 stored", () => {
    const { delivery, product } = useDelivery();
    const sold = it.pass(it.split(delivery, 10), "Mia", "Cy");
    it.ledger.wait(DAY);
    appoint();
    it.issue(delivery, "FAIL");
    expect(causesOn(product)).toEqual([]);

    const failure = must(it.failuresOn(delivery)[0], "the failure");
    const source = must(it.view.get(qualitySources, failure), "its source");
    const inspected = { lot: delivery, links: 2, since: it.ledger.now };
    it.ledger.plant(qualitySources, failure, { ...source, inspected });
    it.spread();

    expect([product, sold].map(causesOn)).toEqual([["failure"], ["failure"]]);
  });
});

test("QU-2 PC-9 an owner's failure shows on pieces that their buyer has split off before it arrives", () => {
  const batch = new TestBatch(it, { count: 100 }).id;
  const received = it.pass(it.split(batch, 100), "Mia", "Max");
  const { shipment, lot: shipped } = despatchLot(it.ledger, it.split(received, 50, "Max"), "Max", "Cy");
  occupyQueue("Max");

  it.mustSend("Max", it.failOp(received));
  it.mustSend("Cy", lotReceiptOp(shipment));
  const atLine = it.split(shipped, 20, "Cy");
  expect(causesOn(shipped)).toEqual([]);
  it.spread();

  // The split took the lowest positions.
  const label = must(it.view.get(pieceLabels, { batch, first: 0 })?.[0], "the first piece's label");
  expect([atLine, label.lot].map(causesOn)).toEqual([["failure"], ["failure"]]);
});

describe("a job that starts on a second lot after its first batch", () => {
  function produceTwoBatches() {
    const [first, second] = [it.certifiedLot(), it.certifiedLot()];
    const lots = [first, second].map(({ lot }) => ({ lot, quantity: 100 }));
    const opening = it.openOp({ ...it.stock(), version: it.part() }, { lot: first.lot, quantity: 100 });
    const job = idIn(it.mustSend("Mia", { ...opening, lots }), "job.opened", "job", "job");
    it.mustSend("printer", it.startOp(job));

    const produceFrom = (lot: Id<"lot">) =>
      it.make(it.produceBatchOp(job, { quantity: 10, consumed: [{ lot, quantity: 20 }] }), "printer");
    const sold = it.pass(produceFrom(first.lot), "Mia", "Max");
    const kept = produceFrom(second.lot);
    // Using a lot again must not change how it is linked.
    for (const { lot } of lots) produceFrom(lot);
    it.mustSend("Mia", { kind: "job.close", job });

    return { first: first.root, second: second.root, sold, kept };
  }

  function block(lot: Id<"lot">): void {
    it.mustSend("Cert", { kind: "lot.block", lot, reason: REASON });
    it.spread();
  }

  function tryUse(lot: Id<"lot">, acknowledged?: number): string {
    const consumed = [{ lot, quantity: 1 }];
    return it.trySend("Max", it.declareBatchOp({ version: it.part("Max"), consumed, acknowledged }));
  }

  test("RC-3 RC-15 a block of the second lot only warns the job's products, until it is lifted", () => {
    const { second, sold, kept } = produceTwoBatches();

    block(second);
    expect([tryUse(sold), tryUse(sold, it.marksAdded(sold))]).toEqual(["LOT_RECALLED", "ok"]);
    expect(causesOn(kept)).toEqual(["correction"]);

    it.mustSend("Cert", { kind: "lot.unblock", lot: second });
    it.spread();
    expect([sold, kept].flatMap(causesOn)).toEqual([]);
  });

  function voteAgainst(name: string): void {
    expect(enact(it.ledger, { kind: "recall.withdrawAll", participant: it.ledger.id(name) })).toBe(
      "EXECUTED",
    );
    it.spread();
  }

  test("RC-7 a vote against the maker withdraws its recall, and keeps the warning of an open block", () => {
    const { second, sold, kept } = produceTwoBatches();
    block(second);
    it.recall("Mia", { kind: "lot", id: kept });
    it.spread();
    expect(causesOn(kept)).toEqual(["correction", "recall"]);

    voteAgainst("Mia");

    expect([sold, kept].map(causesOn)).toEqual([["correction"], ["correction"]]);
    expect(tryUse(sold)).toBe("LOT_RECALLED");
  });

  test.each<readonly [string, (blocked: Id<"lot">, warning: Id<"rcll">) => unknown]>([
    ["the certifier lifts the block", (lot) => it.mustSend("Cert", { kind: "lot.unblock", lot })],
    ["a vote withdraws the certifier's notices", () => voteAgainst("Cert")],
    [
      "a vote withdraws the warning alone",
      (_, recall) => enact(it.ledger, { kind: "recall.withdraw", recall }),
    ],
  ])("RC-15 after a vote against the maker, the warning of a block ends when %s", (_, end) => {
    const { second, sold, kept } = produceTwoBatches();
    block(second);
    voteAgainst("Mia");

    end(second, must(it.failuresOn(kept)[0], "the block's warning"));
    it.spread();

    expect([sold, kept].flatMap(causesOn)).toEqual([]);
  });

  test("RC-15 a block of the first lot stops the job's products", () => {
    const { first, sold } = produceTwoBatches();

    block(first);

    expect(tryUse(sold, it.marksAdded(sold))).toBe("LOT_BLOCKED");
  });
});
