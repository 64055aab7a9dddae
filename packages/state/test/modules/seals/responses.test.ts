import { DAY, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { TestChip } from "./chips.ts";
import { malleated, SealFixture } from "./seal-fixture.ts";

type Sealed = ReturnType<SealFixture["sealedOrder"]>;

/** Invalid responses, each with the expected refusal code or resulting seal status. */
const CASES: Readonly<Record<string, readonly [string, (fixture: SealFixture, sealed: Sealed) => unknown]>> =
  {
    "a replayed response": [
      "RESPONSE_REPLAYED",
      (fixture, { chip, seal }) => {
        const proof = fixture.proveOp(chip, seal);
        expect(fixture.code("Cy", proof)).toBe("ok");
        return fixture.code("Cy", proof);
      },
    ],
    "a replayed response with the other s": [
      "RESPONSE_MALLEATED",
      (fixture, { chip, seal }) => {
        chip.form = "low";
        const proof = fixture.proveOp(chip, seal);
        expect(fixture.code("Cy", proof)).toBe("ok");
        return fixture.code("Cy", malleated(proof));
      },
    ],
    "a response to an expired block": [
      "CHALLENGE_EXPIRED",
      (fixture, { chip, seal }) => {
        const proof = fixture.proveOp(chip, seal);
        fixture.ledger.wait(DAY);
        return fixture.code("Cy", proof);
      },
    ],
    "a lower counter for a block that is not newer": [
      "COUNTER_STALE",
      (fixture, { chip, seal }) => {
        const late = fixture.proveOp(chip, seal);
        expect(fixture.prove(chip, seal)).toBe("ok");
        return fixture.code("Cy", late);
      },
    ],
    "a lower counter for a newer block": [
      "SUSPECT",
      (fixture, { chip, seal }) => {
        fixture.ledger.wait(SECOND);
        chip.counter = 0;
        expect(fixture.prove(chip, seal)).toBe("ok");
        return fixture.seal(seal).status;
      },
    ],
    "another seal's response": [
      "PROOF_INVALID",
      (fixture, { seal }) => {
        const other = new TestChip("other");
        return fixture.code("Cy", { ...fixture.proveOp(other, fixture.provision(other)), seal });
      },
    ],
    "a response for another purpose": [
      "PURPOSE_MISMATCH",
      (fixture, { chip, seal, order }) =>
        fixture.code("Cy", { ...fixture.proveOp(chip, seal), purpose: { kind: "receive", order } }),
    ],
    "a response from an opened chip": [
      "TAMPERED",
      (fixture, { chip, seal }) => {
        chip.tampered = true;
        expect(fixture.prove(chip, seal)).toBe("ok");
        return fixture.seal(seal).status;
      },
    ],
    "a second chip with the same UID": [
      "UID_USED",
      (fixture, { chip }) =>
        fixture.code("SealIss", fixture.provisionOp(new TestChip("two"), "SealIss", chip.uid)),
    ],
  };

test.each(Object.entries(CASES))("SE-4 %s gives the expected code or status", (_, [name, send]) => {
  const fixture = new SealFixture();
  expect(send(fixture, fixture.sealedOrder())).toBe(name);
  fixture.expectInvariants();
});

test("SE-4 each kind of invalid response has a distinct outcome", () => {
  const names = Object.values(CASES).map(([name]) => name);
  expect(new Set(names).size).toBe(names.length);
});
