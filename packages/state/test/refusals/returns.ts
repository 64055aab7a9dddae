import { must } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { type Unit, units } from "../../src/records/units.ts";
import { SHIPPED_RANGES_MAX } from "../../src/shared/stock/pieces.ts";
import { quantity } from "../modules/certification/world.ts";
import { ReturnFixture } from "../modules/purchasing/return-fixture.ts";
import { amount, free } from "../support/money.ts";
import { sampleId } from "../wire/samples/sample.ts";
import { type Case, casesOf } from "./cases.ts";
import { freeze, pause } from "./orders.ts";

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

function unpayable(prepare: (it: ReturnFixture) => Named) {
  const after = (obstruct: (it: ReturnFixture) => unknown) => (it: ReturnFixture) => {
    const op = prepare(it);
    obstruct(it);
    it.send("Mia", op);
  };
  return {
    INSUFFICIENT_FUNDS: after(({ ledger }) =>
      ledger.send("Mia", {
        kind: "pay.transfer",
        to: ledger.id("Cy"),
        currency: "EUR",
        amount: amount(free(ledger, "Mia")),
      }),
    ),
    FROZEN: after((it) => freeze(it, "Mia")),
    CURRENCY_PAUSED: after(pause),
  };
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
    CREDIT_MISMATCH: (it) => it.send("Cy", it.adjustOp(it.delivery().shipment, 1, it.stating(1, undefined))),
    CREDIT_EXCEEDED: (it) => it.send("Cy", it.adjustOp(it.delivery().shipment, 1, it.stating(1, 1_001))),
  },
  "shipment.receive": {
    ...unpayable((it) => it.receiveOp(it.adjustment(it.delivery().shipment, 1))),
    CREDIT_EXCEEDED: (it) => {
      const { shipment } = it.delivery();
      const back = it.adjustment(shipment, 1);
      it.mustSend("Mia", it.creditOp(shipment, 1_000));
      it.send("Mia", it.receiveOp(back));
    },
  },
  "credit.issue": {
    ...unpayable((it) => it.creditOp(it.delivery().shipment, 1)),
    ok: (it) => it.send("Mia", it.creditOp(it.delivery().shipment, 1)),
    NOT_YOURS: (it) => it.send("Cy", it.creditOp(it.delivery().shipment, 1)),
    CREDIT_EXCEEDED: (it) => it.send("Mia", it.creditOp(it.delivery().shipment, 1_001)),
    CREDIT_MISMATCH: (it) =>
      it.send("Mia", {
        ...it.creditOp(it.delivery().shipment, 1),
        basis: { kind: "goods", items: [{ item: 0, quantity: 1 }] },
      }),
    AMOUNT_ZERO: (it) => it.send("Mia", it.creditOp(it.delivery().shipment, 0)),
    QUANTITY_ZERO: (it) => it.send("Mia", it.creditOp(it.delivery().shipment, 0, "goods")),
  },
});
