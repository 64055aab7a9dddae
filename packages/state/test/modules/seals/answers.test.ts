import { DAY, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { TestChip } from "./chips.ts";
import { twinOf, Workbench } from "./workbench.ts";

type Sealed = ReturnType<Workbench["sealedOrder"]>;

/** What the ledger says to an answer that isn't what it should be: its refusal, or what the seal is from then on. */
const CASES: Readonly<Record<string, readonly [string, (bench: Workbench, sealed: Sealed) => unknown]>> = {
  "one that was taken already": [
    "ANSWER_USED",
    (bench, { chip, seal }) => {
      const proof = bench.proveOf(chip, seal);
      expect(bench.code("Cy", proof)).toBe("ok");
      return bench.code("Cy", proof);
    },
  ],
  "the same with the other s": [
    "ANSWER_ALTERED",
    (bench, { chip, seal }) => {
      chip.form = "low";
      const proof = bench.proveOf(chip, seal);
      expect(bench.code("Cy", proof)).toBe("ok");
      return bench.code("Cy", twinOf(proof));
    },
  ],
  "one to a block that is too old": [
    "CHALLENGE_EXPIRED",
    (bench, { chip, seal }) => {
      const proof = bench.proveOf(chip, seal);
      bench.ledger.wait(DAY);
      return bench.code("Cy", proof);
    },
  ],
  "one with a counter that goes back, to a block that the last one could have answered": [
    "COUNTER_STALE",
    (bench, { chip, seal }) => {
      const late = bench.proveOf(chip, seal);
      expect(bench.prove(chip, seal)).toBe("ok");
      return bench.code("Cy", late);
    },
  ],
  "one with a counter that goes back, to a newer block": [
    "SUSPECT",
    (bench, { chip, seal }) => {
      bench.ledger.wait(SECOND);
      chip.counter = 0;
      expect(bench.prove(chip, seal)).toBe("ok");
      return bench.seal(seal).status;
    },
  ],
  "another seal's": [
    "PROOF_INVALID",
    (bench, { seal }) => {
      const other = new TestChip("other");
      return bench.code("Cy", { ...bench.proveOf(other, bench.provision(other)), seal });
    },
  ],
  "one for another purpose": [
    "PURPOSE_DIFFERS",
    (bench, { chip, seal, order }) =>
      bench.code("Cy", { ...bench.proveOf(chip, seal), purpose: { kind: "receive", order } }),
  ],
  "one of a chip that was opened": [
    "TAMPERED",
    (bench, { chip, seal }) => {
      chip.tampered = true;
      expect(bench.prove(chip, seal)).toBe("ok");
      return bench.seal(seal).status;
    },
  ],
  "one of a second chip with the same UID": [
    "UID_USED",
    (bench, { chip }) => bench.code("SealIss", bench.provisionOf(new TestChip("two"), "SealIss", chip.uid)),
  ],
};

test.each(Object.entries(CASES))("SE-4 %s has a name of its own", (_, [name, send]) => {
  const bench = new Workbench();
  expect(send(bench, bench.sealedOrder())).toBe(name);
  bench.expectSound();
});

test("SE-4 no two of them have the same", () => {
  const names = Object.values(CASES).map(([name]) => name);
  expect(new Set(names).size).toBe(names.length);
});
