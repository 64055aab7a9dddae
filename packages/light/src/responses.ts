/** What a node returns to a light client. The formats do not depend on the transport. */
import { finalityCertificate, setChange } from "@touchmark/consensus";
import { binary, digestSchema, Height, list, optional, tuple, type ValueOf } from "@touchmark/core";
import { stateProof } from "@touchmark/engine";

/** N-536: how many of its latest view changes a node remembers. */
export const VIEW_CHANGES_MAX = 20;
export const SET_CHANGES_PAGE = 64;
export const PROOF_KEY_MIN = 3;
export const PROOF_KEY_MAX = 1_024;
const PROOF_VALUE_MAX = 1_024 * 1_024;

/** A Merkle proof of one state entry, with the finality certificate that signs the state root. */
export const proofResponse = tuple({
  height: Height.schema,
  stateRoot: digestSchema,
  key: binary(PROOF_KEY_MIN, PROOF_KEY_MAX),
  /** Absent in a proof of non-existence. */
  value: optional(binary(0, PROOF_VALUE_MAX)),
  proof: stateProof,
  finality: finalityCertificate,
});
export type ProofResponse = ValueOf<typeof proofResponse>;

/** N-86: The certificates that lead a light client from one validator set to the next. */
export const setChangesResponse = tuple({ items: list(setChange, 0, SET_CHANGES_PAGE) });
export type SetChangesResponse = ValueOf<typeof setChangesResponse>;
