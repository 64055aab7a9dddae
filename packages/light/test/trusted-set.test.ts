import { Epoch, Height, isRejection, portableHasher, portableVerifier, utf8ToBytes } from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import { MemoryStore, StateStore } from "@touchmark/engine";
import { testLedger } from "@touchmark/engine/testing";
import { newLedgerSecret, TrustedSet } from "@touchmark/light";
import { expect, test } from "vitest";
import { CHAIN, certify, changeOf, keysOf, validatorsOf } from "./signed-chain.ts";

const FIRST = validatorsOf(1, 2, 3, 4);
const SECOND = validatorsOf(2, 3, 4, 5);
const THIRD = validatorsOf(2, 3, 4, 5, 6, 7, 8);
const FOURTH = validatorsOf(9);
const CRYPTO = { hasher: nativeHasher, verifier: nativeVerifier };

function trusting(crypto = CRYPTO): TrustedSet {
  return new TrustedSet({ chainId: CHAIN.chainId, epoch: Epoch.of(0), validators: keysOf(FIRST) }, crypto);
}

function codeOf(result: unknown): string | true {
  return isRejection(result) ? result.code : true;
}

test("N-86 a certificate needs a quorum of distinct trusted signers on this chain", () => {
  const set = trusting();
  const options = { epoch: 0, height: 7, by: FIRST };
  expect(codeOf(set.verifyFinality(certify(options)))).toBe(true);
  expect(
    codeOf(trusting({ hasher: portableHasher, verifier: portableVerifier }).verifyFinality(certify(options))),
  ).toBe(true);
  expect(codeOf(set.verifyFinality(certify({ ...options, signerIndexes: [0, 1] })))).toBe("SHORT_QUORUM");
  expect(codeOf(set.verifyFinality(certify({ ...options, signerIndexes: [0, 1, 1] })))).toBe(
    "SIGNERS_NOT_ASCENDING",
  );
  expect(codeOf(set.verifyFinality(certify({ ...options, by: SECOND })))).toBe("BAD_SIGNATURE");
  expect(
    codeOf(set.verifyFinality(certify({ ...options, chain: { ...CHAIN, chainId: "mint-another" } }))),
  ).toBe("BAD_SIGNATURE");
  const good = certify(options);
  expect(codeOf(set.verifyFinality({ ...good, height: Height.of(8) }))).toBe("BAD_SIGNATURE");
});

test("N-86 three set changes are followed, each signed by the previous set", () => {
  const set = trusting();
  const changes = [
    changeOf({ epoch: 2, height: 30, by: FIRST, next: SECOND }),
    changeOf({ epoch: 3, height: 40, by: SECOND, next: THIRD }),
    changeOf({ epoch: 9, height: 90, by: THIRD, next: FOURTH }),
  ];
  for (const change of changes) expect(codeOf(set.follow(change))).toBe(true);
  expect(set.trusted).toEqual({
    chainId: CHAIN.chainId,
    epoch: 10,
    validators: keysOf(FOURTH),
    firstSet: { epoch: 0, validators: keysOf(FIRST) },
  });
  expect(codeOf(set.verifyFinality(certify({ epoch: 12, height: 130, by: FOURTH })))).toBe(true);
  expect(codeOf(set.verifyFinality(certify({ epoch: 9, height: 89, by: THIRD })))).toBe("FINALITY_OLD");
  expect(codeOf(set.verifyFinality(certify({ epoch: 12, height: 130, by: THIRD })))).toBe(
    "UNKNOWN_VALIDATOR",
  );
});

test("N-86 a change with the wrong signers or the wrong set is rejected and has no effect", () => {
  const set = trusting();
  const change = changeOf({ epoch: 0, height: 10, by: FIRST, next: SECOND });
  expect(codeOf(set.follow(changeOf({ epoch: 0, height: 10, by: SECOND, next: SECOND })))).toBe(
    "BAD_SIGNATURE",
  );
  expect(codeOf(set.follow({ ...change, validators: keysOf(THIRD) }))).toBe("SET_MISMATCH");
  expect(codeOf(set.follow({ ...change, validators: keysOf(SECOND).toReversed() }))).toBe("SET_MISMATCH");
  expect(set.trusted).toEqual(trusting().trusted);
});

test("N-86 inclusion and absence proofs verify only against a certified root of the same height", () => {
  const key = Uint8Array.of(0, 40, 1);
  const writes = [1, 2, 3].map((it) => ({
    key: Uint8Array.of(0, 40, it),
    value: utf8ToBytes(`value ${it}`),
  }));
  const { commitment, head, store } = StateStore.create(
    testLedger.catalog,
    { ...CRYPTO, secret: newLedgerSecret() },
    new MemoryStore(),
    writes,
  );
  const proofOf = (of: Uint8Array) => commitment.prove(of, store.get(of));
  const height = Height.of(5);
  const finality = certify({ epoch: 0, height, by: FIRST, stateRoot: head.root });
  const claim = {
    key,
    value: utf8ToBytes("value 1"),
    height,
    stateRoot: head.root,
    proof: proofOf(key),
    finality,
  };
  const set = trusting();
  expect(codeOf(set.verifyEntry(claim))).toBe(true);
  const missing = Uint8Array.of(0, 40, 9);
  const absence = { ...claim, key: missing, value: undefined, proof: proofOf(missing) };
  expect(codeOf(set.verifyEntry(absence))).toBe(true);
  expect(codeOf(set.verifyEntry({ ...claim, value: utf8ToBytes("value 2") }))).toBe("PROOF_ROOT");
  expect(codeOf(set.verifyEntry({ ...claim, value: undefined }))).not.toBe(true);
  expect(codeOf(set.verifyEntry({ ...claim, height: Height.of(6) }))).toBe("FINALITY_MISMATCH");
  const forged = certify({ epoch: 0, height, by: SECOND, stateRoot: head.root });
  expect(codeOf(set.verifyEntry({ ...claim, finality: forged }))).toBe("BAD_SIGNATURE");
});
