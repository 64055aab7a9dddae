/**
 * L-10: timers in the order in which they run: by due time, then by id. The state has the leaves; here is the
 * index over them, in memory, rebuilt at the start.
 *
 * The heap may name timers that were cancelled: a leaf that is gone is passed over when its turn comes. So
 * cancelling costs nothing here, and taking a transaction back needs nothing either, since what it set comes
 * into the heap only once it has succeeded.
 */
import { bytesToKey, copyBytes, keyToBytes, must, Nanos, toDigest } from "@touchmark/core";
import type { TimerKey } from "./registry.ts";

/**
 * The due time in eight bytes, and the id behind it, as text: so texts are in the order in which timers run. A ledger may
 * have a million, and each takes a quarter of what its key would.
 */
type TimerName = string;

const DUE_BYTES = 8;

function nameOf({ due, id }: TimerKey): TimerName {
  const bytes = new Uint8Array(DUE_BYTES + id.length);
  new DataView(bytes.buffer).setBigUint64(0, due);
  bytes.set(id, DUE_BYTES);
  return bytesToKey(bytes);
}

function keyOf(name: TimerName): TimerKey {
  const bytes = keyToBytes(name);
  const due = new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0);
  return { due: Nanos.of(due), id: toDigest(copyBytes(bytes, DUE_BYTES, bytes.length)) };
}

/** A heap with many more names than there are timers is built anew. */
const STALE_SPARE = 1_024;

export class TimerQueue {
  private heap: TimerName[] = [];
  /** The one that was on top the last time: it is asked for before each transaction. */
  private top: { readonly name: TimerName; readonly key: TimerKey } | undefined;
  /** How many timers the state has. */
  private live = 0;

  push(key: TimerKey): void {
    this.live++;
    this.insert(nameOf(key));
  }

  /** A timer's leaf is gone: it ran, or it was cancelled. */
  removed(): void {
    this.live--;
  }

  /** The earliest timer that the state still has. */
  first(isLive: (key: TimerKey) => boolean): TimerKey | undefined {
    for (let name = this.heap[0]; name !== undefined; name = this.heap[0]) {
      if (this.top?.name !== name) this.top = { name, key: keyOf(name) };
      const { key } = this.top;
      if (isLive(key)) return key;
      this.drop();
    }
    return undefined;
  }

  /** Lets go of names without timers, where they have become many. */
  compact(isLive: (key: TimerKey) => boolean): void {
    if (this.heap.length <= 2 * this.live + STALE_SPARE) return;
    const kept = new Set(this.heap.filter((name) => isLive(keyOf(name))));
    this.heap = [];
    for (const name of kept) this.insert(name);
  }

  private insert(entry: TimerName): void {
    const { heap } = this;
    let at = heap.length;
    heap.push(entry);
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = must(heap[parent], "an entry above");
      if (entry >= above) break;
      heap[at] = above;
      at = parent;
    }
    heap[at] = entry;
  }

  /** Takes the top away. */
  drop(): void {
    const { heap } = this;
    const last = must(heap.pop(), "an entry of the heap");
    if (heap.length === 0) return;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      const [a, b] = [heap[left], heap[left + 1]];
      if (a === undefined) break;
      const child = b !== undefined && b < a ? b : a;
      if (child >= last) break;
      heap[at] = child;
      at = child === a ? left : left + 1;
    }
    heap[at] = last;
  }
}
