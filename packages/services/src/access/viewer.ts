/**
 * N-173: decides which state entries and events a request may read. `Authenticator` turns credentials into a caller,
 * and the router gives each handler a `Viewer` for that caller. The chain database and the index check nothing, so a
 * handler that returns private data without asking its viewer leaks that data.
 *
 * The rules are not here: each keyspace and kind of event declares its visibility in the ledger. The terms are:
 * - party: a participant that the rule of a record includes, such as the buyer of an order.
 * - audience: the readers besides the parties. It is `public`, `members` (verified businesses and their staff) or
 *   `label` (anyone who names the record's unguessable key).
 * - rights: the keyspaces and events in which a company's staff and auditors read what the company reads.
 *
 * The operator, who holds an API key, sees everything. In public mode so does every other caller, except a page of an
 * unlisted origin. A machine reads what an anonymous caller reads, and what `machine-access.ts` adds. It does not read
 * as its owner.
 *
 * What must stay true:
 * - Knowing the key is the only protection of a `label` record. `canSeeEntry` is therefore only for a key that the
 *   caller may already know. Lists and searches use `canList`, or they would give the keys away.
 * - A hidden record must get the same error as a missing one. Otherwise a caller could test which records exist.
 * - The caller's identity and `seesEverything` are fixed at construction. All other access is decided from the latest
 *   state, also for old records and events. An event stream keeps one viewer, and must stop showing a company's events
 *   once a staff role has ended. The stream itself checks that its credentials are still valid.
 */

import { Problem } from "@touchmark/api";
import { equalBytes, type Id, isRejection, type Nanos } from "@touchmark/core";
import {
  allowsListing,
  audienceOf,
  auditedCompanies,
  auditorGrantOf,
  auditRights,
  decodeStored,
  decodeStoreKey,
  type Entity,
  employers,
  isBusiness,
  type Keyspace,
  keys,
  type Member,
  machineSerials,
  machines,
  manufacturingLedger,
  type Named,
  notifiers,
  numberOfKey,
  participants,
  type RoleRights,
  registry,
  rightsOf,
  routeOf,
  type StateView,
  sessions,
  staffOf,
  type Transaction,
  type Visibility,
} from "@touchmark/state";
import { ASK_FOR_TOKEN } from "./authenticator.ts";
import type { AccessMode, Caller } from "./caller.ts";
import { MACHINE_ROUTES, type MachineReader, machineCanRead, machineCanReadEvent } from "./machine-access.ts";

const EVENT_VISIBILITY = new Map(registry.events.map((it) => [it.name, it.visibility]));
const KEYSPACES_BY_NUMBER = new Map(manufacturingLedger.keyspaces.map((it) => [it.number, it]));

/** N-175: a buyer must not read what a machine signed with its earlier keys, which belonged to the seller. */
function holderOfMachineKey(state: StateView, id: Id<"mach">, key: Uint8Array): Id<"acct"> | undefined {
  const machine = state.get(machines, id);
  if (machine === undefined) return undefined;
  const { owner, model, serial } = machine;
  const registered = state.get(machineSerials, { registrant: owner, model, serial });
  const isRegistrant = registered !== undefined && equalBytes(registered, id);
  return isRegistrant || equalBytes(machine.key, key) ? owner : undefined;
}

export function holderOfKey(state: StateView, key: Uint8Array): Id<"acct"> | undefined {
  const holder = state.get(keys, key);
  if (holder?.kind === "machine") return holderOfMachineKey(state, holder.id, key);
  if (holder?.kind === "session") return state.get(sessions, holder.id)?.grantor;
  return holder?.kind === "seal" ? undefined : holder?.id;
}

/** The latest state and time. Access is always decided against them, also for past records and events. */
interface Present {
  readonly state: StateView;
  now(): Nanos;
}

/** Whether a staff role covers the data in question. */
export type RoleTest = (rights: RoleRights) => boolean;

