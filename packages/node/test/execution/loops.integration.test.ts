import { bytesToHex, Height, must } from "@touchmark/core";
import { balances } from "@touchmark/engine";
import { expect, test } from "vitest";
import { processClock } from "../consensus/fakes.ts";
import type { ChainBuilder } from "./test-chain.ts";
import { hasAll, pay, startAll, submitToAll, type TestValidator, until } from "./validators.ts";

const TIMEOUT_MS = 60_000;

function stateAt(validator: TestValidator, height: number): string {
  return bytesToHex(must(validator.thread?.reader.outcome(Height.of(height)), "an outcome").stateRoot);
}

function balancesOf(validator: TestValidator, builder: ChainBuilder): readonly (number | undefined)[] {
  const { reader } = must(validator.thread, "a thread");
  const accounts = ["Ada", "Ben", "Cy"].map((name) => builder.idOf(name));
  return accounts.map((account) => reader.view.get(balances, { account, currency: "EUR" })?.free);
}

test("N-41 four loops with real executors reach the same state and store a receipt for each payment", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { nodes, builder } = await startAll();
  for (const transaction of builder.funding(processClock.now())) {
    const txids = submitToAll(nodes, [transaction]);
    await until(() => nodes.every((validator) => hasAll(validator, txids)));
  }
  // S-2 (b): a transaction from an unknown sender is not sighted.
  const [unknownTxid] = submitToAll(nodes, [
    builder.transfer("unknown sender", "Ben", 1, processClock.now()),
  ]);
  const txids = [...(await pay(nodes, builder, 40)), ...(await pay(nodes, builder, 20))];
  const height = Math.min(...nodes.map((it) => it.height));
  await until(() => nodes.every((it) => it.finalities.has(height)));
  for (const validator of nodes) {
    expect(hasAll(validator, [must(unknownTxid, "a txid")])).toBe(false);
    expect(balancesOf(validator, builder)).toEqual([999_400, 1_000_300, 1_000_300]);
    for (let at = 1; at <= height; at++)
      expect(stateAt(validator, at)).toBe(stateAt(must(nodes[0], "a validator"), at));
    const { reader } = must(validator.thread, "a thread");
    for (const txid of txids) {
      const found = must(await reader.transaction(txid), "a transaction");
      expect(found.receipt.refusal).toBe(undefined);
      const finality = await reader.finality(found.height);
      // The certificates of the latest heights may not be written yet.
      if (finality?.height === found.height)
        expect(bytesToHex(finality.stateRoot)).toBe(stateAt(validator, found.height));
    }
  }
});

test("N-41 a crashed node executes the blocks that it had ordered and catches up", {
  timeout: TIMEOUT_MS,
}, async () => {
  const { nodes, builder } = await startAll();
  for (const transaction of builder.funding(processClock.now())) {
    const txids = submitToAll(nodes, [transaction]);
    await until(() => nodes.every((validator) => hasAll(validator, txids)));
  }
  const [last, ...others] = nodes.toReversed();
  if (last === undefined) throw new Error("expected four validators");
  const before = await pay(nodes, builder, 10);
  const records = await last.crash();
  expect(records.length).toBeGreaterThan(0);
  const missed = await pay(others, builder, 10);
  await last.start(records);
  await until(() => hasAll(last, missed));
  const after = await pay(nodes, builder, 10);
  const height = Math.min(...nodes.map((it) => it.height));
  for (const validator of nodes) {
    expect(hasAll(validator, [...before, ...missed, ...after])).toBe(true);
    expect(balancesOf(validator, builder)).toEqual([999_700, 1_000_150, 1_000_150]);
    for (let at = 1; at <= height; at++) expect(stateAt(validator, at)).toBe(stateAt(last, at));
  }
  // At least f + 1 lanes must have timestamped a transaction that is in a block.
  const { reader } = must(last.thread, "a thread");
  for (const txid of after) {
    await until(() => last.finalities.has(last.height));
    await new Promise<void>((resolve) => last.thread?.whenDurable(resolve));
    expect((await reader.timestamps(txid)).length).toBeGreaterThanOrEqual(2);
  }
});
