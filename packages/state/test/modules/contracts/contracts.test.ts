import { DAY, HOUR, Nanos, SECOND } from "@touchmark/core";
import { budgetLevel, companyBudgetOf, holds, readAll } from "@touchmark/engine";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { change } from "../../refusals/cases.ts";
import { freeze, pause } from "../../refusals/orders.ts";
import { codeOf } from "../../support/ledger.ts";
import { plantRole } from "../certification/world.ts";
import { ContractFixture, disputeOp, op, RENTAL, ruleOp } from "./contract-fixture.ts";

let it: ContractFixture;
let gains: () => readonly number[];
beforeEach(() => {
  it = new ContractFixture();
  gains = it.gains();
});
afterEach(() => it.expectInvariants());

function expectClosed(
  id: Parameters<ContractFixture["contract"]>[0],
  reason: string,
  custodian: string,
): void {
  expect(it.contract(id)).toMatchObject({ status: "CLOSED", outcome: { reason } });
  expect([...readAll(it.ledger.store, holds)]).toEqual([]);
  expect(it.unit(it.engine).contract).toBeUndefined();
  expect(it.unit(it.engine).custodian).toEqual(it.ledger.id(custodian));
}

describe("billing", () => {
  test("SC-3 each period costs its fixed price plus its usage, between the minimum and the cap", () => {
    const id = it.started({ periods: 4 });
    for (const hours of [8, 1, 23, 0]) it.usePeriod(id, hours);
    expect([1, 2, 3, 4].map((n) => it.statement(id, n).charge)).toEqual([100, 50, 200, 50]);
    it.mustSend("Cy", op("return", id));
    it.mustSend("Mia", op("acceptReturn", id));
    expectClosed(id, "accepted", "Mia");
    expect(gains()).toEqual([400, -400, 0]);
  });

  test("L-102 each further period is charged to the provider", () => {
    it.passDeadline(it.started());
    const { view, now } = it.ledger;
    const budget = companyBudgetOf(view, it.ledger.id("Mia"), "queue");
    expect(budgetLevel(view, budget, now)).toBeGreaterThan(0n);
  });

  test("SC-4 periods without readings cost the minimum, and late usage is spread over them", () => {
    const id = it.started();
    it.passDeadline(id, 2);
    expect(gains()).toEqual([100, -100, 0]);
    it.usePeriod(id, 30);
    expect(it.statement(id, 3)).toMatchObject({
      usage: 10,
      charge: 120,
      lateUsage: 20,
      lateCharge: 140,
      paid: 260,
    });
  });

  test("SC-4 attack: timing the readings cannot put two periods of usage under one cap", () => {
    const id = it.started();
    it.read(0);
    it.passDeadline(id);
    it.usePeriod(id, 47);
    expect(gains()).toEqual([400, -400, 0]);
  });

  test("SC-4 attack: submitting an old reading in every period delays the bill but does not lower it", () => {
    const id = it.started();
    const { start } = it.account(id);
    for (const n of [1n, 2n, 3n]) {
      it.read(0, Nanos.of(start + n));
      it.passDeadline(id);
    }
    it.usePeriod(id, 95);
    expect(gains()).toEqual([800, -800, 0]);
  });

  test("SC-1 attack: the provider cannot bill the customer for its own unreported use", () => {
    const id = it.offered();
    const stale = it.startOpOf(id);
    it.ledger.wait(10n * HOUR);
    expect(it.trySend("Cy", stale)).toBe("CONTRACT_READING_MISSING");
    it.read(10);
    expect(it.trySend("Cy", stale)).toBe("TERMS_CHANGED");
    it.mustSend("Cy", it.startOpOf(id));
    it.usePeriod(id, 5);
    expect(it.statement(id, 1)).toMatchObject({ usage: 5, charge: 70 });
  });

  test("SC-9 usage after the term costs the usage price, with no minimum", () => {
    const id = it.started({ periods: 1 });
    it.usePeriod(id, 4);
    it.ledger.wait(2n * DAY - HOUR);
    it.read(45);
    it.mustSend("Cy", op("return", id));
    expect(it.statement(id, 2)).toMatchObject({ usage: 45, charge: 400 });
  });

  test("SC-7 an outage earns a proportional credit in each period that it touches", () => {
    const id = it.started();
    it.ledger.sendAny({
      by: "Cy",
      ops: [op("reportOutage", id)],
      time: Nanos.of(it.endOf(id, 1) - 6n * HOUR),
    });
    it.passDeadline(id, 2);
    it.ledger.sendAny({ by: "Mia", ops: [op("restore", id)], time: Nanos.of(it.endOf(id, 2) + 12n * HOUR) });
    it.passDeadline(id, 2);
    expect([1, 2, 3, 4].map((n) => it.statement(id, n).credit)).toEqual([12, 48, 24, 0]);
    expect(gains()).toEqual([116, -116, 0]);
  });

  test("SC-7 SC-8 attack: a provider that has custody cannot end an outage to prevent an early termination", () => {
    const id = it.started({ ...RENTAL, periods: 5 });
    const handOver = (from: string, to: string) => {
      it.mustSend(from, it.offerOp(it.engine, { what: "custody", to: it.ledger.id(to) }));
      it.mustSend(to, it.acceptOp(it.engine, { what: "custody" }));
    };
    it.mustSend("Cy", op("reportOutage", id));
    handOver("Cy", "Mia");
    expect(it.trySend("Mia", op("restore", id))).toBe("PROVIDER_HAS_CUSTODY");
    it.mustSend("Cy", op("restore", id), op("reportOutage", id));
    it.passDeadline(id);
    it.ledger.wait(HOUR);
    it.mustSend("Cy", op("terminate", id));
    expect(it.contract(id).account?.periods).toBe(2);
    handOver("Mia", "Cy");
    expect(it.trySend("Mia", op("restore", id))).toBe("ok");
  });

  test("SC-3 a paused currency, a frozen balance and suspended parties do not stop a settlement", () => {
    const id = it.started({ ...RENTAL, periods: 2 });
    for (const name of ["Mia", "Cy"]) freeze(it, name);
    pause(it);
    for (const name of ["Mia", "Cy"]) change(it.ledger, name, { status: "SUSPENDED" });
    it.passDeadline(id, 2);
    it.mustSend("Cy", op("return", id));
    it.mustSend("Mia", op("acceptReturn", id));
    expect(gains()).toEqual([100, -100, 0]);
  });
});

