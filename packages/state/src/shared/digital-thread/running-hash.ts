/**
 * U-1: digital threads. The state keeps one running hash over all events of a unit or job. Given that hash, a
 * client can verify that a list of events is complete, unchanged and in order. To keep an event's fields
 * private, the list can give only their salted digest.
 */
import {
  type Digest,
  digestSchema,
  Height,
  integer,
  Nanos,
  type TupleOf,
  text,
  tuple,
  withEncoded,
  ZERO_DIGEST,
} from "@touchmark/core";
import { type ChainHasher, type Context, chainDigest } from "@touchmark/engine";

/** The current hash of a digital thread, as stored in the record of the unit or job. */
export interface Thread {
  readonly head: Digest;
  /** The number of events so far. */
  readonly seq: number;
}

export const EMPTY_THREAD: Thread = { head: ZERO_DIGEST, seq: 0 };

/** The data that a digital thread commits to for each event. */
export const THREAD_LINK_FIELDS = {
  /** The event's name. */
  kind: text(1, 64),
  height: Height.schema,
  /** The consensus timestamp of the transaction, or the due time of the timer. */
  time: Nanos.schema,
  /** The txid or timer id of the receipt that contains the event. */
  cause: digestSchema,
  /** L-31: the salted digest of the event. */
  digest: digestSchema,
} as const;
export type ThreadLink = TupleOf<typeof THREAD_LINK_FIELDS>;

const preimage = tuple({
  head: digestSchema,
  seq: integer(0, Number.MAX_SAFE_INTEGER),
  ...THREAD_LINK_FIELDS,
});

export function appendToThread(
  chain: ChainHasher,
  { head, seq }: Thread,
  { kind, height, time, cause, digest }: ThreadLink,
): Thread {
  const digestOf = (bytes: Uint8Array) => chainDigest(chain, "thread", bytes);
  const fields = { head, seq, kind, height, time, cause, digest };
  return { head: withEncoded(preimage, fields, digestOf), seq: seq + 1 };
}

/** Appends an event that the running transaction or timer emitted. `digest` comes from `hashEvent`. */
export function extendThread(
  { chain, height, now: time, cause }: Context,
  thread: Thread,
  kind: string,
  digest: Digest,
): Thread {
  return appendToThread(chain, thread, { kind, height, time, cause, digest });
}