export class Viewer {
  /** True for the operator, and in public mode for every caller but the page of an unlisted origin. */
  readonly seesEverything: boolean;
  /** The signed-in participant, if any. */
  readonly participant: Id<"acct"> | undefined;
  private readonly machine: MachineReader | undefined;
  readonly isSignedIn: boolean;
  /** Unlike `participant`, it is also set for a key that reads only public data (N-491). */
  private readonly account: Id<"acct"> | undefined;
  private readonly present: Present;

  constructor(mode: AccessMode, caller: Caller, present: Present) {
    this.seesEverything =
      caller.kind === "operator" || (mode === "public" && caller.kind !== "unlistedOrigin");
    this.participant = caller.kind === "member" ? caller.participant : undefined;
    this.machine =
      caller.kind === "machine"
        ? { id: caller.machine, owner: caller.participant, state: present.state }
        : undefined;
    this.isSignedIn = caller.kind === "member" || caller.kind === "limited" || caller.kind === "machine";
    this.account = caller.kind === "limited" ? caller.participant : this.participant;
    this.present = present;
  }

  /** N-167: a suspended participant reads only as a party. */
  isSuspended(): boolean {
    const { account, present } = this;
    return account !== undefined && present.state.get(participants, account)?.status === "SUSPENDED";
  }

  /** For a request that names the key. With an undefined `value`: whether the viewer may learn that the entry is absent. */
  canSeeEntry<K, V>(space: Keyspace<K, V>, key: K, value: V | undefined): boolean {
    if (this.machine !== undefined && machineCanRead(this.machine, space, key, value)) return true;
    if (audienceOf(space.visibility, this.present.state, { key, value }) === "label") return true;
    return this.canSee(space.visibility, { key, value }, (it) => it.reads.includes(space.name));
  }

  /** N-174: whether a list or search may show the record, and so reveal its id. */
  canList<K, V>(entity: Entity<K, V>, key: K, value: V | undefined): boolean {
    const { machine } = this;
    if (machine && this.isMachineOn(routeOf(entity)) && machineCanRead(machine, entity, key, value)) {
      return true;
    }
    return this.canSee(entity.visibility, { key, value }, (it) => it.reads.includes(entity.name));
  }

  /** Like `canList`, but being in the record's audience is not enough. */
  isPartyTo<K, V>({ name, visibility }: Keyspace<K, V>, key: K, value: V | undefined): boolean {
    if (typeof visibility === "string") return false;
    const { shared: _, ...parties } = visibility;
    return this.canSee(parties, { key, value }, (it) => it.reads.includes(name));
  }

  canSeeEvent(event: Named): boolean {
    if (this.machine !== undefined && machineCanReadEvent(this.machine, event)) return true;
    const isInRole = ({ events }: RoleRights) => events.some((it) => event.kind.startsWith(`${it}.`));
    return this.canSee(EVENT_VISIBILITY.get(event.kind) ?? "operator", event, isInRole);
  }

  /** Whether the viewer may list every subject that has this visibility. */
  canSeeAll(visibility: Visibility<never>): boolean {
    return typeof visibility === "string" ? this.canSee(visibility, undefined) : this.seesEverything;
  }

  /** N-176: decides a raw store key. An unknown keyspace or a malformed key is for the operator only. */
  canSeeStored(key: Uint8Array, value: Uint8Array | undefined): boolean {
    const space = KEYSPACES_BY_NUMBER.get(numberOfKey(key));
    if (space === undefined) return this.seesEverything;
    if (space.visibility === "label" || this.canSeeAll(space.visibility)) return true;
    if (typeof space.visibility === "string" && this.machine === undefined) return false;
    const decodedKey = decodeStoreKey(space, key);
    if (isRejection(decodedKey)) return false;
    return this.canSeeEntry(space, decodedKey, value && decodeStored(space.value, value, space.name));
  }

  /** N-175: whether the viewer is the participant that holds the signing key, or that the sender acted for. */
  isSenderOf(transaction: Pick<Transaction, "sender" | "for">): boolean {
    const { machine } = this;
    const current = machine?.state.get(machines, machine.id)?.key;
    if (current !== undefined) return equalBytes(current, transaction.sender);
    return this.is(transaction.for) || this.is(holderOfKey(this.present.state, transaction.sender));
  }

