import { must, Nanos, portableVerifier, SECOND } from "@touchmark/core";
import { parameters } from "@touchmark/engine";
import { expect, test } from "vitest";
import { PARAMETERS } from "../../src/records/all.ts";
import { TestChip } from "../modules/seals/chips.ts";
import { SealFixture } from "../modules/seals/seal-fixture.ts";
import { codeOf, Ledger } from "../support/ledger.ts";

test("L-24 the engine reports a chip signature before its transaction runs", () => {
  const bench = new SealFixture();
  const { chip, seal } = bench.sealedOrder();
  const { preverified } = bench.ledger;
  const before = preverified.length;
  expect(bench.prove(chip, seal)).toBe("ok");
  expect(preverified.length).toBe(before + 1);
  const item = must(preverified.at(-1), "an item");
  expect(item.publicKey).toEqual(chip.publicKey);
  expect(portableVerifier.verify(item)).toBe(true);
});

test("L-24 nothing is preverified for a transaction that fails admission or permission checks", () => {
  const bench = new SealFixture();
  const { chip, seal } = bench.sealedOrder();
  const { ledger } = bench;
  const before = ledger.preverified.length;
  const ops = [bench.proveOp(chip, seal)];
  const at = Nanos.of(ledger.now - 500n * SECOND);
  for (const sent of [
    { by: "Cy", ops, at },
    { by: "Cy", ops, chainId: "other" },
    { by: "nobody", ops },
  ])
    expect(ledger.sendAny(sent).refusal).toBeDefined();
  expect(ledger.preverified.length).toBe(before);
});

test("L-24 L-12 preverification does not change the state", () => {
  const roots = [true, false].map((preverifies) => {
    const bench = new SealFixture({ preverifies });
    const { chip, seal } = bench.sealedOrder(new TestChip("one", { algorithm: "ed25519" }));
    for (const salt of ["a", "b"]) bench.prove(chip, seal, { salt });
    expect(bench.ledger.preverified.length > 0).toBe(preverifies);
    return bench.ledger.commitment.root;
  });
  expect(roots[0]).toEqual(roots[1]);
});

test.each([true, false])(
  "L-24 L-9 a later proof in the same block does not free quota early (preverification: %s)",
  (preverifies) => {
    const bench = new SealFixture();
    const { chip, seal } = bench.sealedOrder();
    const proof = bench.proveOp(chip, seal);
    // The quota is 100 and this ledger lacks the seal. A proof costs 10 even if it fails.
    const ledger = new Ledger({
      preverifies,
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

test("L-24 L-9 a block preverifies no more signatures than the sender's quota pays for", () => {
  const bench = new SealFixture();
  const { chip, seal } = bench.sealedOrder();
  const { ledger } = bench;
  ledger.plant(parameters, PARAMETERS.quotaOps.number, { kind: "number", value: 100 });
  const before = ledger.preverified.length;
  const ops = [bench.proveOp(chip, seal)];
  ledger.block(
    Array.from({ length: 50 }, (_, i) => ({
      by: "Cy",
      ops,
      time: Nanos.of(ledger.now + SECOND + BigInt(i)),
    })),
  );
  expect(ledger.preverified.length - before).toBe(10);
});
