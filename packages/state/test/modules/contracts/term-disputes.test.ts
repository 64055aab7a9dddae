/** Disputes that open during the term. A period of the rental costs 50, the deposit is 500 and the fee is 30. */
import { DAY, HOUR, SECOND } from "@touchmark/core";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readingOf } from "../../../src/modules/contracts/periods.ts";
import { freeze, setParameter } from "../../refusals/orders.ts";
import { RULING_TERM } from "../arbitration/dispute-cases.ts";
import { handOver } from "../fabrication/custody.ts";
import { ContractFixture, type ContractId, disputeOp, op, RENTAL, ruleOp } from "./contract-fixture.ts";

let it: ContractFixture;
let gains: () => readonly number[];
beforeEach(() => {
  it = new ContractFixture();
  gains = it.gains();
});
afterEach(() => it.expectInvariants());

const FOR_CUSTOMER = { feeFrom: "provider", waiver: 10_000 };

function termRuling(id: ContractId, changes: object = {}) {
  return ruleOp(id, undefined, changes);
}

function disputed(by: string, periods = 60, funds = 3_000): ContractId {
  const id = it.started({ ...RENTAL, periods }, funds);
  it.mustSend(by, disputeOp(id));
  return id;
}

function returnAndClose(id: ContractId): void {
  it.mustSend("Cy", op("return", id));
  it.mustSend("Mia", op("acceptReturn", id));
}

describe("rulings", () => {
  test("SC-13 attack: a provider that ends every outage of a dead unit earns nothing, and pays the fee", () => {
    const id = it.started({ ...RENTAL, periods: 12 }, 150);
    it.mustSend("Cy", op("reportOutage", id));
    it.mustSend("Mia", op("restore", id));
    it.mustSend("Cy", disputeOp(id));
    it.passDeadline(id, 5);
    expect(it.account(id)).toMatchObject({ held: 150, arrears: 100 });
    it.ledger.wait(HOUR);
    it.mustSend("Arb", termRuling(id, { ...FOR_CUSTOMER, endsTerm: true }));
    expect([it.contract(id).status, it.rightUntil()]).toEqual(["ENDED", undefined]);
    returnAndClose(id);
    expect(gains()).toEqual([-30, 0, 30]);
  });

  test("SC-13 a ruling cannot refund what was paid before the dispute, or the unused funds", () => {
    const id = it.started(RENTAL);
    it.passDeadline(id);
    it.mustSend("Cy", disputeOp(id));
    it.passDeadline(id, 2);
    it.mustSend("Arb", termRuling(id, FOR_CUSTOMER));
    expect(gains()).toEqual([50 - 30, -50, 30]);
    expect(it.account(id).funds).toBe(850);
  });

  test("SC-13 a waiver cancels the arrears first, and the provider gets the held charges that remain", () => {
    const id = disputed("Cy", 9, 100);
    it.passDeadline(id, 3);
    it.mustSend("Arb", termRuling(id, { waiver: 70 }));
    expect(it.account(id)).toMatchObject({ arrears: 0, held: 0, paid: 80 });
    expect(gains()).toEqual([80, -110, 30]);
  });

  test("SC-13 cancelled arrears end a suspension if the funds cover the period", () => {
    const id = it.started(RENTAL, 50);
    it.passDeadline(id, 2);
    it.mustSend("Cy", op("fund", id, { amount: 50 }), disputeOp(id));
    expect(it.contract(id).status).toBe("SUSPENDED");
    it.mustSend("Arb", termRuling(id, FOR_CUSTOMER));
    expect([it.contract(id).status, it.rightUntil()]).toEqual(["ACTIVE", it.endOf(id, 3)]);
  });

  test("SC-13 a ruling that ends the term bills the usage up to then, and later usage as overtime", () => {
    const id = it.started();
    it.mustSend("Mia", disputeOp(id));
    it.ledger.wait(10n * HOUR);
    it.read(8);
    it.mustSend("Arb", termRuling(id, { endsTerm: true }));
    expect(it.statement(id, 1)).toMatchObject({ usage: 8, charge: 100 });
    it.ledger.wait(5n * HOUR);
    it.read(3);
    returnAndClose(id);
    expect(gains()).toEqual([130, -160, 30]);
  });

  test("SC-13 attack: the deposit cannot be awarded while the term runs", () => {
    expect(it.trySend("Arb", ruleOp(disputed("Mia"), 1))).toBe("AWARD_TOO_HIGH");
  });

  test("SC-10 a ruling after the term can cancel the arrears that would take the deposit", () => {
    const id = it.started(RENTAL, 50);
    it.passDeadline(id, 5);
    it.mustSend("Cy", disputeOp(id));
    it.mustSend("Arb", ruleOp(id, 0, FOR_CUSTOMER));
    expect(gains()).toEqual([50 - 30, -50, 30]);
  });
});

