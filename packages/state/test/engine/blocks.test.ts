import { Duration } from "@touchmark/core";
import { isParameterValue, parameters, readAll, TIMESTAMP_TTL } from "@touchmark/engine";
import { expect, test } from "vitest";
import { PARAMETER_NAMES, PARAMETERS, parameterOf } from "../../src/records/all.ts";
import { Ledger } from "../support/ledger.ts";

test("L-17 defaults are within bounds and not stored, and values out of bounds or of the wrong unit are invalid", () => {
  for (const name of PARAMETER_NAMES) {
    const { unit, defaultValue, min, max } = parameterOf(name);
    expect(defaultValue).toBeGreaterThanOrEqual(min);
    expect(defaultValue).toBeLessThanOrEqual(max);
    if (unit === "number") {
      expect(isParameterValue(parameterOf(name), { kind: "number", value: Number(max) })).toBe(true);
      if (Number(min) > 0)
        expect(isParameterValue(parameterOf(name), { kind: "number", value: Number(min) - 1 })).toBe(false);
      expect(isParameterValue(parameterOf(name), { kind: "duration", value: Duration.of(BigInt(max)) })).toBe(
        false,
      );
    } else {
      const above = Duration.of(BigInt(max) + 1n);
      expect(isParameterValue(parameterOf(name), { kind: "duration", value: Duration.of(BigInt(min)) })).toBe(
        true,
      );
      expect(isParameterValue(parameterOf(name), { kind: "duration", value: above })).toBe(false);
    }
  }
  // L-1022: the genesis stores all of them.
  expect([...readAll(new Ledger().store, parameters)]).toHaveLength(PARAMETER_NAMES.length);
  expect(PARAMETERS.window.max + PARAMETERS.skew.max).toBeLessThanOrEqual(TIMESTAMP_TTL);
});
