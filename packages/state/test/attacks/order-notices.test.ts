import { DAY, Duration, MINUTE, must, SECOND } from "@touchmark/core";
import { outage } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { PAY_IN_FULL, seenUnits } from "../../src/modules/trade/orders/outcome.ts";
import { PARAMETERS } from "../../src/records/all.ts";
import { licences } from "../../src/records/licences.ts";
import type { Terms } from "../../src/records/orders.ts";
import { units } from "../../src/records/units.ts";
import { idIn, plantRole } from "../modules/certification/world.ts";
import { contractOfferOp } from "../modules/contracts/contract-fixture.ts";
import {
  disputeAndRule,
  expectNotice,
  moneyOf,
  nextStepsFor,
  passDeadline,
  recordOf,
  viewFor,
  waitForEnd,
} from "../modules/orders/notices.ts";
import { RecallFixture } from "../modules/recalls/recall-fixture.ts";
import { amount, free } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import {
  ARBITER_FEE,
  COMPENSATION,
  Deal,
  dealTerms,
  MAKER_NOT_AT_FAULT,
  NOTICE,
  PRICE,
  REVIEW_WINDOW,
  SHARE,
} from "./deal.ts";

const digest = digestOf("why");

function accepted(terms: Partial<Terms> = {}): Deal<RecallFixture> {
  return new Deal(new RecallFixture(), terms);
}

/** Mia has shipped on the first day, and Moe carries both units. */
function carried(terms: Partial<Terms> = {}, it = new RecallFixture()): Deal<RecallFixture> {
  return new Deal(it, { carrier: it.ledger.id("Moe"), ...terms }).make().ship().accept("Moe");
}

describe("delays that the buyer's helpers cause", () => {
  test("A-10 a unit that fails seconds before the final deadline does not give the maker's bond to the buyer", () => {
    const deal = accepted({ requiresInspection: true }).make();
    passDeadline(deal.waitUntilLeft(3n * SECOND).inspect("PASS", "FAIL"));
    expect(deal.gains("Cy", "Mia")).toEqual([0, 0]);
    expect(expectNotice(deal, "Mia", NOTICE)).toMatchObject({ payable: [], forfeited: COMPENSATION });
    // The second unit really is defective, but Mia had no time to make it again.
    disputeAndRule(deal, "Mia", { ...MAKER_NOT_AT_FAULT, voidUnits: deal.units.slice(1) });
    expect([...deal.gains("Cy", "Mia"), deal.lateOrders]).toEqual([-PRICE - ARBITER_FEE, SHARE, 0]);
  });

  test.each([
    ["carrier", () => carried().waitUntilLeft(MINUTE).hand("Moe", "Cy")],
    [
      "inspector",
      () =>
        accepted({ requiresInspection: true })
          .make()
          .waitUntilLeft(MINUTE)
          .inspect("PASS", "PASS")
          .ship()
          .accept("Cy"),
    ],
  ])("A-6 A-7 a slow %s costs the maker no penalty, even if the buyer confirms at once", (_, deliverLate) => {
    const deal = deliverLate();
    deal.it.mustSend("Cy", { kind: "order.confirm", order: deal.order });
    expect(expectNotice(deal, "Mia", REVIEW_WINDOW).division.penalty).toBe(400);
    disputeAndRule(deal, "Mia", MAKER_NOT_AT_FAULT);
    expect([...deal.gains("Mia"), deal.lateOrders]).toEqual([2 * SHARE, 0]);
  });
});

