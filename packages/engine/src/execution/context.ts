/** The engine's implementation of `Context`. One instance is reused for every transaction and timer. */

import {
  Amount,
  AssertionFailed,
  DIGEST_BYTES,
  type Digest,
  type Duration,
  deriveId,
  Epoch,
  encode,
  equalBytes,
  type Fields,
  Height,
  type Id,
  type IdKind,
  idSeed,
  must,
  Nanos,
  type TupleOf,
  toDigest,
  u64ToBytes,
  withEncoded,
} from "@touchmark/core";
import { type Catalog, type ParameterName, type ParameterValue, perCatalog } from "../records/catalog.ts";
import { isCustomNumber } from "../records/custom.ts";
import { delegations, type Scope, sessions } from "../records/identity.ts";
import { parameters } from "../records/parameters.ts";
import type { ApprovalRequest, Outflow } from "../records/staff.ts";
import type { Keyspace } from "../store/keyspace.ts";
import type { Overlay } from "../store/overlay.ts";
import { encodePooled } from "../store/pooled-encoding.ts";
import type { StaffRole } from "../store/staff-roles.ts";
import type { Actor } from "./actor.ts";
import { type HandlerFault, isFatal } from "./fault.ts";
import { unpermittedEffects } from "./limits/goods-effects.ts";
import type { GoodsReport } from "./limits/goods-reports.ts";
import { chargeAcceptedWork } from "./limits/queued-work.ts";
import { meteredChain, WorkMeter } from "./limits/work-meter.ts";
import {
  type Chain,
  type Context,
  chainDigestOfParts,
  type Domain,
  type EventDefinition,
  type HashedEvent,
  type HookHandler,
  type Operation,
  type SaltSource,
  type TimerDefinition,
  type TimerName,
  type Via,
} from "./module.ts";
import type { Named } from "./named.ts";
import {
  type EncodedEvent,
  type EncodedEvents,
  EVENTS_MAX,
  encodeEvent,
  refusalSchemaOf,
  toRefusalRecord,
} from "./receipt.ts";
import { catchRefusal, commonCodes, Refusal, refuse } from "./refusal.ts";
import type { Ledger, Registry, TimerEntry, TimerKey } from "./registry.ts";
import { eventDigest, eventSalt } from "./salt.ts";
import type { StaffEffect } from "./staff.ts";
import { pausedUpTo, pauseScopeOf, pauses, totalPaused } from "./timers/outages.ts";
import { parkedTimers, removeTimer } from "./timers/parked-timers.ts";
import type { Transaction } from "./transaction.ts";

/** A change reaches the timer queue only if its transaction or timer succeeds, so a preview never reads the queue. */
interface TimerChange {
  readonly kind: "set" | "cancelled";
  readonly key: TimerKey;
  readonly entry: TimerEntry;
}

type Handler = Pick<Operation, "name" | "codes">;

const listedKeyspaces = perCatalog((it) => new Set(it.keyspaceNumbers));

export class RunContext implements Context {
  readonly chain: Chain;
  readonly catalog: Catalog;
  salts: SaltSource;
  height: Height = Height.of(0);
  epoch: Epoch = Epoch.of(0);
  blockHash: Digest = toDigest(new Uint8Array(DIGEST_BYTES));
  now: Nanos = Nanos.of(0n);
  /** The later of the block's time and its last transaction's. Zero in a preview. */
  blockClock: Nanos = Nanos.of(0n);
  opIndex = 0;
  handler: Context["handler"] = { name: "" };
  /** L-102: the charge for the work that the current operation has queued. */
  queuedBytes = 0;
  events: Named[] = [];
  timerChanges: TimerChange[] = [];
  readonly work = new WorkMeter();
  /** L-50: whether a fault becomes a refusal instead of an exception. */
  containsFaults = false;
  /** L-50: whether every record, event and refusal is encoded at once, so that an invalid one is a fault. */
  validatesOutput = false;
  /** The faults of the current block. */
  faults: HandlerFault[] = [];
  /** Undefined in a timer. An approval changes it for the rest of its transaction (I-22). */
  actor: Actor | undefined;
  /** Empty unless a staff member acts. */
  readonly staffEffects: StaffEffect[] = [];
  /** Whether the transaction has a cost cap. */
  hasCap = false;
  /** Those of the current operation. */
  private readonly goodsReports: GoodsReport[] = [];
  /** Those of the current transaction or timer, because a salt depends on its cause. */
  private hashedEvents: Map<Named, HashedEvent> | undefined;
  private readonly overlay: Overlay;
  private readonly registry: Registry;
  private readonly parameters: ParameterCache;
  private currentCause: Digest | undefined;
  private declaredEvents: readonly EventDefinition[] = [];
  /** W-10: the signature of the transaction. Undefined in a timer or a preview. */
  private signature: Uint8Array | undefined;
  private idCount = 0;
  private isDryRun = false;
  private lateBy: Duration | undefined;

