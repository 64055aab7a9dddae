import { binary, decode, encode, isRejection, p256SignatureFromDer, variant } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { answerSchema, hear } from "@touchmark/state";
import { expect, test } from "vitest";
import { findOutsideVectors, findUnread, readOutsideSources } from "./outside.ts";
import type { SignatureCase } from "./suite.ts";

/**
 * Others' vectors through `hear`, by which `seal.prove` and every other operation judges a chip's answer. The ledger makes
 * the message itself, so no vector's can be sent in an operation; here it stands in the place of the challenge.
 */
const chain = {
  chainId: "vectors-0011223344556677",
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: () => true,
};

/** As the operation's field bounds it: shorter DER than this isn't read, and its raw form is taken instead. */
const DER_BYTES_LEAST = 65;

/** The same on the wire with any length, as somebody may send it who has no bounds. */
const anyAnswer = variant({ challenge: [1, { signature: binary(0, 65_536) }] });

function verdictOf({ item }: SignatureCase, signature = item.signature): unknown {
  const answer = decode(answerSchema, encode(anyAnswer, { kind: "challenge", signature }));
  if (isRejection(answer)) return "unreadable";
  const { algorithm, publicKey: key, message } = item;
  try {
    hear({ chain }, { kind: "challenge", algorithm, key }, message, answer);
    return "taken";
  } catch (refusal) {
    expect(refusal).toMatchObject({ code: "PROOF_INVALID" });
    return "refused";
  }
}

const directory = findOutsideVectors(process.env["TOUCHMARK_VECTORS"]);
if (directory === undefined) {
  process.stdout.write("\noutside vectors were NOT run through the ledger's seals: there are none here.\n");
}

// tidy-allow(focus): the vectors are not part of the repository, and their absence is printed
test.skipIf(directory === undefined).each(["Wycheproof P-256 DER", "Wycheproof P-256 P1363"])(
  "SE-2 a seal's answer counts exactly where %s says so, with high s and low",
  (name) => {
    const sources = readOutsideSources(directory ?? "").filter((it) => it.name === name);
    expect(findUnread(sources)).toEqual([]);
    const cases = sources.flatMap((it) => it.cases);
    const counts = { taken: 0, refused: 0 };
    for (const one of cases) {
      const { signature } = one.item;
      const isShort = one.form === "der" && signature.length < DER_BYTES_LEAST;
      if (isShort) expect(verdictOf(one), one.name).not.toBe("taken");
      const raw = isShort ? p256SignatureFromDer(signature) : signature;
      const isTaken = raw !== undefined && verdictOf(one, raw) === "taken";
      expect(isTaken, one.name).toBe(one.expected);
      counts[isTaken ? "taken" : "refused"]++;
    }
    expect(counts.taken).toBeGreaterThan(100);
    expect(counts.refused).toBeGreaterThan(50);
  },
);