describe("payments to third parties", () => {
  test.each([
    ["its own word that it has shipped", 0],
    ["the fee of a friendly inspector", 3_000],
  ])("A-9 a maker that sends nothing keeps no money through %s", (_, inspectionFee) => {
    const it = new RecallFixture();
    const { ledger } = it;
    const agreement = { ...dealTerms(it), inspectionFee };
    const offered = { machineModel: "P1", region: "", unitPrice: 500, quantity: 2, firm: true };
    const times = { leadTime: Duration.of(20n * DAY), until: it.after(DAY) };
    const published = it.mustSend("Mia", { kind: "offer.publish", agreement, ...offered, ...times });
    const offer = idIn(published, "offer.published", "offr", "offer");
    const taken = it.mustSend("Cy", { kind: "offer.take", offer, quantity: 2 });
    const sale = { ledger, order: idIn(taken, "order.placed", "ordr", "order") };
    const voidUnits = it.orderUnits(sale.order);
    it.mustSend("Ivo", ...voidUnits.map((unit) => it.inspectOp(unit, 100, it.gauge)));
    it.mustSend("Mia", { kind: "order.ship", order: sale.order });
    passDeadline(sale);
    const money = () => ["Cy", "Mia", "Ivo"].map((name) => moneyOf(ledger, name));
    expect(money()).toEqual([10_000, 10_000, 0]);
    expect(expectNotice(sale, "Cy", NOTICE).total).toBe(1_000 + inspectionFee);
    disputeAndRule(sale, "Cy", { voidUnits, inspectionBps: 10_000 });
    expect(money()).toEqual([10_000, 10_000 - ARBITER_FEE, 0]);
  });

  describe("A-4 an inspector that has passed 4 of 5 units", () => {
    function inspected() {
      const deal = accepted({ quantity: 5, unitPrice: amount(500), inspectionFee: amount(1_000) }).make(4);
      const { it, order } = deal.inspect("PASS", "PASS", "PASS", "PASS");
      const agree = (proposal: object) => {
        it.mustSend("Mia", { kind: "order.propose", order, proposal });
        return it.trySend("Cy", { kind: "order.approve", order, proposal });
      };
      return { deal, agree };
    }

    test("keeps its pay if buyer and maker amend the order", () => {
      const { deal, agree } = inspected();
      const amend = (inspectionFee: number) =>
        agree({ kind: "amend", terms: { ...recordOf(deal).terms, quantity: 4, inspectionFee } });
      expect([0, 799, 800].map(amend)).toEqual(["FEE_ALREADY_EARNED", "FEE_ALREADY_EARNED", "ok"]);
      const proposal = { kind: "settle", ruling: { ...PAY_IN_FULL, inspectionBps: 10_000 } };
      expect(deal.it.trySend("Cy", { kind: "order.propose", order: deal.order, proposal })).toBe("NOT_YOURS");
      waitForEnd(deal.ship().accept("Cy"));
      expect(deal.gains("Ivo")).toEqual([800]);
    });

    test("is paid if buyer and maker cancel the order", () => {
      const { deal, agree } = inspected();
      expect(agree({ kind: "cancel", inspectionEarned: 800 })).toBe("ok");
      expect(deal.gains("Ivo", "Cy", "Mia")).toEqual([800, -800, 0]);
    });
  });
});

test("A-9 a buyer that never accepted its delivery can use the paid units, and the carrier cannot", () => {
  const it = new RecallFixture();
  const [assembly, max] = [it.liveUnit(), it.ledger.id("Max")];
  it.sell(assembly, "Mia", "Cy");
  const deal = new Deal(it, { carrier: it.ledger.id("Moe"), quantity: 4 }).make(4);
  deal.ship().accept("Moe").offer("Moe", "Cy");
  it.mustSend("Moe", { kind: "order.deliver", order: deal.order });
  expect(expectNotice(deal, "Cy", NOTICE).total).toBe(4 * PRICE);
  waitForEnd(deal);
  const unit = (at: number) => must(deal.units[at], "a unit");
  const uses = [
    it.offerOp(unit(0), { to: max }),
    contractOfferOp(it, unit(1), { customer: max }),
    it.installOp(unit(2), assembly),
  ];
  expect(uses.map((op) => it.trySend("Cy", op))).toEqual(["ok", "ok", "ok"]);
  const damage = { reason: "Dropped", evidence: digest, needsInspection: true };
  expect(it.trySend("Moe", { kind: "service.reportDamage", unit: unit(3), ...damage })).not.toBe("ok");
  expect(it.trySend("Cy", { kind: "service.reportDamage", unit: unit(3), ...damage })).toBe("ok");
  expect(viewFor(it.ledger, "Moe").get(units, unit(3))).toBeUndefined();
});

test("A-9 settlement leaves a unit with the holder to which the buyer has passed it", () => {
  const deal = accepted().make().ship().accept("Cy");
  waitForEnd(deal.hand("Cy", "Max", [deal.first]));
  const [owner, custodian] = ["Cy", "Max"].map((it) => deal.ledger.id(it));
  expect(deal.it.unit(deal.first)).toMatchObject({ owner, custodian });
});

