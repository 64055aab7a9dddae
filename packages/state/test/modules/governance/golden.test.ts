import { bytesToHex, decode, encode } from "@touchmark/core";
import { actionSchema } from "@touchmark/engine";
import { evidenceSchema } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { expectGolden } from "../../../../../test/support/golden.ts";
import { ACTION_SAMPLES, PROOF_SAMPLES } from "../../wire/samples/governance.ts";

const GOLDEN = new URL("golden.json", import.meta.url);

test.each([
  ["actions", ACTION_SAMPLES, actionSchema],
  ["proofs", PROOF_SAMPLES, evidenceSchema],
] as const)("L-2 the encoding of %s matches the golden vectors", (table, samples, schema) => {
  const hexes = samples.map((it) => [it.kind, bytesToHex(encode<unknown>(schema, it))]);
  expectGolden(GOLDEN, table, Object.fromEntries(hexes));
  for (const sample of samples)
    expect(decode<unknown>(schema, encode<unknown>(schema, sample))).toEqual(sample);
});

test("G-1 every action kind has a golden vector", () => {
  const { shape } = actionSchema;
  const kinds = shape.kind === "variant" ? Object.keys(shape.kinds) : [];
  expect(ACTION_SAMPLES.map((it) => it.kind).sort()).toEqual(kinds.sort());
});
