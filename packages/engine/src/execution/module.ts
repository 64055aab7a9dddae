/**
 * The API that modules are written against. See docs/guide/writing-a-module.md.
 *
 * A module is a set of handlers, mostly operations and timers. An operation is one step of a signed transaction. A
 * timer is a call that a handler schedules for a later time, and has no sender. A handler reads and writes records,
 * moves money and emits events only through its `Context`. It rejects its input with a refusal, which is a code with
 * details. A fault is a bug in a handler, such as an exception. A node reports it as the refusal HANDLER_FAULT, but
 * stops for a `FatalError` or a fault in a critical timer.
 *
 * The declaration around `run` is also part of the rules. Before an operation runs, the engine checks `by`, `rights`
 * and `objects` against the signing key. That proves only that the key may act for the participant `ctx.acting`.
 * `run` must still check that this participant may touch the records that the fields name.
 *
 * These must stay true:
 *
 * - `run` is a deterministic function of the state, its fields and the context. With a clock, randomness or a variable
 *   that outlasts the call, nodes would compute different state roots.
 * - A refusal rolls back the whole transaction or the timer's run, so checks do not have to precede writes. Values
 *   from `get` are shared with the cache and must never be modified, because no rollback would undo that.
 * - A handler lists every event that it can emit and every code that it can refuse with, including those of the
 *   functions that it calls. Anything else is a fault. Only an operation can leave out the common codes.
 * - The number of an operation, timer or event never changes and is never reused. Signed transactions, pending timers
 *   and old receipts are decoded with it.
 */

import {
  type Digest,
  type Duration,
  domainDigest,
  domainDigestOfParts,
  Epoch,
  type Fields,
  type Hasher,
  type Height,
  type Id,
  type IdKind,
  type KeyCheck,
  type Nanos,
  type Schema,
  type SignatureVerifier,
  type TupleOf,
} from "@touchmark/core";
import type { LedgerSecret } from "../merkle/ledger-secret.ts";
import type { Catalog, CatalogPart, ParameterName, ParameterValue, RefusalCode } from "../records/catalog.ts";
import type { ActionFormat } from "../records/manifest.ts";
import type { ApprovalRequest, Outflow } from "../records/staff.ts";
import type { Keyspace, Visibility } from "../store/keyspace.ts";
import type { Rights, StaffCost } from "../store/rights.ts";
import type { StaffRole } from "../store/staff-roles.ts";
import type { CertificateVerifier } from "./certificates.ts";
import type { GoodsReport } from "./limits/goods-reports.ts";
import { type Named, schemaOf } from "./named.ts";
import type { Refusal } from "./refusal.ts";

const NO_EPOCH = Epoch.of(0);

/** The chain id, the ledger secret and the cryptographic functions, which are the same on every node. */
export interface Chain {
  readonly chainId: string;
  /** L-30: the secret of the genesis, which is `ZERO_SECRET` on a public chain. */
  readonly secret: LedgerSecret;
  /** L-59: the other secrets that this node holds. The state says which one is in force. */
  readonly laterSecrets?: readonly LedgerSecret[];
  readonly hasher: Hasher;
  readonly verifier: SignatureVerifier;
  /** W-26: whether a public key is well-formed and safe. Checked once, when the key is registered. */
  readonly isRegistrableKey: KeyCheck;
  readonly certificates: CertificateVerifier;
}

export type ChainHasher = Pick<Chain, "chainId" | "hasher">;
export type SaltSource = Pick<Chain, "chainId" | "hasher" | "secret">;

/** W-9: a digest bound to the chain and to a purpose. Ledger digests do not depend on the epoch. */
export function chainDigest({ chainId, hasher }: ChainHasher, type: string, bytes: Uint8Array): Digest {
  return domainDigest(hasher, { type, chainId, epoch: NO_EPOCH }, bytes);
}

/** The `chainDigest` of the concatenated parts. At most one part may vary in length. */
export function chainDigestOfParts(
  { chainId, hasher }: ChainHasher,
  type: string,
  parts: readonly Uint8Array[],
): Digest {
  return domainDigestOfParts(hasher, { type, chainId, epoch: NO_EPOCH }, parts);
}

/** L-7: the kind of key that signed, which determines the operations it may send. */
export type Via =
  /** The participant's current key. */
  | "key"
  /** The participant's recovery key, which is normally kept offline. */
  | "recovery"
  /** The key replaced by the last rotation. For a limited time it can object to further key changes. */
  | "previous"
  | "session"
  /** A delegate's current key, or a staff member's session. The transaction's `for` field names the delegator. */
  | "delegation"
  /** A machine's key, acting for the machine's owner. */
  | "machine"
  /** The consensus key of a current or future validator, for transactions that its node sends itself. */
  | "validator"
  /** A key that is not in the state. It can only register itself. */
  | "unregistered";

