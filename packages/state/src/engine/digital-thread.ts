/**
 * U-1: digital threads. The state keeps one running hash over all events of a unit or job. Given that hash, a
 * client can verify that a list of events is complete, unchanged and in order. To keep an event private, the
 * list can give only its digest.
 */
import { type Digest, digestSchema, integer, tuple, withEncoded, ZERO_DIGEST } from "@touchmark/core";
import { type ChainHasher, chainDigest } from "./module.ts";

/** The current hash of a digital thread, as stored in the record of the unit or job. */
export interface Thread {
  readonly head: Digest;
  /** The number of events so far. */
  readonly seq: number;
}

export const EMPTY_THREAD: Thread = { head: ZERO_DIGEST, seq: 0 };

const link = tuple({
  head: digestSchema,
  seq: integer(0, Number.MAX_SAFE_INTEGER),
  cause: digestSchema,
  event: digestSchema,
});

/** The digest of an event in its receipt encoding: its number, then its fields (W-7). */
export function unsaltedEventDigest(chain: ChainHasher, event: Uint8Array): Digest {
  return chainDigest(chain, "event", event);
}

/** Appends an event. `cause` is the txid or timer id of the receipt that contains it. */
export function appendToThread(
  chain: ChainHasher,
  { head, seq }: Thread,
  { cause, event }: { readonly cause: Digest; readonly event: Digest },
): Thread {
  const digestOf = (fields: Uint8Array) => chainDigest(chain, "thread", fields);
  return { head: withEncoded(link, { head, seq, cause, event }, digestOf), seq: seq + 1 };
}
