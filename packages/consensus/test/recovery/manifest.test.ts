import * as core from "@touchmark/core";
import { nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { expect, test } from "vitest";
import * as consensus from "../../src/index.ts";
import {
  CHAIN,
  committeeOf,
  digestOf,
  finalBody,
  indexAt,
  KEYS,
  signerAt,
  view,
} from "../wire/signed-world.ts";

const keyOf = (seed: number) =>
  nativeSigner(core.secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
const BODY = { ...finalBody(), nextValidatorsHash: digestOf("next") };

interface Options {
  readonly body?: consensus.FinalBody;
  readonly phase?: consensus.RecoveryPhase;
  readonly endorserOf?: (index: number) => core.Signer;
}

function manifest(by: readonly number[], options: Options = {}): consensus.FinalityCertificate {
  const { body = BODY, phase = "precommit", endorserOf = signerAt } = options;
  const vote = consensus.recoveryVoteDigest(CHAIN, phase, view(2), body);
  const signers = by.map((it) => ({ validator: indexAt(it), signature: keyOf(100 + it).sign(vote) }));
  const keys = by.map((it) => {
    const key = keyOf(100 + it).publicKey;
    return { key, endorsement: endorserOf(it).sign(consensus.endorsementDigest(CHAIN, key)) };
  });
  return { ...body, signers, recovery: { round: view(2), keys } };
}

function code(finality: consensus.FinalityCertificate, chain = CHAIN): string {
  const result = new consensus.MessageVerifier(chain, committeeOf, nativeVerifier).verify({
    kind: "finality",
    finality,
  });
  return core.isRejection(result) ? result.code : "verified";
}

test("K-3 a manifest needs precommits of one round from a quorum of distinct recovery keys", () => {
  const valid = manifest([0, 2, 3]);
  expect(code(valid)).toBe("verified");
  expect(code(manifest([0, 2]))).toBe("SHORT_QUORUM");
  expect(code(manifest([0, 2, 2]))).toBe("SIGNERS_NOT_ASCENDING");
  expect(code(manifest([0, 2, 3], { phase: "prevote" }))).toBe("BAD_SIGNATURE");
  expect(code({ ...valid, recovery: { keys: valid.recovery?.keys ?? [], round: view(3) } })).toBe(
    "BAD_SIGNATURE",
  );
  expect(code({ ...valid, recovery: undefined })).toBe("BAD_SIGNATURE");
});

test("K-1, K-3 recovery keys that only former validators have endorsed cannot sign", () => {
  expect(code(manifest([0, 2, 3], { endorserOf: (it) => keyOf(200 + it) }))).toBe("BAD_SIGNATURE");
});

test("K-3 a manifest must end its epoch, and cannot be replayed on another chain or with another state", () => {
  const valid = manifest([0, 2, 3]);
  expect(code(manifest([0, 2, 3], { body: { ...BODY, nextValidatorsHash: undefined } }))).toBe(
    "CERTIFICATE_MISMATCH",
  );
  expect(code(valid, { ...CHAIN, chainId: "other-chain" })).toBe("BAD_SIGNATURE");
  expect(code({ ...valid, stateRoot: digestOf("another state") })).toBe("BAD_SIGNATURE");
});

test("K-6 a manifest without a quorum is valid only if its own fingerprint is pinned", () => {
  const fork = manifest([1, 2]);
  expect(code(fork, { ...CHAIN, forks: [consensus.finalDigest(CHAIN, BODY)] })).toBe("verified");
  expect(code(fork, { ...CHAIN, forks: [digestOf("another fork")] })).toBe("SHORT_QUORUM");
});

test("K-3 a manifest with a view, a missing key or an unknown signer is rejected without an exception", () => {
  const valid = manifest([0, 2, 3]);
  expect(code({ ...valid, view: view(0) })).toBe("CERTIFICATE_MISMATCH");
  expect(code({ ...manifest([0, 2]), signers: valid.signers })).toBe("CERTIFICATE_MISMATCH");
  const smaller = new consensus.Committee(BODY.epoch, KEYS.slice(0, 3));
  const verifier = new consensus.MessageVerifier(CHAIN, () => smaller, nativeVerifier);
  expect(verifier.verify({ kind: "finality", finality: valid })).toMatchObject({ code: "UNKNOWN_VALIDATOR" });
});
