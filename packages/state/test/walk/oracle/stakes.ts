/**
 * Money that is held for a thing whose way is followed by what is told of it: of an order, a request, a bid, a seal in
 * doubt. Where its hold is what the state says; how much is in it, and who gets that, is computed.
 */

import type { Named } from "../../../src/engine/registry.ts";
import type { Op } from "../../../src/modules/all.ts";
import type { Deed } from "./book.ts";
import { addFree, addHeld, draw, giveBack, spend } from "./money.ts";
import { show } from "./names.ts";
import type { Leaves } from "./observed-block.ts";

/** A transaction or timer, once all is told that came of it. */
export interface Followed {
  readonly deed: Deed;
  readonly events: readonly Named[];
  readonly ops: readonly Op[];
  /** Behind its block. */
  readonly leaves: Leaves;
  readonly fund: string;
  /** What can't be. */
  readonly faults: string[];
}

export interface Stake {
  readonly entity: string;
  /** What it is there for. */
  readonly part: string;
  readonly payer: string;
  readonly currency: string;
  /** Its hold behind the block, if there is one still. */
  readonly hold: Uint8Array | undefined;
}

export function found<T>(leaves: Iterable<readonly [Uint8Array, T]>, id: string): T | undefined {
  for (const [key, value] of leaves) if (show(key) === id) return value;
  return undefined;
}

/** A hold that is gone behind the block has any name. */
export function holdOf({ book }: Deed, { entity, part, hold }: Stake): string {
  const name = `${entity} ${part}`;
  const known = book.stakes.get(name) ?? (hold === undefined ? name : show(hold));
  book.stakes.set(name, known);
  return known;
}

export function leftIn(deed: Deed, it: Stake): bigint {
  return deed.book.holds.get(holdOf(deed, it))?.left ?? 0n;
}

function add(deed: Deed, it: Stake, amount: bigint): void {
  const { book } = deed;
  const { entity, payer, currency } = it;
  // A hold that was emptied is gone, and the next one for the same has another id.
  if (!book.holds.has(holdOf(deed, it))) book.stakes.delete(`${entity} ${it.part}`);
  const hold = holdOf(deed, it);
  const left = (book.holds.get(hold)?.left ?? 0n) + amount;
  addHeld(book, payer, currency, amount);
  book.holds.set(hold, { payer, currency, left, owner: { kind: "object", id: entity }, until: undefined });
}

/** Free money of its payer is held from now on. */
export function stake(deed: Deed, it: Stake, amount: bigint): void {
  if (amount === 0n) return;
  // L-8: only one's own money counts against the session by which one acts.
  if (it.payer === deed.acting) spend(deed, it.currency, amount);
  else addFree(deed.book, it.payer, it.currency, -amount);
  add(deed, it, amount);
}

function takeOut(deed: Deed, it: Stake, amount: bigint): boolean {
  const hold = holdOf(deed, it);
  const held = deed.book.holds.get(hold);
  if (held === undefined || amount === 0n) return false;
  draw(deed.book, hold, held, amount);
  return true;
}

export function payOut(deed: Deed, it: Stake, payee: string, amount: bigint): void {
  if (takeOut(deed, it, amount)) addFree(deed.book, payee, it.currency, amount);
}

/** From one thing to another that came of it; it stays its payer's. */
export function passOn(deed: Deed, from: Stake, to: Stake, amount: bigint): void {
  if (takeOut(deed, from, amount)) add(deed, to, amount);
}

/** What is left is its payer's again. */
export function release(deed: Deed, it: Stake): void {
  const hold = holdOf(deed, it);
  const held = deed.book.holds.get(hold);
  if (held !== undefined) giveBack(deed, hold, held);
}
