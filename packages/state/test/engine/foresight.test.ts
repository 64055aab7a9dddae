import { must, Nanos, portableVerifier, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { TestChip } from "../modules/seals/chips.ts";
import { Workbench } from "../modules/seals/workbench.ts";
import { codeOf, Ledger } from "../support/ledger.ts";

test("L-24 by which signature a chip's answer will be judged is known before its transaction runs", () => {
  const bench = new Workbench();
  const { chip, seal } = bench.sealedOrder();
  const { foreseen } = bench.ledger;
  const before = foreseen.length;
  expect(bench.prove(chip, seal)).toBe("ok");
  expect(foreseen.length).toBe(before + 1);
  const item = must(foreseen.at(-1), "an item");
  expect(item.publicKey).toEqual(chip.publicKey);
  expect(portableVerifier.verify(item)).toBe(true);
});

test("L-24 of a transaction that isn't let in, or may not do this, nothing is checked ahead", () => {
  const bench = new Workbench();
  const { chip, seal } = bench.sealedOrder();
  const { ledger } = bench;
  const before = ledger.foreseen.length;
  const ops = [bench.proveOf(chip, seal)];
  const at = Nanos.of(ledger.now - 500n * SECOND);
  for (const sent of [
    { by: "Cy", ops, at },
    { by: "Cy", ops, chainId: "other" },
    { by: "nobody", ops },
  ])
    expect(ledger.sendAny(sent).refusal).toBeDefined();
  expect(ledger.foreseen.length).toBe(before);
});

test("L-24 L-12 the state is the same whether anybody looks ahead or not", () => {
  const roots = [true, false].map((looksAhead) => {
    const bench = new Workbench({ looksAhead });
    const { chip, seal } = bench.sealedOrder(new TestChip("one", { algorithm: "ed25519" }));
    for (const salt of ["a", "b"]) bench.prove(chip, seal, { salt });
    expect(bench.ledger.foreseen.length > 0).toBe(looksAhead);
    return bench.ledger.commitment.root;
  });
  expect(roots[0]).toEqual(roots[1]);
});

test.each([true, false])(
  "L-24 L-9 a later proof in a block frees nobody's quota early (looking ahead: %s)",
  (looksAhead) => {
    const bench = new Workbench();
    const { chip, seal } = bench.sealedOrder();
    const proof = bench.proveOf(chip, seal);
    // A quota of 100, and a ledger without that seal: a proof costs ten, also where it fails.
    const ledger = new Ledger({
      looksAhead,
      genesis: { parameters: [{ number: 4, value: { kind: "number", value: 100 } }] },
    });
    ledger.sendAny({ by: "Cy", ops: Array.from({ length: 10 }, () => proof) });
    const after = (seconds: bigint) => ({
      by: "Cy",
      ops: [proof],
      time: Nanos.of(ledger.now + seconds * SECOND),
    });
    expect(ledger.block([after(19n), after(21n)]).receipts.map(codeOf)).toEqual(["QUOTA", "NOT_FOUND"]);
  },
);
