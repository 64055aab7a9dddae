import { DAY, must } from "@touchmark/core";
import { SHIPMENT_CARRIERS_MAX } from "../../src/modules/purchasing/records.ts";
import { designVersions } from "../../src/records/designs.ts";
import { POSITION_RANGES_MAX } from "../../src/records/materials.ts";
import { type Unit, units } from "../../src/records/units.ts";
import { SHIPPED_RANGES_MAX } from "../../src/shared/stock/pieces.ts";
import { quantity } from "../modules/certification/world.ts";
import {
  type Changes,
  difference,
  LOGGED,
  OUTSIDE,
  PurchasingFixture,
} from "../modules/purchasing/purchasing-fixture.ts";
import { sampleId } from "../wire/samples/sample.ts";
import { type Case, casesOf } from "./cases.ts";

type World = PurchasingFixture;

function create(it: World, changes: Changes<"purchase.create"> = {}) {
  return it.send("Cy", it.createOp(changes));
}

function despatch(it: World, ...args: Parameters<World["despatchOp"]>) {
  return it.send("Mia", it.despatchOp(...args));
}

function despatchUnit(it: World, changes: Partial<Unit>) {
  const unit = it.liveUnit();
  it.ledger.plant(units, unit, { ...it.unit(unit), ...changes });
  return despatch(it, unit);
}

function partlyDespatched(it: World) {
  const order = it.confirmed();
  it.despatched(60, { order });
  return order;
}

function agreeAfterDespatch(it: World, line: ReturnType<World["line"]>) {
  const agreement = it.proposed("Cy", it.confirmed(), line);
  it.despatched(60, { order: agreement.purchase });
  return it.send("Mia", agreement);
}

function deliver(it: World, count: number, line = 0) {
  return it.send("Mia", it.deliveryOp(it.placed(OUTSIDE, "Mia"), count, line));
}

function oddPositions(length: number) {
  return Array.from({ length }, (_, at) => ({ first: 2 * at + 1, last: 2 * at + 1 }));
}

function receive(it: World, ...args: Parameters<typeof difference>) {
  return it.send("Cy", it.receiveOp(it.despatched(1_000), difference(...args)));
}

