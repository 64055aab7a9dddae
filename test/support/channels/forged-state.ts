/** The states and certificates that Byzantine validators can make up. */
import type { ProofResponse } from "@touchmark/api";
import { type FinalityCertificate, isValidatorIndex, type SetChange } from "@touchmark/consensus";
import { Amount, addNanos, DAY, encode, equalBytes, MILLISECOND, must, type Nanos } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  type Keyspace,
  proveEntry,
  type StoredEntry,
  sentTransfers,
  storeKey,
  type TransferKey,
  TreeCommitment,
} from "@touchmark/state";
import { certify, headEntry, type TestValidator } from "../../../packages/light/test/signed-chain.ts";
import type { MemoryChain, ProvableState } from "../memory-chain.ts";

/** The defaults are those of the chain's next block. */
export interface Forgery {
  readonly epoch?: number;
  readonly height?: number;
  /** Rounded down to a millisecond. */
  readonly time?: Nanos;
  /** The validator set, in ascending key order. */
  readonly by?: readonly TestValidator[];
  /** The positions in `by` of the validators that sign. The default is a quorum. */
  readonly signerIndexes?: readonly number[];
  readonly next?: readonly TestValidator[];
}

export function entryOf<K, V>(space: Keyspace<K, V>, key: K, value: V): StoredEntry {
  return { key: storeKey(space, key), value: encode(space.value, value) };
}

/** A pending transfer of the named organisation's euros, which can be delivered for a day. */
export function pendingEntry(main: MemoryChain, key: TransferKey, name: string, amount: number): StoredEntry {
  const money = { account: main.id(name), currency: "EUR", amount: Amount.of(amount) };
  const times = { sentAt: main.now, deadline: addNanos(main.now, DAY) };
  return entryOf(sentTransfers, key, { ...money, ...times, status: "PENDING" });
}

/** A signed state that holds only a ledger head and the given entries. */
export class ForgedState implements ProvableState {
  readonly certificate: FinalityCertificate;
  private readonly entries: readonly StoredEntry[];
  private readonly commitment: TreeCommitment;

  constructor(chain: MemoryChain, entries: readonly StoredEntry[], forgery: Forgery = {}) {
    const {
      epoch = chain.epoch,
      height = chain.height + 1,
      time = chain.now,
      by = chain.validators,
    } = forgery;
    this.entries = [headEntry(height, Number(time / MILLISECOND)), ...entries];
    this.commitment = new TreeCommitment(chain.chain);
    const stateRoot = this.commitment.update(this.entries);
    const domain = { chainId: chain.chainId, hasher: nativeHasher };
    this.certificate = certify({ ...forgery, epoch, height, by, stateRoot, chain: domain });
  }

  prove(key: Uint8Array): ProofResponse {
    const get = (wanted: Uint8Array) => this.entries.find((it) => equalBytes(it.key, wanted))?.value;
    const { height, stateRoot } = this.certificate;
    const { value, proof } = proveEntry(this.commitment, { get }, key);
    return { height, stateRoot, key, value, proof, finality: this.certificate };
  }
}

export function forgedChange(
  chain: MemoryChain,
  forgery: Forgery & Required<Pick<Forgery, "next">>,
): SetChange {
  const { certificate } = new ForgedState(chain, [], forgery);
  return { finality: certificate, validators: forgery.next.map((it) => it.key) };
}

/**
 * Presents a certificate of the set `from` as one of the set `to`, with the signatures of the validators that are
 * in both. Anyone can do this, because a signature does not cover its signer's position.
 */
export function renumbered(
  certificate: FinalityCertificate,
  from: readonly Uint8Array[],
  to: readonly Uint8Array[],
): FinalityCertificate {
  const signers = certificate.signers.flatMap(({ validator, signature }) => {
    const index = to.findIndex((key) => equalBytes(key, must(from[validator], "a signer")));
    return isValidatorIndex(index) ? [{ validator: index, signature }] : [];
  });
  return { ...certificate, signers };
}

/**
 * The honest certificate of a new block from the middle of an epoch, presented as the change from the set `before`.
 * It has every validator's signature, which any validator can collect.
 */
export function lateChange(chain: MemoryChain, before: readonly Uint8Array[]): SetChange {
  const { height, stateRoot } = chain.block();
  const by = chain.validators;
  const validators = by.map((it) => it.key);
  const domain = { chainId: chain.chainId, hasher: nativeHasher };
  const signerIndexes = by.map((_, i) => i);
  const certificate = certify({
    epoch: chain.epoch,
    validatorsSince: chain.epoch,
    height,
    stateRoot,
    by,
    signerIndexes,
    chain: domain,
  });
  return { finality: renumbered(certificate, validators, before), validators };
}

export function withCertificate(state: ProvableState, finality: FinalityCertificate): ProvableState {
  return { prove: (key) => ({ ...state.prove(key), finality }) };
}