test("A-9 a buyer cannot accept void units after the settlement", () => {
  const deal = accepted().make().ship();
  disputeAndRule(deal, "Cy", { voidUnits: deal.units });
  expect(deal.it.trySend("Cy", deal.it.acceptOp(deal.first, { what: "custody" }))).toBe("NOT_YOURS");
});

describe("changes to a pending outcome", () => {
  test("A-6 a tender in the last seconds of a notice does not make the buyer pay", () => {
    const deal = carried();
    passDeadline(deal);
    expect(expectNotice(deal, "Cy", NOTICE).total).toBe(0);
    waitForEnd(deal.waitUntilLeft(5n * SECOND).offer("Moe", "Cy"));
    expect(deal.gains("Cy", "Mia")).toEqual([0, 0]);
  });

  test("A-6 a carrier's false report of delivery leaves the buyer the full notice, despite a short window", () => {
    const deal = carried();
    deal.it.mustSend("Moe", { kind: "order.deliver", order: deal.order });
    expect(expectNotice(deal, "Cy", NOTICE).total).toBe(2 * PRICE);
    disputeAndRule(deal, "Cy", { voidUnits: deal.units });
    expect(deal.gains("Cy")).toEqual([0]);
  });

  test("A-6 a buyer does not pay for units that it refused before the notice, unless the maker disputes", () => {
    const [silent, disputed] = [accepted(), accepted()];
    for (const deal of [silent, disputed]) passDeadline(deal.make().ship().refuse());
    waitForEnd(silent);
    expect(silent.gains("Cy", "Mia")).toEqual([0, 0]);
    expect(expectNotice(disputed, "Mia", NOTICE).payable).toEqual([]);
    disputeAndRule(disputed, "Mia", MAKER_NOT_AT_FAULT);
    expect(disputed.gains("Mia")).toEqual([2 * SHARE]);
  });

  test("A-6 a refusal during the notice does not take the pay that the maker was notified of", () => {
    const deal = accepted().make().ship();
    passDeadline(deal);
    expect(expectNotice(deal, "Mia", NOTICE).division.earned).toBe(2 * SHARE);
    waitForEnd(deal.waitUntilLeft(5n * SECOND).refuse());
    expect(deal.gains("Cy", "Mia")).toEqual([-2 * PRICE, 2 * SHARE]);
    const cy = deal.ledger.id("Cy");
    expect(deal.it.unit(deal.first)).toMatchObject({ owner: cy, custodian: cy });
  });

  test("A-9 accepting a late unit during the notice does not change the pay for the punctual one", () => {
    const deal = carried();
    passDeadline(deal.hand("Moe", "Cy", [deal.first]));
    expect(expectNotice(deal, "Mia", NOTICE).division.earned).toBe(SHARE);
    waitForEnd(deal.hand("Moe", "Cy", deal.units.slice(1)));
    // The second unit has the highest penalty, which is 10% of its own price.
    expect(deal.gains("Mia")).toEqual([SHARE + (SHARE - 200)]);
  });

  test.each([
    ["punctual", 0, SHARE - 100],
    ["late", 1, SHARE],
  ])("A-9 returning the %s unit during the notice does not change the pay for the other", (_, at, pay) => {
    const deal = carried();
    deal.hand("Moe", "Cy", [deal.first]).waitUntilLeft(5n * DAY + MINUTE);
    deal.hand("Moe", "Cy", deal.units.slice(1));
    expect(expectNotice(deal, "Cy", REVIEW_WINDOW).division.earned).toBe(SHARE + (SHARE - 100));
    waitForEnd(deal.hand("Cy", "Mia", deal.units.slice(at, at + 1)));
    expect(deal.gains("Mia")).toEqual([pay]);
  });

  test("A-9 a buyer cannot raise the penalty by accepting a unit at the end of the notice", () => {
    const deal = carried({ lateCapBps: 10_000 });
    passDeadline(deal);
    waitForEnd(
      deal
        .offer("Moe", "Cy")
        .waitUntilLeft(SECOND * 5n)
        .accept("Cy", [deal.first]),
    );
    // The grace period has 10 days, at 1% each.
    expect(deal.gains("Mia")).toEqual([SHARE - 200]);
  });

  test("A-9 a delivery after a ruling changes no amount", () => {
    const gains = [false, true].map((isDelivered) => {
      const deal = carried().waitUntilLeft(7n * DAY + MINUTE);
      const { it, order } = deal;
      it.mustSend("Cy", { kind: "order.dispute", order, digest });
      it.mustSend("Arb", {
        kind: "order.rule",
        order,
        ruling: PAY_IN_FULL,
        digest,
        ...seenUnits(it.order(order)),
      });
      if (isDelivered) deal.waitUntilLeft(MINUTE).hand("Moe", "Cy");
      waitForEnd(deal);
      return deal.gains("Cy", "Mia");
    });
    // The ruling came on the third day after the due date.
    const ruled = [-2 * PRICE + 120, 2 * SHARE - 120 - ARBITER_FEE];
    expect(gains).toEqual([ruled, ruled]);
  });

  test("A-6 L-54 an outage during a notice leaves time to dispute, and changes no amount", () => {
    const deal = accepted()
      .make()
      .waitUntilLeft(7n * DAY + MINUTE)
      .ship();
    passDeadline(deal);
    const before = expectNotice(deal, "Mia", NOTICE);
    expect(before.division.penalty).toBe(120);
    outage(deal.ledger, 20n * DAY);
    expect(nextStepsFor(deal, "Mia")?.otherwise).toMatchObject({ settlement: before });
    expect(must(recordOf(deal).until, "a deadline") - deal.ledger.now).toBeGreaterThan(NOTICE - DAY);
    disputeAndRule(deal, "Mia", MAKER_NOT_AT_FAULT);
    expect(deal.gains("Mia")).toEqual([2 * SHARE]);
  });
});

