import { DAY, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { OrderProposal } from "../../../src/records/orders.ts";
import { Deal, SHARE } from "../../attacks/deal.ts";
import {
  approve,
  type Case,
  digest,
  dispute,
  propose,
  settlement,
  shipped,
  signRuling,
  unitStates,
} from "../../attacks/order-steps.ts";
import { idIn, plantRole } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import { waitForEnd } from "../orders/notices.ts";

describe("FI-13 a return during a dispute", () => {
  function fundAdvance({ it, ledger, order }: Case, repayment: number): Id<"advn"> {
    plantRole(ledger, "Max", "financier");
    it.mustSend("Mia", { kind: "pay.transfer", to: ledger.id("Max"), currency: "EUR", amount: 1_000 });

    const loan = { order, financier: ledger.id("Max"), amount: 1_000, repayment };
    const request = { kind: "advance.request", ...loan, lateInterest: { bpsPerYear: 0, capBps: 0 } };
    const advance = idIn(it.mustSend("Mia", request), "advance.requested", "advn", "advance");
    it.mustSend("Max", { kind: "advance.fund", advance });
    return advance;
  }

  /** Max has financed the order. Cy has disputed it, and offers back the units that it has received. */
  function financed(repayment: number, receivedCount = 2) {
    const deal = shipped();
    const { it } = deal;
    const advance = fundAdvance(deal, repayment);

    const received = deal.units.slice(0, receivedCount);
    dispute(deal.accept("Cy", received)).offer("Cy", "Mia", received);
    return {
      deal,
      takeBack: (units: readonly Id<"unit">[]) =>
        it.trySend("Mia", ...units.map((unit) => it.acceptOp(unit, { what: "custody" }))),
      consentTo(proposal: OrderProposal): void {
        expect(propose(deal, "Mia", proposal)).toBe("ok");
        it.mustSend("Max", { kind: "advance.consent", advance, proposal });
      },
    };
  }

  const voiding = (deal: Case, voidUnits: readonly Id<"unit">[]) => settlement(deal, { voidUnits });

  test.each([
    [SHARE, "ok"],
    [SHARE + 1, "CONSENT_MISSING"],
  ])("with %i to repay gives %s, and the ruling repays the advance", (repayment, code) => {
    const { deal, takeBack } = financed(repayment);
    const execute = signRuling(deal);
    expect(takeBack([deal.first])).toBe(code);
    execute();

    const before = must(deal.gains("Max")[0], "an amount");
    waitForEnd(deal);
    expect(deal.gains("Max")).toEqual([before + repayment]);
  });

  test("cannot rely on a unit that the buyer has not accepted", () => {
    const { deal, takeBack } = financed(SHARE, 1);
    expect(takeBack([deal.first])).toBe("CONSENT_MISSING");
  });

  test("from the carrier needs consent too, even if the maker has opened the dispute", () => {
    const it = new FabricationFixture();
    const deal = new Deal(it, { carrier: it.ledger.id("Moe") }).make().ship();
    const { order } = deal;
    fundAdvance(deal, 3_000);

    deal.accept("Moe");
    it.mustSend("Moe", { kind: "order.deliver", order });
    deal.offer("Moe", "Mia");
    it.mustSend("Mia", { kind: "order.dispute", order, digest });

    const takingBack = deal.units.map((unit) => it.acceptOp(unit, { what: "custody" }));
    expect(it.trySend("Mia", ...takingBack)).toBe("CONSENT_MISSING");
  });

  test("is possible once the financier has consented to a settlement that voids the units", () => {
    const { deal, takeBack, consentTo } = financed(3_000);
    const proposal = voiding(deal, deal.units);
    expect([propose(deal, "Mia", proposal), takeBack(deal.units)]).toEqual(["ok", "CONSENT_MISSING"]);

    consentTo(proposal);
    expect([takeBack(deal.units), approve(deal, "Cy", proposal)]).toEqual(["ok", "ok"]);
    expect(deal.gains("Cy")).toEqual([0]);
    expect(unitStates(deal)).toEqual(["MADE Mia Mia", "MADE Mia Mia"]);
  });

  test("from the carrier is possible with a consent to void one of the tendered units", () => {
    const it = new FabricationFixture();
    const deal = new Deal(it, { carrier: it.ledger.id("Moe") }).make().ship();
    const advance = fundAdvance(deal, 3_000);
    deal.accept("Moe");
    it.mustSend("Moe", { kind: "order.deliver", order: deal.order });
    dispute(deal).offer("Moe", "Mia");

    const proposal = voiding(deal, [deal.first]);
    expect(propose(deal, "Mia", proposal)).toBe("ok");
    it.mustSend("Max", { kind: "advance.consent", advance, proposal });

    const codes = deal.units.map((unit) => it.trySend("Mia", it.acceptOp(unit, { what: "custody" })));
    expect(codes).toEqual(["ok", "CONSENT_MISSING"]);
    expect(approve(deal, "Cy", proposal)).toBe("ok");
    expect(unitStates(deal)).toEqual(["MADE Mia Mia", "LIVE Cy Cy"]);
  });

  test("with consent does not let the maker renew an earlier proposal that pays for the unit", () => {
    const { deal, takeBack, consentTo } = financed(SHARE);
    const discount = settlement(deal, { buyerBps: 2_000 });
    consentTo(voiding(deal, deal.units));
    expect(takeBack(deal.units)).toBe("ok");

    expect(propose(deal, "Mia", discount)).toBe("TERMS_CHANGED");
  });

  test("is not covered by a consent to void another unit", () => {
    const { deal, takeBack, consentTo } = financed(3_000);
    consentTo(voiding(deal, [deal.first]));
    expect(takeBack(deal.units.slice(1))).toBe("CONSENT_MISSING");
  });

  test("is not covered by a consent to a settlement that pays more than the return leaves", () => {
    const { deal, takeBack, consentTo } = financed(SHARE, 1);
    consentTo(voiding(deal, [deal.first]));
    expect(takeBack([deal.first])).toBe("CONSENT_MISSING");
  });

  test("needs no consent once the arbiter has voided the units", () => {
    const { deal, takeBack } = financed(3_000);
    signRuling(deal, { voidUnits: deal.units })();
    deal.ledger.wait(DAY);
    expect(takeBack(deal.units)).toBe("ok");
  });
});
