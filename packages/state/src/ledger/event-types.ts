/**
 * The types of the built-in events, derived from the `events` of every operation and timer. The functions here
 * take events that a schema has decoded, so an event's name implies its fields.
 */
import type { Fields, TupleOf } from "@touchmark/core";
import type { Module, Named } from "@touchmark/engine";
import type { THREAD_EVENTS } from "../shared/digital-thread/events.ts";
import type { MODULES } from "./ledger.ts";

type HandlersOf<M> = M extends Module ? M["operations"][keyof M["operations"]] | M["timers"][number] : never;
type ActionsOf<M> = M extends Required<Pick<Module, "actions">> ? M["actions"][number] : never;
type RetiredOf<M, List extends keyof Module> = M extends Record<List, readonly (infer Item)[]> ? Item : never;
type BuiltIn = (typeof MODULES)[number];
type Emitted = (
  | HandlersOf<BuiltIn>
  | ActionsOf<BuiltIn>
  | RetiredOf<BuiltIn, "retiredTimers">
)["events"][number];
/** Passports know every event of a digital thread, even in a build without the domain that emits it. */
type Definition = Emitted | RetiredOf<BuiltIn, "retiredEvents"> | (typeof THREAD_EVENTS)[number];
type FieldsByName = { [D in Definition as D["name"]]: D["fields"] };

/** `F` is a union with one copy of the fields for each handler that emits the event. `Pick` merges them. */
type Decoded<Name, F extends Fields> = { readonly kind: Name } & TupleOf<Pick<F, keyof F>>;

export type EventName = keyof FieldsByName;
type Events = { [Name in EventName]: Decoded<Name, FieldsByName[Name]> };

export type EventOf<Name extends EventName> = Events[Name];

/** The name of a field that at least one of these events has. */
export type EventField<Name extends EventName> = Name extends unknown ? keyof FieldsByName[Name] : never;

/** For a name without its fields, as in an entry of a digital thread. */
export function isEventName(kind: string, ...names: readonly EventName[]): boolean {
  return names.some((it) => it === kind);
}

export function isEvent<Name extends EventName>(
  event: Named | undefined,
  ...names: readonly Name[]
): event is EventOf<Name> {
  return event !== undefined && isEventName(event.kind, ...names);
}

export type EventHandlers<Context, Result> = {
  readonly [Name in EventName]?: (event: EventOf<Name>, context: Context) => Result;
};

/** Calls the handler for the event's kind, and returns its result, or undefined if there is no handler. */
export function handleEvent<Context, Result>(
  handlers: EventHandlers<Context, Result>,
  event: Named,
  context: Context,
): Result | undefined {
  // Every event name contains a dot, so it cannot match an inherited property.
  const handler: ((event: Named, context: Context) => Result) | undefined = Reflect.get(handlers, event.kind);
  return handler?.(event, context);
}