describe("FI-13 a return that only exists on the ledger", () => {
  /** Max has lent to Mia against the shipped order. */
  function financed(repayment: number) {
    const deal = accepted().make().ship();
    const { it, ledger, order } = deal;
    plantRole(ledger, "Max", "financier");
    it.mustSend("Iss", { kind: "currency.mint", currency: "EUR", to: ledger.id("Max"), amount: 1_000 });
    const loan = { order, financier: ledger.id("Max"), amount: 1_000, repayment };
    const request = { kind: "advance.request", ...loan, lateInterest: { bpsPerYear: 0, capBps: 0 } };
    const advance = idIn(it.mustSend("Mia", request), "advance.requested", "advn", "advance");
    it.mustSend("Max", { kind: "advance.fund", advance });
    return deal;
  }

  test.each([
    [SHARE, "ok"],
    [SHARE + 1, "CONSENT_MISSING"],
  ])("during the notice, with %i to repay, gives %s", (repayment, code) => {
    const deal = financed(repayment).accept("Cy");
    const { it, first } = deal.offer("Cy", "Mia", [deal.first]).waitUntilLeft(5n * SECOND);
    expect(it.trySend("Mia", it.acceptOp(first, { what: "custody" }))).toBe(code);
    waitForEnd(deal);
    expect(deal.gains("Max")).toEqual([repayment]);
  });

  test("before the notice costs the financier nothing if it disputes", () => {
    const deal = financed(3_000);
    passDeadline(deal.accept("Cy", [deal.first]).hand("Cy", "Mia", [deal.first]));
    expect(expectNotice(deal, "Max", NOTICE).division.earned).toBe(SHARE);
    disputeAndRule(deal, "Max", MAKER_NOT_AT_FAULT);
    expect(deal.gains("Max")).toEqual([3_000]);
  });
});

