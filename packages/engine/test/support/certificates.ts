/** H-6: finality certificates, written from the specification. This file shares no code with consensus. */
import {
  compareBytes,
  concatBytes,
  type Digest,
  digestSchema,
  domainDigest,
  Epoch,
  encode,
  equalBytes,
  Height,
  optional,
  tuple,
  u64ToBytes,
  type ValueOf,
} from "@touchmark/core";
import { nativeHasher, nativeVerifier } from "@touchmark/core/native";
import type { CertificateVerifier, ChainValidators } from "@touchmark/engine";

const finalBody = tuple({
  epoch: Epoch.schema,
  height: Height.schema,
  digest: digestSchema,
  blockHash: digestSchema,
  stateRoot: digestSchema,
  validatorsSince: Epoch.schema,
  nextValidatorsHash: optional(digestSchema),
  liveHash: optional(digestSchema),
});

/** The digest that each validator signs. */
export function finalDigest(chainId: string, body: ValueOf<typeof finalBody>): Digest {
  return domainDigest(nativeHasher, { type: "final", chainId, epoch: body.epoch }, encode(finalBody, body));
}

function viewFinalDigest(chainId: string, view: number, body: ValueOf<typeof finalBody>): Digest {
  const fields = concatBytes(u64ToBytes(BigInt(view)), encode(finalBody, body));
  return domainDigest(nativeHasher, { type: "viewfinal", chainId, epoch: body.epoch }, fields);
}

export function validatorsHash({ chainId, validators }: ChainValidators, epoch: Epoch): Digest {
  const fields = concatBytes(u64ToBytes(BigInt(validators.length)), ...validators);
  return domainDigest(nativeHasher, { type: "validators", chainId, epoch }, fields);
}

export function endorsementDigest(chainId: string, recoveryKey: Uint8Array): Digest {
  return domainDigest(nativeHasher, { type: "endorsement", chainId, epoch: Epoch.of(0) }, recoveryKey);
}

export function precommitDigest(chainId: string, epoch: Epoch, round: number, manifest: Digest): Digest {
  const fields = concatBytes(u64ToBytes(BigInt(round)), manifest);
  return domainDigest(nativeHasher, { type: "recovery-precommit", chainId, epoch }, fields);
}

/** K-2: the hash of an empty block. */
export function recoveryBlockHash(chainId: string, epoch: Epoch, cut: Digest, parent: Digest): Digest {
  const order = domainDigest(nativeHasher, { type: "order", chainId, epoch }, u64ToBytes(0n));
  return domainDigest(nativeHasher, { type: "block", chainId, epoch }, concatBytes(cut, parent, order));
}

export function quorumOf(validators: number): number {
  const faults = Math.floor((validators - 1) / 3);
  return Math.ceil((validators + faults + 1) / 2);
}

function isAscending<T>(items: readonly T[], compare: (a: T, b: T) => number): boolean {
  return items.every((item, i) => items.slice(0, i).every((earlier) => compare(earlier, item) < 0));
}

export const referenceCertificates: CertificateVerifier = {
  isSigned({ chainId, epoch: knownEpoch, validators }, certificate) {
    const { signers, recovery, epoch, view } = certificate;
    if (view !== undefined && recovery !== undefined) return false;
    const digest =
      view === undefined ? finalDigest(chainId, certificate) : viewFinalDigest(chainId, view, certificate);
    const isValid = (publicKey: Uint8Array, message: Digest, signature: Uint8Array) =>
      nativeVerifier.verify({ algorithm: "ed25519", publicKey, message, signature });
    return (
      certificate.validatorsSince <= knownEpoch &&
      isAscending(validators, compareBytes) &&
      isAscending(signers, (a, b) => a.validator - b.validator) &&
      signers.length >= quorumOf(validators.length) &&
      signers.every(({ validator, signature }, i) => {
        const [publicKey, endorsed] = [validators[validator], recovery?.keys[i]];
        if (publicKey === undefined) return false;
        if (recovery === undefined) return isValid(publicKey, digest, signature);
        return (
          endorsed !== undefined &&
          isValid(publicKey, endorsementDigest(chainId, endorsed.key), endorsed.endorsement) &&
          isValid(endorsed.key, precommitDigest(chainId, epoch, recovery.round, digest), signature)
        );
      })
    );
  },
  isNextSet(set, { epoch, nextValidatorsHash }) {
    return (
      nextValidatorsHash !== undefined &&
      isAscending(set.validators, compareBytes) &&
      equalBytes(validatorsHash(set, epoch), nextValidatorsHash)
    );
  },
  omitsParent(chainId, { epoch, digest, blockHash, recovery }, parent) {
    const isRecoveryBlock = recovery !== undefined && recovery.round > 0;
    return isRecoveryBlock && !equalBytes(blockHash, recoveryBlockHash(chainId, epoch, digest, parent));
  },
};
