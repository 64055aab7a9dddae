/**
 * L-5, L-6: indexes the operations, timers and events of a set of modules and builds their wire schemas.
 * Duplicate names and numbers fail at startup.
 */
import {
  AssertionFailed,
  assert,
  type Digest,
  Duration,
  digestSchema,
  Nanos,
  optional,
  type Schema,
  tuple,
} from "@touchmark/core";
import type { Catalog } from "../records/catalog.ts";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import { countSchema } from "../records/fields.ts";
import { assertUnique } from "../records/manifest.ts";
import { type Keyspace, keyspace } from "../store/keyspace.ts";
import type { Rights } from "../store/rights.ts";
import type {
  ActionHandler,
  Domain,
  EventDefinition,
  HookHandler,
  Module,
  Operation,
  TimerDefinition,
  Via,
} from "./module.ts";
import { type Entry, type Named, schemaOf } from "./named.ts";

export interface TimerKey {
  readonly due: Nanos;
  /** L-10: the digest of the timer's due time, kind and fields. */
  readonly id: Digest;
}

export interface TimerEntry {
  readonly timer: Named;
  /** L-54: the total length of pauses when the timer was set. Undefined if the timer does not pause. */
  readonly pausedBefore: Duration | undefined;
  /** L-52: if a retried timer set this one in the past, how late that timer ran. */
  readonly lateBy: Duration | undefined;
  /** L-52: the timer's number in `parkedTimers`. */
  readonly parked: number | undefined;
}

export interface Registry {
  /** In ascending number order. L-1025: retired operations and timers are only in the schemas and lookups. */
  readonly operations: readonly Operation[];
  readonly timers: readonly TimerDefinition[];
  readonly events: readonly EventDefinition[];
  operation(kind: string): Operation;
  operationOf(number: number): Operation | undefined;
  timer(kind: string): TimerDefinition;
  readonly operationSchema: Schema<Named>;
  readonly timerSchema: Schema<Named>;
  readonly eventSchema: Schema<Named>;
  /** L-10: timers are state entries, so the state root commits to them. */
  readonly timerSpace: Keyspace<TimerKey, TimerEntry>;
  readonly actions: readonly ActionHandler[];
  readonly hooks: readonly HookHandler[];
  readonly optionalDomains: readonly Domain[];
  /** L-60: by operation name, the optional domain that must be enabled. Other operations have no entry. */
  readonly neededDomains: ReadonlyMap<string, string>;
}

/** Everything that the engine knows about the rules of a chain. `createLedger` assembles it from the domains. */
export interface Ledger {
  readonly domains: readonly Domain[];
  readonly catalog: Catalog;
  readonly registry: Registry;
  /** Every keyspace with its schemas and visibility. For the engine's own, the catalog has only names and numbers. */
  readonly keyspaces: readonly Keyspace<unknown, unknown>[];
}

const timerKey = tuple({ due: Nanos.schema, id: digestSchema });

function byNumber(a: Entry, b: Entry): number {
  return a.number - b.number;
}

function assertDistinct(entries: readonly Entry[], label: string): void {
  const names = entries.map((it) => it.name);
  const numbers = entries.map((it) => it.number);
  assertUnique(`${label} name`, names);
  assertUnique(`${label} number`, numbers, names);
  assert(Math.min(...numbers) > 0, `${label} numbers must be positive`);
}

function finder<T extends Entry>(entries: readonly T[], label: string): (kind: string) => T {
  const byName = new Map(entries.map((it) => [it.name, it]));
  return (kind) => {
    const found = byName.get(kind);
    // Not `assert`: this is a hot path, so the message is built only on failure.
    if (found === undefined) throw new AssertionFailed(`unknown ${label} ${kind}`);
    return found;
  };
}

/** `by` decides which keys may sign, so rights that contradict it would mislead. */
function assertRights(name: string, by: readonly Via[] | undefined, rights: Rights): void {
  const { staff, withApproval = [], session } = rights;
  assert(
    (by?.includes("session") ?? true) === (session !== "never"),
    `operation ${name} must have the session class "never" exactly if "by" excludes sessions`,
  );
  assert(
    (by?.includes("delegation") ?? true) || staff.length + withApproval.length === 0,
    `operation ${name} has staff roles, so "by" must include delegations`,
  );
}

