/** L-40: the ledger versions that this binary supports, and the numbers that belong to each. */
import { isCustomNumber } from "../records/custom.ts";

/**
 * Where the numbers of a version start. `handler` covers operations, timers, events and refusal codes, and
 * `record` covers keyspaces and parameters. Lower numbers belong to earlier versions.
 */
export interface VersionStart {
  readonly version: number;
  readonly handler: number;
  readonly record: number;
}

/**
 * The versions after version 1, in ascending order. A new one must not change the results of earlier ones (L-1024).
 * See "Changing a running chain" in the module guide.
 */
export const LATER_VERSIONS: readonly VersionStart[] = [];

export function latestVersion(later: readonly VersionStart[]): number {
  return later.at(-1)?.version ?? 1;
}

/** The ledger version that introduced a number. N-471: custom numbers are valid in every version. */
export function versionOfNumber(range: "handler" | "record", number: number, later = LATER_VERSIONS): number {
  return isCustomNumber(number) ? 1 : latestVersion(later.filter((it) => it[range] <= number));
}