describe("a maker's default", () => {
  test("A-9 the maker cannot reduce the buyer's compensation by disputing, and pays the arbiter itself", () => {
    const [silent, disputed] = [accepted(), accepted()];
    for (const deal of [silent, disputed]) passDeadline(deal);
    waitForEnd(silent);
    disputeAndRule(disputed, "Mia", { bondBps: 10_000 });
    expect(silent.gains("Cy", "Mia", "Arb")).toEqual([COMPENSATION, -COMPENSATION, 0]);
    expect(disputed.gains("Cy", "Mia", "Arb")).toEqual([
      COMPENSATION,
      -COMPENSATION - ARBITER_FEE,
      ARBITER_FEE,
    ]);
  });

  test.each([0, 1])(
    "A-10 with %i of 2 units made, the rest of the price and quota returns at the final deadline",
    (made) => {
      const it = new RecallFixture();
      const licence = it.plantLicence();
      const deal = new Deal(it, {}, licence);
      if (made > 0)
        it.produce(it.running({ kind: "order", order: deal.order }, { dueBy: it.after(60n * DAY) }), made);
      const [before, refund] = [free(it.ledger, "Cy"), (2 - made) * PRICE];
      expect(it.view.get(licences, licence)).toMatchObject({ reserved: 2 - made, used: made });
      expect(nextStepsFor(deal, "Cy")?.otherwise).toMatchObject({ kind: "overdue", refund });
      passDeadline(deal);
      expect([deal.status, free(it.ledger, "Cy") - before]).toEqual(["OVERDUE", refund]);
      expect(it.view.get(licences, licence)).toMatchObject({ reserved: 0, used: made });
      waitForEnd(deal);
      expect(deal.gains("Cy", "Mia")).toEqual([COMPENSATION, -COMPENSATION]);
      it.expectInvariants();
    },
  );

  test("A-7 a buyer cannot stop production by disputing before the final deadline", () => {
    const { it, order } = accepted().make(1).waitUntilLeft(MINUTE);
    expect(it.trySend("Cy", { kind: "order.dispute", order, digest })).toBe("WRONG_STATUS");
  });
});

describe("AR-6 a buyer that wants no ruling", () => {
  test("cannot offer the arbiter less than the minimum fee", () => {
    const value = { kind: "number", value: ARBITER_FEE } as const;
    const it = new RecallFixture({
      genesis: { parameters: [{ number: PARAMETERS.arbiterFeeMin.number, value }] },
    });
    const place = (arbiterFee: number) => {
      const agreement = { ...dealTerms(it), arbiterFee };
      return it.trySend("Cy", { ...agreement, kind: "order.place", agreement });
    };
    expect([ARBITER_FEE - 1, ARBITER_FEE].map(place)).toEqual(["ARBITER_FEE_TOO_LOW", "ok"]);
  });

  test("cannot exclude the only other arbiter by naming it as the inspector", () => {
    const it = new RecallFixture();
    const deal = new Deal(it, { inspector: it.ledger.id("Backup") }).make().ship();
    it.mustSend("Cy", { kind: "order.dispute", order: deal.order, digest });
    passDeadline(deal);
    expect(it.order(deal.order).dispute?.backup).toEqual(it.ledger.id("Backup"));
  });

  test("cannot make the carrier the backup, which would rule on its own delivery", () => {
    const it = new RecallFixture();
    plantRole(it.ledger, "Backup", "carrier");
    const deal = new Deal(it, { carrier: it.ledger.id("Backup") }).make().ship();
    it.mustSend("Cy", { kind: "order.dispute", order: deal.order, digest });
    passDeadline(deal);
    expect(it.order(deal.order).dispute?.backup).toEqual(it.ledger.id("Arb"));
  });

  test("gains nothing from an idle arbiter, because the ledger draws a backup", () => {
    const deal = carried();
    const { it, order } = deal;
    it.mustSend("Moe", { kind: "order.deliver", order });
    it.mustSend("Cy", { kind: "order.dispute", order, digest });
    expect([nextStepsFor(deal, "Mia")?.otherwise, nextStepsFor(deal, "Backup")]).toEqual([
      { kind: "backup" },
      undefined,
    ]);
    passDeadline(deal);
    const step = { action: "rule", role: "arbiter", by: it.ledger.id("Backup") };
    expect(nextStepsFor(deal, "Backup")?.steps).toContainEqual(step);
    const rule = {
      kind: "order.rule",
      order,
      ruling: { ...PAY_IN_FULL, ...MAKER_NOT_AT_FAULT },
      digest,
      ...seenUnits(it.order(order)),
    };
    expect([it.trySend("Arb", rule), it.trySend("Backup", rule)]).toEqual(["NOT_YOURS", "ok"]);
    waitForEnd(deal);
    expect(deal.gains("Mia", "Arb", "Backup")).toEqual([2 * SHARE, 0, ARBITER_FEE]);
  });
});
