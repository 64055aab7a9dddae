/**
 * L-90: the order of the pending timers. It is part of the state, so the engine finds the next timer with a few
 * point reads, which a node checks against the Merkle tree. A range read could omit a timer unnoticed.
 */
import {
  compareBytes,
  concatBytes,
  copyBytes,
  Duration,
  must,
  Nanos,
  toDigest,
  tuple,
  u64ToBytes,
  type ValueOf,
} from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../../records/engine.ts";
import { choice, countSchema } from "../../records/fields.ts";
import { keyspace, type StateView } from "../../store/keyspace.ts";
import type { Overlay } from "../../store/overlay.ts";
import type { Registry, TimerEntry, TimerKey } from "../registry.ts";
import { PAUSE_SCOPES, pauseScopeOf, pauses, totalPaused } from "./outages.ts";
import {
  EMPTY_PAGE,
  firstKey,
  insertKey,
  PAGE_KEYS_MAX,
  type Page,
  type Pages,
  pageSchema,
  removeKey,
  SORT_KEY_BYTES,
} from "./timer-pages.ts";

/** A pause affects all timers of a queue or none, so the moves never pass over a timer that stays. */
const QUEUE_NAMES = ["fixed", ...PAUSE_SCOPES] as const;
type QueueName = (typeof QUEUE_NAMES)[number];
const queueName = choice(QUEUE_NAMES);

const queueSchema = tuple({
  root: pageSchema,
  lastPage: countSchema,
  size: countSchema,
  /** The highest rank so far, and the number of timers that have it. */
  topRank: Duration.schema,
  atTopRank: countSchema,
});
type Queue = ValueOf<typeof queueSchema>;

/** An empty queue has no entry. */
export const timerQueues = keyspace(
  "timerQueues",
  ENGINE_KEYSPACES.timerQueues,
  queueName,
  queueSchema,
  "operator",
);

const pageKey = tuple({ queue: queueName, number: countSchema });
export const timerPages = keyspace(
  "timerPages",
  ENGINE_KEYSPACES.timerPages,
  pageKey,
  pageSchema,
  "operator",
);

const LOWEST_RANK = Duration.of(0n);
const EMPTY_QUEUE: Queue = { root: EMPTY_PAGE, lastPage: 0, size: 0, topRank: LOWEST_RANK, atTopRank: 0 };

/** A sort key consists of the rank, the due time and the id. */
const DUE_OFFSET = 8;
const ID_OFFSET = 16;

/** Sorts the timers that have to move before the others, which all have the same rank. */
function rankOf({ pausedBefore, lateBy }: TimerEntry): Duration {
  return pausedBefore === undefined || (lateBy ?? 0n) > 0n ? LOWEST_RANK : Duration.of(pausedBefore + 1n);
}

function sortKeyOf(rank: Duration, { due, id }: TimerKey): Uint8Array {
  return concatBytes(u64ToBytes(rank), u64ToBytes(due), id);
}

export function pausingTimerCount(state: StateView): number {
  return PAUSE_SCOPES.reduce((sum, name) => sum + (state.get(timerQueues, name)?.size ?? 0), 0);
}

/** L-54: the number of deadlines that have yet to move after an outage or a voted pause. */
export function deadlinesToMove(state: StateView): number {
  return QUEUE_NAMES.reduce((sum, name) => sum + movesLeftIn(state, name), 0);
}

function movesLeftIn(state: StateView, name: QueueName): number {
  if (name === "fixed") return 0;
  const { size, topRank, atTopRank } = state.get(timerQueues, name) ?? EMPTY_QUEUE;
  return topRank > totalPaused(state, name) ? size - atTopRank : size;
}

interface Front {
  readonly movesLeft: number;
  /** The next timer to move or, if none has to, the next one to run. */
  readonly key: TimerKey | undefined;
}

export class TimerQueue {
  private readonly overlay: Overlay;
  private readonly registry: Registry;
  private cached: { readonly revision: number; readonly front: Front } | undefined;

