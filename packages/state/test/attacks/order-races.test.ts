/** A party changes an order between another's signature and its execution. */
import { DAY, equalBytes, type Id, must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { PAY_IN_FULL } from "../../src/modules/trade/orders/outcome.ts";
import { proposalDigest } from "../../src/modules/trade/orders/proposals.ts";
import { type OrderProposal, orderProposals, orders, type Ruling } from "../../src/records/orders.ts";
import { idIn, plantRole } from "../modules/certification/world.ts";
import { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { nextStepsFor, recordOf, waitForEnd } from "../modules/orders/notices.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { ARBITER_FEE, Deal, PRICE, SHARE } from "./deal.ts";

type Case = Deal<FabricationFixture>;

const digest = digestOf("why");
const FEE = amount(1_000);

function propose({ it, order }: Case, by: string, proposal: OrderProposal): string {
  return it.trySend(by, { kind: "order.propose", order, proposal });
}

function approve({ it, order }: Case, by: string, proposal: OrderProposal): string {
  return it.trySend(by, { kind: "order.approve", order, proposal });
}

function made(): Case {
  return new Deal(new FabricationFixture(), { inspectionFee: FEE }).make();
}

/** Ledger version 2 stored a proposal without the inspector's earnings, whatever they were. */
function plantOldProposal(deal: Case, proposal: OrderProposal): void {
  const { ledger, order } = deal;
  const pending = { by: ledger.id("Cy"), digest: proposalDigest(ledger.chain, order, proposal) };
  ledger.plant(orders, order, { ...recordOf(deal), proposal: pending });
  ledger.plant(orderProposals, order, proposal);
}

describe.each<[string, OrderProposal & { kind: "cancel" | "settle" }, number]>([
  ["cancel", { kind: "cancel" }, 0],
  ["settle", { kind: "settle", ruling: PAY_IN_FULL }, 2 * PRICE],
])("A-8 a proposal to %s", (_, proposal, price) => {
  const withFee = { ...proposal, inspectionEarned: FEE };

  test("cannot be approved once the inspector has earned more, and a new one can", () => {
    const deal = made();
    expect(propose(deal, "Cy", proposal)).toBe("ok");
    deal.inspect("PASS", "PASS");
    expect(approve(deal, "Mia", proposal)).toBe("TERMS_CHANGED");
    expect(approve(deal, "Mia", withFee)).toBe("TERMS_CHANGED");

    expect([propose(deal, "Cy", withFee), approve(deal, "Mia", withFee)]).toEqual(["ok", "ok"]);
    expect(deal.gains("Cy", "Ivo")).toEqual([-price - FEE, FEE]);
  });

  test("cannot be renewed after an inspection, to catch the buyer's signed approval", () => {
    const deal = made();
    expect(propose(deal, "Mia", proposal)).toBe("ok");
    deal.inspect("PASS", "PASS");
    if (proposal.kind === "settle") deal.ship();

    expect(propose(deal, "Mia", proposal)).toBe("TERMS_CHANGED");
    expect(approve(deal, "Cy", proposal)).toBe("TERMS_CHANGED");
  });

  test("from ledger version 2 can be approved if the inspector has earned nothing", () => {
    const deal = made();
    plantOldProposal(deal, proposal);
    expect(approve(deal, "Mia", proposal)).toBe("ok");
    expect(deal.gains("Cy", "Ivo")).toEqual([0 - price, 0]);
  });

  test("from ledger version 2 must be replaced if the inspector may have earned since", () => {
    const deal = made();
    plantOldProposal(deal, proposal);
    deal.inspect("PASS", "PASS");
    expect(approve(deal, "Mia", proposal)).toBe("TERMS_CHANGED");
    expect([propose(deal, "Mia", withFee), approve(deal, "Cy", withFee)]).toEqual(["ok", "ok"]);
  });
});

test("A-8 a proposal from ledger version 2 stays valid if it was made after shipping", () => {
  const deal = made().inspect("PASS", "PASS").ship();
  const proposal = { kind: "settle", ruling: PAY_IN_FULL } as const;
  plantOldProposal(deal, proposal);
  expect(approve(deal, "Mia", proposal)).toBe("ok");
  expect(deal.gains("Cy", "Ivo")).toEqual([-2 * PRICE - FEE, FEE]);
});

function shipped(): Case {
  return new Deal(new FabricationFixture()).make().ship();
}

function dispute(deal: Case): Case {
  deal.it.mustSend("Cy", { kind: "order.dispute", order: deal.order, digest });
  return deal;
}

/** The arbiter signs a ruling on what it sees now. The returned function executes it. The maker pays the fee. */
function signRuling(deal: Case, change: Partial<Ruling> = {}): () => void {
  const { order, it } = deal;
  const { received } = recordOf(deal);
  const ruling = { ...PAY_IN_FULL, ...change };
  return () => it.mustSend("Arb", { kind: "order.rule", order, ruling, digest, received });
}

/** Each unit's status, owner and custodian. */
function unitStates({ it, ledger, units }: Case): readonly string[] {
  const nameOf = (id: Id<"acct"> | undefined) =>
    ["Cy", "Mia"].find((name) => id !== undefined && equalBytes(ledger.id(name), id));
  return units.map((id) => {
    const { status, owner, custodian } = it.unit(id);
    return `${status} ${nameOf(owner)} ${nameOf(custodian)}`;
  });
}

describe("A-7 a change just before a ruling", () => {
  test("does not make the buyer pay for a unit that the maker has taken back", () => {
    const deal = dispute(shipped().accept("Cy").offer("Cy", "Mia"));
    const execute = signRuling(deal);
    deal.accept("Mia", [deal.first]);
    execute();

    const announced = { settlement: { ruling: { voidUnits: [deal.first] } } };
    expect(nextStepsFor(deal, "Cy")?.otherwise).toMatchObject(announced);
    waitForEnd(deal);
    expect(deal.gains("Cy", "Mia")).toEqual([-PRICE, SHARE - ARBITER_FEE]);
    expect(unitStates(deal)).toEqual(["MADE Mia Mia", "LIVE Cy Cy"]);
  });

  test("does not let the maker approve the ruling as it was signed", () => {
    const deal = dispute(shipped().accept("Cy").offer("Cy", "Mia"));
    const execute = signRuling(deal);
    deal.accept("Mia").offer("Mia", "Cy");
    execute();

    expect(approve(deal, "Mia", { kind: "settle", ruling: PAY_IN_FULL })).toBe("TERMS_CHANGED");
    const { ruling } = must(recordOf(deal).ruling, "the ruling");
    expect(approve(deal, "Mia", { kind: "settle", ruling })).toBe("ok");
    expect(deal.gains("Cy")).toEqual([0]);
  });

  test("does not scrap a void unit that the buyer has since accepted, and the maker can get it back", () => {
    const deal = shipped();
    dispute(deal.accept("Cy", [deal.first]));
    const late = deal.units.slice(1);
    const execute = signRuling(deal, { voidUnits: deal.units });
    deal.accept("Cy", late);
    execute();

    waitForEnd(deal);
    expect(deal.gains("Cy")).toEqual([0]);
    expect(unitStates(deal.hand("Cy", "Mia", late))).toEqual(["SCRAPPED Mia Cy", "MADE Mia Mia"]);
  });

  test("does not void a unit that went back to the maker and then to the buyer again", () => {
    const deal = dispute(shipped().accept("Cy"));
    const execute = signRuling(deal);
    deal.hand("Cy", "Mia").hand("Mia", "Cy");
    execute();

    waitForEnd(deal);
    expect(unitStates(deal)).toEqual(["LIVE Cy Cy", "LIVE Cy Cy"]);
  });

  test("is not hidden by a ruling that omits the received units", () => {
    const { it, order } = dispute(shipped().accept("Cy"));
    const ruling = { kind: "order.rule", order, ruling: PAY_IN_FULL, digest };
    expect(it.trySend("Arb", ruling)).toBe("TERMS_INCOMPLETE");
  });
});

describe("A-7 an honest return during a dispute", () => {
  test("leaves the unit with the maker, unpaid and not scrapped, if the arbiter voids it", () => {
    const deal = dispute(shipped().accept("Cy"));
    signRuling(deal.hand("Cy", "Mia", [deal.first]), { voidUnits: [deal.first] })();

    waitForEnd(deal);
    expect(deal.gains("Cy", "Mia")).toEqual([-PRICE, SHARE - ARBITER_FEE]);
    expect(unitStates(deal)).toEqual(["MADE Mia Mia", "LIVE Cy Cy"]);
  });

  test("does not stop an arbiter that has seen it from making the buyer pay", () => {
    const deal = dispute(shipped().accept("Cy"));
    signRuling(deal.hand("Cy", "Mia"), { feeOnBuyerBps: 10_000 })();

    waitForEnd(deal);
    expect(deal.gains("Cy", "Mia")).toEqual([-2 * PRICE - ARBITER_FEE, 2 * SHARE]);
  });
});

test("A-9 a ruling from ledger version 2 scraps the void units that the buyer has received", () => {
  const deal = dispute(shipped().accept("Cy"));
  const { ledger, order } = deal;
  signRuling(deal)();
  const ruling = {
    by: ledger.id("Arb"),
    at: ledger.now,
    ruling: { ...PAY_IN_FULL, voidUnits: [deal.first] },
  };
  ledger.plant(orders, order, { ...recordOf(deal), ruling });

  waitForEnd(deal);
  expect(unitStates(deal)).toEqual(["SCRAPPED Mia Cy", "LIVE Cy Cy"]);
});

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

  const voiding = (voidUnits: readonly Id<"unit">[]) =>
    ({ kind: "settle", ruling: { ...PAY_IN_FULL, voidUnits } }) as const;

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
    const proposal = voiding(deal.units);
    expect([propose(deal, "Mia", proposal), takeBack(deal.units)]).toEqual(["ok", "CONSENT_MISSING"]);

    consentTo(proposal);
    expect([takeBack(deal.units), approve(deal, "Cy", proposal)]).toEqual(["ok", "ok"]);
    expect(deal.gains("Cy")).toEqual([0]);
    expect(unitStates(deal)).toEqual(["MADE Mia Mia", "MADE Mia Mia"]);
  });

  test("is not covered by a consent to void another unit", () => {
    const { deal, takeBack, consentTo } = financed(3_000);
    consentTo(voiding([deal.first]));
    expect(takeBack(deal.units.slice(1))).toBe("CONSENT_MISSING");
  });

  test("is not covered by a consent to a settlement that pays more than the return leaves", () => {
    const { deal, takeBack, consentTo } = financed(SHARE, 1);
    consentTo(voiding([deal.first]));
    expect(takeBack([deal.first])).toBe("CONSENT_MISSING");
  });

  test("needs no consent once the arbiter has voided the units", () => {
    const { deal, takeBack } = financed(3_000);
    signRuling(deal, { voidUnits: deal.units })();
    deal.ledger.wait(DAY);
    expect(takeBack(deal.units)).toBe("ok");
  });
});
