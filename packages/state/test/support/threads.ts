import { createHash } from "node:crypto";
import { type Digest, encode, type Id, toDigest } from "@touchmark/core";
import type { Thread } from "../../src/engine/digital-thread.ts";
import type { Receipt } from "../../src/engine/receipt.ts";
import type { Named, Registry } from "../../src/engine/registry.ts";

/** An event and the transaction or timer that emitted it. */
export interface Entry {
  readonly cause: Digest;
  readonly event: Named;
}

function entriesOf(receipts: readonly Receipt[], isWanted: (event: Named) => boolean): readonly Entry[] {
  return receipts.flatMap((receipt) => {
    const cause = receipt.kind === "timer" ? receipt.id : receipt.txid;
    return receipt.events.filter(isWanted).map((event) => ({ cause, event }));
  });
}

/** U-1: the unit's events, in receipt order. */
export function eventsOfUnit(receipts: readonly Receipt[], id: Id<"unit">): readonly Entry[] {
  return entriesOf(receipts, ({ unit }) => isSame(unit, id));
}

/** J-2: the job's events, in receipt order. */
export function eventsOfJob(receipts: readonly Receipt[], id: Id<"job">): readonly Entry[] {
  return entriesOf(receipts, ({ kind, job }) => kind.startsWith("job.") && isSame(job, id));
}

function isSame(value: unknown, id: Uint8Array): boolean {
  return value instanceof Uint8Array && Buffer.compare(value, id) === 0;
}

function digest(type: string, chainId: string, fields: Uint8Array): Uint8Array {
  const texts = [`touchmark/v1/${type}`, chainId].flatMap((it) => [Buffer.of(it.length), Buffer.from(it)]);
  return createHash("sha256")
    .update(Buffer.concat([...texts, Buffer.alloc(8), fields]))
    .digest();
}

/** Hand-encoded MessagePack: [head, seq, cause, event]. */
function linkBytes({ head, seq }: Thread, cause: Uint8Array, event: Uint8Array): Uint8Array {
  const binary = (bytes: Uint8Array) => Buffer.concat([Buffer.of(0xc4, bytes.length), bytes]);
  const number = seq < 128 ? [seq] : seq < 256 ? [0xcc, seq] : [0xcd, seq >> 8, seq & 255];
  return Buffer.concat([Buffer.of(0x94), binary(head), Buffer.from(number), binary(cause), binary(event)]);
}

/** U-1: an independent implementation of appending an event, written from the specification. */
export function threadWith(
  { eventSchema }: Pick<Registry, "eventSchema">,
  chainId: string,
  thread: Thread,
  { cause, event }: Entry,
): Thread {
  const unsaltedEventDigest = digest("event", chainId, encode(eventSchema, event));
  const head = digest("thread", chainId, linkBytes(thread, cause, unsaltedEventDigest));
  return { head: toDigest(Uint8Array.from(head)), seq: thread.seq + 1 };
}

export const INITIAL_THREAD: Thread = { head: toDigest(new Uint8Array(32)), seq: 0 };

export function headOf(registry: Registry, chainId: string, entries: readonly Entry[]): Digest {
  return entries.reduce((thread, it) => threadWith(registry, chainId, thread, it), INITIAL_THREAD).head;
}
