import { bytesToKey, MILLISECOND, must, type Nanos } from "@touchmark/core";
import type { Incoming } from "./waiting-room.ts";

export interface Outside {
  readonly item: Incoming;
  readonly isKnown: boolean;
  readonly since: Nanos;
}

/** Whoever waits outside for so long may come again; a node that hands on for others doesn't wait much longer (N-67). */
const OUTSIDE_MAX = 1_500n * MILLISECOND;
/** Behind what has waited for so long nothing else begins to: its sender hears at once that it may come again. */
const SHUT_AFTER = OUTSIDE_MAX / 2n;
const DOOR_BYTES_MAX = 1_024 * 1_024;
/** And as much again for small ones of senders that have hardly any there. */
const [FEW, SMALL_BYTES] = [4, 4_096];

/** The line of all whom the state doesn't know: keys cost nothing. */
export const STRANGERS = "";

/** Where one node's clients wait: each sender in a line of its own. Nobody has checked whose key it is. */
class Door {
  /** By txid, the oldest first. */
  readonly waiting = new Map<string, Outside>();
  /** By sender its txids, the oldest first. */
  private readonly lines = new Map<string, Set<string>>();
  /** Lines that have had no turn yet, and those that have; the one whose turn is next stands first. */
  private readonly fresh = new Set<string>();
  private readonly served = new Set<string>();
  /** The fresh ones, but for those that were given a turn back: what a forger brings must shut nobody out. */
  private readonly untried = new Set<string>();
  /** How many of the last turns were for lines that had had none. */
  private freshInARow = 0;
  private bytes = 0;

  /** Who has waited the longest. At a door there is somebody, or there is no door. */
  get oldest(): Outside {
    const [first] = this.waiting.values();
    return must(first, "somebody who waits");
  }

  /** False where there is no room. */
  put(txid: string, outside: Outside): boolean {
    const { line, bytes } = outside.item;
    const own = this.lines.get(line) ?? new Set();
    // A new line stands behind those that have had no turn yet.
    const [ahead = line] = own.size === 0 ? this.untried : [];
    const [first = ""] = this.lines.get(ahead) ?? [];
    const since = this.waiting.get(first)?.since ?? outside.since;
    if (outside.since - since > SHUT_AFTER) return false;
    const isLittle = own.size < FEW && bytes.length <= SMALL_BYTES;
    if (this.bytes + bytes.length > (isLittle ? 2 * DOOR_BYTES_MAX : DOOR_BYTES_MAX)) return false;
    this.bytes += bytes.length;
    this.waiting.set(txid, outside);
    if (own.size === 0) for (const lines of [this.fresh, this.untried]) lines.add(line);
    this.lines.set(line, own.add(txid));
    return true;
  }

  remove({ item: { txid, line, bytes } }: Outside): void {
    const key = bytesToKey(txid);
    this.waiting.delete(key);
    this.bytes -= bytes.length;
    const own = must(this.lines.get(line), "the line of whoever waits");
    own.delete(key);
    if (own.size > 0) return;
    for (const lines of [this.lines, this.fresh, this.served, this.untried]) lines.delete(line);
  }

  /**
   * Whose turn it is. Lines that have had none have as many turns as there are of them for each other line, and every
   * other turn at the least: so a new one soon has its own, however many come back for more.
   */
  takeTurn(): Outside {
    const isFresh = this.freshInARow * this.served.size < this.fresh.size;
    this.freshInARow = isFresh ? this.freshInARow + 1 : 0;
    const [line = STRANGERS] = isFresh ? this.fresh : this.served;
    for (const lines of [this.fresh, this.served, this.untried]) lines.delete(line);
    this.served.add(line);
    const [txid = ""] = this.lines.get(line) ?? [];
    return must(this.waiting.get(txid), "somebody whose turn it is");
  }

  giveBack(line: string): void {
    if (line !== STRANGERS && this.served.delete(line)) this.fresh.add(line);
  }
}

/**
 * N-68: where clients' transactions wait, unread: the own clients at one door, those of each other node at
 * another (N-67). They are let in one by one, each door in its turn, and at each door each sender: whoever brings much
 * waits for itself.
 */
export class Doors {
  /** By who brings it in; those whose turn is next stand first. */
  private readonly byName = new Map<string, Door>();

  at(name: string, txid: string): Outside | undefined {
    return this.byName.get(name)?.waiting.get(txid);
  }

  /** At whatever door. */
  find(txid: string): Outside | undefined {
    for (const { waiting } of this.byName.values()) {
      const found = waiting.get(txid);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** False where there is no room. */
  put(name: string, txid: string, outside: Outside): boolean {
    const door = this.byName.get(name) ?? new Door();
    const isIn = door.put(txid, outside);
    if (isIn) this.byName.set(name, door);
    return isIn;
  }

  take(txid: string): Outside | undefined {
    for (const [name, door] of this.byName) {
      const found = door.waiting.get(txid);
      if (found === undefined) continue;
      this.remove(name, door, found);
      return found;
    }
    return undefined;
  }

  private remove(name: string, door: Door, outside: Outside): void {
    door.remove(outside);
    if (door.waiting.size === 0) this.byName.delete(name);
  }

  /** A forgery has used a turn of whoever it named. */
  giveBack(name: string, line: string): void {
    this.byName.get(name)?.giveBack(line);
  }

  /** Takes away whoever is let in now, and whoever has waited for too long. */
  *leave(
    now: Nanos,
    isOpen: () => boolean,
  ): Iterable<Outside & { readonly name: string; readonly isLetIn: boolean }> {
    for (const [name, door] of this.byName) {
      const isLetIn = isOpen();
      if (!isLetIn && now - door.oldest.since < OUTSIDE_MAX) continue;
      const outside = isLetIn ? door.takeTurn() : door.oldest;
      this.remove(name, door, outside);
      // Behind the others, where this loop comes to it again.
      if (this.byName.delete(name)) this.byName.set(name, door);
      yield { ...outside, name, isLetIn };
    }
  }

  /** When somebody has waited for too long. */
  get nextAt(): bigint | undefined {
    let oldest: bigint | undefined;
    for (const { oldest: first } of this.byName.values())
      if (oldest === undefined || first.since < oldest) oldest = first.since;
    return oldest === undefined ? undefined : oldest + OUTSIDE_MAX;
  }
}
