/**
 * L-18: the ledger version in force at each height, and the operations that a vote has withdrawn (disabled).
 */

import { Height, integer, list, tuple, type ValueOf } from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import { keyspace, SINGLETON_KEY, SINGLETON_SCHEMA, type StateView } from "../store/keyspace.ts";

const VERSION_MAX = 65_535;

/** The newest ledger version that this binary supports. It must not execute newer blocks (N-41). */
export const SUPPORTED_VERSION = 1;

/** The most version activations stored, counting the one in force and the scheduled ones. */
export const ACTIVATIONS_MAX = 16;
const WITHDRAWN_MAX = 1_024;

const activation = tuple({ version: integer(1, VERSION_MAX), from: Height.schema });

/**
 * The activation in force and the scheduled ones, in ascending order. Version 1 applies from genesis and has
 * no entry.
 */
export const versions = keyspace(
  "versions",
  ENGINE_KEYSPACES.versions,
  SINGLETON_SCHEMA,
  list(activation, 1, ACTIVATIONS_MAX),
  "public",
);

/** The numbers of the withdrawn operations, in ascending order. */
export const withdrawn = keyspace(
  "withdrawn",
  ENGINE_KEYSPACES.withdrawn,
  SINGLETON_SCHEMA,
  list(integer(1, 65_535), 1, WITHDRAWN_MAX),
  "public",
);

/** Valid only for the current height or a later one, because superseded activations are deleted. */
export function versionAt(state: StateView, height: number): number {
  const activations = state.get(versions, SINGLETON_KEY) ?? [];
  return activations.findLast((it) => it.from <= height)?.version ?? 1;
}

/** The first activation of a version that this binary does not support. */
export function firstUnsupportedVersion(state: StateView): ValueOf<typeof activation> | undefined {
  return state.get(versions, SINGLETON_KEY)?.find((it) => it.version > SUPPORTED_VERSION);
}

export function isWithdrawn(state: StateView, operation: number): boolean {
  return state.get(withdrawn, SINGLETON_KEY)?.includes(operation) ?? false;
}
