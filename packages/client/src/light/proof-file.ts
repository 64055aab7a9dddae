/**
 * N-122: proof files. A proof file holds a state entry, its Merkle proof and every validator set change since
 * genesis, so it can be verified offline with only the genesis file.
 */
import { type SetChange, setChange } from "@touchmark/consensus";
import { Epoch, fromJson, isRejection, type Json, list, text, toJson, tuple } from "@touchmark/core";
import { ClientError } from "../errors.ts";
import { proofResponse } from "../light-schemas.ts";
import { describeEntry, type EntryDescription } from "../state-entries.ts";
import { type LightSource, PORTABLE_CRYPTO } from "./light-client.ts";
import { type LightCrypto, TrustedSet, type TrustPoint } from "./trusted-set.ts";

/** Bounds the file at a few hundred megabytes. */
const CHANGES_MAX = 10_000;

const proofFile = tuple({
  chainId: text(1, 64),
  /** Validator set changes, oldest first. Each is signed by the set that it replaces. */
  changes: list(setChange, 0, CHANGES_MAX),
  entry: proofResponse,
});

export interface ProvenEntry extends EntryDescription {
  readonly chainId: string;
  readonly height: number;
}

/** Builds a proof file from a node's responses, without verifying it. */
export async function fetchProof(source: LightSource, chainId: string, key: Uint8Array): Promise<Json> {
  const entry = await source.proof(key);
  const changes: SetChange[] = [];
  for (let from = Epoch.of(0); changes.length < CHANGES_MAX; ) {
    const { items } = await source.setChanges(from);
    const last = items.at(-1);
    // Only the changes that lead up to the epoch of the entry's finality certificate are needed.
    const earlier = items.filter((it) => it.finality.epoch < entry.finality.epoch);
    changes.push(...earlier);
    if (last === undefined || earlier.length < items.length) break;
    from = Epoch.of(last.finality.epoch + 1);
  }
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
  for (const change of changes) {
    // A trust point later than genesis already includes the earlier changes.
    if (change.finality.epoch < set.trusted.epoch) continue;
    const followed = set.follow(change);
    if (isRejection(followed)) throw unproven(`${followed}`);
  }
  const verified = set.verifyEntry(entry);
  if (isRejection(verified)) throw unproven(`${verified}`);
  return { ...describeEntry(entry.key, entry.value), chainId, height: entry.height };
}
