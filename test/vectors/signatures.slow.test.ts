import { createPublicKey, verify } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesToHex, Prng, p256SignatureFromDer, type SignedItem } from "@touchmark/core";
import { assertNativeCrypto, nativeVerifier } from "@touchmark/core/native";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../support/sample-size.ts";
import { derEdges } from "./der-edges.ts";
import { ED25519_EDGES } from "./ed25519-edges.ts";
import { IMPLEMENTATIONS, ORACLE } from "./implementations.ts";
import { mutationCases } from "./mutations.ts";
import { P256_EDGES } from "./p256-edges.ts";
import { PUBLISHED_SOURCES } from "./published.ts";
import {
  type Implementation,
  runSuite,
  type SignatureCase,
  type Source,
  type SourceReport,
} from "./suite.ts";
import { findOutsideVectors, findUnread, readOutsideSources, SPECCHECK_RESULTS } from "./third-party.ts";

/** Set TOUCHMARK_SEED to generate different mutations. */
const SEED = Number(process.env["TOUCHMARK_SEED"] || 1);
const ED25519_MUTATIONS = sampleSize({ quick: 100, full: 1_400 });
const P256_MUTATIONS = sampleSize({ quick: 50, full: 600 });
const DER_MUTATIONS = 5_000;

const WITH_ORACLE: readonly Implementation[] = [...IMPLEMENTATIONS, ORACLE];

function expectAgreement(reports: readonly SourceReport[]): void {
  expect(reports.flatMap(({ details }) => details)).toEqual([]);
  for (const { source, cases, disagreements, wrongExpected } of reports) {
    expect(cases, `${source} has cases`).toBeGreaterThan(0);
    expect({ source, disagreements, wrongExpected }).toEqual({ source, disagreements: 0, wrongExpected: 0 });
  }
}

describe("the project's own vectors", () => {
  test("W-29 the native self-test passes", () => {
    expect(() => assertNativeCrypto()).not.toThrow();
  });

  test("W-21 W-22 W-23 W-25 all implementations and the oracle agree on every edge case and on the standards' vectors", () => {
    const edges: readonly Source[] = [
      { name: "Ed25519 edge cases", cases: ED25519_EDGES },
      { name: "P-256 edge cases", cases: P256_EDGES },
      { name: "DER edge cases", cases: derEdges() },
    ];
    expectAgreement(runSuite(WITH_ORACLE, [...edges, ...PUBLISHED_SOURCES]));
  });

  test(`W-29 all implementations agree on random mutations (TOUCHMARK_SEED=${SEED})`, () => {
    const sources: readonly Source[] = [
      { name: "mutations of Ed25519", cases: mutationCases("ed25519", SEED, ED25519_MUTATIONS) },
      { name: "mutations of P-256", cases: mutationCases("p256", SEED, P256_MUTATIONS) },
    ];
    expectAgreement(runSuite(IMPLEMENTATIONS, sources));
  });

  test("W-29 the edge cases include both valid and invalid signatures", () => {
    for (const cases of [ED25519_EDGES, P256_EDGES, derEdges()]) {
      expect(cases.filter(({ expected }) => expected === true).length).toBeGreaterThanOrEqual(5);
      expect(cases.filter(({ expected }) => expected === false).length).toBeGreaterThanOrEqual(50);
      expect(new Set(cases.map(({ name }) => name)).size).toBe(cases.length);
    }
  });

  test("W-29 mutations are determined by the seed", () => {
    const seed = new Prng(SEED).u32();
    const names = (from: number) => mutationCases("ed25519", from, 20).map(({ name }) => name);
    expect(names(seed)).toEqual(names(seed));
    expect(names(seed)).not.toEqual(names(seed + 1));
  });
});

const directory = findOutsideVectors(process.env["TOUCHMARK_VECTORS"]);

