/** A relayer's view of one chain. Every entry that it reads is verified, and keeps its proof. */

import type { ProofResponse } from "@touchmark/api";
import { ClientError } from "@touchmark/client";
import { HEAD_KEY, type LightClient, type LightSource } from "@touchmark/client/light";
import type { FinalityCertificate } from "@touchmark/consensus";
import { equalBytes, type Height } from "@touchmark/core";
import {
  type Keyspace,
  type LedgerHead,
  ledgerHead,
  type Op,
  SINGLETON_KEY,
  type StateProof,
  storeKey,
} from "@touchmark/state";

/** An untrusted node. */
export interface RelaySource extends LightSource {
  /** N-452: the proofs of several entries under one state root. */
  proofs(keys: readonly Uint8Array[]): Promise<readonly ProofResponse[]>;
  /** The certificate of this height. A node that lacks it returns a later one, or none. */
  finality(height: Height): Promise<FinalityCertificate | undefined>;
}

export interface ReadableChain {
  readonly source: RelaySource;
  /** Verifies the source's responses. */
  readonly light: LightClient;
}

export interface RelayChain extends ReadableChain {
  /** Executes one operation in its own transaction. Resolves to the refusal code, or to undefined on success. */
  send(op: Op): Promise<string | undefined>;
  /** Called after a round in which the source failed or was out of date. */
  useNextNode?(): void;
}

export type ChainName = "main" | "channel";

export const CHAIN_NAMES: readonly ChainName[] = ["main", "channel"];

export function otherChain(name: ChainName): ChainName {
  return name === "main" ? "channel" : "main";
}

/** Deposits start on the main chain, and withdrawals in the channel. */
export function transferNoun(from: ChainName): "deposit" | "withdrawal" {
  return from === "main" ? "deposit" : "withdrawal";
}

export interface CertifiedEntry<V> {
  readonly value: V;
  readonly proof: StateProof;
  readonly certificate: FinalityCertificate;
}

/**
 * Accepts a state of any age, because the last state of a halted chain still proves its transfers. `since` is an
 * entry that was read before. Without it, a node could show a recent ledger head together with old entries.
 */
export async function proveEntry<K, V>(
  { source, light }: ReadableChain,
  space: Keyspace<K, V>,
  key: K,
  since?: CertifiedEntry<unknown>,
): Promise<CertifiedEntry<V | undefined>> {
  const encoded = storeKey(space, key);
  const response = await source.proof(encoded);
  await light.verify(encoded, response);
  const { value, proof, finality } = response;
  const lowest = since?.certificate.height ?? 0;
  if (finality.height < lowest) {
    throw new ClientError("STALE", source.url, `got height ${finality.height}, expected at least ${lowest}`);
  }
  return { value: value && light.decode(space, value), proof, certificate: finality };
}

export async function proveHead(chain: ReadableChain): Promise<CertifiedEntry<LedgerHead>> {
  const { value, ...rest } = await proveEntry(chain, ledgerHead, SINGLETON_KEY);
  if (value === undefined) throw chain.light.unproven("the state has no ledger head");
  return { value, ...rest };
}

/** N-452: proves that an entry does not exist, and the time of that same state. Undefined if the entry exists. */
export async function proveAbsence<K, V>(
  { source, light }: ReadableChain,
  space: Keyspace<K, V>,
  key: K,
): Promise<{ readonly proof: StateProof; readonly head: CertifiedEntry<LedgerHead> } | undefined> {
  const encoded = storeKey(space, key);
  const [entry, head] = await source.proofs([encoded, HEAD_KEY]);
  if (entry === undefined || head === undefined || !equalBytes(entry.stateRoot, head.stateRoot)) {
    throw light.unproven("expected two proofs under one state root");
  }
  await light.verify(encoded, entry);
  const value = await light.verifyHead(head);
  if (entry.value !== undefined) return undefined;
  return { proof: entry.proof, head: { value, proof: head.proof, certificate: head.finality } };
}
