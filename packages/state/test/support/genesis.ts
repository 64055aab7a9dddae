import type { GenesisBody } from "@touchmark/engine";
import * as testing from "@touchmark/engine/testing";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";
import { PARAMETERS } from "../../src/records/all.ts";

export { genesisOf, LATER_SECRETS, SECRET, VALIDATORS } from "@touchmark/engine/testing";

/** AR-6: lets a test that is not about arbiters leave their fee out of its amounts. */
const FREE_ARBITERS = {
  number: PARAMETERS.arbiterFeeMin.number,
  value: { kind: "number", value: 0 },
} as const;

export function testParameters(parameters?: GenesisBody["parameters"]): GenesisBody["parameters"] {
  return testing.testParameters(parameters, [FREE_ARBITERS]);
}

export function withTestParameters(changes: Partial<GenesisBody>): Partial<GenesisBody> {
  return { ...changes, parameters: testParameters(changes.parameters) };
}

export function genesisBodyOf(changes: Partial<GenesisBody> = {}): GenesisBody {
  return testing.genesisBodyOf(withTestParameters(changes), manufacturingLedger);
}

export function genesisBytesOf(changes: Partial<GenesisBody> = {}): Uint8Array {
  return testing.genesisBytesOf(withTestParameters(changes), manufacturingLedger);
}