describe("a silent arbiter", () => {
  test("AR-6 a drawn backup takes over, and the named arbiter can no longer rule", () => {
    const id = disputed("Cy");
    it.ledger.wait(RULING_TERM + HOUR);
    expect(gains()).toEqual([0, 0, 0]);
    expect(it.trySend("Arb", termRuling(id))).toBe("NOT_YOURS");
    it.mustSend("Backup", termRuling(id, FOR_CUSTOMER));
    expect(gains()).toEqual([-30, 0, 0]);
  });

  test("SC-13 attack: repeated disputes delay the charges, but save nothing and cost no fee", () => {
    const id = disputed("Cy");
    for (const round of [1, 2]) {
      expect(it.trySend("Cy", disputeOp(id))).toBe("WRONG_STATUS");
      it.ledger.wait(2n * RULING_TERM + HOUR);
      expect(gains()).toEqual([round * 28 * 50, round * -28 * 50, 0]);
      expect(it.contract(id).status).toBe("ACTIVE");
      it.mustSend("Cy", disputeOp(id));
    }
  });

  test("SC-6 attack: held charges do not extend the right of use, or stop the provider from terminating", () => {
    const id = disputed("Cy", 9, 100);
    it.passDeadline(id, 2);
    expect([it.contract(id).status, it.rightUntil()]).toEqual(["SUSPENDED", it.endOf(id, 2)]);
    it.mustSend("Mia", op("terminate", id));
    expect(it.account(id).periods).toBe(3);
  });
});

describe("a dispute just before the term ends", () => {
  function disputedAtTheEnd(): ContractId {
    const id = it.started({ ...RENTAL, periods: 1 });
    it.ledger.wait(DAY - 5n * SECOND);
    it.mustSend("Cy", disputeOp(id));
    it.passDeadline(id);
    return id;
  }

  test("SC-14 attack: the provider cannot take the held charges by closing the contract", () => {
    const id = disputedAtTheEnd();
    it.mustSend("Cy", op("return", id));
    expect(it.trySend("Mia", op("acceptReturn", id))).toBe("WRONG_STATUS");
    it.ledger.wait(10n * DAY);
    it.mustSend("Mia", disputeOp(id));
    expect(it.trySend("Mia", op("acceptReturn", id))).toBe("WRONG_STATUS");
    it.mustSend("Arb", ruleOp(id, 0, FOR_CUSTOMER));
    expect([it.contract(id).status, ...gains()]).toEqual(["CLOSED", -30, 0, 30]);
  });

  test("SC-14 without a ruling, a customer that returned the unit pays the charges and gets the deposit", () => {
    const id = disputedAtTheEnd();
    it.mustSend("Cy", op("return", id));
    it.ledger.wait(40n * DAY);
    expect([it.contract(id).status, ...gains()]).toEqual(["CLOSED", 50, -50, 0]);
  });

  test("SC-14 attack: a customer that keeps the unit gains no time, and loses the deposit without a ruling", () => {
    const id = disputedAtTheEnd();
    it.ledger.wait(7n * DAY + 2n * RULING_TERM + HOUR);
    expect([it.contract(id).status, ...gains()]).toEqual(["CLOSED", 550, -550, 0]);
  });

  test("SC-14 attack: the customer cannot turn a ruling on the charges into one that releases the deposit", () => {
    const id = disputedAtTheEnd();
    it.mustSend("Cy", disputeOp(id));
    expect(it.trySend("Arb", termRuling(id))).toBe("WRONG_STATUS");
  });
});

describe("the arbiter's fee", () => {
  test("SC-15 a customer that cannot pay anything can dispute, because it prepaid the fee", () => {
    const id = it.started(RENTAL);
    freeze(it, "Cy");
    expect(it.trySend("Cy", disputeOp(id))).toBe("ok");
  });

  test("SC-15 attack: a party that keeps losing pays for each of its disputes", () => {
    const id = it.started(RENTAL);
    for (let round = 0; round < 3; round++) {
      it.mustSend("Cy", disputeOp(id));
      it.mustSend("Arb", termRuling(id));
    }
    expect(gains()).toEqual([0, -90, 90]);
  });

  test("SC-15 the winner does not pay the arbiter, even if the loser's prepaid fee is spent", () => {
    const id = it.started(RENTAL);
    for (let round = 0; round < 2; round++) {
      it.mustSend("Cy", disputeOp(id));
      it.mustSend("Arb", termRuling(id, FOR_CUSTOMER));
    }
    expect(gains()).toEqual([-30, 0, 30]);
  });

  test("AR-6 attack: the provider cannot offer a fee for which no arbiter would rule", () => {
    setParameter(it, "arbiterFeeMin", 30);
    const offers = [29, 30].map((arbiterFee) => it.trySend("Mia", it.meteredOfferOp({ arbiterFee })));
    expect(offers).toEqual(["ARBITER_FEE_TOO_LOW", "ok"]);
  });
});

describe("a provider that runs the unit after taking it back", () => {
  function ranAfterTerm(): ContractId {
    const id = it.started({ periods: 1 }, 2_000);
    it.usePeriod(id, 0);
    handOver(it, it.engine, "Cy", "Mia");
    it.ledger.wait(5n * DAY);
    it.read(100);
    return id;
  }

  test("SC-10 attack: gets nothing for that usage if the customer disputes the final bill", () => {
    const id = ranAfterTerm();
    const [provider = 0, customer] = gains();
    it.mustSend("Cy", disputeOp(id));
    expect(it.account(id).held).toBeGreaterThan(0);
    it.mustSend("Arb", ruleOp(id, 0, FOR_CUSTOMER));
    expect(gains()).toEqual([provider - 30, customer, 30]);
  });

  test("SC-9 attack: cannot add usage to a return that the customer has signed", () => {
    const id = ranAfterTerm();
    const signed = op("return", id, { reading: readingOf(it.view, it.contract(id).terms)?.total });
    it.ledger.wait(HOUR);
    it.read(1);
    expect(it.trySend("Cy", signed)).toBe("TERMS_CHANGED");
  });
});

test("SC-14 a ruling cannot state an award before the deposit is in dispute", () => {
  expect(it.trySend("Arb", ruleOp(disputed("Cy"), 0))).toBe("WRONG_STATUS");
});
