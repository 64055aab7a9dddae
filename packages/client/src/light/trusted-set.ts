/**
 * N-86: the validator set that a light client trusts. It starts from a genesis or from a stored trust point.
 *
 * - A finality certificate is valid if a quorum of distinct trusted validators signed it.
 * - A set change is valid if a valid certificate contains the hash of the new set.
 * - A state entry is valid if its proof leads to the state root in a valid certificate.
 *
 * A set stays trusted in later epochs until a change replaces it.
 */
import {
  Committee,
  type FinalityCertificate,
  finalityCertificate,
  isValidatorSet,
  MessageVerifier,
  type SetChange,
  VALIDATORS_MAX,
  type VerifyCode,
  validatorKey,
  validatorsHash,
} from "@touchmark/consensus";
import {
  Epoch,
  encode,
  equalBytes,
  type Hasher,
  type Height,
  isRejection,
  list,
  type Result,
  reject,
  type SignatureVerifier,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { type ProofCode, type StateProof, toStateRoot, verifyProof } from "@touchmark/state";

/** The trusted validator set, as stored between runs. Anyone who can alter it can deceive the client. */
export const trustPoint = tuple({
  chainId: text(1, 64),
  /** The set's first epoch. */
  epoch: Epoch.schema,
  /** Public keys in ascending order. */
  validators: list(validatorKey, 1, VALIDATORS_MAX),
});
export type TrustPoint = ValueOf<typeof trustPoint>;

export interface LightCrypto {
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
}

export type LightCode =
  | VerifyCode
  | ProofCode
  /** The certificate predates the trusted set. */
  | "FINALITY_OLD"
  /** The set does not match the hash in the certificate. */
  | "SET_MISMATCH"
  /** The certificate's height or state root does not match the response. */
  | "FINALITY_MISMATCH";

/** A node's unverified claim that a key has this value, or has none. */
export interface EntryClaim {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
  readonly height: Height;
  readonly stateRoot: Uint8Array;
  readonly proof: StateProof;
  readonly finality: FinalityCertificate;
}

export class TrustedSet {
  private readonly crypto: LightCrypto;
  private point: TrustPoint;
  /** The encoding of the last valid certificate. Consecutive proofs usually share one, and signatures are slow. */
  private lastValid: Uint8Array | undefined;

  constructor(point: TrustPoint, crypto: LightCrypto) {
    this.point = point;
    this.crypto = crypto;
  }

  get trusted(): TrustPoint {
    return this.point;
  }

  /** Checks that a quorum of the trusted set signed the certificate. */
  verifyFinality(finality: FinalityCertificate): Result<true, LightCode> {
    const { chainId, epoch: since, validators } = this.point;
    if (finality.epoch < since) return reject("FINALITY_OLD", { epoch: finality.epoch, since });
    const encoded = encode(finalityCertificate, finality);
    if (this.lastValid !== undefined && equalBytes(this.lastValid, encoded)) return true;
    const { hasher, verifier } = this.crypto;
    const committeeOf = (epoch: Epoch) => new Committee(epoch, validators);
    const verified = new MessageVerifier({ chainId, hasher }, committeeOf, verifier).verify({
      kind: "finality",
      finality,
    });
    if (isRejection<VerifyCode>(verified)) return verified;
    this.lastValid = encoded;
    return true;
  }

  /** Advances to the next validator set. A rejected change has no effect. */
  follow({ finality, validators }: SetChange): Result<true, LightCode> {
    const verified = this.verifyFinality(finality);
    if (isRejection<LightCode>(verified)) return verified;
    const { chainId } = this.point;
    const { epoch, nextValidatorsHash } = finality;
    const hash = validatorsHash({ chainId, hasher: this.crypto.hasher }, epoch, validators);
    if (!isValidatorSet(validators) || !equalBytes(hash, nextValidatorsHash))
      return reject("SET_MISMATCH", { epoch });
    this.point = { chainId, epoch: Epoch.of(epoch + 1), validators };
    return true;
  }

  /** Verifies an inclusion or absence proof against a final state root. */
  verifyEntry(claim: EntryClaim): Result<true, LightCode> {
    const { key, value, height, stateRoot, proof, finality } = claim;
    if (finality.height !== height || !equalBytes(finality.stateRoot, stateRoot))
      return reject("FINALITY_MISMATCH", { height });
    const verified = this.verifyFinality(finality);
    if (isRejection<LightCode>(verified)) return verified;
    const proven = verifyProof(this.crypto.hasher, toStateRoot(finality.stateRoot), { key, value }, proof);
    return isRejection<ProofCode>(proven) ? proven : true;
  }
}
