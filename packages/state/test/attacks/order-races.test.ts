/** A party changes an order between another's signature and its execution. */
import { must } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { PAY_IN_FULL } from "../../src/modules/trade/orders/outcome.ts";
import { proposalDigest } from "../../src/modules/trade/orders/proposals.ts";
import { type OrderProposal, orderProposals, orders } from "../../src/records/orders.ts";
import { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { nextStepsFor, recordOf, waitForEnd } from "../modules/orders/notices.ts";
import { amount } from "../support/money.ts";
import { ARBITER_FEE, Deal, PRICE, SHARE } from "./deal.ts";
import {
  approve,
  type Case,
  deliveredByCarrier,
  digest,
  dispute,
  propose,
  settlement,
  shipped,
  signRuling,
  unitStates,
} from "./order-steps.ts";

const FEE = amount(1_000);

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

describe("A-8 a handover after a signature", () => {
  const returning = {
    buyer: () => shipped().accept("Cy").offer("Cy", "Mia"),
    carrier: () => deliveredByCarrier().offer("Moe", "Mia"),
  };

  test.each(["buyer", "carrier"] as const)(
    "does not let the maker take the units from the %s and renew its proposal",
    (holder) => {
      const deal = returning[holder]();
      const discount = settlement(deal, { buyerBps: 2_000 });
      expect(propose(deal, "Mia", discount)).toBe("ok");
      deal.accept("Mia");

      expect([propose(deal, "Mia", discount), approve(deal, "Cy", discount)]).toEqual([
        "TERMS_CHANGED",
        "TERMS_CHANGED",
      ]);
      expect(propose(deal, "Mia", settlement(deal, { buyerBps: 2_000 }))).toBe("ok");
      expect(approve(deal, "Cy", discount)).toBe("TERMS_CHANGED");

      waitForEnd(deal);
      expect(deal.gains("Cy")).toEqual([0]);
    },
  );

  test("does not let the buyer take the units and renew its proposal to void them", () => {
    const deal = shipped();
    const refund = settlement(deal, { voidUnits: deal.units });
    expect(propose(deal, "Cy", refund)).toBe("ok");
    deal.accept("Cy");

    propose(deal, "Cy", refund);
    expect(approve(deal, "Mia", refund)).toBe("TERMS_CHANGED");
    waitForEnd(deal);
    expect(deal.gains("Cy", "Mia")).toEqual([-2 * PRICE, 2 * SHARE]);
  });

  test("refuses the buyer's own proposal to pay for units that the maker has just taken back", () => {
    const deal = returning.buyer();
    const discount = settlement(deal, { buyerBps: 2_000 });
    deal.accept("Mia");

    expect(propose(deal, "Cy", discount)).toBe("TERMS_CHANGED");
  });

  test("does not let the buyer take the units and renew its proposal to cancel", () => {
    const deal = made().offer("Mia", "Cy");
    expect(propose(deal, "Cy", { kind: "cancel" })).toBe("ok");
    deal.accept("Cy");

    propose(deal, "Cy", { kind: "cancel" });
    expect(approve(deal, "Mia", { kind: "cancel" })).toBe("TERMS_CHANGED");
  });
});

describe("A-7 a change just before a ruling", () => {
  test.each([
    { taken: 1, gain: -PRICE, states: ["MADE Mia Mia", "LIVE Cy Cy"] },
    { taken: 0, gain: -2 * PRICE, states: ["LIVE Cy Cy", "LIVE Cy Cy"] },
  ])(
    "voids the $taken tendered units that the maker takes back from the carrier",
    ({ taken, gain, states }) => {
      const deal = dispute(deliveredByCarrier()).offer("Moe", "Mia");
      const execute = signRuling(deal);
      for (const unit of deal.units.slice(0, taken)) deal.accept("Mia", [unit]);
      execute();

      const { ruling } = must(recordOf(deal).ruling, "the ruling");
      expect(approve(deal, "Mia", { kind: "settle", ruling })).toBe("ok");
      expect(deal.gains("Cy")).toEqual([gain]);
      expect(unitStates(deal)).toEqual(states);
    },
  );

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

  test("is not hidden by a ruling that omits the received or the tendered units", () => {
    const { it, order } = dispute(shipped().accept("Cy"));
    const ruling = { kind: "order.rule", order, ruling: PAY_IN_FULL, digest };
    expect(it.trySend("Arb", { ...ruling, tendered: [] })).toBe("TERMS_INCOMPLETE");
    expect(it.trySend("Arb", { ...ruling, received: [] })).toBe("TERMS_INCOMPLETE");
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
