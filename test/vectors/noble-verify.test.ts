import {
  createVerifier,
  portableVerifier,
  type SignatureEquation,
  type SignatureVerifier,
  type SignedItem,
} from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { describe, expect, test } from "vitest";
import { ed25519Edges } from "./ed25519-edges.ts";
import { nobleEquation } from "./noble.ts";
import { implementation, runSource } from "./suite.ts";

/**
 * Noble's own `verify` uses the cofactored equation, which is a different rule from Touchmark's. These tests
 * show that the suite detects the difference in both of noble's modes, with and without our encoding checks.
 */
const EDGES = { name: "Ed25519 edge cases", cases: ed25519Edges() };
const REFERENCE = implementation("native", nativeVerifier);

function bare(equation: SignatureEquation): SignatureVerifier {
  const verify = (item: SignedItem) => equation(item.publicKey, item.message, item.signature);
  return { verify, verifyBatch: (items) => Uint8Array.from(items, (item) => Number(verify(item))) };
}

describe("noble's own verify", () => {
  test.each([true, false])("W-22 fails the suite with zip215 = %s", (zip215) => {
    const noble = implementation("noble.verify", bare(nobleEquation(zip215)));
    const report = runSource([REFERENCE, noble], EDGES);
    expect(report.disagreements).toBeGreaterThan(0);
    expect(report.wrongExpected).toBe(report.disagreements);
  });

  test.each([true, false])("W-22 fails the suite even after the W-21 checks, with zip215 = %s", (zip215) => {
    const equation = nobleEquation(zip215);
    const checked = createVerifier({ ed25519: equation, p256: equation });
    const report = runSource([REFERENCE, implementation("noble.verify, checked", checked)], EDGES);
    expect(report.disagreements).toBeGreaterThan(0);
    for (const detail of report.details) expect(detail).toContain("with the cofactor only");
  });

  test("W-22 the portable verifier, which uses noble's point arithmetic, passes the suite", () => {
    const report = runSource([REFERENCE, implementation("portable", portableVerifier)], EDGES);
    expect(report.details).toEqual([]);
    expect(report.disagreements).toBe(0);
  });
});
