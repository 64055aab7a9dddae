import { binary, DIGEST_BYTES, Height, list, type ValueOf, variant } from "@touchmark/core";
import { SNAPSHOT_CHUNK_BYTES_MAX } from "@touchmark/state";

/** N-46: the request by which a state is asked for, a piece at a time. */
export const STATE_REQUEST = "state";

const keyHash = binary(DIGEST_BYTES);

export const stateAsk = variant({
  /** T-11: the chunk in which this key hash lies. */
  chunk: [1, { height: Height.schema, at: keyHash }],
  /** L-13: the list of recent transactions of a height. */
  list: [2, { height: Height.schema, of: Height.schema }],
  /** Where chunks begin, from here on: so that several can be asked for at once. Nobody has to believe it. */
  beginnings: [3, { height: Height.schema, from: keyHash }],
});
export type StateAsk = ValueOf<typeof stateAsk>;

export const BEGINNINGS_MAX = 4_096;
/** The longest list of recent transactions is longer than the longest chunk. */
const CHUNK_BYTES_MAX: number = 8 * SNAPSHOT_CHUNK_BYTES_MAX;

export const stateAnswer = variant({
  /** There is no copy of that height here, or no such piece. */
  unknown: [1, {}],
  /** The copy is being made: ask again soon. */
  making: [2, {}],
  chunk: [3, { bytes: binary(0, CHUNK_BYTES_MAX) }],
  beginnings: [4, { at: list(keyHash, 0, BEGINNINGS_MAX) }],
});
export type StateAnswer = ValueOf<typeof stateAnswer>;
