import { DAY, Duration, SECOND } from "@touchmark/core";
import type { Action, DurationName, ParameterName, StoredParameter } from "@touchmark/engine";
import { enact, open, ready, rotate } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { PARAMETER_NAMES, parameterOf } from "../../src/records/all.ts";
import { codeOf, Ledger } from "../support/ledger.ts";

const WAITING_PERIODS = PARAMETER_NAMES.filter((it) => parameterOf(it).isWaitingPeriod);
/** Durations that only cap how long something may last. */
const UPPER_LIMITS: readonly DurationName[] = [
  "window",
  "skew",
  "outageGap",
  "trustPeriod",
  "sessionMax",
  "calibrationMax",
  "programmeMax",
  "accreditationMax",
  "lotWithdrawal",
  "holdMax",
  "attestationMax",
  "claimTerm",
  "deadlineMax",
  "windowMax",
  "proofAge",
  "proposalTerm",
  "viewTimeout",
  "idleInterval",
  "contractTermMax",
  "contractReadingAge",
  "paymentPeriodMax",
  "repaymentTerm",
  "recourseTerm",
  "defaultWarranty",
  "transferTermMax",
];

const ONE_SECOND: StoredParameter = { kind: "duration", value: SECOND };
const FAST = entry("fastPeriods", { kind: "number", value: 1 });

function entry(name: ParameterName, value: StoredParameter) {
  return { number: parameterOf(name).number, value };
}

function ledgerWith(...parameters: readonly ReturnType<typeof entry>[]): Ledger {
  return new Ledger({ genesis: { parameters } });
}

function set(name: ParameterName, value: StoredParameter): Action {
  return { kind: "params.set", parameter: parameterOf(name).number, value };
}

test("L-39 every duration parameter is classified as a waiting period or an upper limit", () => {
  const durations = PARAMETER_NAMES.filter((it) => parameterOf(it).unit === "duration");
  expect([...WAITING_PERIODS, ...UPPER_LIMITS].sort()).toEqual(durations.sort());
});

test("L-39 a genesis can set all waiting periods to one second, but only with fastPeriods", () => {
  const all = WAITING_PERIODS.map((it) => entry(it, ONE_SECOND));
  expect(() => ledgerWith(FAST, ...all)).not.toThrow();
  for (const it of all) expect(() => ledgerWith(it)).toThrow("GENESIS_PARAMETER");
});

test("L-39 fastPeriods lets a proposal shorten a waiting period, but not below a second and not an upper limit", () => {
  const ledger = ledgerWith(FAST);
  const tooShort = { kind: "duration", value: Duration.of(SECOND - 1n) } as const;
  expect(codeOf(open(ledger, "Reg", set("versionDelay", tooShort)))).toBe("PARAMETER_OUT_OF_BOUNDS");
  expect(codeOf(open(ledger, "Reg", set("holdMax", ONE_SECOND)))).toBe("PARAMETER_OUT_OF_BOUNDS");
  expect(enact(ledger, set("versionDelay", ONE_SECOND))).toBe("EXECUTED");
});

test("L-39 validators cannot turn fastPeriods on, or shorten a waiting period without it", () => {
  const ledger = new Ledger();
  expect(codeOf(open(ledger, "Reg", set("fastPeriods", FAST.value)))).toBe("PARAMETER_NOT_SETTABLE");
  const oneDay = { kind: "duration", value: DAY } as const;
  expect(codeOf(open(ledger, "Reg", set("versionDelay", oneDay)))).toBe("PARAMETER_OUT_OF_BOUNDS");
});

test.each([
  ["ok", [FAST]],
  ["NOT_YET_VALID", []],
])("L-39 a joiner that declares itself ready after 10 seconds gets %s", (code, parameters) => {
  const ledger = ledgerWith(...parameters);
  expect(codeOf(rotate(ledger, "Cert", "newer"))).toBe("ok");
  ledger.wait(10n * SECOND);
  expect(codeOf(ready(ledger, "Cert", "newer"))).toBe(code);
});