  constructor(overlay: Overlay, { catalog, registry }: Ledger, chain: Chain) {
    this.catalog = catalog;
    this.overlay = overlay;
    this.registry = registry;
    this.chain = meteredChain(chain, this.work);
    this.salts = this.chain;
    this.parameters = new ParameterCache(overlay, catalog);
  }

  /** Resets the context for a new transaction, or for a timer if `actor` is undefined. `lateBy` marks a retry. */
  begin(cause: Digest, now: Nanos, actor: Actor | undefined, lateBy?: Duration): void {
    this.lateBy = lateBy;
    this.currentCause = cause;
    this.signature = undefined;
    this.now = now;
    this.actor = actor;
    this.events = [];
    this.hashedEvents = undefined;
    this.staffEffects.length = 0;
    this.work.start();
    this.timerChanges = [];
  }

  beginTransaction({ txid, signature }: Transaction, now: Nanos, actor: Actor): void {
    this.begin(txid, now, actor);
    this.signature = signature;
  }

  beginOperation(opIndex: number, declaredEvents: readonly EventDefinition[]): void {
    this.opIndex = opIndex;
    this.declaredEvents = declaredEvents;
    this.idCount = 0;
    this.queuedBytes = 0;
    this.goodsReports.length = 0;
  }

  /** I-32: a permit applies only to its own operation, so each one's effects are derived separately. */
  endOperation(): void {
    if (this.goodsReports.length === 0) return;
    for (const effect of unpermittedEffects(this, this.goodsReports)) {
      this.staffEffects.push({ ...effect, kind: "goods" });
    }
  }

  get timersSet(): number {
    return this.timerChanges.reduce((count, it) => count + Number(it.kind === "set"), 0);
  }

  /** L-6, L-50: returns the handler's refusal, which is HANDLER_FAULT if it throws or does not declare the code. */
  runHandler(handler: Handler, run: () => void, common = commonCodes(this.catalog)): Refusal | undefined {
    const { name, codes } = handler;
    this.handler = handler;
    try {
      const refusal = catchRefusal(run);
      this.overlay.rethrowReadFailure();
      // L-9: a handler cannot catch or replace the end of its allowance.
      const stopped = this.work.refusal;
      if (stopped !== undefined || refusal === undefined) return stopped;
      const { code } = refusal;
      const isDeclared = codes.includes(code) || common.includes(code);
      if (!isDeclared) throw new AssertionFailed(`${name} refused with ${code}. List that in its "codes"`);
      if (this.validatesOutput) encode(refusalSchemaOf(this.catalog), toRefusalRecord(refusal, undefined));
      return refusal;
    } catch (error) {
      this.overlay.rethrowReadFailure();
      if (!this.containsFaults || isFatal(error)) throw error;
      this.faults.push({ handler: name, cause: this.cause, error });
      return new Refusal("HANDLER_FAULT", {});
    }
  }

  /** L-52: nobody can repeat a refused timer, so even a common code is a fault unless the timer declares it. */
  runTimerHandler(timer: TimerDefinition, run: () => void): Refusal | undefined {
    const refusal = this.runHandler(timer, run, []);
    if (timer.isCritical === true && refusal?.code === "HANDLER_FAULT") throw this.faults.at(-1)?.error;
    return refusal;
  }

  get blockEnd(): Nanos {
    return this.now > this.blockClock ? this.now : this.blockClock;
  }

  get cost(): number {
    return this.work.cost;
  }

  get cause(): Digest {
    return must(this.currentCause, "the current transaction or timer");
  }

  get via(): Via | "timer" {
    return this.actor?.via ?? "timer";
  }

  get sender(): Uint8Array {
    return must(this.actor, "the sender (not available in a timer)").sender;
  }

  get acting(): Id<"acct"> {
    return must(this.actor?.participant, "the acting participant (not available in a timer)");
  }

