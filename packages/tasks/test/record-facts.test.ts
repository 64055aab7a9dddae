import type { ValueOf } from "@touchmark/core";
import type { advances, coreDeposits, rateCards } from "@touchmark/state";
import type { contracts } from "@touchmark/state/contracts";
import { expect, expectTypeOf, test } from "vitest";
import { factsByName } from "../src/operations/record-facts.ts";

test("a custom module's record has the parties in its own fields, its terms and its owner", () => {
  const payee = Uint8Array.of(1);
  const buyer = Uint8Array.of(2);

  expect(factsByName({ payee, terms: { buyer }, maker: "not an id" })).toEqual({ payee, buyer });
  expect(factsByName({ owner: { payee } })).toEqual({ payee });
  expect(factsByName(undefined)).toEqual({});
});

// The compiler checks these assertions.
test("the records of optional domains have the fields that a summary finds by name", () => {
  expectTypeOf<ValueOf<typeof advances.value>>().toExtend<{ maker: Uint8Array; currency: string }>();
  expectTypeOf<ValueOf<typeof rateCards.value>>().toExtend<{ maker: Uint8Array; currency: string }>();
  expectTypeOf<ValueOf<typeof coreDeposits.value>>().toExtend<{ buyer: Uint8Array }>();
  expectTypeOf<ValueOf<typeof contracts.value>>().toExtend<{ terms: { currency: string } }>();
});
