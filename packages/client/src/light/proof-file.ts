/**
 * N-122: proof files. A proof file holds a state entry, its Merkle proof and every validator set change since
 * genesis, so it can be verified offline from any earlier trust point that has not expired.
 */

import { type ProofResponse, proofResponse } from "@touchmark/api";
import { type SetChange, setChange } from "@touchmark/consensus";
import {
  decode,
  equalBytes,
  fromJson,
  isRejection,
  type Json,
  list,
  text,
  toJson,
  tuple,
} from "@touchmark/core";
import {
  decodeEntry,
  FILE_CHANGES_MAX,
  fetchSetChanges,
  followSetChanges,
  HEAD_KEY,
  type LightCrypto,
  type LightOptions,
  type LightSource,
  offlineError,
  PORTABLE_CRYPTO,
  TrustedSet,
  type TrustPoint,
  verifySavedFile,
} from "@touchmark/light";
import { type LedgerHeader, ledgerHead } from "@touchmark/state";
import { ClientError } from "../errors.ts";
import { describeEntry, type EntryDescription, keyspaceOfEntry } from "../text/state-entries.ts";
import { timeToText } from "../text/time-text.ts";
import { withDefaults } from "./light-client.ts";

const proofFile = tuple({
  chainId: text(1, 64),
  /** Validator set changes, oldest first. Each is signed by the set that it replaces. */
  changes: list(setChange, 0, FILE_CHANGES_MAX),
  /** The ledger head of the same or an earlier height. It dates the entry. */
  head: proofResponse,
  entry: proofResponse,
});

export interface ProvenEntry extends EntryDescription {
  readonly chainId: string;
  readonly height: number;
  /** The entry had this value at this time or shortly after. It may have changed since. */
  readonly asOf: string;
}

const SUBJECT = "proof file";

export function unproven(detail: string): ClientError {
  return new ClientError("UNPROVEN", SUBJECT, detail);
}

/** Builds a proof file from a node's responses, without verifying it. */
export async function fetchProof(source: LightSource, chainId: string, key: Uint8Array): Promise<Json> {
  const head = await source.proof(HEAD_KEY);
  const entry = await source.proof(key);
  const changes = await fetchSetChanges(source, entry.finality.epoch);
  return toJson(proofFile, { chainId, changes, head, entry });
}

function parseProofFile(json: unknown) {
  const file = fromJson(proofFile, json);
  if (isRejection(file)) throw unproven(`invalid format: ${file}`);
  return file;
}

/** N-163: like `verifyProofFile`, but asks the trust point's witnesses if the file's signers have retired. */
export async function openProofFile(
  trusted: TrustPoint,
  json: unknown,
  options: LightOptions = {},
): Promise<ProvenEntry> {
  const complete = withDefaults(options);
  const verify = (point: TrustPoint) => verifyProofFile(point, json, complete);
  const certificates = () => {
    const { head, entry } = parseProofFile(json);
    return [head.finality, entry.finality];
  };

  const { contents } = await verifySavedFile(trusted, { subject: SUBJECT, verify, certificates }, complete);
  return contents;
}

/** Verifies a proof file offline and returns its entry. Throws UNPROVEN or SIGNERS_RETIRED on failure. */
export function verifyProofFile(
  trusted: TrustPoint,
  json: unknown,
  crypto: LightCrypto = PORTABLE_CRYPTO,
): ProvenEntry {
  const { chainId, changes, head, entry } = parseProofFile(json);
  if (chainId !== trusted.chainId) throw unproven(`it is for chain ${chainId}, expected ${trusted.chainId}`);
  const { time } = verifyOffline(trusted, { changes, head, entries: [entry] }, crypto);
  const space = keyspaceOfEntry(entry.key);
  // `describeEntry` would show a record of a later format as bytes.
  if (space !== undefined && entry.value !== undefined) decodeEntry(space, entry.value);
  return { ...describeEntry(entry.key, entry.value), chainId, height: entry.height, asOf: timeToText(time) };
}

export function headerOf({ key, value }: ProofResponse): LedgerHeader {
  const head = value && equalBytes(key, HEAD_KEY) ? decode(ledgerHead.value, value) : undefined;
  if (head === undefined || isRejection(head)) throw unproven("it has no ledger head");
  return head.header;
}

interface OfflineProofs {
  readonly changes: readonly SetChange[];
  readonly head: ProofResponse;
  /** Of the head's height or later. */
  readonly entries: readonly ProofResponse[];
}

/** Verifies the proofs in a file, and returns the header that dates them. */
export function verifyOffline(
  trusted: TrustPoint,
  { changes, head, entries }: OfflineProofs,
  crypto: LightCrypto,
): LedgerHeader {
  const set = new TrustedSet(trusted, crypto);
  for (const entry of [head, ...entries.toSorted((a, b) => a.height - b.height)]) {
    if (entry.height < head.height) {
      throw unproven(`an entry of height ${entry.height} is before ${head.height}`);
    }
    const followed = followSetChanges(set, changes, entry.finality.epoch);
    const verified = isRejection(followed) ? followed : set.verifyEntry(entry);
    if (isRejection(verified)) throw offlineError(SUBJECT, verified);
  }
  const header = headerOf(head);
  set.confirm(header.time);
  return header;
}
