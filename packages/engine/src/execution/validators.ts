/**
 * L-19: validator set membership. Governance calls these functions, and the engine switches to the next set
 * in the first block of an epoch. A joiner is a future validator that already runs its lane (its chain of
 * receive timestamps) but does not vote yet. A member is any key with one of these statuses:
 *
 * WAITING → JOINING   when a joiner slot is free, which starts the key's lane
 * JOINING → READY     by `validator.ready`, after the lane has run for the joining period
 * READY → ACTIVE      at the next epoch
 * ACTIVE → LEAVING    by a vote; the record is removed at the next epoch
 * ACTIVE → SUSPENDED  on evidence of misbehaviour; the key stays in the set until it is removed or replaced
 *
 * Per epoch, at most max(1, f) validators join and at most that many leave.
 */

import {
  addNanos,
  assert,
  compareBytes,
  digestSchema,
  Epoch,
  Height,
  integer,
  list,
  must,
  Nanos,
  optional,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { ENGINE_KEYSPACES, MEMBERS_MAX, VALIDATORS_MAX } from "../records/engine.ts";
import { choice } from "../records/fields.ts";
import { acct, keys, publicKey } from "../records/identity.ts";
import { joiningPeriod } from "../records/parameters.ts";
import {
  type Keyspace,
  keyspace,
  SINGLETON_KEY,
  SINGLETON_SCHEMA,
  type StateView,
} from "../store/keyspace.ts";
import { endorsedKey } from "./certificates.ts";
import { includesId, isSameId, withoutId } from "./checks.ts";
import { check, refuse } from "./refusal.ts";

/** E-1: as many as consensus allows. An operator has at most one joiner, so f operators hold at most f slots. */
export const JOINER_SLOTS = 10;

const validatorRecord = tuple({
  participant: acct,
  status: choice(["JOINING", "READY", "ACTIVE", "LEAVING", "SUSPENDED", "WAITING"]),
  /** When the key was admitted. Earlier keys get a joiner slot first. */
  since: Nanos.schema,
  /** When the joiner got its slot and its lane started. */
  runsSince: optional(Nanos.schema),
  /** The key that leaves the set when this one joins. */
  replaces: optional(publicKey),
  suspendedAt: optional(Height.schema),
  /** K-1: the offline key that signs for this validator after the loss of a quorum. It never changes. */
  recovery: trailing(endorsedKey),
  /** K-1: the recovery key of the key that this one replaces. The node endorses it, unless it has another. */
  formerRecoveryKey: trailing(publicKey),
  /** L-59: the digest of the next ledger secret, which this validator's node holds. */
  nextSecret: trailing(digestSchema),
  /** G-4: when the validator regains its full allowance of key rotations. */
  rotationsRefillAt: trailing(Nanos.schema),
});
type ValidatorRecord = ValueOf<typeof validatorRecord>;
export const validators = keyspace(
  "validators",
  ENGINE_KEYSPACES.validators,
  publicKey,
  validatorRecord,
  "public",
);

/** `current` is the epoch's validator set and `members` is every key with a record. Both are sorted. */
const setRecord = tuple({
  epoch: Epoch.schema,
  current: list(publicKey, 1, VALIDATORS_MAX),
  members: list(publicKey, 1, MEMBERS_MAX),
  /** K-2: after a recovery block, the set of the epoch that it ends. `current` is then already the next set. */
  retired: trailing(list(publicKey, 1, VALIDATORS_MAX)),
});
type SetRecord = ValueOf<typeof setRecord>;
export const validatorSet = keyspace(
  "validatorSet",
  ENGINE_KEYSPACES.validatorSet,
  SINGLETON_SCHEMA,
  setRecord,
  "public",
);

/** BK-7: how many recovery blocks the chain has. Absent if there are none. */
export const recoveryCount = keyspace(
  "recoveryCount",
  ENGINE_KEYSPACES.recoveryCount,
  SINGLETON_SCHEMA,
  integer(1, Number.MAX_SAFE_INTEGER),
  "public",
);

/** The write access that both Context and Overlay provide. */
export interface StateWriter extends StateView {
  put<K, V>(space: Keyspace<K, V>, key: K, value: V): void;
  remove<K>(space: Keyspace<K, unknown>, key: K): void;
}

export interface Member extends ValidatorRecord {
  readonly key: Uint8Array;
}

export function readValidatorSet(state: StateView): SetRecord {
  return must(state.get(validatorSet, SINGLETON_KEY), "the validator set");
}

export function readMembers(state: StateView): readonly Member[] {
  return readValidatorSet(state).members.map((key) => ({
    key,
    ...must(state.get(validators, key), "a member's validator record"),
  }));
}

export function faultsToleratedBy(n: number): number {
  return Math.floor((n - 1) / 3);
}

/** ⌈(n + f + 1) / 2⌉, the same quorum as in consensus. */
export function quorumOf(n: number): number {
  return Math.ceil((n + faultsToleratedBy(n) + 1) / 2);
}

/** The number of validators that may join, and that may leave, in one epoch. */
export function maxChangesPerEpoch(n: number): number {
  return Math.max(1, faultsToleratedBy(n));
}

/**
 * Queue order for joiner slots. Key rotations need no vote, so they come after new validators and cannot
 * starve them. Ties are broken by admission time, then by key.
 */
function byAdmission(a: Member, b: Member): number {
  const isRotationA = a.replaces !== undefined;
  const isRotationB = b.replaces !== undefined;
  if (isRotationA !== isRotationB) return isRotationA ? 1 : -1;
  if (a.since !== b.since) return a.since < b.since ? -1 : 1;
  return compareBytes(a.key, b.key);
}

/** The validator set of the next epoch if it started now, in ascending order. */
export function nextValidatorSet(state: StateView): readonly Uint8Array[] {
  const { current } = readValidatorSet(state);
  const members = readMembers(state);
  const max = maxChangesPerEpoch(current.length);
  const ready = members.filter((it) => it.status === "READY").sort(byAdmission);
  const leaving = members.filter((it) => it.status === "LEAVING").sort(byAdmission);
  const added: Member[] = [];
  const removed: Uint8Array[] = [];
  for (const member of ready) {
    if (added.length === max) break;
    if (member.replaces === undefined) {
      if (current.length + added.length < VALIDATORS_MAX) added.push(member);
    } else if (removed.length < max) {
      added.push(member);
      removed.push(member.replaces);
    }
  }
  for (const { key } of leaving) {
    if (removed.length === max) break;
    // The set must never become empty.
    if (!includesId(removed, key) && current.length - removed.length + added.length > 1) removed.push(key);
  }
  const staying = current.filter((key) => !includesId(removed, key));
  return [...staying, ...added.map((it) => it.key)].sort(compareBytes);
}

/** E-1: the joiners, whose lanes run alongside those of the validators, in ascending order. */
export function joinersOf(state: StateView): readonly Uint8Array[] {
  return readMembers(state)
    .filter(isJoining)
    .map((it) => it.key)
    .sort(compareBytes);
}

function isJoining({ status }: ValidatorRecord): boolean {
  return status === "JOINING" || status === "READY";
}

/**
 * E-1, E-2: fills the joiner slots at the end of each block. A joiner's lane runs only while the joiner holds
 * a slot, so the wait before `validator.ready` starts when it gets the slot.
 *
 * `now` must be the block's time, not a timer's due time, which can be far in the past (L-11).
 */
export function assignJoinerSlots(state: StateWriter, now: Nanos): void {
  const members = readMembers(state);
  const free = JOINER_SLOTS - members.filter(isJoining).length;
  const waiting = members.filter((it) => it.status === "WAITING").sort(byAdmission);
  for (const { key, ...record } of waiting.slice(0, free)) {
    state.put(validators, key, { ...record, status: "JOINING", runsSince: now });
  }
}

export function suspendedOf(state: StateView): readonly Uint8Array[] {
  return readMembers(state)
    .filter((it) => it.suspendedAt !== undefined)
    .map((it) => it.key);
}

/** Whether a validator was suspended at this height, which ends the epoch early. */
export function suspendsAt(state: StateView, height: Height): boolean {
  return readMembers(state).some((it) => it.suspendedAt === height);
}

/** Switches to the next validator set if `epoch` is a new epoch. */
export function advanceEpoch(state: StateWriter, epoch: Epoch): void {
  const set = readValidatorSet(state);
  assert(epoch >= set.epoch, "the epoch must not decrease");
  if (epoch === set.epoch) return;
  if (set.retired !== undefined) {
    state.put(validatorSet, SINGLETON_KEY, { epoch, current: set.current, members: set.members });
    return;
  }
  const current = nextValidatorSet(state);
  const members: Uint8Array[] = [];
  for (const { key, ...record } of readMembers(state)) {
    const hasLeft = includesId(set.current, key) && !includesId(current, key);
    if (hasLeft) {
      state.remove(validators, key);
      continue;
    }
    members.push(key);
    const hasJoined = includesId(current, key) && !includesId(set.current, key);
    if (hasJoined) state.put(validators, key, { ...record, status: "ACTIVE", replaces: undefined });
  }
  state.put(validatorSet, SINGLETON_KEY, { epoch, current, members });
}

/** K-2: a validator key that a recovery retires. A key without a successor leaves the set. */
export interface KeyChange {
  readonly previous: Uint8Array;
  /** The new key, and its endorsement of the operator's recovery key. */
  readonly next: { readonly key: Uint8Array; readonly endorsement: Uint8Array } | undefined;
}

/** K-2: gives validators new keys. Each keeps its operator and status, so a recovery ends no suspension. */
export function recoverValidators(state: StateWriter, changes: readonly KeyChange[]): void {
  const retired = readValidatorSet(state).current;
  state.put(recoveryCount, SINGLETON_KEY, (state.get(recoveryCount, SINGLETON_KEY) ?? 0) + 1);
  for (const { previous, next } of changes) {
    const record = state.get(validators, previous);
    assert(record !== undefined && includesId(retired, previous), "K-2: only a current key can be retired");
    dropReplacement(state, previous);
    state.remove(validators, previous);
    const { current, members, epoch } = readValidatorSet(state);
    const replaced = (all: readonly Uint8Array[]) =>
      [...withoutId(all, previous), ...(next === undefined ? [] : [next.key])].sort(compareBytes);
    state.put(validatorSet, SINGLETON_KEY, {
      epoch,
      current: replaced(current),
      members: replaced(members),
      retired,
    });
    if (next === undefined) continue;
    assert(state.get(keys, next.key) === undefined, "K-2: a new validator key must be unused");
    state.put(keys, next.key, { kind: "validator", id: record.participant });
    const recovery = record.recovery && { ...record.recovery, endorsement: next.endorsement };
    // L-59: the node may have lost the secret with its disk.
    state.put(validators, next.key, { ...record, recovery, nextSecret: undefined });
  }
}

/** K-1: the validator's recovery key, even if its current validator key has not endorsed it yet. */
export function recoveryKeyOf(record: ValidatorRecord | undefined): Uint8Array | undefined {
  return record?.recovery?.key ?? record?.formerRecoveryKey;
}

interface Admission {
  readonly key: Uint8Array;
  readonly participant: ValidatorRecord["participant"];
  readonly now: Nanos;
  readonly replaces?: Uint8Array | undefined;
}

export function admitValidator(state: StateWriter, { key, participant, now, replaces }: Admission): void {
  const set = readValidatorSet(state);
  check(state.get(validators, key) === undefined, "DUPLICATE");
  check(set.members.length < MEMBERS_MAX, "TOO_MANY_OPEN");
  if (replaces !== undefined) {
    check(includesId(set.current, replaces), "NOT_FOUND");
    check(replacementOf(state, replaces) === undefined, "DUPLICATE");
  }
  state.put(validators, key, {
    participant,
    status: "WAITING",
    since: now,
    runsSince: undefined,
    replaces,
    suspendedAt: undefined,
    formerRecoveryKey: recoveryKeyOf(replaces && state.get(validators, replaces)),
  });
  state.put(validatorSet, SINGLETON_KEY, { ...set, members: [...set.members, key].sort(compareBytes) });
}

/** The pending key that will replace this one, if any. */
function replacementOf(state: StateView, replaced: Uint8Array): Member | undefined {
  return readMembers(state).find((it) => isSameId(it.replaces, replaced));
}

/** Implements `validator.ready`. The joiner must have followed the chain for the joining period. */
export function markReady(state: StateWriter, key: Uint8Array, now: Nanos): void {
  const record = state.get(validators, key) ?? refuse("NOT_FOUND");
  const { status, runsSince } = record;
  check(status === "JOINING" && runsSince !== undefined, "WRONG_STATUS", {
    reason: "the validator is not joining",
  });
  check(now >= addNanos(runsSince, joiningPeriod(state)), "NOT_YET_VALID");
  state.put(validators, key, { ...record, status: "READY" });
}

/**
 * Removes an active validator at the next epoch, or a pending one immediately. Any pending replacement is
 * dropped too, so that the operator cannot evade removal by rotating its key.
 */
export function removeValidator(state: StateWriter, key: Uint8Array): void {
  const record = state.get(validators, key) ?? refuse("NOT_FOUND");
  dropReplacement(state, key);
  if (includesId(readValidatorSet(state).current, key)) {
    state.put(validators, key, { ...record, status: "LEAVING" });
  } else {
    dropMember(state, key);
  }
}

function dropMember(state: StateWriter, key: Uint8Array): void {
  const set = readValidatorSet(state);
  state.remove(validators, key);
  const members = withoutId(set.members, key);
  state.put(validatorSet, SINGLETON_KEY, { ...set, members });
}

function dropReplacement(state: StateWriter, key: Uint8Array): void {
  const replacement = replacementOf(state, key);
  if (replacement !== undefined) dropMember(state, replacement.key);
}

/**
 * Suspends a validator on evidence of misbehaviour. Its lane stops at the next epoch. Any pending replacement
 * key is dropped, so the operator can only return through a vote.
 */
export function suspendValidator(state: StateWriter, key: Uint8Array, height: Height): void {
  const record = state.get(validators, key) ?? refuse("NOT_FOUND");
  check(record.suspendedAt === undefined, "DUPLICATE");
  if (!includesId(readValidatorSet(state).current, key)) {
    removeValidator(state, key);
    return;
  }
  dropReplacement(state, key);
  const status = record.status === "ACTIVE" ? "SUSPENDED" : record.status;
  state.put(validators, key, { ...record, status, suspendedAt: height });
}