describe("third-party vectors", () => {
  test("W-29 an empty vector directory and a missing configured one are failures", () => {
    const empty = mkdtempSync(join(tmpdir(), "touchmark-vectors-"));
    try {
      expect(findOutsideVectors(empty)).toBe(empty);
      expect(findUnread(readOutsideSources(empty))).toHaveLength(4);
      expect(() => findOutsideVectors(join(empty, "nowhere"))).toThrow("TOUCHMARK_VECTORS is set to");
      expect(findOutsideVectors(undefined, join(empty, "nowhere"))).toBeUndefined();
      // An empty variable counts as unset.
      expect(findOutsideVectors("", join(empty, "nowhere"))).toBeUndefined();
    } finally {
      rmSync(empty, { recursive: true });
    }
  });

  if (directory === undefined) {
    process.stdout.write(
      "\nThird-party vectors (Wycheproof, speccheck) were NOT run: ../shared/vectors does not exist\n" +
        "and TOUCHMARK_VECTORS is not set. Run `pnpm test-data` to download them.\n",
    );
  }

  test.skipIf(directory === undefined)(
    "W-29 all implementations give the expected result for every third-party case",
    () => {
      const sources = readOutsideSources(directory ?? "");
      expect(findUnread(sources)).toEqual([]);
      expectAgreement(runSuite(sampleSize({ quick: IMPLEMENTATIONS, full: WITH_ORACLE }), sources));
    },
  );

  test.skipIf(directory === undefined)("W-22 only case 3 of speccheck's twelve cases is accepted", () => {
    const cases =
      readOutsideSources(directory ?? "").find(({ name }) => name.startsWith("speccheck"))?.cases ?? [];
    for (const { verifier } of WITH_ORACLE) {
      const accepted = cases.map(({ item }) => verifier.verify(item));
      expect(accepted).toEqual(SPECCHECK_RESULTS.map(({ accepts }) => accepts));
      expect(accepted.indexOf(true)).toBe(3);
    }
  });
});

const P256_INFO_PREFIX = Buffer.from("3039301306072a8648ce3d020106082a8648ce3d030107032200", "hex");

function verifyWithOpenssl({ publicKey, message, signature }: SignedItem): boolean {
  const info = Buffer.concat([P256_INFO_PREFIX, publicKey]);
  const key = createPublicKey({ key: info, format: "der", type: "spki" });
  return verify("sha256", message, { key, dsaEncoding: "der" }, signature);
}

/** Compares results labelled with the case name, so that a failure shows which case differs. */
function expectOpensslAgrees(cases: readonly SignatureCase[]): void {
  const resultsOf = (isValid: (item: SignedItem) => boolean) =>
    cases.map(({ name, item }) => `${name}: ${isValid(item)}`);
  const ours = resultsOf((item) => {
    const signature = p256SignatureFromDer(item.signature);
    return signature !== undefined && nativeVerifier.verify({ ...item, signature });
  });
  expect(cases.length).toBeGreaterThan(0);
  expect(ours).toEqual(resultsOf(verifyWithOpenssl));
}

describe("independent DER parsers", () => {
  test("W-25 OpenSSL accepts the same DER edge cases", () => {
    expectOpensslAgrees(derEdges());
  });

  test.skipIf(directory === undefined)("W-25 OpenSSL accepts the same Wycheproof DER cases", () => {
    const source = readOutsideSources(directory ?? "").find(({ name }) => name === "Wycheproof P-256 DER");
    expectOpensslAgrees(source?.cases ?? []);
  });

  test(`W-25 the oracle's parser agrees on corrupted DER (TOUCHMARK_SEED=${SEED})`, () => {
    expect(ORACLE.fromDer).not.toBe(p256SignatureFromDer);
    const prng = new Prng(SEED);
    const valid = derEdges().filter(({ expected }) => expected === true);
    let read = 0;
    for (let i = 0; i < DER_MUTATIONS; i++) {
      const der = Uint8Array.from(prng.pick(valid).item.signature);
      // Favour the first bytes, which hold tags and lengths.
      const at = prng.chance(0.5) ? prng.below(6) : prng.below(der.length);
      der[at] = prng.pick([0, 1, 2, 0x20, 0x21, 0x30, 0x7f, 0x80, 0x81, 0xff, prng.below(256)]);
      const cut = prng.chance(0.1) ? der.subarray(0, prng.below(der.length)) : der;
      const ours = p256SignatureFromDer(cut);
      if (ours !== undefined) read += 1;
      expect(hexOrNothing(ours)).toBe(hexOrNothing(ORACLE.fromDer(cut)));
    }
    expect(read).toBeGreaterThan(DER_MUTATIONS / 10);
    expect(read).toBeLessThan(DER_MUTATIONS);
  });
});

function hexOrNothing(bytes: Uint8Array | undefined): string | undefined {
  return bytes && bytesToHex(bytes);
}
