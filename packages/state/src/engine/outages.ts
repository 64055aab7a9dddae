/**
 * L-54: periods for a response pause during an outage. Records keep their deadlines in consensus time, and the
 * engine moves each deadline afterwards, so that readers of the state need no second clock (ADR 98).
 */
import { addNanos, Duration, durationBetween, must, Nanos, tuple } from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import {
  type Keyspace,
  keyspace,
  SINGLETON_KEY,
  SINGLETON_SCHEMA,
  type StateView,
} from "../store/keyspace.ts";
import type { Overlay } from "../store/overlay.ts";
import type { Context } from "./module.ts";

/** The latest outage, and the total length of all outages including that one. */
export const lastOutage = keyspace(
  "lastOutage",
  ENGINE_KEYSPACES.lastOutage,
  SINGLETON_SCHEMA,
  tuple({ from: Nanos.schema, to: Nanos.schema, total: Duration.schema }),
  "public",
);

const NONE = Duration.of(0n);

export function totalOutage(state: StateView): Duration {
  return state.get(lastOutage, SINGLETON_KEY)?.total ?? NONE;
}

export function recordOutage(overlay: Overlay, from: Nanos, to: Nanos): void {
  const total = Duration.of(totalOutage(overlay) + durationBetween(from, to));
  overlay.put(lastOutage, SINGLETON_KEY, { from, to, total });
}

/** The total length of outages up to `time`. Transactions and timers can have a time within the latest one. */
export function outageBefore(state: StateView, time: Nanos): Duration {
  const outage = state.get(lastOutage, SINGLETON_KEY);
  if (outage === undefined) return NONE;
  const { from, to, total } = outage;
  return time >= to ? total : Duration.of(total - (to - (time > from ? time : from)));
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
