import {
  type FinalityCertificate,
  finalDigest,
  isValidatorIndex,
  isValidatorKey,
  type SetChange,
  type ValidatorKey,
  validatorsHash,
} from "@touchmark/consensus";
import {
  type Digest,
  Epoch,
  encode,
  Height,
  MILLISECOND,
  must,
  Nanos,
  type Signer,
  toDigest,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { ledgerHead, SINGLETON_KEY, type StoredEntry, storeKey } from "@touchmark/engine";
import { keyFromSeed, signerOf } from "@touchmark/light";

export const CHAIN = { chainId: "mint-0123456789abcdef", hasher: nativeHasher };

export interface TestValidator {
  readonly key: ValidatorKey;
  readonly signer: Signer;
}

/** Creates validators from these seed numbers, sorted by key. */
export function validatorsOf(...numbers: readonly number[]): readonly TestValidator[] {
  const validators = numbers.map((number) => {
    const signer = signerOf(keyFromSeed(new Uint8Array(32).fill(number)));
    return { key: must(isValidatorKey(signer.publicKey) ? signer.publicKey : undefined, "a key"), signer };
  });
  return validators.sort((a, b) => Buffer.compare(a.key, b.key));
}

export function keysOf(validators: readonly TestValidator[]): readonly ValidatorKey[] {
  return validators.map((it) => it.key);
}

interface CertificateOptions {
  readonly epoch: number;
  readonly height: number;
  readonly by: readonly TestValidator[];
  /** The first epoch of `by`. The default is 0, which leaves the result to the signatures. */
  readonly validatorsSince?: number;
  /** Which validators sign. The default is the first quorum. */
  readonly signerIndexes?: readonly number[];
  readonly next?: readonly TestValidator[];
  readonly stateRoot?: Digest;
  readonly chain?: typeof CHAIN;
}

export function certify({ by, chain = CHAIN, ...options }: CertificateOptions): FinalityCertificate {
  const epoch = Epoch.of(options.epoch);
  const zeroDigest = toDigest(new Uint8Array(32));
  const body = {
    epoch,
    height: Height.of(options.height),
    digest: zeroDigest,
    blockHash: zeroDigest,
    stateRoot: options.stateRoot ?? zeroDigest,
    validatorsSince: Epoch.of(options.validatorsSince ?? 0),
    nextValidatorsHash: options.next && validatorsHash(chain, epoch, keysOf(options.next)),
    liveHash: undefined,
  };
  const digest = finalDigest(chain, body);
  const quorum = Math.ceil((by.length + Math.floor((by.length - 1) / 3) + 1) / 2);
  const signerIndexes = options.signerIndexes ?? Array.from({ length: quorum }, (_, i) => i);
  const signers = signerIndexes.map((index) => {
    const signature = must(by[index], "validator").signer.sign(digest);
    if (!isValidatorIndex(index)) throw new Error("invalid validator index");
    return { validator: index, signature };
  });
  return { ...body, signers };
}

export function changeOf(
  options: CertificateOptions & { readonly next: readonly TestValidator[] },
): SetChange {
  return { finality: certify(options), validators: keysOf(options.next) };
}

/** The ledger head that a hand-made state needs before a light client accepts it as fresh. */
export function headEntry(height: number, timeMs = Date.now()): StoredEntry {
  const digests = { blockHash: ZERO_DIGEST, receiptsRoot: ZERO_DIGEST, txidsDigest: ZERO_DIGEST };
  const time = Nanos.of(BigInt(timeMs) * MILLISECOND);
  const header = { height: Height.of(height), time, ...digests, parent: ZERO_DIGEST };
  return { key: storeKey(ledgerHead, SINGLETON_KEY), value: encode(ledgerHead.value, { header, peaks: [] }) };
}
