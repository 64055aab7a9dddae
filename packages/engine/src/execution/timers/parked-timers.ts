/**
 * L-52: a timer that faults is parked. Its entry stays in the state, so its module can still cancel it, but it
 * runs again only when all parked timers are retried.
 */
import { binary, digestSchema, integer, list, must, Nanos, text, tuple, type ValueOf } from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../../records/engine.ts";
import { countSchema } from "../../records/fields.ts";
import { keyspace, SINGLETON_KEY, SINGLETON_SCHEMA, type StateView } from "../../store/keyspace.ts";
import type { Overlay } from "../../store/overlay.ts";
import { isAmong } from "../../store/visibility.ts";
import type { Context } from "../module.ts";
import type { Registry, TimerEntry, TimerKey } from "../registry.ts";
import { validatorSet, validators } from "../validators.ts";

const SUBJECTS_MAX = 8;
const NAME_MAX = 256;

const parkedTimer = tuple({
  key: tuple({ due: Nanos.schema, id: digestSchema }),
  name: text(1, NAME_MAX),
  /** The ids in the timer's fields. */
  subjects: list(tuple({ kind: text(1, NAME_MAX), id: binary(20) }), 0, SUBJECTS_MAX),
  parkedAt: Nanos.schema,
});
export type ParkedTimer = ValueOf<typeof parkedTimer>;

/** Numbered from 1 in the order of parking. A timer that fails its retry gets a new number. */
export const parkedTimers = keyspace(
  "parkedTimers",
  ENGINE_KEYSPACES.parkedTimers,
  integer(1, Number.MAX_SAFE_INTEGER),
  parkedTimer,
  {
    who: "The participants that run validators",
    includes: (member) =>
      (member.state.get(validatorSet, SINGLETON_KEY)?.members ?? []).some((key) =>
        isAmong(member, [member.state.get(validators, key)?.participant]),
      ),
  },
);

const counters = tuple({
  /** The number of parked timers. */
  count: countSchema,
  /** Parked timers have numbers above `retried`, up to `last`. */
  retried: countSchema,
  last: countSchema,
  /** The numbers up to this one are waiting for their retry. */
  retryUpTo: countSchema,
});
type Parking = ValueOf<typeof counters>;
export const parking = keyspace("parking", ENGINE_KEYSPACES.parking, SINGLETON_SCHEMA, counters, "public");

const NEVER_PARKED: Parking = { count: 0, retried: 0, last: 0, retryUpTo: 0 };

export function parkingOf(state: StateView): Parking {
  return state.get(parking, SINGLETON_KEY) ?? NEVER_PARKED;
}

function changeParking(state: Pick<Context, "get" | "put">, change: Partial<Parking>): void {
  state.put(parking, SINGLETON_KEY, { ...parkingOf(state), ...change });
}

export function park(
  overlay: Overlay,
  registry: Registry,
  key: TimerKey,
  entry: TimerEntry,
  now: Nanos,
): void {
  const { name, fields } = registry.timer(entry.timer.kind);
  const subjects = Object.entries(fields).flatMap(([field, { shape }]) => {
    const id = entry.timer[field];
    return shape.kind === "id" && id instanceof Uint8Array ? [{ kind: shape.of, id }] : [];
  });
  const { count, last } = parkingOf(overlay);
  overlay.put(registry.timerSpace, key, { ...entry, parked: last + 1 });
  overlay.put(parkedTimers, last + 1, {
    key,
    name,
    subjects: subjects.slice(0, SUBJECTS_MAX),
    parkedAt: now,
  });
  changeParking(overlay, { count: count + 1, last: last + 1 });
}

/** Removes a timer from the state, whether it is parked or not. */
export function removeTimer(overlay: Overlay, { timerSpace }: Registry, key: TimerKey): TimerEntry {
  const entry = must(overlay.get(timerSpace, key), "the state entry of a timer");
  overlay.remove(timerSpace, key);
  if (entry.parked !== undefined) {
    overlay.remove(parkedTimers, entry.parked);
    changeParking(overlay, { count: parkingOf(overlay).count - 1 });
  }
  return entry;
}

/** Makes the engine run every parked timer again, before any other timer that is due. */
export function retryParkedTimers(state: Pick<Context, "get" | "put">): void {
  const { count, last } = parkingOf(state);
  if (count > 0) changeParking(state, { retryUpTo: last });
}

export function isRetrying(state: StateView): boolean {
  const { retried, retryUpTo } = parkingOf(state);
  return retried < retryUpTo;
}

/** Advances the retry by one number. Undefined if that timer has been cancelled or refunded. */
export function takeNextRetry(overlay: Overlay): ParkedTimer | undefined {
  const retried = parkingOf(overlay).retried + 1;
  changeParking(overlay, { retried });
  return overlay.get(parkedTimers, retried);
}
