import { decode, isRejection, MILLISECOND, MINUTE, must } from "@touchmark/core";
import { CHAIN_PARAMETERS, parameters } from "@touchmark/engine";
import { expect, test } from "vitest";
import { recentList } from "../../src/execution/recent-transactions.ts";
import { change, later, rotation, sendOk, sessionGrant } from "../modules/identity/world.ts";
import { codeOf, type Sent, type TestChain } from "../support/chain.ts";
import { amount, fundedLedger } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";

type Untimed = Omit<Sent, "time">;

function startLedger(): TestChain {
  const ledger = fundedLedger({ Cy: 100_000 });
  for (const { number } of [CHAIN_PARAMETERS.quotaOps, CHAIN_PARAMETERS.dailyBudgetMiB])
    ledger.plant(parameters, number, { kind: "number", value: 200_000 });
  return ledger;
}

/** Each transaction costs `size` units, even if its sender has no money. */
function payments(ledger: TestChain, by: string, count: number, size = 50): readonly Untimed[] {
  const op = { kind: "pay.transfer", to: ledger.id("Reg"), currency: "EUR", amount: amount(1) } as const;
  return Array.from({ length: count }, () => ({ by, ops: Array.from({ length: size }, () => op) }));
}

function runBlock(ledger: TestChain, ...sent: readonly (readonly Untimed[])[]) {
  const all = sent.flat();
  const block = ledger.block(all.map((it, i) => ({ ...it, time: later(ledger, MILLISECOND + BigInt(i)) })));
  const entries = decode(recentList, must(block.recentList, "a list"));
  if (isRejection(entries)) throw new Error("the list does not decode");
  return {
    codesOf: (name: string) => block.receipts.filter((_, i) => all[i]?.by === name).map(codeOf),
    costOf: (name: string) => entries.reduce((sum, it, i) => sum + (all[i]?.by === name ? it.cost : 0), 0),
  };
}

test("L-99 a company with a large quota gets a limited part of a block, which an account with its legal digest cannot use", () => {
  const ledger = startLedger();
  sendOk(ledger, "Max", sessionGrant(ledger, ledger.id("Max"), "server"));
  for (const name of ["Max", "Cy"]) change(ledger, name, { legalDigest: digestOf("one company") });
  const keys = ["Max", "server"];
  const block = runBlock(ledger, ...keys.map((it) => payments(ledger, it, 250)), payments(ledger, "Cy", 20));
  expect(keys.map(block.costOf)).toEqual([10_100, 100]);
  expect(new Set(block.codesOf("Cy"))).toEqual(new Set(["ok"]));
  expect(runBlock(ledger, payments(ledger, "Max", 1)).costOf("Max")).toBe(50);
});

test("L-99 the companies that follow in a busy block get equal shares, however much each sends", () => {
  const ledger = startLedger();
  const names = ["Max", "Ben", "Reg", "Otto"];
  const block = runBlock(ledger, ...names.map((it) => payments(ledger, it, 200)), payments(ledger, "Cy", 50));
  expect(names.map(block.costOf)).toEqual([10_000, 7_500, 2_500, 2_500]);
  expect(new Set(block.codesOf("Cy"))).toEqual(new Set(["ok"]));
});

test("L-99 after a stolen session has used its company's part, the key can still be rotated", () => {
  const ledger = startLedger();
  const max = ledger.id("Max");
  sendOk(ledger, "Max", sessionGrant(ledger, max, "stolen"));
  const rotate = { by: "Max", ops: [rotation(ledger, max, "new")] };
  const block = runBlock(ledger, payments(ledger, "stolen", 250), [rotate]);
  expect([block.codesOf("stolen").at(-1), block.codesOf("Max")]).toEqual(["BLOCK_FULL", ["ok"]]);
});

test("L-99 in a busy block, neither another registrar's companies nor a stolen session take a key's share", () => {
  const ledger = startLedger();
  const [max, shams] = [ledger.id("Max"), ["Ben", "Reg", "Otto"]];
  for (const name of shams) change(ledger, name, { registrar: ledger.id("Reg2") });
  sendOk(ledger, "Max", sessionGrant(ledger, max, "stolen"));
  const spam = [...shams, "stolen"].map((it) => payments(ledger, it, 200));
  const block = runBlock(ledger, ...spam, [{ by: "Max", ops: [rotation(ledger, max, "new")] }]);
  expect([block.costOf("stolen"), block.codesOf("Max")]).toEqual([5_000, ["ok"]]);
});

test.each([1, 3])(
  "L-99 %i rotations that exceed the limit are rolled back, and succeed in a later block",
  (length) => {
    const ledger = startLedger();
    const ops = Array.from({ length }, (_, i) => rotation(ledger, ledger.id("Max"), `key ${i}`));
    const block = runBlock(ledger, payments(ledger, "Max", 201), payments(ledger, "Max", 1, 47), [
      { by: "Max", ops },
    ]);
    expect([block.codesOf("Max").at(-1), ledger.lastCost]).toEqual(["BLOCK_FULL", 3]);
    ledger.wait(MINUTE);
    sendOk(ledger, "Max", ...ops);
  },
);