export const PURCHASING: readonly Case[] = casesOf((options) => new PurchasingFixture(options), {
  "purchase.create": {
    ok: (it) => create(it),
    REFERENCE_USED: (it) => [create(it, { reference: "1" }), create(it, { reference: "1" })],
    PURCHASE_TERMS: (it) => create(it, { supplier: undefined }),
    LINE_EXCEEDED: (it) => create(it, { ...OUTSIDE, lines: [{ ...it.line(), received: quantity(101) }] }),
    QUANTITY_ZERO: (it) => create(it, { lines: [it.line(0)] }),
    SAME_PARTY: (it) => create(it, { supplier: it.ledger.id("Cy") }),
    IN_DEFAULT: (it) => [it.markBuyerOverdue(), create(it)],
  },
  "purchase.confirm": {
    ok: (it) => it.confirmed(),
    NOT_YOURS: (it) => it.send("Cy", { kind: "purchase.confirm", purchase: it.placed() }),
  },
  "purchase.propose": {
    ok: (it) => it.proposed("Cy", it.placed()),
    TERMS_CHANGED: (it) => it.send("Cy", it.proposeOp(it.placed(), it.line(), 1)),
    PURCHASE_TERMS: (it) => it.send("Cy", it.proposeOp(it.placed(), { ...it.line(), version: it.version })),
    LINE_EXCEEDED: (it) => it.send("Cy", it.proposeOp(partlyDespatched(it), it.line(59))),
    IN_DEFAULT: (it) => {
      const proposal = it.proposeOp(it.placed());
      it.markBuyerOverdue();
      it.send("Cy", proposal);
    },
  },
  "purchase.agree": {
    ok: (it) => it.send("Mia", it.proposed("Cy", it.placed())),
    TERMS_CHANGED: (it) => it.send("Mia", { ...it.proposed("Cy", it.placed()), revision: 0 }),
    PURCHASE_TERMS: (it) => agreeAfterDespatch(it, it.line(100, 2)),
    LINE_EXCEEDED: (it) => agreeAfterDespatch(it, it.line(59)),
    IN_DEFAULT: (it) => {
      const agreement = it.proposed("Cy", it.placed());
      it.markBuyerOverdue();
      it.send("Mia", agreement);
    },
  },
  "purchase.cancel": {
    ok: (it) => it.send("Mia", { kind: "purchase.cancel", purchase: it.placed() }),
    WRONG_STATUS: (it) => it.send("Cy", { kind: "purchase.cancel", purchase: it.confirmed() }),
  },
  "purchase.close": { ok: (it) => it.send("Cy", { kind: "purchase.close", purchase: it.confirmed() }) },
  "purchase.receive": {
    ok: (it) => deliver(it, 1),
    LINE_MISMATCH: (it) => deliver(it, 1, 1),
    QUANTITY_ZERO: (it) => deliver(it, 0),
    JOB_REQUIRED: (it) => {
      const part = must(it.ledger.view.get(designVersions, it.part), "the part");
      it.ledger.plant(designVersions, it.part, { ...part, requiredSteps: ["print"] });
      deliver(it, 1);
    },
  },
  "shipment.despatch": {
    ok: (it) => despatch(it, 1),
    SSCC_USED: (it) => [1, 2].map((count) => despatch(it, count, { ssccs: ["106141412345678908"] })),
    REFERENCE_USED: (it) => [despatch(it, 1, { reference: "1" }), despatch(it, 1, { reference: "1" })],
    SAME_PARTY: (it) => despatch(it, 1, { receiver: it.ledger.id("Mia") }),
    LINE_MISMATCH: (it) => despatch(it, it.liveUnit(), { order: it.confirmed() }),
    LINE_EXCEEDED: (it) => despatch(it, 101, { order: it.confirmed() }),
    PIECES_MISMATCH: (it) => despatch(it, it.portion(2, it.pieces, oddPositions(1))),
    LIST_FULL: (it) =>
      despatch(it, it.portion(SHIPPED_RANGES_MAX + 1, it.pieces, oddPositions(SHIPPED_RANGES_MAX + 1))),
    QUANTITY_ZERO: (it) => despatch(it, 0),
    QUANTITY_EXCEEDED: (it) => despatch(it, 1_001),
    UNIT_FLAGGED: (it) => despatchUnit(it, { flag: "lost" }),
    UNIT_PLEDGED: (it) => despatchUnit(it, { lien: it.ledger.id("Max") }),
    UNIT_UNDER_CONTRACT: (it) => despatchUnit(it, { contract: sampleId("ctrt", 1) }),
  },
  "shipment.handOver": {
    ok: (it) => it.handOver(it.despatched(1), "Mia", "Moe"),
    SAME_PARTY: (it) => it.handOver(it.despatched(1), "Mia", "Mia"),
    LIST_FULL: (it) => {
      const shipment = it.despatched(1);
      it.handOver(shipment, "Mia", "Moe");
      for (let count = 0; count < SHIPMENT_CARRIERS_MAX; count += 2) {
        it.handOver(shipment, "Moe", "Max");
        it.handOver(shipment, "Max", "Moe");
      }
    },
  },
  "shipment.reportBreach": {
    ok: (it) => it.breached(),
    READING_UNSIGNED: (it) => it.send("Cy", it.breachOp(it.despatched(1, LOGGED), 9_000, "Cy")),
    NOT_A_BREACH: (it) => it.send("Cy", it.breachOp(it.despatched(1, LOGGED), 8_000)),
  },
  "shipment.readingsEnd": {
    ok: (it) => {
      it.send("Mia", { kind: "shipment.takeBack", shipment: it.despatched(1, LOGGED), reason: "Mistake" });
      it.ledger.wait(4n * DAY);
    },
  },
  "shipment.allowReversal": {
    ok: (it) => it.send("Cy", { kind: "shipment.allowReversal", shipment: it.despatched(1) }),
  },
  "shipment.takeBack": {
    ok: (it) => {
      const shipment = it.despatched(1);
      it.ledger.wait(DAY);
      it.send("Mia", { kind: "shipment.takeBack", shipment });
    },
  },
  "shipment.receive": {
    ok: (it) => receive(it, {}),
    QUANTITY_EXCEEDED: (it) => receive(it, { missing: 1_000, damaged: 1 }),
    PIECES_MISMATCH: (it) => receive(it, { missing: 2 }, oddPositions(1)),
    LIST_FULL: (it) => receive(it, { missing: POSITION_RANGES_MAX }, oddPositions(POSITION_RANGES_MAX)),
    RECALLS_PENDING: (it) => it.sendDuringFailure(it.receiveOp(it.despatched(10))),
    WARNING_UNACKNOWLEDGED: (it) => {
      const shipment = it.despatched(it.liveUnit());
      const source = { kind: "version", id: it.version };
      it.mustSend("Ada", { kind: "recall.open", source, reason: "Cracks", certificates: [] });
      it.send("Cy", it.receiveOp(shipment));
    },
    UNIT_FLAGGED: (it) => {
      const unit = it.liveUnit();
      const shipment = it.despatched(unit);
      it.mustSend("Mia", { kind: "unit.flag", unit, flag: "stolen" });
      it.send("Cy", it.receiveOp(shipment));
    },
  },
});
