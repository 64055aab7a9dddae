/**
 * U-1: threads: of a thing to which much happens, the state keeps one running hash. Whoever has the thing's leaf, and the
 * list of its events, finds out alone whether that is the whole list, unchanged and in its order. An event may also
 * be shown by its digest only: the hash still holds for the others.
 */
import {
  type Digest,
  digestSchema,
  domainDigest,
  Epoch,
  integer,
  tuple,
  withEncoded,
  ZERO_DIGEST,
} from "@touchmark/core";
import type { Chain } from "./module.ts";

/** As it stands in the thing's leaf. */
export interface Thread {
  readonly head: Digest;
  /** How many events there were. */
  readonly seq: number;
}

export const EMPTY_THREAD: Thread = { head: ZERO_DIGEST, seq: 0 };

const link = tuple({
  head: digestSchema,
  seq: integer(0, Number.MAX_SAFE_INTEGER),
  cause: digestSchema,
  event: digestSchema,
});

const NO_EPOCH = Epoch.of(0);

type Where = Pick<Chain, "chainId" | "hasher">;

/** Of an event's bytes as receipts have them: its number, then its fields (W-7). */
export function eventDigest({ hasher, chainId }: Where, event: Uint8Array): Digest {
  return domainDigest(hasher, { type: "event", chainId, epoch: NO_EPOCH }, event);
}

/** The thread with one event more; the cause is the txid, or the id of the timer, whose receipt has the event. */
export function threadAfter(
  { hasher, chainId }: Where,
  { head, seq }: Thread,
  { cause, event }: { readonly cause: Digest; readonly event: Digest },
): Thread {
  const digestOf = (fields: Uint8Array) =>
    domainDigest(hasher, { type: "thread", chainId, epoch: NO_EPOCH }, fields);
  return { head: withEncoded(link, { head, seq, cause, event }, digestOf), seq: seq + 1 };
}
