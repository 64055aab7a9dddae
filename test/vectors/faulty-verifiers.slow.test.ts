import type { SignatureVerifier, SignedItem } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { describe, expect, test } from "vitest";
import { readDer } from "./der.ts";
import { derEdges } from "./der-edges.ts";
import { ED25519_EDGES } from "./ed25519-edges.ts";
import { createOracle, type Deviations } from "./oracle.ts";
import { P256_EDGES } from "./p256-edges.ts";
import { type Implementation, implementation, runSource, type Source } from "./suite.ts";

/**
 * Tests the suite itself. Each verifier here has a deviation found in published libraries. The edge cases
 * alone must detect it, both as a wrong result and as a disagreement with a correct verifier.
 */
const REFERENCE = implementation("right", nativeVerifier);
const ED25519: Source = { name: "Ed25519 edge cases", cases: ED25519_EDGES };
const P256: Source = { name: "P-256 edge cases", cases: P256_EDGES };
const DER: Source = { name: "DER edge cases", cases: derEdges() };

function expectCaught(wrong: Implementation, source: Source, pattern: RegExp): void {
  const report = runSource([REFERENCE, wrong], source);
  expect(report.disagreements).toBeGreaterThan(0);
  expect(report.wrongExpected).toBe(report.disagreements);
  expect(report.details.length).toBeGreaterThan(0);
  // Only the cases that target this deviation may fail.
  for (const detail of report.details) expect(detail).toMatch(pattern);
}

function oracleWith(deviations: Deviations): Implementation {
  return implementation(Object.keys(deviations).join(" "), createOracle(deviations), readDer);
}

interface FaultyVerifier {
  readonly sentence: string;
  readonly deviations: Deviations;
  readonly source: Source;
  readonly pattern: RegExp;
}

function faulty(sentence: string, source: Source, deviations: Deviations, pattern: RegExp): FaultyVerifier {
  return { sentence, deviations, source, pattern };
}

const FAULTY_VERIFIERS: readonly FaultyVerifier[] = [
  faulty("W-21 a verifier that takes S modulo L", ED25519, { reducesS: true }, /: S [+=]/),
  faulty(
    "W-21 a verifier that accepts keys of small order",
    ED25519,
    { acceptsSmallOrderKeys: true },
    /: key of small order/,
  ),
  faulty(
    "W-21 a verifier that accepts an R of small order",
    ED25519,
    { acceptsSmallOrderR: true },
    /: R of small order/,
  ),
  faulty(
    "W-21 a verifier that accepts non-canonical keys",
    ED25519,
    { acceptsNonCanonicalKeys: true },
    /: key of small order \d, form [123]/,
  ),
  faulty(
    "W-22 a verifier that multiplies by the cofactor",
    ED25519,
    { multipliesByCofactor: true },
    /with the cofactor only/,
  ),
  faulty(
    "W-22 a verifier of ZIP 215 (noble's default), with a cofactor and without checks of points",
    ED25519,
    {
      multipliesByCofactor: true,
      acceptsSmallOrderKeys: true,
      acceptsSmallOrderR: true,
      acceptsNonCanonicalKeys: true,
    },
    /small order|with the cofactor only/,
  ),
  faulty(
    "W-22 a verifier that compares points and not bytes, and has no check of R",
    ED25519,
    { comparesPointsNotBytes: true, acceptsSmallOrderR: true },
    /: R of small order/,
  ),
  // An exception fails the whole batch, so any case may be reported.
  faulty("W-20 a verifier that throws on a wrong length", ED25519, { throwsOnLength: true }, /./),
  faulty("W-23 a verifier that takes r and s modulo n", P256, { reducesP256Scalars: true }, /\+ n|past n/),
  faulty("W-23 a verifier that refuses high s", P256, { refusesHighS: true }, /valid|n - s|one point|past n/),
];

describe("faulty verifiers fail the suite", () => {
  test.each(FAULTY_VERIFIERS)("$sentence is caught", ({ deviations, source, pattern }) => {
    expectCaught(oracleWith(deviations), source, pattern);
  });
});

/** A lenient parser that accepts the padding, long lengths and trailing bytes of BER. */
function readBer(der: Uint8Array): Uint8Array | undefined {
  const raw = new Uint8Array(64);
  let at = (der[1] ?? 0) >= 0x80 ? 2 + ((der[1] ?? 0) & 0x7f) : 2;
  for (const end of [32, 64]) {
    const isLong = der[at + 1] === 0x81;
    const length = der[at + (isLong ? 2 : 1)] ?? 0;
    const start = at + (isLong ? 3 : 2);
    at = start + length;
    if (at > der.length) return undefined;
    const digits = der.subarray(Math.max(start, at - 32), at);
    raw.set(digits, end - digits.length);
  }
  return raw;
}

function withBatch(verifyBatch: (items: readonly SignedItem[]) => Uint8Array): SignatureVerifier {
  return { verify: (item) => nativeVerifier.verify(item), verifyBatch };
}

describe("faulty parsers and batch verifiers fail the suite", () => {
  test("W-25 a BER parser is caught", () => {
    expectCaught(implementation("BER", nativeVerifier, readBer), DER, /./);
  });

  test("W-27 batch results shifted by one are caught", () => {
    const late = withBatch((items) => {
      const correct = nativeVerifier.verifyBatch(items);
      return correct.map((_, slot) => correct[slot - 1] ?? 0);
    });
    expectCaught(implementation("late", late), ED25519, /in batches/);
  });

  test("W-27 a batch that passes when any item is valid is caught", () => {
    const any = withBatch((items) => {
      const correct = nativeVerifier.verifyBatch(items);
      return correct.fill(correct.includes(1) ? 1 : 0);
    });
    expectCaught(implementation("any", any), ED25519, /in batches/);
  });

  test("W-27 a batch with a missing last result is caught", () => {
    const short = withBatch((items) => nativeVerifier.verifyBatch(items).subarray(0, -1));
    const report = runSource([REFERENCE, implementation("short", short)], ED25519);
    expect(report.disagreements).toBe(ED25519.cases.length);
  });

  test("W-27 a batch that throws is caught", () => {
    const throwing = withBatch(() => {
      throw new Error("a bad item");
    });
    const report = runSource([REFERENCE, implementation("throwing", throwing)], P256);
    expect(report.disagreements).toBe(P256.cases.length);
  });
});