describe("changes to the meter", () => {
  test("SC-5 usage carries over to a device that replaces one with a recent reading", () => {
    const id = it.started();
    it.ledger.wait(10n * HOUR);
    it.read(6);
    it.replaceDevice();
    it.usePeriod(id, 7);
    expect(it.statement(id, 1)).toMatchObject({ usage: 13, charge: 150 });
  });

  test("SC-5 attack: breaking the device does not shed unreported usage, because the gap must be certified", () => {
    const id = it.started({ periods: 3 });
    it.passDeadline(id, 2);
    it.replaceDevice();
    it.usePeriod(id, 10);
    expect(it.statement(id, 3)).toMatchObject({ usage: 0, charge: 50 });
    expect(it.trySend("Cy", op("return", id))).toBe("CONTRACT_READING_MISSING");
    it.certify(130);
    it.mustSend("Cy", op("return", id));
    expect(gains()).toEqual([360, -360, 0]);
  });

  test("SC-5 a downward correction is credited, and later usage is billed from the corrected total", () => {
    const id = it.started();
    it.usePeriod(id, 20);
    it.certify(105);
    it.passDeadline(id);
    expect(it.statement(id, 2)).toMatchObject({ correction: 130, charge: 50, paid: 0 });
    expect(it.account(id).overpaid).toBe(80);
    it.usePeriod(id, 20);
    expect(gains()).toEqual([70 + 120 + 120, -310, 0]);
  });

  test("SC-5 attack: an enormous upward correction costs at most the cap", () => {
    const id = it.started();
    it.usePeriod(id, 5);
    it.certify(1_000_000_000_000);
    it.passDeadline(id);
    expect(it.statement(id, 2)).toMatchObject({ charge: 50, lateCharge: 130 });
  });
});

describe("the right of use", () => {
  test("SC-6 it covers the periods that the funds pay for at the cap, and a top-up ends a suspension", () => {
    const id = it.started({}, 399);
    expect(it.rightUntil()).toBe(it.endOf(id, 1));
    it.usePeriod(id, 20);
    expect([it.contract(id).status, it.rightUntil()]).toEqual(["SUSPENDED", it.endOf(id, 1)]);
    it.mustSend("Cy", op("fund", id, { amount: 1 }));
    expect([it.contract(id).status, it.rightUntil()]).toEqual(["ACTIVE", it.endOf(id, 2)]);
    it.mustSend("Cy", op("fund", id, { amount: 5_000 }));
    expect(it.rightUntil()).toBe(it.endOf(id, 5));
    it.passDeadline(id, 4);
    expect(it.rightUntil()).toBeUndefined();
  });

  test("SC-6 attack: paying minimums without readings does not stretch the funds", () => {
    const id = it.started({}, 400);
    it.passDeadline(id, 2);
    expect(it.account(id).funds).toBe(300);
    expect([it.contract(id).status, it.rightUntil()]).toEqual(["SUSPENDED", it.endOf(id, 2)]);
  });
});