function operationsOf(module: Module): readonly Operation[] {
  return Object.entries(module.operations).map(([name, operation]) => {
    assert(name === operation.name, `operation ${operation.name} must be listed under its own name`);
    return operation;
  });
}

function domainOperations({ modules }: Domain): readonly Operation[] {
  return modules.flatMap((it) => Object.values(it.operations));
}

function retiredOperation(format: Entry): Operation {
  return {
    ...format,
    isRetired: true,
    who: "Nobody",
    description: "A retired operation.",
    rights: { staff: [], session: "scoped", essential: false },
    codes: [],
    events: [],
    run: () => assert(false, "a retired operation must not run"),
  };
}

export function createRegistry(
  modules: readonly Module[],
  optionalDomains: readonly Domain[] = [],
  retired: Catalog["retiredOperations"] = [],
): Registry {
  const actions = modules.flatMap((it) => it.actions ?? []);
  // G-1: an action is validated when its proposal opens, and emits its events when the proposal executes.
  const actionCodes = actions.flatMap((it) => it.codes);
  const actionEvents = actions.flatMap((it) => it.events);
  const operations = modules
    .flatMap(operationsOf)
    .map((it) => (it.name === "proposal.open" ? { ...it, codes: [...it.codes, ...actionCodes] } : it))
    .sort(byNumber);
  const timers = modules
    .flatMap((it) => it.timers)
    .map((it) => (it.name === "proposal.executes" ? { ...it, events: [...it.events, ...actionEvents] } : it))
    .sort(byNumber);
  const allOperations = [...operations, ...retired.map(retiredOperation)];
  const allTimers = [...timers, ...modules.flatMap((it) => it.retiredTimers ?? [])];
  const emitted = [...operations, ...allTimers].flatMap((it) => it.events);
  const events = [...new Set([...emitted, ...modules.flatMap((it) => it.retiredEvents ?? [])])].sort(
    byNumber,
  );
  for (const { name, by, rights } of operations) assertRights(name, by, rights);
  assertDistinct(allOperations, "operation");
  assertDistinct(allTimers, "timer");
  assertDistinct(events, "event");
  const timerSchema = schemaOf(allTimers);
  const timerEntry = tuple({
    timer: timerSchema,
    pausedBefore: optional(Duration.schema),
    lateBy: optional(Duration.schema),
    parked: optional(countSchema),
  });
  return {
    operations,
    timers,
    events,
    operation: finder(allOperations, "operation"),
    operationOf: (number) => allOperations.find((it) => it.number === number),
    timer: finder(allTimers, "timer"),
    operationSchema: schemaOf(allOperations),
    timerSchema,
    eventSchema: schemaOf(events),
    timerSpace: keyspace("timers", ENGINE_KEYSPACES.timers, timerKey, timerEntry, "operator"),
    actions,
    hooks: modules.flatMap((it) => it.hooks ?? []),
    optionalDomains,
    neededDomains: new Map(
      optionalDomains.flatMap((it) => domainOperations(it).map(({ name }) => [name, it.name])),
    ),
  };
}

/** Other schemas contain `target` and its shape, so both objects are updated in place. */
function redefine(target: Schema<Named>, source: Schema<Named>): Schema<Named> {
  const shape = Object.assign(target.shape, source.shape);
  return Object.assign(target, source, { shape });
}

/** N-470: gives `target` the contents of `source`. Schemas that were built from `target` follow the change. */
export function updateRegistry(target: Registry, source: Registry): void {
  Object.assign(target, source, {
    operationSchema: redefine(target.operationSchema, source.operationSchema),
    timerSchema: redefine(target.timerSchema, source.timerSchema),
    eventSchema: redefine(target.eventSchema, source.eventSchema),
    timerSpace: target.timerSpace,
  });
}