  get machine(): Id<"mach"> | undefined {
    return this.actor?.machine;
  }

  get delegate(): Id<"acct"> | undefined {
    return this.actor?.approval?.requester ?? this.actor?.delegate;
  }

  get approver(): Id<"acct"> | undefined {
    return this.actor?.approval && this.actor.delegate;
  }

  get isLimited(): boolean {
    const { actor } = this;
    if (actor?.staffRoles === undefined) return false;
    const isCompanyKey = actor.delegate === undefined;
    return this.hasCap || !(isCompanyKey || actor.staffRoles.includes("integration"));
  }

  get<K, V>(keyspace: Keyspace<K, V>, key: K): V | undefined {
    const value = this.overlay.get(keyspace, key);
    const isMeasured = value !== undefined && this.work.isPricedBySize(keyspace.value);
    this.work.chargeRead(isMeasured ? this.overlay.sizeOf(keyspace, key) : 0);
    return value;
  }

  require<K, V>(keyspace: Keyspace<K, V>, key: K): V {
    const value = this.get(keyspace, key);
    return value === undefined ? refuse("NOT_FOUND", { record: keyspace.name }) : value;
  }

  put<K, V>(keyspace: Keyspace<K, V>, key: K, value: V): void {
    // L-1: snapshots and rebuilt trees would lack the entry.
    if (!listedKeyspaces(this.catalog).has(keyspace.number)) {
      throw new AssertionFailed(`keyspace ${keyspace.name} is in no manifest. List it in "keyspaces"`);
    }
    const bytes = this.work.isPricedBySize(keyspace.value) ? encodePooled(keyspace.value, value) : undefined;
    this.work.chargeWrite(bytes?.length ?? 0);
    if (keyspace.projections !== undefined) this.work.charge(this.work.prices.projection);
    if (this.validatesOutput) {
      encode(keyspace.value, value);
      for (const projection of keyspace.projections ?? []) projection.encode(value);
    }
    this.overlay.put(keyspace, key, value, bytes);
  }

  remove<K>(keyspace: Keyspace<K, unknown>, key: K): void {
    this.work.charge(this.work.prices.write);
    this.overlay.remove(keyspace, key);
  }

  newId<Kind extends IdKind>(kind: Kind): Id<Kind> {
    const seed = idSeed(this.cause, this.signature ?? this.chain.secret);
    return deriveId(this.chain.hasher, kind, seed, this.opIndex, this.idCount++);
  }

  newTrackedId<Kind extends IdKind>(kind: Kind): Id<Kind> {
    const id = this.newId(kind);
    if (this.actor?.staffRoles !== undefined) {
      this.staffEffects.push({ kind: "created", opIndex: this.opIndex, id });
    }
    return id;
  }

  emit<const F extends Fields>(event: EventDefinition<F>, fields: TupleOf<F>): Named {
    const isDeclared = this.isDryRun || this.declaredEvents.some((it) => it.number === event.number);
    if (!isDeclared) {
      throw new AssertionFailed(
        `event ${event.name} must be listed in the events of the operation or timer that emits it`,
      );
    }
    // L-15: refuse here, because exceeding the limit would otherwise fail later when the receipt is encoded.
    if (this.events.length === EVENTS_MAX) refuse("OVERFLOW", { events: EVENTS_MAX });
    this.work.charge(this.work.prices.event);
    const value = { kind: event.name, ...fields };
    if (this.validatesOutput) encode(this.registry.eventSchema, value);
    this.events.push(value);
    return value;
  }

  hashEvent(event: Named): HashedEvent {
    const { bytes } = this.encodeEvent(event);
    // L-9: a second call hashes again, so that its charge is the same.
    const digest = eventDigest(this.chain, eventSalt(this.salts, this.cause, bytes), bytes);

    const hashed = { bytes, digest };
    this.hashedEvents ??= new Map();
    this.hashedEvents.set(event, hashed);
    return hashed;
  }

  /** Call it before the next transaction or timer begins, so that it can reuse the results of `hashEvent`. */
  encodeEvents(events: readonly Named[]): EncodedEvents {
    return events.map((it) => this.encodeEvent(it));
  }

  private encodeEvent(event: Named): EncodedEvent {
    return this.hashedEvents?.get(event) ?? encodeEvent(this.registry, event);
  }

