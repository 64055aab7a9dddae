/**
 * L-59: rotation of the ledger secret. Operators give the new secret to their nodes outside the ledger, and each
 * node announces its digest. The secret changes once every validator has announced the same one, so no validator
 * has to stop for lack of it.
 */
import { type Digest, digestSchema, equalBytes, Height, list, tuple } from "@touchmark/core";
import type { LedgerSecret } from "../merkle/ledger-secret.ts";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import { keyspace, SINGLETON_KEY, SINGLETON_SCHEMA, type StateView } from "../store/keyspace.ts";
import { isSameId } from "./checks.ts";
import { type Chain, type ChainHasher, chainDigest, type SaltSource } from "./module.ts";
import { readMembers, type StateWriter, validators } from "./validators.ts";

export const SECRET_ROTATIONS_MAX = 256;

/** Every rotation, oldest first. None is deleted, because old events keep the salts of their time. */
export const secretRotations = keyspace(
  "secretRotations",
  ENGINE_KEYSPACES.secretRotations,
  SINGLETON_SCHEMA,
  list(tuple({ digest: digestSchema, from: Height.schema }), 1, SECRET_ROTATIONS_MAX),
  "public",
);

/** What a node needs to derive the salts of any height. */
export type SecretHolder = SaltSource & Pick<Chain, "laterSecrets">;

export function laterSecretDigest(chain: ChainHasher, secret: LedgerSecret): Digest {
  return chainDigest(chain, "ledger-secret", secret);
}

/** The last rotation that applies to this height. Undefined while the secret of the genesis is in force. */
export function rotationAt(state: StateView, height: number) {
  return state.get(secretRotations, SINGLETON_KEY)?.findLast((it) => it.from <= height);
}

export function wasSecretUsed(state: StateView, digest: Digest): boolean {
  return state.get(secretRotations, SINGLETON_KEY)?.some((it) => equalBytes(it.digest, digest)) ?? false;
}

/**
 * Finds the ledger secret with this digest, or that of the genesis if there is no digest. Returns undefined if the
 * node lacks the secret.
 */
export function saltSourceOf(chain: SecretHolder, digest: Digest | undefined): SaltSource | undefined {
  if (digest === undefined) return chain;
  const secret = chain.laterSecrets?.findLast((it) => equalBytes(laterSecretDigest(chain, it), digest));
  return secret && { chainId: chain.chainId, hasher: chain.hasher, secret };
}

/**
 * Finds the ledger secret that is in force at this height, or undefined if the node lacks it. `state` must be that
 * of the previous height, or a later one.
 */
export function saltSourceAt(chain: SecretHolder, state: StateView, height: number): SaltSource | undefined {
  return saltSourceOf(chain, rotationAt(state, height)?.digest);
}

/** The node's newest secret, unless it has come into force by this height. */
export function nextSaltSource(
  chain: SecretHolder,
  state: StateView,
  height: number,
): SaltSource | undefined {
  const secret = chain.laterSecrets?.at(-1);
  if (secret === undefined) return undefined;
  const digest = laterSecretDigest(chain, secret);
  const rotation = state.get(secretRotations, SINGLETON_KEY)?.find((it) => equalBytes(it.digest, digest));
  return rotation !== undefined && rotation.from <= height ? undefined : saltSourceOf(chain, digest);
}

/** Runs at the end of every block, because the last validator to lack the secret may leave instead of announcing it. */
export function rotateSecretIfAgreed(state: StateWriter, height: Height): void {
  const members = readMembers(state);
  const [first, ...others] = members.filter((it) => it.status !== "SUSPENDED");
  const digest = first?.nextSecret;
  if (digest === undefined || !others.every((it) => isSameId(it.nextSecret, digest))) return;
  const earlier = state.get(secretRotations, SINGLETON_KEY) ?? [];
  state.put(secretRotations, SINGLETON_KEY, [...earlier, { digest, from: Height.of(height + 1) }]);
  for (const { key, ...record } of members) state.put(validators, key, { ...record, nextSecret: undefined });
}
