import { must } from "@touchmark/core";
import { SHIPPED_RANGES_MAX } from "../../src/modules/lot-lifecycle/pieces.ts";
import { type Unit, units } from "../../src/records/units.ts";
import { quantity } from "../modules/certification/world.ts";
import { ReturnFixture } from "../modules/purchasing/return-fixture.ts";
import { sampleId } from "../wire/samples/sample.ts";
import { type Case, casesOf } from "./cases.ts";

function returnUnit(it: ReturnFixture, changes: Partial<Unit>): void {
  const unit = it.liveUnit();
  const shipment = it.despatched(unit);
  it.mustSend("Cy", it.receiveOp(shipment));
  it.ledger.plant(units, unit, { ...must(it.ledger.view.get(units, unit), "the unit"), ...changes });
  it.send("Cy", it.adjustOp(shipment, 1));
}

function returnPieces(it: ReturnFixture, count: number, ranges: number): void {
  const shipment = it.despatched(1_000);
  it.mustSend("Cy", it.receiveOp(shipment));
  const positions = Array.from({ length: ranges }, (_, at) => ({ first: 2 * at, last: 2 * at }));
  it.send(
    "Cy",
    it.adjustOp(shipment, count, {
      items: [{ item: 0, lot: undefined, quantity: quantity(count), positions }],
    }),
  );
}

export const RETURNS: readonly Case[] = casesOf((options) => new ReturnFixture(options), {
  "shipment.adjust": {
    ok: (it) => it.adjustment(it.delivery().shipment, 1),
    REFERENCE_USED: (it) =>
      [1, 2].map((count) => it.send("Cy", it.adjustOp(it.delivery().shipment, count, { reference: "1" }))),
    RECEIPT_MISMATCH: (it) => it.send("Cy", it.adjustOp(it.delivery().shipment, 1, {}, it.delivery().lot)),
    LINE_EXCEEDED: (it) => {
      const { shipment, order } = it.delivery({}, 10);
      it.despatched(10, { order });
      it.send("Mia", it.adjustOp(shipment, 10, { purpose: "raise" }));
    },
    IN_DEFAULT: (it) => {
      const { shipment } = it.delivery();
      it.markBuyerOverdue();
      it.send("Cy", it.adjustOp(shipment, 1, { reopens: true }));
    },
    PIECES_MISMATCH: (it) => returnPieces(it, 2, 1),
    LIST_FULL: (it) => returnPieces(it, SHIPPED_RANGES_MAX + 1, SHIPPED_RANGES_MAX + 1),
    QUANTITY_ZERO: (it) => it.send("Cy", it.adjustOp(it.delivery().shipment, 0)),
    QUANTITY_EXCEEDED: (it) => it.send("Cy", it.adjustOp(it.delivery().shipment, 101)),
    UNIT_FLAGGED: (it) => returnUnit(it, { flag: "lost" }),
    UNIT_PLEDGED: (it) => returnUnit(it, { lien: it.ledger.id("Max") }),
    UNIT_UNDER_CONTRACT: (it) => returnUnit(it, { contract: sampleId("ctrt", 1) }),
  },
  "credit.issue": {
    ok: (it) => it.send("Mia", it.creditOp(it.delivery().shipment, 1)),
    NOT_YOURS: (it) => it.send("Cy", it.creditOp(it.delivery().shipment, 1)),
    CREDIT_EXCEEDED: (it) => it.send("Mia", it.creditOp(it.delivery().shipment, 1_001)),
    AMOUNT_ZERO: (it) => it.send("Mia", it.creditOp(it.delivery().shipment, 0)),
    QUANTITY_ZERO: (it) => it.send("Mia", it.creditOp(it.delivery().shipment, 0, "goods")),
  },
});
