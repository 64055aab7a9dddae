/**
 * N-122: proof files. A proof file holds a state entry, its Merkle proof and every validator set change since
 * genesis, so it can be verified offline with only the genesis file.
 */
import { setChange } from "@touchmark/consensus";
import { fromJson, isRejection, type Json, list, text, toJson, tuple } from "@touchmark/core";
import { ClientError } from "../errors.ts";
import { proofResponse } from "../light-schemas.ts";
import { describeEntry, type EntryDescription } from "../state-entries.ts";
import { type LightSource, PORTABLE_CRYPTO } from "./light-client.ts";
import { FILE_CHANGES_MAX, fetchSetChanges, followSetChanges } from "./set-changes.ts";
import { type LightCrypto, TrustedSet, type TrustPoint } from "./trusted-set.ts";

const proofFile = tuple({
  chainId: text(1, 64),
  /** Validator set changes, oldest first. Each is signed by the set that it replaces. */
  changes: list(setChange, 0, FILE_CHANGES_MAX),
  entry: proofResponse,
});

export interface ProvenEntry extends EntryDescription {
  readonly chainId: string;
  readonly height: number;
}

/** Builds a proof file from a node's responses, without verifying it. */
export async function fetchProof(source: LightSource, chainId: string, key: Uint8Array): Promise<Json> {
  const entry = await source.proof(key);
  const changes = await fetchSetChanges(source, entry.finality.epoch);
  return toJson(proofFile, { chainId, changes, entry });
}

/** Verifies a proof file against a trust point and returns its entry. Throws UNPROVEN on failure. */
export function verifyProofFile(
  trusted: TrustPoint,
  json: unknown,
  crypto: LightCrypto = PORTABLE_CRYPTO,
): ProvenEntry {
  const unproven = (detail: string) => new ClientError("UNPROVEN", "proof file", detail);
  const file = fromJson(proofFile, json);
  if (isRejection(file)) throw unproven(`invalid format: ${file}`);
  const { chainId, changes, entry } = file;
  if (chainId !== trusted.chainId) throw unproven(`it is for chain ${chainId}, expected ${trusted.chainId}`);
  const set = new TrustedSet(trusted, crypto);
  const followed = followSetChanges(set, changes);
  if (isRejection(followed)) throw unproven(`${followed}`);
  const verified = set.verifyEntry(entry);
  if (isRejection(verified)) throw unproven(`${verified}`);
  return { ...describeEntry(entry.key, entry.value), chainId, height: entry.height };
}
