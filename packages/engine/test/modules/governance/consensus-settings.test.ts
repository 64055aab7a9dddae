import { CHAIN_PARAMETERS } from "@touchmark/engine";
import { expect, test } from "vitest";
import { genesisSettingsOf } from "../../../src/execution/limits/consensus-settings.ts";
import { codeOf, TestChain } from "../../support/chain.ts";
import { genesisBodyOf } from "../../support/genesis.ts";
import { enact, open } from "./support.ts";

const { number, min, max, defaultValue } = CHAIN_PARAMETERS.blockTransactionsMax;

function limit(value: number) {
  return { kind: "params.set", parameter: number, value: { kind: "number", value } } as const;
}

test("L-1040 blocks report a voted limit until a vote restores the default", () => {
  const ledger = new TestChain();
  for (const value of [0, min - 1, max + 1])
    expect(codeOf(open(ledger, "Reg", limit(value)))).toBe("PARAMETER_OUT_OF_BOUNDS");
  expect(enact(ledger, limit(min))).toBe("EXECUTED");
  expect(ledger.wait(1n).nextSettings).toMatchObject({ blockTransactionsMax: min, viewTimeout: undefined });
  expect(enact(ledger, limit(defaultValue))).toBe("EXECUTED");
  expect(ledger.wait(1n).nextSettings.blockTransactionsMax).toBeUndefined();
});

test.each([min, defaultValue])(
  "L-1040 a genesis with a limit of %i has the settings of its first block",
  (value) => {
    const genesis = { parameters: [{ number, value: limit(value).value }] };
    const ledger = new TestChain({ genesis });
    expect(genesisSettingsOf(genesisBodyOf(genesis))).toEqual(ledger.wait(1n).nextSettings);
  },
);