describe("attack: withhold readings, pay minimums, recover the deposit", () => {
  function withheld() {
    const id = it.started();
    it.passDeadline(id, 5);
    expect(gains()).toEqual([250, -250, 0]);
    return id;
  }

  test("SC-9 the unit cannot be returned without a reading, or with one from before the end of the term", () => {
    const id = withheld();
    expect(it.trySend("Cy", op("return", id))).toBe("CONTRACT_READING_MISSING");
    it.read(0, Nanos.of(it.endOf(id, 5) - 1n));
    expect(it.trySend("Cy", op("return", id))).toBe("CONTRACT_READING_MISSING");
    expect(it.trySend("Mia", op("acceptReturn", id))).toBe("WRONG_STATUS");
  });

  test("SC-9 a reading from the end of the term does not cover days of later use", () => {
    const id = withheld();
    it.ledger.wait(3n * DAY);
    it.read(0, it.endOf(id, 5));
    expect(it.trySend("Cy", op("return", id))).toBe("CONTRACT_READING_MISSING");
  });

  test("SC-9 the final reading bills everything that was withheld before the deposit returns", () => {
    const id = withheld();
    it.read(75, it.endOf(id, 5));
    it.mustSend("Cy", op("return", id));
    it.mustSend("Mia", op("acceptReturn", id));
    expect(gains()).toEqual([5 * 170, -850, 0]);
  });

  test("SC-10 without a final reading or a ruling, the provider gets the cap for every period and the deposit", () => {
    const id = withheld();
    it.mustSend("Cy", disputeOp(id));
    expect(it.trySend("Mia", op("acceptReturn", id))).toBe("WRONG_STATUS");
    it.passDeadline(id, 2);
    expectClosed(id, "undecided", "Cy");
    expect(gains()).toEqual([5 * 200 + 500, -1_500, 0]);
  });

  test("SC-11 usage that the funds do not cover is paid from the deposit", () => {
    const id = it.started({ periods: 3 }, 200);
    it.passDeadline(id, 3);
    it.read(60, it.endOf(id, 3));
    it.mustSend("Cy", op("return", id));
    expect(it.account(id).arrears).toBe(400);
    it.mustSend("Mia", op("acceptReturn", id));
    expect(it.contract(id).outcome).toMatchObject({ toProvider: 400, refunded: 100 });
  });
});

describe("a party that does nothing", () => {
  test("SC-2 an offer can be accepted until its deadline, and then frees the unit and the provider's money", () => {
    const id = it.offered(RENTAL);
    const until = it.contract(id).until ?? Nanos.of(0n);
    const late = it.ledger.sendAny({ by: "Cy", ops: [it.startOpOf(id)], time: Nanos.of(until + 1n) });
    expect([codeOf(late), it.contract(id).status]).toEqual(["WRONG_STATUS", "CANCELLED"]);
    expect([...readAll(it.ledger.store, holds)]).toEqual([]);
    const second = it.offered(RENTAL);
    const time = it.contract(second).until ?? until;
    expect(codeOf(it.ledger.sendAny({ by: "Cy", ops: [it.startOpOf(second)], time }))).toBe("ok");
  });

  test("SC-2 if nobody acts after the start, timers close the contract and empty the escrow", () => {
    const id = it.started({}, 200);
    it.ledger.wait(100n * DAY);
    expectClosed(id, "undecided", "Cy");
    expect(gains()).toEqual([700, -700, 0]);
  });

  test("SC-9 a provider that ignores the return cannot keep the deposit", () => {
    const id = it.returned();
    it.passDeadline(id);
    expectClosed(id, "unanswered", "Mia");
    expect(gains()).toEqual([50, -50, 0]);
  });

  test("SC-10 a provider gains nothing from a dispute that the arbiter ignores", () => {
    const id = it.disputed();
    it.passDeadline(id, 2);
    expectClosed(id, "undecided", "Cy");
    expect(gains()).toEqual([50, -50, 0]);
  });

  test("SC-10 attack: the provider cannot dispute before the customer has had time to return the unit", () => {
    expect(it.trySend("Mia", disputeOp(it.ended()))).toBe("NOT_YOURS");
  });

  test("SC-8 the provider can end a suspended contract alone, but not a funded one", () => {
    const id = it.started({}, 200);
    it.mustSend("Mia", op("terminate", id), op("terminate", id));
    it.passDeadline(id);
    expect([it.contract(id).status, it.account(id).periods]).toEqual(["SUSPENDED", 5]);
    it.mustSend("Mia", op("terminate", id));
    it.passDeadline(id);
    expect([it.contract(id).status, it.account(id).periods]).toEqual(["ENDED", 2]);
  });

  test("SC-8 the customer can end the contract alone once the provider has left an outage for a period", () => {
    const id = it.started();
    it.mustSend("Cy", op("reportOutage", id));
    it.ledger.wait(DAY - 2n * SECOND);
    it.mustSend("Cy", op("terminate", id));
    expect(it.account(id).periods).toBe(5);
    it.mustSend("Cy", op("terminate", id));
    expect([it.account(id).periods, it.rightUntil()]).toEqual([2, it.endOf(id, 2)]);
  });

  test("SC-8 a request to terminate lapses with its period", () => {
    const id = it.started();
    it.mustSend("Cy", op("terminate", id));
    it.passDeadline(id);
    it.mustSend("Mia", op("terminate", id));
    expect(it.account(id).periods).toBe(5);
    it.mustSend("Cy", op("terminate", id));
    expect(it.account(id).periods).toBe(2);
  });
});

