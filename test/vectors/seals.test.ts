import { certificateVerifier } from "@touchmark/client/light";
import { binary, decode, encode, isRejection, p256SignatureFromDer, variant } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { chipResponseSchema, verifyChipResponse, ZERO_SECRET } from "@touchmark/state";
import { expect, test } from "vitest";
import type { SignatureCase } from "./suite.ts";
import { findOutsideVectors, findUnread, readOutsideSources } from "./third-party.ts";

/**
 * Runs third-party vectors through the function that verifies chip responses for every seal operation. The
 * ledger derives the message itself, so the vectors cannot be sent as operations. Their message replaces the
 * challenge.
 */
const chain = {
  chainId: "vectors-0011223344556677",
  secret: ZERO_SECRET,
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: () => true,
  certificates: certificateVerifier({ hasher: nativeHasher, verifier: nativeVerifier }),
};

/** The response schema rejects shorter DER signatures. A client sends those in raw form instead. */
const DER_BYTES_MIN = 65;

/** The same wire format without the length bounds, as a malicious client could send it. */
const unboundedResponse = variant({ challenge: [1, { signature: binary(0, 65_536) }] });

function resultOf({ item }: SignatureCase, signature = item.signature): unknown {
  const response = decode(chipResponseSchema, encode(unboundedResponse, { kind: "challenge", signature }));
  if (isRejection(response)) return "unreadable";
  const { algorithm, publicKey: key, message } = item;
  try {
    verifyChipResponse({ chain }, { kind: "challenge", algorithm, key }, message, response);
    return "accepted";
  } catch (refusal) {
    expect(refusal).toMatchObject({ code: "PROOF_INVALID" });
    return "refused";
  }
}

const directory = findOutsideVectors(process.env["TOUCHMARK_VECTORS"]);
if (directory === undefined) {
  process.stdout.write("\nThird-party vectors were NOT run against seal verification: none were found.\n");
}

test.skipIf(directory === undefined).each(["Wycheproof P-256 DER", "Wycheproof P-256 P1363"])(
  "SE-2 a chip signature is accepted exactly when %s accepts it, with high and low s",
  (name) => {
    const sources = readOutsideSources(directory ?? "").filter((it) => it.name === name);
    expect(findUnread(sources)).toEqual([]);
    const cases = sources.flatMap((it) => it.cases);
    const counts = { accepted: 0, refused: 0 };
    for (const vector of cases) {
      const { signature } = vector.item;
      const isShort = vector.form === "der" && signature.length < DER_BYTES_MIN;
      if (isShort) expect(resultOf(vector), vector.name).not.toBe("accepted");
      const raw = isShort ? p256SignatureFromDer(signature) : signature;
      const isAccepted = raw !== undefined && resultOf(vector, raw) === "accepted";
      expect(isAccepted, vector.name).toBe(vector.expected);
      counts[isAccepted ? "accepted" : "refused"]++;
    }
    expect(counts.accepted).toBeGreaterThan(100);
    expect(counts.refused).toBeGreaterThan(50);
  },
);
