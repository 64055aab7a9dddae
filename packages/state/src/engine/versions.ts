/**
 * L-18: which version of the state machines holds at a height, and which kinds of operation are withdrawn. Both
 * are one leaf each, written by governance (2b §11).
 */
import { Height, integer, list, tuple, type ValueOf } from "@touchmark/core";
import { keyspace, type StateView } from "../store/keyspace.ts";

const VERSION_MAX = 65_535;

/** The newest version that this program has: under a newer one it must execute nothing (N-41). */
export const SUPPORTED_VERSION = 1;

/** Of these one is in force, and the others wait for their heights. */
export const ACTIVATIONS_MAX = 16;
const WITHDRAWN_MAX = 1_024;

/** The key of what there is one of. */
export const SINGLETON_SCHEMA = integer(0, 0);
export const SINGLETON_KEY = 0;

const activation = tuple({ version: integer(1, VERSION_MAX), from: Height.schema });

/**
 * Ascending by version and height: the one in force, and those to come. Version 1 holds from the beginning and stands in
 * no record.
 */
export const versions = keyspace("versions", SINGLETON_SCHEMA, list(activation, 1, ACTIVATIONS_MAX));

/** The numbers of the operations that are refused until they are restored, ascending. */
export const withdrawn = keyspace("withdrawn", SINGLETON_SCHEMA, list(integer(1, 65_535), 1, WITHDRAWN_MAX));

/** At the height of now, or a later one: what was in force before that is forgotten. */
export function versionAt(state: StateView, height: number): number {
  const activations = state.get(versions, SINGLETON_KEY) ?? [];
  return activations.findLast((it) => it.from <= height)?.version ?? 1;
}

/** The first to come that this program doesn't have. */
export function firstUnsupportedVersion(state: StateView): ValueOf<typeof activation> | undefined {
  return state.get(versions, SINGLETON_KEY)?.find((it) => it.version > SUPPORTED_VERSION);
}

export function isWithdrawn(state: StateView, operation: number): boolean {
  return state.get(withdrawn, SINGLETON_KEY)?.includes(operation) ?? false;
}
