import { createHash } from "node:crypto";
import { type Digest, encode, type Height, type Id, Nanos, toDigest } from "@touchmark/core";
import type { AppliedBlock, Chain, Named, Registry } from "@touchmark/engine";
import type { Thread } from "../../src/shared/digital-thread/running-hash.ts";

/** An event, the transaction or timer that emitted it, and when. */
export interface Entry {
  readonly height: Height;
  readonly time: Nanos;
  readonly cause: Digest;
  readonly event: Named;
}

export type Block = Pick<AppliedBlock, "height" | "receipts">;

export function entriesOf(blocks: readonly Block[]): readonly Entry[] {
  return blocks.flatMap(({ height, receipts }) =>
    receipts.flatMap((it) => {
      const origin = it.kind === "timer" ? { cause: it.id, time: it.due } : { cause: it.txid, time: it.time };
      return it.events.map((event) => ({ height, ...origin, event }));
    }),
  );
}

/** U-1: the unit's events, in receipt order. */
export function eventsOfUnit(blocks: readonly Block[], id: Id<"unit">): readonly Entry[] {
  return entriesOf(blocks).filter(({ event }) => isSame(event["unit"], id));
}

/** J-2: the job's events, in receipt order. */
export function eventsOfJob(blocks: readonly Block[], id: Id<"job">): readonly Entry[] {
  return entriesOf(blocks).filter(({ event }) => event.kind.startsWith("job.") && isSame(event["job"], id));
}

function isSame(value: unknown, id: Uint8Array): boolean {
  return value instanceof Uint8Array && Buffer.compare(value, id) === 0;
}

export function digest(type: string, chainId: string, fields: Uint8Array): Uint8Array {
  const texts = [`touchmark/v1/${type}`, chainId].flatMap((it) => [Buffer.of(it.length), Buffer.from(it)]);
  return createHash("sha256")
    .update(Buffer.concat([...texts, Buffer.alloc(8), fields]))
    .digest();
}

/** A MessagePack unsigned integer in its shortest form. */
function unsigned(value: number): Uint8Array {
  return value < 128
    ? Buffer.of(value)
    : value < 256
      ? Buffer.of(0xcc, value)
      : Buffer.of(0xcd, value >> 8, value & 255);
}

/** Hand-encoded MessagePack: [head, seq, kind, height, time, cause, digest]. */
function linkBytes(
  { head, seq }: Thread,
  { event, height, time, cause }: Entry,
  salted: Uint8Array,
): Uint8Array {
  const binary = (bytes: Uint8Array) => Buffer.concat([Buffer.of(0xc4, bytes.length), bytes]);
  const kind = Buffer.concat([Buffer.of(0xa0 + event.kind.length), Buffer.from(event.kind)]);
  const when = [unsigned(height), encode(Nanos.schema, time)];
  return Buffer.concat([
    Buffer.of(0x97),
    binary(head),
    unsigned(seq),
    kind,
    ...when,
    binary(cause),
    binary(salted),
  ]);
}

export type ThreadChain = Pick<Chain, "chainId" | "secret">;

/** U-1: an independent implementation of appending an event, written from the specification. */
export function threadWith(
  { eventSchema }: Pick<Registry, "eventSchema">,
  { chainId, secret }: ThreadChain,
  thread: Thread,
  entry: Entry,
): Thread {
  const event = encode(eventSchema, entry.event);
  const salt = digest("event-salt", chainId, Buffer.concat([entry.cause, event, secret]));
  const salted = digest("event", chainId, Buffer.concat([salt, event]));
  const head = digest("thread", chainId, linkBytes(thread, entry, salted));
  return { head: toDigest(Uint8Array.from(head)), seq: thread.seq + 1 };
}

export const INITIAL_THREAD: Thread = { head: toDigest(new Uint8Array(32)), seq: 0 };

export function headOf(registry: Registry, chain: ThreadChain, entries: readonly Entry[]): Digest {
  return entries.reduce((thread, it) => threadWith(registry, chain, thread, it), INITIAL_THREAD).head;
}