  is(id: Uint8Array | undefined): boolean {
    return id !== undefined && this.participant !== undefined && equalBytes(id, this.participant);
  }

  /** I-20, I-29: what the viewer may do as a member of this company's staff, or as its auditor. */
  rightsIn(company: Id<"acct">): RoleRights | undefined {
    const { participant, present } = this;
    const staff = participant && staffOf(present.state, company, participant, present.now());
    const rights = staff && rightsOf(staff.roles);
    const grant = participant && auditorGrantOf(present.state, company, participant, present.now());
    const all = grant?.accepted === true ? auditRights(grant.areas, rights) : rights;
    return all === undefined || this.isSuspended() ? undefined : all;
  }

  /** The companies in which the viewer may have rights. `rightsIn` decides. */
  companies(): readonly Id<"acct">[] {
    const { participant, present } = this;
    if (participant === undefined) return [];
    const employing = (present.state.get(employers, participant) ?? []).map((it) => it.company);
    return [...employing, ...(present.state.get(auditedCompanies, participant) ?? [])];
  }

  /** Denies a request about a participant's private records, unless the viewer may read them all. */
  requireSelf(id: Id<"acct">, isInRole?: RoleTest): void {
    if (!this.actsFor(id, isInRole)) throw this.denial();
  }

  /** Whether the viewer may read a participant's private records, as itself or in a role that passes the test. */
  actsFor(id: Id<"acct">, isInRole?: RoleTest): boolean {
    if (this.seesEverything || this.is(id)) return true;
    const rights = this.rightsIn(id);
    return rights !== undefined && isInRole?.(rights) === true;
  }

  /** I-24: the grant applies in public mode too, so that ending it always ends the emails. */
  requireNotifier(participant: Id<"acct">, registrar: Id<"acct">): void {
    this.requireSelf(registrar);
    const granted = this.present.state.get(notifiers, participant);
    if (granted === undefined || !equalBytes(granted, registrar) || this.isSuspended()) {
      throw new Problem("ACCESS_DENIED");
    }
  }

  /** N-557: whether the viewer is a machine that may call a route that otherwise needs a participant. */
  isMachineOn(path: string): boolean {
    return this.machine !== undefined && MACHINE_ROUTES.has(path);
  }

  /** N-557: whether the viewer is this machine, or a machine of this participant. */
  isMachineOf(id: Uint8Array): boolean {
    return (
      this.machine !== undefined && [this.machine.id, this.machine.owner].some((it) => equalBytes(it, id))
    );
  }

  /** The error for data that this viewer may not read. It must not depend on the data. */
  denial(): Problem {
    return this.isSignedIn
      ? new Problem("ACCESS_DENIED")
      : new Problem("SIGN_IN_REQUIRED", "", ASK_FOR_TOKEN);
  }

  /** N-174: the error for a record that is hidden, or whose absence is. */
  notFound(): Problem {
    const mayBeParty = this.seesEverything || (this.participant ?? this.machine) !== undefined;
    return mayBeParty ? new Problem("RECORD_NOT_FOUND") : this.denial();
  }

  private canSee<Subject>(visibility: Visibility<Subject>, subject: Subject, isInRole?: RoleTest): boolean {
    if (this.seesEverything || visibility === "public") return true;
    const id = this.participant;
    const { state } = this.present;
    if (id === undefined) return audienceOf(visibility, state, subject) === "public";
    const now = this.present.now();
    const member: Member = {
      id,
      state,
      now,
      // Most rules do not ask, and the answer needs a read.
      get isBusiness() {
        return isBusiness(state, id, now);
      },
    };
    if (allowsListing(visibility, member, subject)) return true;
    // I-20, I-29: staff and auditors read what the company reads, in the keyspaces and events of their role.
    return this.companies().some((company) => {
      const rights = this.rightsIn(company);
      const isCovered = rights !== undefined && isInRole?.(rights) === true;
      return isCovered && allowsListing(visibility, { ...member, id: company }, subject);
    });
  }
}
