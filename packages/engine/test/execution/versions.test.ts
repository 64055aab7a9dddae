import { Duration, MINUTE, SECOND } from "@touchmark/core";
import { CHAIN_PARAMETERS, type Parameter, parameters } from "@touchmark/engine";
import { expect, onTestFinished, test } from "vitest";
import { TestChain } from "../support/chain.ts";
import { plantUpgrade } from "../support/upgrades.ts";

const { quotaOps, customerOps, window, skew, outageGap } = CHAIN_PARAMETERS;

/** Declares the parameter as the next release would. */
function redeclare<P extends Parameter>(parameter: P, changes: Partial<P>): void {
  const before = { ...parameter };
  Object.assign(parameter, changes);
  onTestFinished(() => void Object.assign(parameter, before));
}

function valuesAfterUpgrade(ledger: TestChain, ...all: readonly Parameter[]) {
  plantUpgrade(ledger, 2);
  ledger.wait(1n);
  return all.map((it) => ledger.view.get(parameters, it.number)?.value);
}

test("L-1022 a new default applies to a new chain, but not to an upgraded one", () => {
  const [ledger, before] = [new TestChain(), quotaOps.defaultValue];
  redeclare(quotaOps, { defaultValue: 500 });
  expect(valuesAfterUpgrade(ledger, quotaOps)).toEqual([before]);
  const founded = new TestChain({ genesis: { name: "later" } });
  expect(founded.view.get(parameters, quotaOps.number)?.value).toBe(500);
});

test("L-1022 an upgrade moves a value to its nearest new bound, unless the genesis fixes it", () => {
  const ledger = new TestChain();
  const gap = ledger.view.get(parameters, outageGap.number)?.value;
  redeclare(quotaOps, { defaultValue: 500, max: 700 });
  redeclare(customerOps, { defaultValue: 90_000, min: 80_000 });
  redeclare(outageGap, { max: Duration.of(MINUTE) });
  expect(valuesAfterUpgrade(ledger, quotaOps, customerOps, outageGap)).toEqual([700, 80_000, gap]);
});

test("L-1022 if the values break a constraint after an upgrade, its parameters get their defaults", () => {
  const [ledger, quota] = [new TestChain(), quotaOps.defaultValue];
  const twoMinutes = Duration.of(2n * MINUTE);
  redeclare(quotaOps, { defaultValue: 500 });
  redeclare(window, { defaultValue: twoMinutes });
  redeclare(skew, { defaultValue: twoMinutes, min: Duration.of(90n * SECOND), max: twoMinutes });
  expect(valuesAfterUpgrade(ledger, window, skew, quotaOps)).toEqual([twoMinutes, twoMinutes, quota]);
});
