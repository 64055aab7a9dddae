/** N-480: the two files of a disclosure. Both are JSON. */

import { type StateExcerpt, stateExcerpt, threadEntry } from "@touchmark/api";
import { setChange } from "@touchmark/consensus";
import {
  fromJson,
  isRejection,
  type Json,
  list,
  optional,
  type Schema,
  text,
  toJson,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { FILE_CHANGES_MAX } from "@touchmark/light";
import { channelId, choice, disclosureSubject } from "@touchmark/state";
import { unproven } from "./excerpts.ts";
import { DISCLOSURE_PROOF_FORMAT, isDisclosureProof } from "./recognition.ts";

const EVIDENCE_FORMAT = "touchmark.disclosure-evidence/1";

/** @beta */
export const EVIDENCE_BYTES_MAX = 8 * 2 ** 20;
export const DISCLOSED_EVENTS_MAX = 10_000;
export const DISCLOSED_TITLE_BYTES_MAX = 128;

/** N-481: the records that a disclosure has only if its author chooses them. @beta */
export const DISCLOSURE_EXTRAS = ["inspections", "materials", "units"] as const;
/** @beta */
export type DisclosureExtra = (typeof DISCLOSURE_EXTRAS)[number];

const choices = tuple({
  include: list(choice(DISCLOSURE_EXTRAS), 0, DISCLOSURE_EXTRAS.length),
  /** Stated by the author. Nothing proves it. */
  title: optional(text(1, DISCLOSED_TITLE_BYTES_MAX)),
});
const threadEntries = list(threadEntry, 0, DISCLOSED_EVENTS_MAX);

/** The channel's proofs. A published disclosure stores them as a main-chain file. @beta */
export interface Evidence extends ValueOf<typeof choices> {
  readonly excerpt: StateExcerpt;
  readonly thread: ValueOf<typeof threadEntries>;
}

const proofHeader = tuple({
  /** The main chain. */
  chainId: text(1, 64),
  channel: channelId,
  subject: disclosureSubject,
  /** The main chain's validator set changes since genesis. */
  changes: list(setChange, 0, FILE_CHANGES_MAX),
});

/** A disclosure that is handed over instead of published. `main` proves the channel's validators and members. */
export interface DisclosureProof extends ValueOf<typeof proofHeader> {
  readonly main: StateExcerpt;
  readonly evidence: Evidence;
}

function fieldOf(json: unknown, name: string): unknown {
  return typeof json === "object" && json !== null ? new Map(Object.entries(json)).get(name) : undefined;
}

/** Each field is parsed separately, because the codec limits the size that one schema can describe (W-1). */
function parseField<T>(json: unknown, name: string, schema: Schema<T>): T {
  const value = fromJson(schema, fieldOf(json, name));
  if (!isRejection(value)) return value;
  // N-378: no signature has been checked yet, so an unknown event does not prove a later ledger version.
  const hint = name === "thread" ? ". The file may be false, or need a newer release of Touchmark" : "";
  throw unproven(`the field ${name} is invalid (${value})${hint}`);
}

/** @beta */
export function evidenceToJson({ excerpt, thread, ...chosen }: Evidence): Json {
  return {
    format: EVIDENCE_FORMAT,
    choices: toJson(choices, chosen),
    excerpt: toJson(stateExcerpt, excerpt),
    thread: toJson(threadEntries, thread),
  };
}

export function parseEvidence(json: unknown): Evidence {
  if (fieldOf(json, "format") !== EVIDENCE_FORMAT) throw unproven(`the format is not ${EVIDENCE_FORMAT}`);
  return {
    ...parseField(json, "choices", choices),
    excerpt: parseField(json, "excerpt", stateExcerpt),
    thread: parseField(json, "thread", threadEntries),
  };
}

/** @beta */
export function disclosureProofToJson({ main, evidence, ...header }: DisclosureProof): Json {
  return {
    format: DISCLOSURE_PROOF_FORMAT,
    header: toJson(proofHeader, header),
    main: toJson(stateExcerpt, main),
    evidence: evidenceToJson(evidence),
  };
}

/** @beta */
export function parseDisclosureProof(json: unknown): DisclosureProof {
  if (!isDisclosureProof(json)) throw unproven(`the format is not ${DISCLOSURE_PROOF_FORMAT}`);
  return {
    ...parseField(json, "header", proofHeader),
    main: parseField(json, "main", stateExcerpt),
    evidence: parseEvidence(fieldOf(json, "evidence")),
  };
}