/** The keys that may sign an operation that does not set `by`. */
export const DEFAULT_VIA: readonly Via[] = ["key", "session", "delegation"];

/** Identifies a function that only its hook can call, so the function keeps its types. */
export type HookHandler = symbol;

export interface HashedEvent {
  /** A view of a shared buffer. Copy it to store it. */
  readonly bytes: Uint8Array;
  readonly digest: Digest;
}

/** The state access and execution details available to `run`. */
export interface Context {
  /** L-9: its functions charge the quota, as do the methods below. */
  readonly chain: Chain;
  readonly catalog: Catalog;
  /** L-59: has the ledger secret of this block. */
  readonly salts: SaltSource;
  readonly height: Height;
  readonly epoch: Epoch;
  /** The hash of the block that is being executed. Its leader can influence it. */
  readonly blockHash: Digest;
  /** The transaction's consensus timestamp. In a timer, its due time (L-10) or the time of its retry (L-52). */
  readonly now: Nanos;
  /** The latest time in this block. A timer that is due after it runs in a later block. */
  readonly blockEnd: Nanos;
  /** L-9: the quota units that the transaction or timer has used so far. */
  readonly cost: number;
  /** The id of the running transaction or timer. */
  readonly cause: Digest;
  /** The index of the operation in its transaction, or 0 in a timer. */
  readonly opIndex: number;
  /** The running operation or timer. The checks that the engine runs itself have no number. */
  readonly handler: { readonly name: string; readonly number?: number };
  readonly via: Via | "timer";
  /** The signing key. Not available in a timer. */
  readonly sender: Uint8Array;
  /**
   * The participant that the operation acts for: the owner of the key, session or machine, or the delegator.
   * Not available in a timer.
   */
  readonly acting: Id<"acct">;
  /** The machine that signed, if `via` is "machine". */
  readonly machine: Id<"mach"> | undefined;
  /** The participant that acts for `acting`, if `via` is "delegation". After an approval, it is the requester. */
  readonly delegate: Id<"acct"> | undefined;
  /** I-22: the staff member who has approved the operation. Absent if the company's key has. */
  readonly approver: Id<"acct"> | undefined;
  /** I-32: whether staff act without the company's key. An integration is limited only under a cost cap. */
  readonly isLimited: boolean;

  /** Values are immutable. To change one, `put` a copy. */
  get<K, V>(keyspace: Keyspace<K, V>, key: K): V | undefined;
  /** Like `get`, but refuses with NOT_FOUND if the entry does not exist. */
  require<K, V>(keyspace: Keyspace<K, V>, key: K): V;
  put<K, V>(keyspace: Keyspace<K, V>, key: K, value: V): void;
  remove<K>(keyspace: Keyspace<K, unknown>, key: K): void;

  /** L-9: charges for the steps of a search in memory, which no read or write accounts for. */
  chargeSteps(steps: number): void;
  /**
   * L-102: charges for work that runs later. In an operation, the acting company pays, and the engine refuses the
   * operation if that company's queue is full. In a timer, `company` pays, and nothing is refused.
   */
  chargeLaterWork(company: Id<"acct">, bytes: number): void;
  /** W-10: returns a new deterministic id. */
  newId<Kind extends IdKind>(kind: Kind): Id<Kind>;
  /** I-23: like `newId`, and starts the record's list of staff actions. Others get one when an operation names them. */
  newTrackedId<Kind extends IdKind>(kind: Kind): Id<Kind>;
  /** The event must be listed in the `events` of the running operation or timer. */
  emit<const F extends Fields>(event: EventDefinition<F>, fields: TupleOf<F>): Named;
  /** L-31: the encoding and the salted digest that the receipt has for a result of `emit`. Charges two hashes. */
  hashEvent(event: Named): HashedEvent;
  /** L-10: schedules the timer. Setting it again with the same due time and fields has no effect. */
  setTimer<const F extends Fields>(timer: TimerName<F>, due: Nanos, fields: TupleOf<F>): void;
  /** Cancels the timer that was set with the same arguments, if there is one. */
  cancelTimer<const F extends Fields>(timer: TimerName<F>, due: Nanos, fields: TupleOf<F>): void;
  /** L-53: for governance. Removes a parked timer and runs its `refund`. Returns false for a custom timer. */
  endParkedTimer(number: number): boolean;
  parameter<Name extends ParameterName>(name: Name): ParameterValue<Name>;
  /**
   * L-8: deducts `amount` from the spending limit of the session or delegation in use, if any. Refuses if the
   * limit is too low. The payments module calls this whenever it debits the acting participant.
   */
  spend(currency: string, amount: number): void;
  /**
   * I-21: counts money that `payer` loses without a debit, such as released escrow or a new debt, against the
   * limit of a staff member who acts for `payer`.
   */
  countOutflow(payer: Id<"acct">, currency: string, amount: number): void;
  /** I-21: a staff member needs an approval for this transaction, because no limit can measure what it gives away. */
  requireApproval(): void;
  /**
   * I-21: counts trade that moves no money on the ledger. Without `cost`, no limit can measure it. For
   * an integration, it counts only against a cap.
   */
  countTrade(cost?: Outflow): void;
  /** I-32: reports a write or an effect of this operation, or permits an effect. Ignored unless `isLimited`. */
  reportGoods(report: GoodsReport): void;
  /** I-21: sets the most that this transaction may cost. Refuses a sender that is not staff. */
  capCost(cost: Outflow | undefined): void;
  /** I-22: the rest of the transaction runs as this request, with the requester's role. */
  continueApproved(request: ApprovalRequest, roles: readonly StaffRole[]): void;
  /**
   * Runs a step and returns its refusal instead of failing the operation. A refused step is rolled back. In
   * "dryRun" mode the step is always rolled back, and its events do not have to be declared.
   */
  attempt(run: () => void, mode: "apply" | "dryRun"): Refusal | undefined;
  operationOf(number: number): Operation | undefined;
  parameterNameOf(number: number): ParameterName | undefined;
  /** Looks up an optional domain by name. Returns undefined for a required domain. */
  optionalDomain(name: string): Domain | undefined;
  /** The handlers of all modules. Use them through `Hook.call`. */
  readonly hookHandlers: readonly HookHandler[];
  /** G-5: executes a kind of proposal that a module declares. */
  runAction(action: Named): void;
}

