/** What the parties of an order are shown, and how they react. These helpers work with every fixture's ledger. */
import { type Id, must } from "@touchmark/core";
import { allows, type StateView } from "@touchmark/engine";
import { expect } from "vitest";
import { canTakeStep, type NextSteps, nextSteps } from "../../../src/modules/trade/orders/next-steps.ts";
import { PAY_IN_FULL, type Settlement, seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { type Order, orders, type Ruling } from "../../../src/records/orders.ts";
import { codeOf, type Ledger } from "../../support/ledger.ts";
import { expectMoneyConserved, free, held } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";

export interface OrderCase {
  readonly ledger: Ledger;
  readonly order: Id<"ordr">;
}

/** The state as the participant's client sees it: a denied record is absent. */
export function viewFor(ledger: Ledger, name: string): StateView {
  const member = { id: ledger.id(name), state: ledger.view, now: ledger.now };
  return {
    get(space, key) {
      const value = member.state.get(space, key);
      return allows(space.visibility, member, { key, value }) ? value : undefined;
    },
  };
}

/** Undefined if the order has ended, or the participant cannot read it. */
export function nextStepsFor({ ledger, order }: OrderCase, name: string): NextSteps | undefined {
  const view = viewFor(ledger, name);
  const record = view.get(orders, order);
  return record && nextSteps(view, order, record, "partial");
}

export function recordOf({ ledger, order }: OrderCase): Order {
  return must(ledger.view.get(orders, order), "an order");
}

export function passDeadline(it: OrderCase): void {
  it.ledger.block([], must(recordOf(it).until, "a deadline"));
}

/** Nobody acts until the order has ended. */
export function waitForEnd(it: OrderCase): void {
  while (recordOf(it).until !== undefined) passDeadline(it);
  expectMoneyConserved(it.ledger);
}

/** The participant's money, including what is on hold. */
export function moneyOf(ledger: Ledger, name: string): number {
  return free(ledger, name) + held(ledger, name);
}

/** Expects that the participant is notified of a pending outcome, and has about `notice` left to dispute it. */
export function expectNotice(it: OrderCase, name: string, notice: bigint): Settlement {
  const { steps, until, otherwise } = must(nextStepsFor(it, name), "the next steps");
  expect(canTakeStep(steps, "dispute", it.ledger.id(name))).toBe(true);
  expect(Number(until - it.ledger.now) / Number(notice)).toBeCloseTo(1);
  expect(otherwise).toMatchObject({ kind: "settle", cause: "notice" });
  return must("settlement" in otherwise ? otherwise.settlement : undefined, "a settlement");
}

/** The participant disputes at the last moment of its notice. The arbiter rules, and the order settles. */
export function disputeAndRule(it: OrderCase, name: string, change: Partial<Ruling>): void {
  const { ledger, order } = it;
  const [digest, ruling] = [digestOf("the evidence"), { ...PAY_IN_FULL, ...change }];
  const time = must(nextStepsFor(it, name), "the next steps").until;
  const dispute = { kind: "order.dispute", order, digest };
  expect(codeOf(ledger.sendAny({ by: name, ops: [dispute], time }))).toBe("ok");
  expect(
    codeOf(ledger.send("Arb", { kind: "order.rule", order, ruling, digest, ...seenUnits(recordOf(it)) })),
  ).toBe("ok");
  waitForEnd(it);
}
