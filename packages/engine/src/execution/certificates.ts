/**
 * H-6: the finality certificates of another chain. This package must not import consensus, so it declares only
 * their format, and the host verifies them.
 */
import {
  binary,
  type Digest,
  digestSchema,
  Epoch,
  Height,
  integer,
  list,
  optional,
  SIGNATURE_BYTES,
  trailing,
  tuple,
  type ValueOf,
  View,
} from "@touchmark/core";
import { VALIDATORS_MAX } from "../records/engine.ts";
import { publicKey } from "../records/identity.ts";

/** `validator` is an index into the validator set. */
const signer = tuple({ validator: integer(0, VALIDATORS_MAX - 1), signature: binary(SIGNATURE_BYTES) });

/** K-1: a recovery key, and the signature with which a validator key has named it. */
export const endorsedKey = tuple({ key: publicKey, endorsement: binary(SIGNATURE_BYTES) });

export const chainCertificate = tuple({
  epoch: Epoch.schema,
  height: Height.schema,
  digest: digestSchema,
  blockHash: digestSchema,
  stateRoot: digestSchema,
  validatorsSince: Epoch.schema,
  nextValidatorsHash: optional(digestSchema),
  liveHash: optional(digestSchema),
  signers: list(signer, 1, VALIDATORS_MAX),
  /** K-3: present in a recovery manifest. */
  recovery: trailing(tuple({ round: View.schema, keys: list(endorsedKey, 1, VALIDATORS_MAX) })),
  /** P-11: the view that the signatures cover, if any. */
  view: trailing(View.schema),
});
export type ChainCertificate = ValueOf<typeof chainCertificate>;

export interface ChainValidators {
  readonly chainId: string;
  readonly validators: readonly Uint8Array[];
}

/** All functions are deterministic, and never throw. */
export interface CertificateVerifier {
  /** Whether a quorum of distinct validators of the set has signed, and the set has not changed after `epoch`. */
  isSigned(set: ChainValidators & { readonly epoch: Epoch }, certificate: ChainCertificate): boolean;
  /** Whether the set is well-formed, and the certificate ends an epoch and names it as the next set. */
  isNextSet(set: ChainValidators, certificate: ChainCertificate): boolean;
  /** K-7: whether a manifest does not extend this block of the height before it. */
  omitsParent(chainId: string, manifest: ChainCertificate, parentBlockHash: Digest): boolean;
}