describe("rulings", () => {
  test.each([
    ["customer", 120, [170, -200, 30]],
    ["provider", 0, [20, -50, 30]],
  ])("SC-10 the %s pays the fee of a ruling that awards %i", (feeFrom, award, expected) => {
    const id = it.disputed();
    it.mustSend("Arb", ruleOp(id, award, { feeFrom }));
    expectClosed(id, "ruled", "Mia");
    expect(gains()).toEqual(expected);
  });

  test("SC-10 attack: an arbiter cannot rule after a proposal has withdrawn its role", () => {
    const id = it.disputed();
    change(it.ledger, "Arb", { roles: [] });
    expect(it.trySend("Arb", ruleOp(id, 500))).toBe("ROLE_MISSING");
    it.passDeadline(id);
    it.mustSend("Backup", ruleOp(id, 500));
    expectClosed(id, "ruled", "Mia");
  });

  test("SC-10 attack: an arbiter cannot award the customer's unused funds", () => {
    expect(it.trySend("Arb", ruleOp(it.disputed(), 501))).toBe("AWARD_TOO_HIGH");
  });
});

describe("the unit", () => {
  test("SC-12 attack: the provider cannot sell, pledge, install, strip, scrap or rent out the unit again", () => {
    const [unit, part, other] = [it.engine, it.liveUnit(), it.liveUnit()];
    it.mustSend("Mia", { kind: "unit.install", unit: part, into: unit, slot: "fan" });
    plantRole(it.ledger, "Max", "financier");
    it.started();
    const attempts = [
      it.offerOp(unit, { what: "ownership", to: it.ledger.id("Max") }),
      { kind: "unit.pledge", unit, to: it.ledger.id("Max") },
      { kind: "unit.install", unit, into: other, slot: "engine" },
      { kind: "unit.remove", unit: part },
      { kind: "unit.scrap", unit, how: "destroyed" },
      { kind: "unit.retire", unit, how: "recycled" },
      it.meteredOfferOp(),
    ];
    expect(attempts.map((attempt) => it.trySend("Mia", attempt))).toEqual(
      attempts.map(() => "UNIT_UNDER_CONTRACT"),
    );
  });

  test("SC-12 a part can be exchanged only while the customer has reported an outage and handed the unit over", () => {
    const remove = { kind: "unit.remove", unit: it.liveUnit() };
    it.mustSend("Mia", { kind: "unit.install", unit: remove.unit, into: it.engine, slot: "fan" });
    const id = it.started();
    it.mustSend("Cy", op("reportOutage", id));
    expect(it.trySend("Mia", remove)).toBe("UNIT_UNDER_CONTRACT");
    it.mustSend("Cy", op("restore", id), it.offerOp(it.engine, { what: "custody", to: it.ledger.id("Mia") }));
    it.mustSend("Mia", it.acceptOp(it.engine, { what: "custody" }));
    expect(it.trySend("Mia", remove)).toBe("UNIT_UNDER_CONTRACT");
    it.mustSend("Cy", op("reportOutage", id));
    expect(it.trySend("Mia", remove)).toBe("ok");
  });

  test("SC-11 a carrier keeps custody when the contract closes, and the provider can then sell the unit", () => {
    const id = it.returned();
    it.mustSend("Cy", it.offerOp(it.engine, { what: "custody", to: it.ledger.id("Max") }));
    it.mustSend("Max", it.acceptOp(it.engine, { what: "custody" }));
    it.mustSend("Mia", op("acceptReturn", id));
    expectClosed(id, "accepted", "Max");
    expect(it.trySend("Mia", it.offerOp(it.engine, { what: "ownership" }))).toBe("ok");
  });
});
