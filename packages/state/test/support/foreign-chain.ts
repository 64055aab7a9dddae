/** The other chain of a channel. A test chooses its state, and its validators certify a real Merkle root. */
import {
  compareBytes,
  type Digest,
  Epoch,
  encode,
  equalBytes,
  Height,
  type Nanos,
  View,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  type ChainCertificate,
  ChangeList,
  type Keyspace,
  keyHashOf,
  type LedgerHead,
  ledgerHead,
  SINGLETON_KEY,
  type StateProof,
  StateTree,
  storeKey,
  valueHashOf,
} from "@touchmark/engine";
import {
  endorsementDigest,
  finalDigest,
  precommitDigest,
  quorumOf,
  recoveryBlockHash,
  validatorsHash,
} from "@touchmark/engine/testing";
import { digestOf, keyOf, signerOf } from "./parties.ts";

export interface ForeignEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

export function entryOf<K, V>(space: Keyspace<K, V>, key: K, value: V): ForeignEntry {
  return { key: storeKey(space, key), value: encode(space.value, value) };
}

export interface ForeignBlock {
  readonly chainId: string;
  /** The names of the validators' keys, in any order. */
  readonly validators: readonly string[];
  readonly height: number;
  readonly time: Nanos;
  readonly epoch?: number;
  /** The whole state, apart from the ledger head. */
  readonly entries?: readonly ForeignEntry[];
  /** The validators of the next epoch, if the block ends its epoch. */
  readonly next?: readonly string[];
  /** The validators that sign. The default is the smallest quorum. */
  readonly signers?: readonly string[];
  /** Distinguishes a block from the default one at its height. */
  readonly blockHash?: Digest;
}

export interface CertifiedBlock {
  readonly certificate: ChainCertificate;
  readonly head: { readonly value: LedgerHead; readonly proof: StateProof };
  /** Proves the value of a store key, or its absence. */
  prove(key: Uint8Array): StateProof;
}

/** The names of all keys that can be validators of the other chain. */
export const FOREIGN_VALIDATORS: readonly string[] = ["v1", "v2", "v3", "v4", "v5", "v6"];

const SALT = digestOf("salt of the other chain");

/** The named keys, in the order of a validator set. */
export function validatorSetOf(names: readonly string[]): Uint8Array[] {
  return names.map(keyOf).sort(compareBytes);
}

/** The names of those keys that a test can sign with. */
export function validatorNamesOf(keys: readonly Uint8Array[]): string[] {
  return FOREIGN_VALIDATORS.filter((name) => keys.some((it) => equalBytes(it, keyOf(name))));
}

function treeOf(entries: readonly ForeignEntry[]): StateTree {
  const leaves = new ChangeList();
  for (const { key, value } of entries)
    leaves.put(keyHashOf(nativeHasher, key), valueHashOf(nativeHasher, SALT, value));
  return StateTree.fromLeaves(nativeHasher, leaves);
}

function blockHashAt(chainId: string, height: number): Digest {
  return digestOf(`block ${height} of ${chainId}`);
}

/** K-3: a manifest that extends the default block of the previous height, which the signers' recovery keys sign. */
export function certifyRecovery(block: ForeignBlock): CertifiedBlock {
  const certified = certify(block);
  const { epoch, digest, height } = certified.certificate;
  const parent = blockHashAt(block.chainId, height - 1);
  const blockHash = recoveryBlockHash(block.chainId, epoch, digest, parent);
  const certificate = { ...certified.certificate, blockHash };
  const names = block.validators.toSorted((a, b) => compareBytes(keyOf(a), keyOf(b)));
  const round = View.of(1);
  const vote = precommitDigest(
    block.chainId,
    certificate.epoch,
    round,
    finalDigest(block.chainId, certificate),
  );
  const voters = certificate.signers.map(({ validator }) => ({ validator, name: names[validator] ?? "" }));
  const signers = voters.map(({ validator, name }) => ({
    validator,
    signature: signerOf(`${name} offline`).sign(vote),
  }));
  const keys = voters.map(({ name }) => {
    const key = keyOf(`${name} offline`);
    return { key, endorsement: signerOf(name).sign(endorsementDigest(block.chainId, key)) };
  });
  return { ...certified, certificate: { ...certificate, signers, recovery: { round, keys } } };
}

export function certify(block: ForeignBlock): CertifiedBlock {
  const { chainId, time, entries = [], next } = block;
  const [epoch, height] = [Epoch.of(block.epoch ?? 0), Height.of(block.height)];
  const blockHash = block.blockHash ?? blockHashAt(chainId, height);
  const digests = { receiptsRoot: ZERO_DIGEST, txidsDigest: ZERO_DIGEST, parent: ZERO_DIGEST };
  const value = { header: { height, blockHash, time, ...digests }, peaks: [] };
  const head = entryOf(ledgerHead, SINGLETON_KEY, value);
  const tree = treeOf([head, ...entries]);
  const body = {
    epoch,
    height,
    digest: digestOf(`cut ${height} of ${chainId}`),
    blockHash,
    stateRoot: tree.root,
    validatorsSince: Epoch.min,
    nextValidatorsHash: next && validatorsHash({ chainId, validators: validatorSetOf(next) }, epoch),
    liveHash: undefined,
  };
  const message = finalDigest(chainId, body);
  const signing = block.signers ?? block.validators.slice(0, quorumOf(block.validators.length));
  const signers = block.validators
    .toSorted((a, b) => compareBytes(keyOf(a), keyOf(b)))
    .flatMap((name, validator) =>
      signing.includes(name) ? [{ validator, signature: signerOf(name).sign(message) }] : [],
    );
  const prove = (key: Uint8Array) => tree.prove(keyHashOf(nativeHasher, key), SALT);
  return { certificate: { ...body, signers }, head: { value, proof: prove(head.key) }, prove };
}
