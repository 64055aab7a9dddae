import { expect, test } from "vitest";
import { factsByName } from "../src/operations/record-facts.ts";

test("a custom module's record has the parties in its own fields, its terms and its owner", () => {
  const payee = Uint8Array.of(1);
  const buyer = Uint8Array.of(2);

  expect(factsByName({ payee, terms: { buyer }, maker: "not an id" })).toEqual({ payee, buyer });
  expect(factsByName({ owner: { payee } })).toEqual({ payee });
  expect(factsByName(undefined)).toEqual({});
});