/** An event that operations and timers emit into receipts, for indexers and clients. */
export interface EventDefinition<F extends Fields = Fields, Name extends string = string> {
  readonly name: Name;
  readonly number: number;
  readonly fields: F;
  /** The encoding of the event in a receipt. Built on first use, because most threads need only the registry's. */
  schema(): Schema<Named>;
  readonly visibility: Visibility<TupleOf<F>>;
  /** N-160: every reader of a unit's digital thread gets this event's fields there. */
  readonly onPassports?: "all" | "open";
}

export function event<const F extends Fields, Name extends string = string>(
  name: Name,
  number: number,
  fields: F,
  visibility: NoInfer<Visibility<TupleOf<F>>>,
): EventDefinition<F, Name> {
  let built: Schema<Named> | undefined;
  const schema = () => {
    built ??= schemaOf([{ name, number, fields }]);
    return built;
  };
  return { name, number, fields, schema, visibility };
}

interface Handler<F extends Fields, E extends EventDefinition> {
  readonly name: string;
  /** The wire number, from the range assigned to the module. Never changed or reused. */
  readonly number: number;
  readonly fields: F;
  /** The preconditions and effects, in prose, for docs/reference/operations.md. */
  readonly description: string;
  /** Every code that `run` can refuse with, other than the `commonCodes`. */
  readonly codes: readonly RefusalCode[];
  /** `EventOf` is derived from these types, so do not widen a list to `EventDefinition[]`. */
  readonly events: readonly E[];
}

export interface Operation<F extends Fields = Fields, E extends EventDefinition = EventDefinition>
  extends Handler<F, E> {
  /** Who may send the operation, in prose, for docs/reference/operations.md. */
  readonly who: string;
  /** The keys that may sign the operation. Defaults to DEFAULT_VIA. */
  readonly by?: readonly Via[];
  readonly rights: Rights;
  /** I-21: required if staff can sign the operation, except in a custom module. */
  readonly staffCost?: StaffCost;
  /** I-21, I-32: it promises goods or gives away a right to them. That is a transfer, and never runs under a cost cap. */
  readonly isDisposal?: boolean;
  /** I-23: it costs nothing, and many requests or sign-ins must not push payments out of the staff log. */
  readonly isUnlogged?: boolean;
  /** L-100: a business's import allowance can pay for it. */
  readonly isImport?: boolean;
  /** L-102: the work that it queues can use the reserve, although the operation is not essential. */
  readonly usesQueueReserve?: boolean;
  /** Its fields hold a file's key, which the recipient could use even if the operation is never signed. */
  readonly carriesFileKey?: boolean;
  /** T-19: it ends a grant. A node can falsely deny that the grant exists, so clients send it all the same. */
  readonly isRevocation?: boolean;
  /** L-1025: it only decodes. The ledger sets this for the catalog's `retiredOperations`. */
  readonly isRetired?: true;
  /** L-18: suspended participants can run the operation, and governance cannot disable it. */
  readonly alwaysAllowed?: boolean;
  /**
   * L-24: `run` verifies a secure chip's signature and writes nothing before that, so the engine can find the
   * signature with a dry run and have it verified in parallel. L-9: the operation costs at least 10.
   */
  readonly verifiesChip?: boolean;
  /** L-8: the ids that the operation touches. A scope that restricts `objects` must list all of them. */
  objects?(fields: TupleOf<F>): readonly Uint8Array[];
  run(ctx: Context, fields: TupleOf<F>): void;
}