  setTimer<const F extends Fields>(timer: TimerName<F>, due: Nanos, fields: TupleOf<F>): void {
    // L-10: a timer in the past would have to run before the transaction that set it.
    const isPast = due <= this.now;
    if (isPast && this.lateBy === undefined) refuse("DEADLINE_PASSED", { due, now: this.now });
    const value = { kind: timer.name, ...fields };
    const definition = this.registry.timer(timer.name);
    this.addTimer(due, {
      timer: value,
      pausedBefore:
        definition.postpone && pausedUpTo(this.overlay.get(pauses, pauseScopeOf(definition)), this.now),
      lateBy: isPast ? this.lateBy : undefined,
      parked: undefined,
    });
  }

  /** L-54: sets a timer again that has been postponed for all pauses so far. */
  moveTimer(timer: Named, due: Nanos): void {
    this.addTimer(due, {
      timer,
      pausedBefore: totalPaused(this.overlay, pauseScopeOf(this.registry.timer(timer.kind))),
      lateBy: undefined,
      parked: undefined,
    });
  }

  private addTimer(due: Nanos, entry: TimerEntry): void {
    this.work.charge(this.work.prices.timer);
    const key = this.timerKey(entry.timer, due);
    if (this.overlay.get(this.registry.timerSpace, key) !== undefined) return;
    this.overlay.put(this.registry.timerSpace, key, entry);
    this.timerChanges.push({ kind: "set", key, entry });
  }

  cancelTimer<const F extends Fields>(timer: TimerName<F>, due: Nanos, fields: TupleOf<F>): void {
    this.work.charge(this.work.prices.write);
    const key = this.timerKey({ kind: timer.name, ...fields }, due);
    if (this.overlay.get(this.registry.timerSpace, key) === undefined) return;
    this.timerChanges.push({ kind: "cancelled", key, entry: removeTimer(this.overlay, this.registry, key) });
  }

  endParkedTimer(number: number): boolean {
    const { timer } = removeTimer(this.overlay, this.registry, this.require(parkedTimers, number).key);
    const { name, number: kind, events, refund } = this.registry.timer(timer.kind);
    if (isCustomNumber(kind)) return false;
    if (refund === undefined) refuse("WRONG_STATUS", { reason: "the timer has no money to refund" });
    const { declaredEvents } = this;
    this.declaredEvents = events;
    // L-51: contained here, because a fault in the governance timer that calls this would stop the node.
    const refusal = this.runHandler({ name, codes: [] }, () => refund(this, timer), []);
    this.declaredEvents = declaredEvents;
    return refusal === undefined || refuse("HANDLER_FAULT");
  }

  chargeSteps(steps: number): void {
    this.work.charge(Math.floor(steps / this.work.prices.searchSteps));
  }

  chargeLaterWork(company: Id<"acct">, bytes: number): void {
    if (this.actor === undefined) chargeAcceptedWork(this, company, bytes, this.now);
    else this.queuedBytes += bytes;
  }

  parameter<Name extends ParameterName>(name: Name): ParameterValue<Name> {
    return this.parameters.get(name);
  }

  spend(currency: string, amount: number): void {
    if (this.actor === undefined || amount === 0) return;
    const { session: id, delegate, staffRoles } = this.actor;
    if (id !== undefined) {
      const session = this.require(sessions, id);
      this.put(sessions, id, { ...session, limits: spendWithin(session, currency, amount) });
    }
    if (staffRoles !== undefined) this.countOutflow(this.acting, currency, amount);
    else if (delegate !== undefined) {
      const pair = { from: this.acting, to: delegate };
      const delegation = this.require(delegations, pair);
      this.put(delegations, pair, { ...delegation, limits: spendWithin(delegation, currency, amount) });
    }
  }

  countOutflow(payer: Id<"acct">, currency: string, amount: number): void {
    if (this.actor?.staffRoles !== undefined && amount > 0 && equalBytes(payer, this.acting)) {
      this.staffEffects.push({ kind: "outflow", currency, amount: Amount.of(amount) });
    }
  }

  capCost(cost: Outflow | undefined): void {
    if (this.actor?.staffRoles === undefined) refuse("NOT_PERMITTED");
    this.staffEffects.push({ kind: "cap", cost });
  }

  requireApproval(): void {
    if (this.actor?.staffRoles !== undefined) this.staffEffects.push({ kind: "unmeasured" });
  }

