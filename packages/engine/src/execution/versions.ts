/**
 * L-18: decides which rules a block runs under. Governance writes the schedule (modules/governance/upgrades.ts), and
 * the engine calls `versionsIn` before it executes anything in a block.
 *
 * The rules are a ledger version and a set of custom modules. An upgrade changes the version or one module. At most
 * one upgrade is scheduled, with its earliest start time. A validator is ready once it has declared that it can run the
 * upgrade. Separately, a vote can withdraw (disable) an operation, which needs no new program.
 *
 * An upgrade starts in the first block that meets all of these conditions:
 *
 * - The block's time has reached the scheduled time, and it is not a recovery block, which replaces validator keys.
 * - Enough validators are ready, in both the current and the next validator set. That is a quorum, plus a margin for
 *   false declarations unless the upgrade is confirmed. Suspended validators do not count as ready.
 * - No proposal that changes the schedule has passed and is still waiting for its execution.
 *
 * The decision must depend only on the parent's state and on the block, and never on the program that a node has.
 * Nodes would otherwise switch at different heights. A block runs under one set of rules from its start to its end.
 */

import {
  addNanos,
  type Digest,
  type Duration,
  digestSchema,
  encode,
  equalBytes,
  type Height,
  integer,
  list,
  type Nanos,
} from "@touchmark/core";
import { withModule } from "../records/custom.ts";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import { openProposals, proposals, UPGRADE_PROPOSAL_KEYS } from "../records/governance.ts";
import { keyspace, SINGLETON_KEY, SINGLETON_SCHEMA, type StateView } from "../store/keyspace.ts";
import { includesId } from "./checks.ts";
import {
  faultsToleratedBy,
  type KeyChange,
  nextValidatorSet,
  quorumOf,
  readValidatorSet,
  type StateWriter,
  validators,
} from "./validators.ts";
import {
  INITIAL_VERSIONS,
  type ScheduledUpgrade,
  type Upgrade,
  upgradeSchema,
  VERSION_MAX,
  type Versions,
  versions,
} from "./versions-record.ts";

const WITHDRAWN_MAX = 1_024;

/** The numbers of the withdrawn operations, in ascending order. */
export const withdrawn = keyspace(
  "withdrawn",
  ENGINE_KEYSPACES.withdrawn,
  SINGLETON_SCHEMA,
  list(integer(1, 65_535), 1, WITHDRAWN_MAX),
  "public",
);

/** L-1005: the program of version 1 schedules version 2, and knows no digests. */
export const FIRST_VERSION_WITH_DIGEST = 3;

/** L-1005: the digest of the rules of the scheduled version, and of each version that a vote has started. */
export const versionDigests = keyspace(
  "versionDigests",
  ENGINE_KEYSPACES.versionDigests,
  integer(1, VERSION_MAX),
  digestSchema,
  "public",
);

export function versionsOf(state: StateView): Versions {
  return state.get(versions, SINGLETON_KEY) ?? INITIAL_VERSIONS;
}

export function isSameUpgrade(a: Upgrade, b: Upgrade): boolean {
  return equalBytes(encode(upgradeSchema, a), encode(upgradeSchema, b));
}

export function isSameDigest(a: Digest | undefined, b: Digest | undefined): boolean {
  return a === undefined || b === undefined ? a === b : equalBytes(a, b);
}

/** L-1005: undefined unless a ledger version is scheduled. The upgrade of a module contains its own digest. */
export function scheduledDigest(state: StateView): Digest | undefined {
  const upgrade = versionsOf(state).scheduled?.upgrade;
  return upgrade?.kind === "ledger" ? state.get(versionDigests, upgrade.version) : undefined;
}

/** L-1001: otherwise a quorum could remove the validators that disagree, and then be unanimous. */
export function blockWaivers(state: StateWriter, now: Nanos, versionDelay: Duration): void {
  state.put(versions, SINGLETON_KEY, { ...versionsOf(state), noWaiverUntil: addNanos(now, versionDelay) });
}

export function isSuspendedKey(state: StateView, key: Uint8Array): boolean {
  return state.get(validators, key)?.suspendedAt !== undefined;
}

/** L-1002: a quorum must remain if f declarations are false. Suspended validators are among those f. */
export function readyNeeded(state: StateView, set: readonly Uint8Array[], isConfirmed: boolean): number {
  const undetected = faultsToleratedBy(set.length) - set.filter((key) => isSuspendedKey(state, key)).length;
  return quorumOf(set.length) + (isConfirmed ? 0 : Math.max(0, undetected));
}

/** L-1002: without a quorum that can run it, an upgrade would stop the chain, and no vote could undo it. */
export function hasReadyQuorum(state: StateView, { ready, isConfirmed }: ScheduledUpgrade): boolean {
  const isReady = (key: Uint8Array) => includesId(ready, key) && !isSuspendedKey(state, key);
  const hasQuorum = (set: readonly Uint8Array[]) =>
    set.filter(isReady).length >= readyNeeded(state, set, isConfirmed);
  // The next set can take over in the same block.
  return hasQuorum(readValidatorSet(state).current) && hasQuorum(nextValidatorSet(state));
}

/** L-1003: an outage or a backlog of timers can delay the execution of a cancellation that passed in time. */
function isScheduleChanging(state: StateView): boolean {
  const pending = UPGRADE_PROPOSAL_KEYS.flatMap((key) => state.get(openProposals, key) ?? []);
  return pending.some((id) => state.get(proposals, id)?.status === "PASSED");
}

/** Whether the upgrade waits for nothing but its time. */
export function startsWhenDue(state: StateView, scheduled: ScheduledUpgrade): boolean {
  return hasReadyQuorum(state, scheduled) && !isScheduleChanging(state);
}

/** The parts of a block that decide whether it starts an upgrade. */
export interface BlockTiming {
  readonly height: Height;
  readonly timersUntil: Nanos;
  readonly transactions: readonly { readonly time: Nanos }[];
  readonly keyChanges?: readonly KeyChange[] | undefined;
}

/** The time in the block's ledger header. */
export function blockTimeOf({ transactions, timersUntil }: BlockTiming): Nanos {
  const last = transactions.at(-1)?.time ?? timersUntil;
  return last > timersUntil ? last : timersUntil;
}

/** L-18: the rules under which a block runs. `state` is that of its parent. */
export function versionsIn(state: StateView, block: BlockTiming): Versions {
  const before = versionsOf(state);
  const { scheduled } = before;
  // K-2: a recovery replaces the nodes that declared themselves ready.
  if (scheduled === undefined || block.keyChanges !== undefined) return before;
  if (blockTimeOf(block) < scheduled.time || !startsWhenDue(state, scheduled)) return before;
  const { upgrade } = scheduled;
  const started = { ...before, from: block.height, scheduled: undefined };
  return upgrade.kind === "ledger"
    ? { ...started, active: upgrade.version }
    : { ...started, modules: withModule(before.modules, upgrade.module) };
}

export function isWithdrawn(state: StateView, operation: number): boolean {
  return state.get(withdrawn, SINGLETON_KEY)?.includes(operation) ?? false;
}
