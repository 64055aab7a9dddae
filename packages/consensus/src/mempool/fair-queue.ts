import { must } from "@touchmark/core";
import { type Linked, LinkedList } from "./linked-list.ts";

export interface Queued<T extends Queued<T>> extends Linked<T> {
  readonly bytes: number;
  /** The queue that holds the item. Undefined once the item has been removed. */
  queue: FairQueue<T> | undefined;
}

/** An item costs one turn, and one more for each of this many bytes. */
const BYTES_PER_TURN = 1_024;

/**
 * N-410: a hierarchical round-robin queue. Each queue holds either items, in FIFO order, or named child queues
 * that take turns. A child exists only while it holds an item.
 */
export class FairQueue<T extends Queued<T>> {
  /** The total size of the items in this queue and its descendants. */
  bytes = 0;
  previous: FairQueue<T> | undefined;
  next: FairQueue<T> | undefined;
  readonly items = new LinkedList<T>();
  private readonly parent: FairQueue<T> | undefined;
  private readonly name: string;
  private children: Map<string, FairQueue<T>> | undefined;
  /** The children that are waiting for their first turn. */
  private readonly fresh = new LinkedList<FairQueue<T>>();
  private readonly served = new LinkedList<FairQueue<T>>();
  private freshInARow = 0;
  private isFresh = true;
  private turnsToSkip = 0;

  constructor(parent?: FairQueue<T>, name = "") {
    this.parent = parent;
    this.name = name;
  }

  find(name: string): FairQueue<T> | undefined {
    return this.children?.get(name);
  }

  /** Returns the child with this name, and creates it if necessary. The caller must then push an item. */
  child(name: string): FairQueue<T> {
    this.children ??= new Map();
    let child = this.children.get(name);
    if (child === undefined) {
      child = new FairQueue(this, name);
      this.children.set(name, child);
      this.fresh.push(child);
    }
    return child;
  }

  push(item: T): void {
    item.queue = this;
    this.items.push(item);
    this.resize(item.bytes);
  }

  remove(item: T): void {
    item.queue = undefined;
    this.items.remove(item);
    this.resize(-item.bytes);
  }

  /** Removes and returns the next item. The child named `blocked` loses its turns. */
  take(blocked?: string): T | undefined {
    const { children } = this;
    const waiting = (children?.size ?? 0) - (blocked !== undefined && children?.has(blocked) ? 1 : 0);
    if (waiting === 0) {
      const { first } = this.items;
      if (first !== undefined) this.remove(first);
      return first;
    }
    let child = this.nextTurn();
    while (child.name === blocked || child.turnsToSkip > 0) {
      child.skipTurn();
      child = this.nextTurn();
    }
    const item = must(child.take(), "an item in a non-empty queue");
    child.chargeFor(item);
    return item;
  }

  /** Like `take`, but only queues with at most `sizeMax` items get a turn. The others keep their position. */
  takeFromShort(sizeMax: number): T | undefined {
    if (this.children === undefined) return this.items.size <= sizeMax ? this.take() : undefined;
    const { fresh, served } = this;
    for (const list of this.nextList === fresh ? [fresh, served] : [served, fresh]) {
      const child = list.find((it) => it.hasShort(sizeMax));
      if (child === undefined) continue;
      this.giveTurn(list, child);
      return child.takeFromShort(sizeMax);
    }
    return undefined;
  }

  private hasShort(sizeMax: number): boolean {
    if (this.children === undefined) return this.items.size <= sizeMax;
    for (const child of this.children.values()) if (child.hasShort(sizeMax)) return true;
    return false;
  }

  /** Treats the child as if it had not had a turn yet. */
  refundTurn(name: string): void {
    const child = this.find(name);
    if (child === undefined || child.isFresh) return;
    this.served.remove(child);
    this.fresh.push(child);
    child.markFresh();
  }

  /**
   * Fresh children get turns in proportion to their number, and at least every second turn. A light sender is
   * therefore served soon, however many heavy senders there are.
   */
  private get nextList(): LinkedList<FairQueue<T>> {
    const { fresh, served } = this;
    return this.freshInARow * served.size < fresh.size ? fresh : served;
  }

  private nextTurn(): FairQueue<T> {
    const list = this.nextList;
    const child = must(list.first, "a child of a non-empty queue");
    this.giveTurn(list, child);
    return child;
  }

  private giveTurn(list: LinkedList<FairQueue<T>>, child: FairQueue<T>): void {
    this.freshInARow = list === this.fresh ? this.freshInARow + 1 : 0;
    list.remove(child);
    this.served.push(child);
    child.markServed();
  }

  private markFresh(): void {
    this.isFresh = true;
    this.turnsToSkip = 0;
  }

  private markServed(): void {
    this.isFresh = false;
  }

  private chargeFor(item: T): void {
    this.turnsToSkip = Math.floor(item.bytes / BYTES_PER_TURN);
  }

  private skipTurn(): void {
    this.turnsToSkip = Math.max(0, this.turnsToSkip - 1);
  }

  private resize(bytes: number): void {
    const { parent } = this;
    this.bytes += bytes;
    if (parent === undefined) return;
    if (this.items.size === 0 && (this.children?.size ?? 0) === 0) {
      parent.children?.delete(this.name);
      (this.isFresh ? parent.fresh : parent.served).remove(this);
    }
    parent.resize(bytes);
  }
}
