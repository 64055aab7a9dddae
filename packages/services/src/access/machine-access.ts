/**
 * N-557: what a machine's key may read besides public data. The key is stored on an exposed host, so this is a list
 * of what a machine needs for its work, and everything else is denied.
 */

import { listShares, recordPathOf } from "@touchmark/api";
import { equalBytes, type Id, Nanos } from "@touchmark/core";
import {
  accessTerms,
  bills,
  budgetUsage,
  type FileRecord,
  fileCustody,
  fileDigests,
  fileRequests,
  files,
  firstRequests,
  isEvent,
  isListedId,
  isVersionParty,
  jobAcknowledgements,
  jobs,
  type Keyspace,
  licences,
  lots,
  machineConditions,
  machineStorageUsage,
  machines,
  type Named,
  openJobCounts,
  partMappings,
  raisedLimits,
  releasedSerials,
  routeOf,
  type StateView,
  stateUsage,
  storageUsage,
  unitSerials,
  usedSerials,
} from "@touchmark/state";

export interface MachineReader {
  readonly id: Id<"mach">;
  readonly owner: Id<"acct">;
  readonly state: StateView;
}

/** The routes that need sign-in and that a machine may call. Their handlers filter each record. */
export const MACHINE_ROUTES: ReadonlySet<string> = new Set([
  routeOf(jobs),
  recordPathOf(jobs),
  routeOf(licences),
  routeOf(fileRequests),
  routeOf(machines),
  recordPathOf(machines),
  listShares.path,
]);

interface Rule<K, V> {
  /** An undefined value is an absent entry. */
  allows(machine: MachineReader, key: K, value: V | undefined): boolean;
}

function rule<K, V>(space: Keyspace<K, V>, allows: Rule<K, V>["allows"]): [number, Rule<unknown, unknown>] {
  const typed: Rule<K, V> = { allows };
  return [space.number, typed];
}

function isSame(id: Uint8Array | undefined, expected: Uint8Array): boolean {
  return id !== undefined && equalBytes(id, expected);
}

/** A machine that was sold must not show the previous owner's records. */
function isOwn({ id, owner }: MachineReader, machine: Id<"mach"> | undefined, party: Id<"acct"> | undefined) {
  return isSame(machine, id) && isSame(party, owner);
}

function isOwnFile(machine: MachineReader, file: FileRecord | undefined): boolean {
  return isOwn(machine, file?.machine, file?.registrant);
}

function canReadExisting<K, V>(machine: MachineReader, space: Keyspace<K, V>, key: K): boolean {
  return machineCanRead(machine, space, key, machine.state.get(space, key));
}

function hasOpenJob({ id, state }: MachineReader): boolean {
  return state.get(openJobCounts, id) !== undefined;
}

/** No index leads from a version to a machine's jobs. A machine has no clock here, so roles count as expired. */
function mayNeedBill(machine: MachineReader, version: Id<"vers">): boolean {
  const { owner: id, state } = machine;
  return (
    hasOpenJob(machine) &&
    (isListedId(state, version) || isVersionParty({ id, state, now: Nanos.max }, version))
  );
}

const ENTRY_RULES: ReadonlyMap<number, Rule<unknown, unknown>> = new Map([
  rule(machines, ({ id }, key) => isSame(key, id)),
  rule(machineConditions, (it, key) => isOwn(it, key.machine, key.owner)),
  rule(jobs, (it, _, job) => isOwn(it, job?.machine, job?.maker)),
  rule(jobAcknowledgements, (it, { job }) => canReadExisting(it, jobs, job)),
  // `job.produce` needs the lots of a job, and no index leads from a lot to its jobs.
  rule(lots, ({ owner }, _, lot) => lot !== undefined && isSame(lot.owner, owner) && lot.reserved > 0),
  rule(bills, (it, version, bill) => bill === undefined || mayNeedBill(it, version)),
  rule(partMappings, (it, { owner }) => isSame(owner, it.owner) && hasOpenJob(it)),
  rule(unitSerials, ({ owner }, key) => isSame(key.maker, owner)),
  rule(usedSerials, ({ owner }, key) => isSame(key.maker, owner)),
  rule(releasedSerials, ({ owner }, key) => isSame(key.maker, owner)),
  rule(licences, (it, _, licence) => isOwn(it, licence?.machine ?? it.id, licence?.grantee)),
  rule(files, (it, _, file) => file?.attachedTo !== undefined || isOwnFile(it, file)),
  rule(accessTerms, () => true),
  rule(fileCustody, (it, file) => canReadExisting(it, files, file)),
  rule(fileDigests, (it, _, file) => file !== undefined && isOwnFile(it, it.state.get(files, file))),
  rule(fileRequests, (it, _, request) => isOwn(it, request?.machine, request?.requester)),
  rule(firstRequests, ({ owner }, key) => isSame(key.requester, owner)),
  rule(storageUsage, ({ owner }, key) => isSame(key, owner)),
  rule(stateUsage, ({ owner }, key) => isSame(key.account, owner)),
  rule(raisedLimits, ({ owner }, key) => isSame(key, owner)),
  rule(budgetUsage, ({ owner }, { payer }) => payer?.by === "machine" && isSame(payer.account, owner)),
  rule(machineStorageUsage, (it, key) => isOwn(it, key.machine, key.owner)),
]);

export function machineCanRead<K, V>(
  machine: MachineReader,
  space: Keyspace<K, V>,
  key: K,
  value: V | undefined,
): boolean {
  return ENTRY_RULES.get(space.number)?.allows(machine, key, value) ?? false;
}

/** Tasks read the ids of new records from these events. */
export function machineCanReadEvent(machine: MachineReader, event: Named): boolean {
  if (isEvent(event, "unit.made", "batch.made")) {
    return event.job !== undefined && canReadExisting(machine, jobs, event.job);
  }
  if (isEvent(event, "file.registered")) return isOwnFile(machine, machine.state.get(files, event.file));
  return isEvent(event, "file.requested") && canReadExisting(machine, fileRequests, event.request);
}
