/**
 * The API responses that a light client verifies. They are separate from api-schemas.ts, which imports every
 * ledger module and would triple the size of the passport page.
 */
import { finalityCertificate, setChange } from "@touchmark/consensus";
import {
  binary,
  digestSchema,
  Height,
  idSchema,
  list,
  optional,
  text,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { stateProof, THREAD_LINK_FIELDS, threadEventSchema } from "@touchmark/state";

export const PAGE_MAX = 1_000;
export const SET_CHANGES_PAGE = 64;
export const PROOF_KEY_MAX = 1_024;
const PROOF_VALUE_MAX = 1_024 * 1_024;

export const nextCursor = optional(text(1, 1_024));

/** N-86: The certificates that lead a light client from one validator set to the next. */
export const setChangesResponse = tuple({ items: list(setChange, 0, SET_CHANGES_PAGE) });
export type SetChangesResponse = ValueOf<typeof setChangesResponse>;

/** A Merkle proof of one state entry, with the finality certificate that signs the state root. */
export const proofResponse = tuple({
  height: Height.schema,
  stateRoot: digestSchema,
  key: binary(3, PROOF_KEY_MAX),
  /** Absent in a proof of non-existence. */
  value: optional(binary(0, PROOF_VALUE_MAX)),
  proof: stateProof,
  finality: finalityCertificate,
});
export type ProofResponse = ValueOf<typeof proofResponse>;

export const EXCERPT_ENTRIES_MAX = 256;
/** The largest value that a snapshot can hold, and so the largest in any state. */
const EXCERPT_VALUE_BYTES_MAX = 32 * 1_024;
export const excerptKeys = list(binary(3, PROOF_KEY_MAX), 1, EXCERPT_ENTRIES_MAX);

/** N-452: several entries of one state, each with its Merkle proof, and the certificate that signs the root. */
export const stateExcerpt = tuple({
  finality: finalityCertificate,
  entries: list(
    tuple({
      key: binary(3, PROOF_KEY_MAX),
      value: optional(binary(0, EXCERPT_VALUE_BYTES_MAX)),
      proof: stateProof,
    }),
    1,
    EXCERPT_ENTRIES_MAX,
  ),
});
export type StateExcerpt = ValueOf<typeof stateExcerpt>;

const threadEntryFields = {
  ...THREAD_LINK_FIELDS,
  /** Absent if the caller may not see the event's fields. */
  disclosed: optional(tuple({ salt: digestSchema, event: threadEventSchema })),
} as const;

/** N-160: the verifiable data of one event in a digital thread. */
export const threadEntry = tuple(threadEntryFields);
export type ThreadEntry = ValueOf<typeof threadEntry>;

const threadItem = tuple({ cursor: text(3, 40), ...threadEntryFields });
export type ThreadItem = ValueOf<typeof threadItem>;

/** One page of a unit's digital thread. */
export const threadResponse = tuple({
  unit: idSchema("unit"),
  items: list(threadItem, 0, PAGE_MAX),
  next: nextCursor,
});
export type ThreadResponse = ValueOf<typeof threadResponse>;
