import { createRegistry, LEDGER_VERSION, parameterAt } from "@touchmark/engine";
import { open, plantUpgrade, versionOfNumber } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { registry as ledgerRegistry, MODULES } from "../../src/ledger/ledger.ts";
import { PARAMETER_NAMES, parameterOf } from "../../src/records/all.ts";
import { codeOf, Ledger } from "../support/ledger.ts";

/** A version that exists only here. It takes over the higher numbers of the real codes and parameters. */
const WITH_VERSION_2 = [{ version: 2, handler: 1_200, record: 200 }];

test("L-40 every operation has a number from the range of its version", () => {
  const misplaced = ledgerRegistry.operations.filter(
    (it) => it.since !== versionOfNumber("handler", it.number),
  );
  expect(misplaced.map((it) => it.name)).toEqual([]);
});

test("L-40 a parameter of version 2 cannot be set before that version is active", () => {
  const [{ number, defaultValue } = parameterOf("window")] = PARAMETER_NAMES.map(parameterOf).filter(
    (it) => it.number >= 200,
  );
  const value =
    typeof defaultValue === "number"
      ? ({ kind: "number", value: defaultValue } as const)
      : ({ kind: "duration", value: defaultValue } as const);
  const action = { kind: "params.set", parameter: number, value } as const;
  const ledger = new Ledger({
    genesis: { ledgerVersion: 1 },
    registry: createRegistry(MODULES, WITH_VERSION_2),
  });
  expect(codeOf(open(ledger, "Reg", action))).toBe("NOT_FOUND");
  plantUpgrade(ledger, 2);
  expect(codeOf(open(ledger, "Reg", action))).toBe("ok");
});

test("L-1022 every default is within its version's bounds, and those that a genesis fixes never change", () => {
  for (let version = 1; version <= LEDGER_VERSION; version++)
    for (const name of PARAMETER_NAMES) {
      const { defaultValue, min, max, by } = parameterAt(parameterOf(name), version);
      expect(min, name).toBeLessThanOrEqual(defaultValue);
      expect(defaultValue, name).toBeLessThanOrEqual(max);
      if (by === "genesis") expect(defaultValue, name).toBe(parameterOf(name).defaultValue);
    }
});
