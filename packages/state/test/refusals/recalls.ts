import { DAY, type Id, Nanos, toId } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { units } from "../../src/records/units.ts";
import { plantRole, REASON } from "../modules/certification/world.ts";
import { NO_UNIT } from "../modules/fabrication/fabrication-fixture.ts";
import { ADD_PARTNER } from "../modules/purchasing/outside-fixture.ts";
import { REFUND, REPAIR, type Recalled, RecallFixture } from "../modules/recalls/recall-fixture.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf, keyOf } from "../support/parties.ts";
import { type Case, casesOf, session } from "./cases.ts";
import { freeze, pause } from "./orders.ts";

const setUp = (options: LedgerOptions) => new RecallFixture(options);

function withdrawn(it: RecallFixture): Id<"rcll"> {
  const { recall } = it.recalled();
  it.mustSend("Mia", { kind: "recall.withdraw", recall });
  return recall;
}

function offered(it: RecallFixture): Recalled {
  const recalled = it.recalledFromCy();
  it.mustSend("Mia", it.offerRemedyOp(recalled, REFUND));
  return recalled;
}

function refunded(it: RecallFixture): Recalled {
  const recalled = offered(it);
  it.mustSend("Cy", it.acceptRemedyOp(recalled, REFUND));
  return recalled;
}

/** Sends an operation on a new lot before the timer has copied its marks. */
export function withPendingLot(it: RecallFixture, op: Named, field: "lots" | "consumed" | "items"): void {
  const id = it.floodedLot();
  it.sendAtOnce("Mia", { ...op, [field]: [{ lot: it.split(id, 50), quantity: 10 }] });
}

function exceedLimit(it: RecallFixture, opOf: (id: Id<"lot">) => Named): void {
  const { root: id } = it.certifiedLot();
  const parts = [1, 2, 3, 4].map(() => it.split(id, 2, "Sue"));
  for (const part of parts) it.split(part, 1, "Sue");
  it.floodQueue("Cert", parts);
  it.sendAtOnce("Cert", opOf(id));
}

/** Prepares an operation on a lot, marks the lot's parent, and then sends the operation. */
export function markedLotCases<World extends RecallFixture = RecallFixture>(
  prepare: (it: World, lot: Id<"lot">) => Named,
) {
  const after = (mark: (it: RecallFixture, root: Id<"lot">) => unknown) => (it: World) => {
    const { root, lot } = it.certifiedLot();
    const op = prepare(it, lot);
    mark(it, root);
    it.trySend("Mia", op);
  };
  return {
    LOT_RECALLED: after((it, id) => it.recall("Sue", { kind: "lot", id })),
    LOT_BLOCKED: after((it, lot) => it.mustSend("Cert", { kind: "lot.block", lot, reason: REASON })),
  };
}

