import { type FinalityCertificate, isValidatorIndex, type PeerKey } from "@touchmark/consensus";
import { type Digest, Epoch, equalBytes, Height, must, toDigest } from "@touchmark/core";
import { expect, test } from "vitest";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";
import { PeerResults } from "../../src/membership/peer-results.ts";

const FIRST = Height.of(1);
const KEYS = toValidatorKeys([1, 2, 3].map((it) => new Uint8Array(32).fill(it)));
const OWN_ROOT = toDigest(new Uint8Array(32).fill(1));
const OTHER_ROOT = toDigest(new Uint8Array(32).fill(2));
const BLOCK_DIGEST = toDigest(new Uint8Array(32).fill(3));
/** The tests decide whether it is valid, so its signature is arbitrary. */
const CERTIFICATE: FinalityCertificate = {
  epoch: Epoch.min,
  height: FIRST,
  digest: BLOCK_DIGEST,
  blockHash: BLOCK_DIGEST,
  stateRoot: OTHER_ROOT,
  validatorsSince: Epoch.min,
  nextValidatorsHash: undefined,
  liveHash: undefined,
  signers: [{ validator: must([0].find(isValidatorIndex), "an index"), signature: new Uint8Array(64) }],
};

interface NodeState {
  readonly stateRoot: Digest;
  readonly stored?: FinalityCertificate;
  readonly contradicting?: FinalityCertificate;
}

/** The first node compares its results with those of the second. The third does not know the request. */
async function compare(own: NodeState, peer: NodeState, isValid: boolean) {
  const resultsOf = (ownKey: PeerKey, state: NodeState): PeerResults =>
    new PeerResults({
      ownKey,
      reader: {
        outcome: (height) => (height === FIRST ? state : undefined),
        finality: async () => state.stored,
      },
      contradictingFinality: () => state.contradicting,
      lastSignedHeight: () => FIRST,
      isValid: async () => isValid,
      request: (to, _name, body) =>
        equalBytes(to, must(KEYS[1], "a key"))
          ? resultsOf(to, peer).serve(body)
          : Promise.reject(new Error("unknown protocol")),
    });

  return await resultsOf(must(KEYS[0], "a key"), own).compare(KEYS, FIRST);
}

test("N-538 the comparison has the root of each validator that responds, and a peer's valid certificate", async () => {
  const compared = await compare(
    { stateRoot: OWN_ROOT },
    { stateRoot: OTHER_ROOT, stored: CERTIFICATE },
    true,
  );

  const roots = [
    { key: KEYS[0], stateRoot: OWN_ROOT },
    { key: KEYS[1], stateRoot: OTHER_ROOT },
  ];
  expect(compared).toEqual([{ height: FIRST, roots, certifiedRoot: OTHER_ROOT }]);
});

test("N-538 a certificate that has halted a validator counts, although nobody computed its root", async () => {
  const halted = { stateRoot: OWN_ROOT, contradicting: CERTIFICATE };

  expect(await compare({ stateRoot: OWN_ROOT }, halted, true)).toMatchObject([{ certifiedRoot: OTHER_ROOT }]);
});

test("N-538 attack: a validator cannot force its program on the others with an invalid certificate", async () => {
  const liar = { stateRoot: OTHER_ROOT, stored: CERTIFICATE };

  expect(await compare({ stateRoot: OWN_ROOT }, liar, false)).toMatchObject([{ certifiedRoot: undefined }]);
});
