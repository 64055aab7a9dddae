import { DAY } from "@touchmark/core";
import { plantAccount } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import {
  affiliateFalsely,
  describeDisputes,
  extensionsWithin,
  RULING_TERM,
} from "../arbitration/dispute-cases.ts";
import { ContractFixture, disputeOp, RENTAL, ruleOp } from "./contract-fixture.ts";

describeDisputes("contract", () => {
  const it = new ContractFixture();
  const id = it.disputed();
  it.passDeadline(id);
  return [it.ledger, "Backup", ruleOp(id, 500)];
});

describeDisputes("running contract", () => {
  const it = new ContractFixture();
  const id = it.started({ ...RENTAL, period: 30n * DAY, periods: 12 });
  it.mustSend("Cy", disputeOp(id));
  it.ledger.wait(RULING_TERM);
  return [it.ledger, "Backup", ruleOp(id, undefined)];
});

test("AR-5 each side and the successor get the event of a replacement", () => {
  const it = new ContractFixture();
  const [{ ledger }, id] = [it, it.disputed()];
  const { provider, customer } = it.contract(id).terms;
  const successor = ledger.id("Arb");
  it.passDeadline(id);
  plantAccount(ledger, ledger.id("Backup"), { roles: [] });
  expect(extensionsWithin(ledger, RULING_TERM + DAY)).toMatchObject(
    [provider, customer, successor].map((party) => ({ case: { kind: "contract", id }, party, successor })),
  );
});

test("AR-1 attack: one registrar's affiliations do not keep an arbiter out of a contract", () => {
  const it = new ContractFixture();
  for (const other of ["Cy", "Backup"]) affiliateFalsely(it.ledger, "Arb", other);
  expect(() => it.disputed()).not.toThrow();
});
