/**
 * L-54, L-58: periods for a response pause during an outage, or by a vote. Records keep their deadlines in consensus
 * time, and the engine moves each deadline, so that readers of the state need no second clock.
 */
import { addNanos, Duration, durationBetween, must, Nanos, tuple, type ValueOf } from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../../records/engine.ts";
import { choice } from "../../records/fields.ts";
import { type Keyspace, keyspace, type StateView } from "../../store/keyspace.ts";
import type { Context, TimerDefinition } from "../module.ts";

/** An outage pauses both scopes. A vote pauses only `business`, because the fix for a bug needs proposals. */
export const PAUSE_SCOPES = ["business", "governance"] as const;
type PauseScope = (typeof PAUSE_SCOPES)[number];

/** The latest pause, which may end in the future, and the total length of all pauses including that one. */
const pause = tuple({ from: Nanos.schema, to: Nanos.schema, total: Duration.schema });
type Pause = ValueOf<typeof pause>;
export const pauses = keyspace("pauses", ENGINE_KEYSPACES.pauses, choice(PAUSE_SCOPES), pause, "public");

const NONE = Duration.of(0n);

export function pauseScopeOf({ isCritical }: TimerDefinition): PauseScope {
  return isCritical === true ? "governance" : "business";
}

export function totalPaused(state: StateView, scope: PauseScope): Duration {
  return state.get(pauses, scope)?.total ?? NONE;
}

/** Time that is already paused counts only once. */
export function recordPause(
  state: Pick<Context, "get" | "put">,
  scope: PauseScope,
  from: Nanos,
  to: Nanos,
): void {
  const last = state.get(pauses, scope);
  if (last !== undefined && to <= last.to) return;
  const overlaps = last !== undefined && from <= last.to;
  const total = Duration.of((last?.total ?? NONE) + durationBetween(overlaps ? last.to : from, to));
  state.put(pauses, scope, { from: overlaps ? last.from : from, to, total });
}

/** The total length of pauses up to `time`, which can lie within the latest one. */
export function pausedUpTo(latest: Pause | undefined, time: Nanos): Duration {
  if (latest === undefined) return NONE;
  const { from, to, total } = latest;
  return time >= to ? total : Duration.of(total - (to - (time > from ? time : from)));
}

/** A time, and the total length of business pauses up to it. Periods without a timer are measured with it. */
export interface BusinessTime {
  readonly now: Nanos;
  readonly paused: Duration;
}

export function businessTime(state: StateView, now: Nanos): BusinessTime {
  return { now, paused: pausedUpTo(state.get(pauses, "business"), now) };
}

/** The time without the pauses since a period began. `pausedBefore` is the value of `paused` at its start. */
export function withoutPauses({ now, paused }: BusinessTime, pausedBefore: Duration): bigint {
  return now - (paused - pausedBefore);
}

/** The `postpone` of a timer whose record has its deadline in `until`. */
export function postponeUntil<K, V extends { readonly until: Nanos | undefined }>(
  ctx: Context,
  space: Keyspace<K, V>,
  key: K,
  by: Duration,
): Nanos {
  const record = ctx.require(space, key);
  const until = addNanos(must(record.until, "the deadline of a record with a timer"), by);
  ctx.put(space, key, { ...record, until });
  return until;
}