const RECALLS = casesOf(setUp, {
  "recall.open": {
    ok: (it) => it.recalled(),
    RECALL_LIMIT: (it) => exceedLimit(it, (id) => it.recallOp({ kind: "lot", id })),
    NOT_FOUND: (it) => it.trySend("Mia", it.recallOp({ kind: "units", ids: [NO_UNIT] })),
    NOT_YOURS: (it) => it.trySend("Mia", it.recallOp({ kind: "version", id: it.version })),
    DUPLICATE: (it) => it.trySend("Mia", it.recallOp({ kind: "units", ids: [NO_UNIT, NO_UNIT] })),
    DEADLINE_OUT_OF_BOUNDS: (it) =>
      it.trySend(
        "Mia",
        it.recallOp({ kind: "machine", id: it.printer, from: Nanos.of(0n), to: it.after(DAY) }),
      ),
    NOT_ACCREDITED: (it) => {
      const id = it.register(10);
      it.trySend("Otto", it.recallOp({ kind: "lot", id }, [it.issue(id)]));
    },
  },
  "certificate.accept": {
    ok: (it) => it.trySend("Sue", { kind: "certificate.accept", certificate: it.issue(it.register(10)) }),
    NOT_YOURS: (it) =>
      it.trySend("Mia", { kind: "certificate.accept", certificate: it.issue(it.giveLot("Mia", 10)) }),
  },
  "recall.spread": {
    ok: (it) => [it.recall("Sue", { kind: "lot", id: it.certifiedLot().root }), it.spread()],
  },
  "certificate.issue": {
    RECALL_LIMIT: (it) => exceedLimit(it, (lot) => it.certificateOp(lot, "FAIL")),
    TERMS_CHANGED: (it) => {
      const subject = { kind: "unit", id: it.liveUnit() };
      it.trySend("Otto", { ...it.certificateOp(it.register(1)), subject, partChanges: 1 });
    },
  },
  "lot.block": {
    RECALL_LIMIT: (it) => exceedLimit(it, (lot) => ({ kind: "lot.block", lot, reason: REASON })),
  },
  "job.open": {
    ...markedLotCases((it, lot) => it.openOp(it.stock(), { lot })),
    RECALLS_PENDING: (it) => withPendingLot(it, it.openOp(it.stock(), { quantity: 1 }), "lots"),
  },
  "job.produce": markedLotCases((it, lot) => it.produceOp(it.running(it.stock(), { lot }), 1)),
  "job.declare": {
    ...markedLotCases((it, lot) => ({
      ...it.declareOp(it.plantPurchase()),
      consumed: [{ lot, quantity: 10 }],
    })),
    RECALLS_PENDING: (it) => withPendingLot(it, it.declareOp(it.plantPurchase()), "consumed"),
  },
  "delivery.send": {
    RECALLS_PENDING: (it) => {
      it.mustSend("Mia", ADD_PARTNER);
      const op = { kind: "delivery.send", reference: "D1", partner: digestOf("Nord"), token: digestOf("D1") };
      withPendingLot(it, op, "items");
    },
  },
  "job.acknowledgeRecalls": {
    ok: (it) => it.trySend("Mia", it.acknowledgeOp(it.open(), 0)),
    NOT_YOURS: (it) => it.trySend("Max", it.acknowledgeOp(it.open(), 0)),
    LOT_RECALLED: (it) => it.trySend("Mia", it.acknowledgeOp(it.open(), 1)),
  },
  "recall.withdraw": {
    ok: withdrawn,
    NOT_YOURS: (it) => it.trySend("Cy", { kind: "recall.withdraw", recall: it.recalled().recall }),
    WRONG_STATUS: (it) => it.trySend("Mia", { kind: "recall.withdraw", recall: withdrawn(it) }),
  },
  "recall.requestRefund": {
    ok: (it) => it.trySend("Cy", it.requestRefundOp(it.recalledFromCy())),
    NOT_YOURS: (it) => it.trySend("Max", it.requestRefundOp(it.recalledFromCy())),
    WRONG_STATUS: (it) =>
      it.trySend("Mia", it.requestRefundOp({ recall: withdrawn(it), unit: it.liveUnit() })),
    NOT_RECALLED: (it) => it.trySend("Mia", it.requestRefundOp({ ...it.recalled(), unit: it.liveUnit() })),
    ALREADY_REMEDIED: (it) => it.trySend("Cy", it.requestRefundOp(refunded(it))),
    REFUND_OFFERED: (it) => it.trySend("Cy", it.requestRefundOp(offered(it))),
    DUPLICATE: (it) => {
      const request = it.requestRefundOp(it.recalledFromCy());
      it.trySend("Cy", request, request);
    },
  },
  "recall.refundEnds": { ok: (it) => [offered(it), it.ledger.wait(2n * DAY)] },
  "unit.accept": {
    WARNING_UNACKNOWLEDGED: (it) => {
      const { unit } = it.recalled();
      it.mustSend("Mia", it.offerOp(unit));
      it.trySend("Cy", it.acceptOp(unit));
    },
  },
  "unit.install": {
    WARNING_UNACKNOWLEDGED: (it) => it.trySend("Mia", it.installOp(it.recalled().unit, it.liveUnit())),
  },
});

/** Offers a replacement, spoils it, and then offers it again and accepts it. */
function replaceWith(spoil: (it: RecallFixture, unit: Id<"unit">) => unknown) {
  return (it: RecallFixture) => {
    const recalled = it.recalledFromCy();
    const remedy = { kind: "replacement", unit: it.liveUnit() } as const;
    it.mustSend("Mia", it.offerRemedyOp(recalled, remedy));
    spoil(it, remedy.unit);
    it.trySend("Mia", it.offerRemedyOp(recalled, remedy));
    it.trySend("Cy", it.acceptRemedyOp(recalled, remedy));
  };
}

const REPLACEMENTS = {
  ok: replaceWith(() => undefined),
  NOT_YOURS: replaceWith((it, unit) => it.sell(unit, "Mia", "Max")),
  WRONG_STATUS: replaceWith((it, unit) => it.mustSend("Mia", it.offerOp(unit))),
  REPLACEMENT_RECALLED: replaceWith((it, unit) => it.recalled(unit)),
  UNIT_UNDER_CONTRACT: replaceWith((it, unit) =>
    it.ledger.plant(units, unit, { ...it.unit(unit), contract: toId("ctrt", new Uint8Array(20)) }),
  ),
  UNIT_FLAGGED: replaceWith((it, unit) => it.mustSend("Mia", { kind: "unit.flag", unit, flag: "lost" })),
  UNIT_PLEDGED: replaceWith((it, unit) => {
    plantRole(it.ledger, "Max", "financier");
    it.mustSend("Mia", { kind: "unit.pledge", unit, to: it.ledger.id("Max") });
  }),
};