  constructor(overlay: Overlay, registry: Registry) {
    this.overlay = overlay;
    this.registry = registry;
  }

  /** Read before every transaction, so it is cached until a queue or a pause is written or rolled back. */
  get front(): Front {
    const revision = this.overlay.revision(timerQueues) + this.overlay.revision(pauses);
    if (this.cached?.revision !== revision) this.cached = { revision, front: this.readFront() };
    return this.cached.front;
  }

  add(key: TimerKey, entry: TimerEntry): void {
    const name = this.queueOf(entry);
    const rank = rankOf(entry);
    const queue = this.overlay.get(timerQueues, name) ?? EMPTY_QUEUE;
    const pages = new QueuePages(this.overlay, name, queue);
    const root = insertKey(pages, queue.root, sortKeyOf(rank, key));
    const { topRank, atTopRank } = rank > queue.topRank ? { topRank: rank, atTopRank: 0 } : queue;
    this.overlay.put(timerQueues, name, {
      root,
      lastPage: pages.last,
      size: queue.size + 1,
      topRank,
      atTopRank: atTopRank + Number(rank === topRank),
    });
  }

  /** Ignores a parked timer, which is in no queue. */
  remove(key: TimerKey, entry: TimerEntry): void {
    if (entry.parked !== undefined) return;
    const name = this.queueOf(entry);
    const rank = rankOf(entry);
    const queue = must(this.overlay.get(timerQueues, name), "the queue of a pending timer");
    const root = removeKey(new QueuePages(this.overlay, name, queue), queue.root, sortKeyOf(rank, key));
    const atTopRank = queue.atTopRank - Number(rank === queue.topRank);
    if (queue.size === 1) this.overlay.remove(timerQueues, name);
    else this.overlay.put(timerQueues, name, { ...queue, root, size: queue.size - 1, atTopRank });
  }

  private queueOf({ timer, pausedBefore }: TimerEntry): QueueName {
    return pausedBefore === undefined ? "fixed" : pauseScopeOf(this.registry.timer(timer.kind));
  }

  private readFront(): Front {
    const { overlay } = this;
    const movesLeft = deadlinesToMove(overlay);
    let first: Uint8Array | undefined;
    for (const name of QUEUE_NAMES) {
      const queue = overlay.get(timerQueues, name);
      if (queue === undefined || (movesLeft > 0 && movesLeftIn(overlay, name) === 0)) continue;
      const key = firstKey(new QueuePages(overlay, name, queue), queue.root);
      if (first === undefined || compareBytes(key.subarray(DUE_OFFSET), first.subarray(DUE_OFFSET)) < 0) {
        first = key;
      }
    }
    return { movesLeft, key: first && timerKeyOf(first) };
  }
}

function timerKeyOf(sortKey: Uint8Array): TimerKey {
  const due = new DataView(sortKey.buffer, sortKey.byteOffset).getBigUint64(DUE_OFFSET);
  return { due: Nanos.of(due), id: toDigest(copyBytes(sortKey, ID_OFFSET, SORT_KEY_BYTES)) };
}

class QueuePages implements Pages {
  readonly keysMax = PAGE_KEYS_MAX;
  last: number;
  private readonly overlay: Overlay;
  private readonly queue: QueueName;

  constructor(overlay: Overlay, queue: QueueName, { lastPage }: Queue) {
    this.overlay = overlay;
    this.queue = queue;
    this.last = lastPage;
  }

  get(number: number): Page {
    return must(this.overlay.get(timerPages, { queue: this.queue, number }), "a page of a timer queue");
  }

  put(number: number, page: Page): void {
    this.overlay.put(timerPages, { queue: this.queue, number }, page);
  }

  add(page: Page): number {
    this.put(++this.last, page);
    return this.last;
  }

  remove(number: number): void {
    this.overlay.remove(timerPages, { queue: this.queue, number });
  }
}
