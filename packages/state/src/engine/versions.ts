/**
 * L-18: the ledger version in force at each height, and the operations that a vote has withdrawn (disabled).
 */

import { Height, integer, list, tuple, type ValueOf, versionOf } from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import { keyspace, SINGLETON_KEY, SINGLETON_SCHEMA, type StateView } from "../store/keyspace.ts";
import type { Named, Registry } from "./registry.ts";
import { LATER_VERSIONS, latestVersion } from "./version-numbers.ts";

export const VERSION_MAX = 65_535;

/** The newest ledger version that this binary supports. It must not execute newer blocks (N-41). */
export const SUPPORTED_VERSION = latestVersion(LATER_VERSIONS);

/** L-41: the first ledger version that supports the operation with these field values. */
export function requiredVersion(
  registry: Pick<Registry, "operation" | "operationSchema" | "extendedOperations">,
  op: Named,
): number {
  const { since } = registry.operation(op.kind);
  if (!registry.extendedOperations.has(op.kind)) return since;
  return Math.max(since, versionOf(registry.operationSchema, op));
}

/** The most version activations stored, counting the one in force and the scheduled ones. */
export const ACTIVATIONS_MAX = 16;
const WITHDRAWN_MAX = 1_024;

const activation = tuple({ version: integer(1, VERSION_MAX), from: Height.schema });

/**
 * The activation in force and the scheduled ones, in ascending order. Version 1 has no entry. A chain that
 * starts at a later version has an activation from height 0.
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

export type Activation = ValueOf<typeof activation>;

export interface VersionSchedule {
  /** The version of the block at the state's height. */
  readonly active: number;
  readonly scheduled: readonly Activation[];
}

/** Splits the `versions` entry of the state at this height. */
export function versionSchedule(
  activations: readonly Activation[] | undefined,
  height: number,
): VersionSchedule {
  return {
    active: activations?.findLast((it) => it.from <= height)?.version ?? 1,
    scheduled: activations?.filter((it) => it.from > height) ?? [],
  };
}

/** Valid only for the current height or a later one, because superseded activations are deleted. */
export function versionAt(state: StateView, height: number): number {
  return versionSchedule(state.get(versions, SINGLETON_KEY), height).active;
}

/** The first activation of a version that this binary does not support. */
export function firstUnsupportedVersion(state: StateView): Activation | undefined {
  return state.get(versions, SINGLETON_KEY)?.find((it) => it.version > SUPPORTED_VERSION);
}

export function isWithdrawn(state: StateView, operation: number): boolean {
  return state.get(withdrawn, SINGLETON_KEY)?.includes(operation) ?? false;
}