function offerRefundAfter(prepare: (it: RecallFixture) => unknown) {
  return (it: RecallFixture) => {
    const recalled = it.recalledFromCy();
    prepare(it);
    it.trySend("Mia", it.offerRemedyOp(recalled, REFUND));
  };
}

const REMEDIES = casesOf(setUp, {
  "recall.offerRemedy": {
    ...REPLACEMENTS,
    NOT_RECALLED: (it) =>
      it.trySend("Mia", it.offerRemedyOp({ ...it.recalled(), unit: it.liveUnit() }, REPAIR)),
    ALREADY_REMEDIED: (it) => it.trySend("Mia", it.offerRemedyOp(refunded(it), REPAIR)),
    REFUND_OFFERED: (it) => it.trySend("Mia", it.offerRemedyOp(offered(it), REPAIR)),
    AMOUNT_ZERO: (it) =>
      it.trySend(
        "Mia",
        it.offerRemedyOp(it.recalled(), { kind: "refund", currency: "EUR", amount: amount(0) }),
      ),
    DEADLINE_PASSED: (it) => it.trySend("Mia", it.offerRemedyOp(it.recalled(), REPAIR, it.ledger.now)),
    INSUFFICIENT_FUNDS: offerRefundAfter((it) => {
      const everything = { currency: "EUR", amount: amount(it.free("Mia")) };
      it.mustSend("Mia", { kind: "pay.transfer", to: it.ledger.id("Cy"), ...everything });
    }),
    FROZEN: offerRefundAfter((it) => freeze(it, "Mia")),
    CURRENCY_PAUSED: offerRefundAfter(pause),
    SPENDING_LIMIT: (it) => {
      const recalled = it.recalledFromCy();
      it.trySend(session(it.ledger, "Mia", 1305), it.offerRemedyOp(recalled, REFUND));
    },
  },
  "recall.acceptRemedy": {
    ...REPLACEMENTS,
    NOT_RECALLED: (it) =>
      it.trySend("Mia", it.acceptRemedyOp({ ...it.recalled(), unit: it.liveUnit() }, REPAIR)),
    ALREADY_REMEDIED: (it) => it.trySend("Cy", it.acceptRemedyOp(refunded(it), REFUND)),
    REMEDY_NOT_OFFERED: (it) => {
      const recalled = it.recalledFromCy();
      it.mustSend("Mia", it.offerRemedyOp(recalled, REPAIR));
      it.ledger.wait(DAY);
      it.trySend("Cy", it.acceptRemedyOp(recalled, REPAIR));
    },
    TERMS_CHANGED: (it) => {
      const [recalled, remedy] = [it.recalledFromCy(), { kind: "replacement", unit: it.liveUnit() } as const];
      it.mustSend("Mia", it.offerRemedyOp(recalled, remedy));
      it.trySend("Cy", { ...it.acceptRemedyOp(recalled, remedy), partChanges: 1 });
    },
    SAME_PARTY: (it) => {
      const [recalled, remedy] = [it.recalled(), { kind: "replacement", unit: it.liveUnit() } as const];
      it.trySend("Mia", it.offerRemedyOp(recalled, remedy), it.acceptRemedyOp(recalled, remedy));
    },
  },
});

const CODES = casesOf(setUp, {
  "code.register": {
    ok: (it) => it.coded(),
    DUPLICATE: (it) => it.trySend("Mia", { kind: "code.register", unit: it.coded(), key: keyOf("other") }),
    KEY_INVALID: (it) =>
      it.trySend("Mia", { kind: "code.register", unit: it.liveUnit(), key: new Uint8Array(32).with(0, 1) }),
  },
  "code.use": {
    ok: (it) => it.trySend("Cy", it.useCodeOp(it.coded())),
    NOT_FOUND: (it) => it.trySend("Cy", it.useCodeOp(it.liveUnit())),
    CODE_INVALID: (it) => it.trySend("Cy", it.useCodeOp(it.coded(), "guess")),
    CODE_USED: (it) => {
      const op = it.useCodeOp(it.coded());
      it.trySend("Cy", op, op);
    },
    UNIT_SEALED: (it) => {
      const unit = it.coded();
      it.ledger.plant(units, unit, { ...it.unit(unit), unsealedSlots: ["lid"] });
      it.trySend("Cy", it.useCodeOp(unit));
    },
  },
  "unit.assignMarket": {
    ok: (it) => it.trySend("Mia", { kind: "unit.assignMarket", unit: it.liveUnit(), market: "EU" }),
    DUPLICATE: (it) =>
      it.trySend("Mia", { kind: "unit.assignMarket", unit: it.orderUnits()[0], market: "US" }),
  },
});

export const RECALLS_AND_CODES: readonly Case[] = [...RECALLS, ...REMEDIES, ...CODES];