  countTrade(cost?: Outflow): void {
    const roles = this.actor?.staffRoles;
    if (roles === undefined || cost?.amount === 0) return;
    const effect: StaffEffect = cost === undefined ? { kind: "unmeasured" } : { kind: "outflow", ...cost };
    this.staffEffects.push(roles.includes("integration") ? { kind: "onlyUnderCap", effect } : effect);
  }

  reportGoods(report: GoodsReport): void {
    if (this.isLimited) this.goodsReports.push(report);
  }

  continueApproved(approval: ApprovalRequest, staffRoles: readonly StaffRole[]): void {
    this.actor = { ...must(this.actor, "the approver"), via: "delegation", staffRoles, approval };
  }

  attempt(run: () => void, mode: "apply" | "dryRun"): Refusal | undefined {
    const { overlay, idCount, isDryRun, queuedBytes } = this;
    const mark = overlay.mark();
    const events = this.events.length;
    const timers = this.timerChanges.length;
    const staffEffects = this.staffEffects.length;
    const goodsReports = this.goodsReports.length;

    this.isDryRun ||= mode === "dryRun";
    let isApplied = false;
    try {
      const refusal = catchRefusal(run);
      if (this.work.refusal !== undefined) throw this.work.refusal;
      isApplied = refusal === undefined && mode === "apply";
      return refusal;
    } finally {
      this.isDryRun = isDryRun;
      if (!isApplied) {
        overlay.revert(mark);
        this.events.length = events;
        this.timerChanges.length = timers;
        this.staffEffects.length = staffEffects;
        this.goodsReports.length = goodsReports;
        this.idCount = idCount;
        this.queuedBytes = queuedBytes;
      }
    }
  }

  operationOf(number: number): Operation | undefined {
    return this.registry.operationOf(number);
  }

  optionalDomain(name: string): Domain | undefined {
    return this.registry.optionalDomains.find((it) => it.name === name);
  }

  get hookHandlers(): readonly HookHandler[] {
    return this.registry.hooks;
  }

  runAction(action: Named): void {
    const handler = this.registry.actions.find((it) => it.name === action.kind);
    (handler ?? refuse("NOT_FOUND", { record: "kind of proposal" })).run(this, action);
  }

  parameterNameOf(number: number): ParameterName | undefined {
    return this.catalog.parameterNames.find((it) => this.catalog.parameter(it).number === number);
  }

  /**
   * L-10: the id depends only on the due time and the fields, so `cancelTimer` can compute it again.
   * L-32: ids are public and the fields are easy to guess, so the digest also covers the ledger secret.
   * That is always the secret of the genesis, because a timer outlasts a rotation.
   */
  private timerKey(value: Named, due: Nanos): TimerKey {
    const id = withEncoded(this.registry.timerSchema, value, (bytes) =>
      chainDigestOfParts(this.chain, "timer", [u64ToBytes(due), bytes, this.chain.secret]),
    );
    return { due, id };
  }
}

/** L-8: the limits after spending `amount`. A currency without a limit cannot be spent. */
function spendWithin(scope: Scope, currency: string, amount: number): Scope["limits"] {
  const index = scope.limits.findIndex((it) => it.currency === currency);
  const limit = scope.limits[index];
  if (limit === undefined || limit.left < amount) return refuse("SPENDING_LIMIT", { amount });
  return scope.limits.with(index, { ...limit, left: limit.left - amount });
}

/** L-17: caches the current parameter values until a parameter is written. */
class ParameterCache {
  private readonly overlay: Overlay;
  private readonly catalog: Catalog;
  private revision = -1;
  private readonly values = new Map<ParameterName, number | bigint>();

  constructor(overlay: Overlay, catalog: Catalog) {
    this.catalog = catalog;
    this.overlay = overlay;
  }

  get<Name extends ParameterName>(name: Name): ParameterValue<Name> {
    if (this.revision !== this.overlay.revision(parameters)) this.reload();
    // biome-ignore lint/nursery/noUnsafeTypeAssertion: a stored value has its parameter's unit (isParameterValue)
    return must(this.values.get(name), "a parameter value") as ParameterValue<Name>;
  }

  private reload(): void {
    for (const name of this.catalog.parameterNames) {
      const { number, defaultValue } = this.catalog.parameter(name);
      this.values.set(name, this.overlay.get(parameters, number)?.value ?? defaultValue);
    }
    this.revision = this.overlay.revision(parameters);
  }
}
