/**
 * L-10: an in-memory min-heap over the timers in the state, ordered by due time and then id. It is rebuilt at
 * startup.
 *
 * Removed timers stay in the heap and are skipped when they reach the top. Timers are pushed only after
 * their transaction succeeds, so a rollback never touches the heap. Likewise, discarding a speculative block
 * only has to put back the entries that it removed.
 */
import { bytesToKey, copyBytes, keyToBytes, must, Nanos, toDigest } from "@touchmark/core";
import type { UndoLog } from "../../store/undo-log.ts";
import type { TimerKey } from "../registry.ts";

/**
 * The due time (eight bytes, big-endian) followed by the id, as a string. Strings sort in execution order and
 * take a quarter of the memory of a TimerKey, which matters with a million timers.
 */
type HeapKey = string;

const DUE_BYTES = 8;

function toHeapKey({ due, id }: TimerKey): HeapKey {
  const bytes = new Uint8Array(DUE_BYTES + id.length);
  new DataView(bytes.buffer).setBigUint64(0, due);
  bytes.set(id, DUE_BYTES);
  return bytesToKey(bytes);
}

function fromHeapKey(name: HeapKey): TimerKey {
  const bytes = keyToBytes(name);
  const due = new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0);
  return { due: Nanos.of(due), id: toDigest(copyBytes(bytes, DUE_BYTES, bytes.length)) };
}

/** The heap is rebuilt when its size exceeds twice the number of pending timers by this much. */
const STALE_ENTRIES_MAX = 1_024;

export class TimerQueue {
  private readonly undo: UndoLog;
  private heap: HeapKey[] = [];
  /** Caches the decoded top entry, which is read before every transaction. */
  private top: { readonly name: HeapKey; readonly key: TimerKey } | undefined;
  /** The number of timers in the state. */
  private live = 0;

  constructor(undo: UndoLog) {
    this.undo = undo;
  }

  push(key: TimerKey): void {
    this.live++;
    this.undo.recorder?.push(() => this.live--);
    this.insert(toHeapKey(key));
  }

  copy(): TimerQueue {
    const copy = new TimerQueue(this.undo);
    copy.heap = [...this.heap];
    copy.live = this.live;
    return copy;
  }

  /** Records that a timer ran or was cancelled. */
  markRemoved(): void {
    this.live--;
    this.undo.recorder?.push(() => this.live++);
  }

  /** The earliest timer that is still in the state. */
  peek(isLive: (key: TimerKey) => boolean): TimerKey | undefined {
    for (let name = this.heap[0]; name !== undefined; name = this.heap[0]) {
      if (this.top?.name !== name) this.top = { name, key: fromHeapKey(name) };
      const { key } = this.top;
      if (isLive(key)) return key;
      this.pop();
    }
    return undefined;
  }

  /** Rebuilds the heap without the cancelled timers once they make up most of it. */
  compact(isLive: (key: TimerKey) => boolean): void {
    if (this.heap.length <= 2 * this.live + STALE_ENTRIES_MAX) return;
    const { heap } = this;
    this.undo.recorder?.push(() => {
      this.heap = heap;
    });
    const liveEntries = new Set(heap.filter((name) => isLive(fromHeapKey(name))));
    this.heap = [];
    for (const name of liveEntries) this.insert(name);
  }

  private insert(entry: HeapKey): void {
    const { heap } = this;
    let index = heap.length;
    heap.push(entry);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const parentEntry = must(heap[parent], "a parent in the heap");
      if (entry >= parentEntry) break;
      heap[index] = parentEntry;
      index = parent;
    }
    heap[index] = entry;
  }

  /** Removes the top entry. */
  private pop(): void {
    const { heap } = this;
    const removed = must(heap[0], "the top of the heap");
    this.undo.recorder?.push(() => this.insert(removed));
    const last = must(heap.pop(), "an entry in the heap");
    if (heap.length === 0) return;
    let index = 0;
    for (;;) {
      const left = 2 * index + 1;
      const [a, b] = [heap[left], heap[left + 1]];
      if (a === undefined) break;
      const child = b !== undefined && b < a ? b : a;
      if (child >= last) break;
      heap[index] = child;
      index = child === a ? left : left + 1;
    }
    heap[index] = last;
  }
}
