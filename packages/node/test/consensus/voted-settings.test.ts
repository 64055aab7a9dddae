/** The ledger bounds the settings and consensus uses them, but neither package can import the other. */
import {
  checkParams,
  DEFAULT_SETTINGS,
  defaultParams,
  epochParams,
  epochSettings,
  RULES,
  VALIDATORS_MAX,
} from "@touchmark/consensus";
import { decode, encode } from "@touchmark/core";
import { CHAIN_PARAMETERS, LEDGER_VERSION, TRANSACTION_BYTES_MAX } from "@touchmark/engine";
import { expect, test } from "vitest";

const NAMES = ["viewTimeout", "idleInterval", "blockTransactionsMax", "blockBytesMax"] as const;
const SIZES = Array.from({ length: VALIDATORS_MAX }, (_, i) => i + 1);
const BASE = { params: defaultParams(4), genesis: { validators: { length: 4 } } };

test("L-1040 the ledger shows the defaults that consensus uses", () => {
  for (const n of SIZES)
    for (const name of NAMES) expect(defaultParams(n)[name]).toBe(CHAIN_PARAMETERS[name].defaultValue);
});

test("L-1040 E-11 every combination of extreme votes is valid in every version and for every committee", () => {
  let all = Array.from({ length: LEDGER_VERSION }, (_, i) => ({ ...DEFAULT_SETTINGS, version: i + 1 }));
  for (const name of NAMES) {
    const { min, max } = CHAIN_PARAMETERS[name];
    all = all.flatMap((it) => [it, { ...it, [name]: min }, { ...it, [name]: max }]);
  }
  for (const settings of all) {
    expect(decode(epochSettings, encode(epochSettings, settings))).toEqual(settings);
    expect(() => SIZES.map((n) => checkParams(epochParams(BASE, RULES, settings, n)))).not.toThrow();
  }
});

test("L-1040 no vote can exclude the largest transaction, or exceed what work limits and clients expect", () => {
  expect(CHAIN_PARAMETERS.blockBytesMax.min).toBeGreaterThan(TRANSACTION_BYTES_MAX);
  for (const name of ["idleInterval", "blockTransactionsMax", "blockBytesMax"] as const)
    expect(CHAIN_PARAMETERS[name].max).toBeLessThanOrEqual(BASE.params[name]);
});

test("E-12 upgrades are in ascending order, and each belongs to a supported ledger version", () => {
  let previous = 1;
  for (const { version } of RULES.upgrades) {
    expect(version).toBeGreaterThan(previous);
    previous = version;
  }
  expect(previous).toBeLessThanOrEqual(LEDGER_VERSION);
});