export interface TimerDefinition<F extends Fields = Fields, E extends EventDefinition = EventDefinition>
  extends Handler<F, E> {
  /** L-51: a fault stops the node. Governance needs its own timers to repair any other fault. */
  readonly isCritical?: boolean;
  /** L-52: a refusal that is not listed in `codes`, even a common one, parks the timer. */
  run(ctx: Context, fields: TupleOf<F>): void;
  /**
   * L-54: makes this a period for a response, which pauses during an outage. It adds `by` to the deadline in the
   * timer's record and returns the new deadline. The engine then moves the timer there. See `postponeUntil`.
   */
  postpone?(ctx: Context, fields: TupleOf<F>, by: Duration): Nanos;
  /** L-53: ends the record of the parked timer and returns its money to the payers, with the timer's `events`. */
  refund?(ctx: Context, fields: TupleOf<F>): void;
}

/** Enough to set a timer without importing its implementation. */
export type TimerName<F extends Fields = Fields> = Pick<TimerDefinition<F>, "name" | "fields">;

type WithDefaults<T extends Handler<Fields, EventDefinition>> = Omit<T, "codes" | "events"> &
  Partial<Pick<T, "codes" | "events">>;

/** I-21: there is no default cost, so an operation either has no staff roles or declares one. */
type CostDeclaration =
  | { readonly rights: { readonly staff: readonly []; readonly withApproval?: never } }
  | { readonly staffCost: StaffCost };

/** Defines an operation and infers the types of its fields. `codes` and `events` default to none. */
export function operation<const F extends Fields, E extends EventDefinition = never>(
  definition: WithDefaults<Operation<F, E>> & CostDeclaration,
): Operation<F, E> {
  return customOperation<F, E>(definition);
}

/** N-472: the `operation` of custom modules. Its `staffCost` is optional, because released modules have none. */
export function customOperation<const F extends Fields, E extends EventDefinition = never>(
  definition: WithDefaults<Operation<F, E>>,
): Operation<F, E> {
  return { codes: [], events: [], ...definition, rights: effectiveRights(definition) };
}

/** I-21: if the cost needs an approver, no role may send the operation alone. */
function effectiveRights({ rights, staffCost }: Pick<Operation, "rights" | "staffCost">): Rights {
  const needsApprover = staffCost !== undefined && "approver" in staffCost;
  if (!needsApprover) return rights;

  const { staff, withApproval = [] } = rights;
  return { ...rights, staff: [], withApproval: [...staff, ...withApproval] };
}

export function timer<const F extends Fields, E extends EventDefinition = never>(
  definition: WithDefaults<TimerDefinition<F, E>>,
): TimerDefinition<F, E> {
  return { codes: [], events: [], ...definition };
}

/** G-5: executes a kind of proposal. Its format and voting rule are in the `actions` of a manifest. */
export interface ActionHandler<F extends Fields = Fields, E extends EventDefinition = EventDefinition>
  extends Pick<Handler<F, E>, "name" | "fields" | "codes" | "events"> {
  run(ctx: Context, fields: TupleOf<F>): void;
}

export function actionHandler<const F extends Fields, E extends EventDefinition = never>(
  { name, fields }: ActionFormat<string, F>,
  handler: Omit<ActionHandler<F, E>, "name" | "fields">,
): ActionHandler<F, E> {
  return { name, fields, ...handler };
}

/**
 * A module's behaviour. Operations are keyed by name so that the `Op` type can be derived from them. Its
 * keyspaces and refusal codes are declared in its manifest.
 */
export interface Module {
  readonly name: string;
  readonly operations: Readonly<Record<string, Operation>>;
  readonly timers: readonly TimerDefinition[];
  readonly actions?: readonly ActionHandler[];
  readonly hooks?: readonly HookHandler[];
  /** L-1025: nothing sets these any more, but those that are already set still run. */
  readonly retiredTimers?: readonly TimerDefinition[];
  /** L-1025: nothing emits these any more, but old receipts have them. */
  readonly retiredEvents?: readonly EventDefinition[];
}

/** A set of modules with their manifests and parameters. Every module belongs to exactly one domain. */
export interface Domain extends CatalogPart {
  readonly name: string;
  /** A network can do without it, so no required domain may depend on it. */
  readonly isOptional: boolean;
  /** The domains of its package whose code it imports. `pnpm check` verifies this. */
  readonly dependsOn: readonly string[];
  readonly modules: readonly Module[];
}

/** Keeps the exact types of the declaration, from which `OpOf` and `KnownDomains` derive theirs. */
export function domain<const D extends Domain>(declaration: D): D {
  return declaration;
}
