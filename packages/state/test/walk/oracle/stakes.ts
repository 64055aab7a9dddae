/**
 * A stake is money held for an order, request, bid or seal report. The oracle reads the hold's id from the
 * state, but computes its amount and payees itself.
 */

import type { Named } from "../../../src/engine/registry.ts";
import type { Op } from "../../../src/modules/all.ts";
import { show } from "./encoding.ts";
import type { OracleContext, StateEntries } from "./model.ts";
import { addFree, addHeld, deductFromHold, refundHold, spend } from "./modules/payments.ts";

/** A completed transaction or timer, with all its events. */
export interface Execution {
  readonly ctx: OracleContext;
  readonly events: readonly Named[];
  readonly ops: readonly Op[];
  /** The state after the block. */
  readonly state: StateEntries;
  readonly fund: string;
  readonly violations: string[];
}

export interface Stake {
  readonly entity: string;
  /** The purpose of the hold, such as "escrow" or "bond". */
  readonly part: string;
  readonly payer: string;
  readonly currency: string;
  /** The hold's id after the block, if it still exists. */
  readonly hold: Uint8Array | undefined;
}

export function findById<T>(state: Iterable<readonly [Uint8Array, T]>, id: string): T | undefined {
  for (const [key, value] of state) if (show(key) === id) return value;
  return undefined;
}

/** The stake's hold id. A hold that no longer exists after the block gets a synthetic one. */
export function holdOf({ model }: OracleContext, { entity, part, hold }: Stake): string {
  const name = `${entity} ${part}`;
  const known = model.stakes.get(name) ?? (hold === undefined ? name : show(hold));
  model.stakes.set(name, known);
  return known;
}

export function leftIn(ctx: OracleContext, it: Stake): bigint {
  return ctx.model.holds.get(holdOf(ctx, it))?.left ?? 0n;
}

function add(ctx: OracleContext, it: Stake, amount: bigint): void {
  const { model } = ctx;
  const { entity, payer, currency } = it;
  // An emptied hold is deleted, so the next one for the same stake has a new id.
  if (!model.holds.has(holdOf(ctx, it))) model.stakes.delete(`${entity} ${it.part}`);
  const hold = holdOf(ctx, it);
  const left = (model.holds.get(hold)?.left ?? 0n) + amount;
  addHeld(model, payer, currency, amount);
  model.holds.set(hold, { payer, currency, left, owner: { kind: "object", id: entity }, until: undefined });
}

/** Moves free money of the payer into the stake. */
export function stake(ctx: OracleContext, it: Stake, amount: bigint): void {
  if (amount === 0n) return;
  // L-8: only the acting participant's money counts against a spending limit.
  if (it.payer === ctx.acting) spend(ctx, it.currency, amount);
  else addFree(ctx.model, it.payer, it.currency, -amount);
  add(ctx, it, amount);
}

function takeOut(ctx: OracleContext, it: Stake, amount: bigint): boolean {
  const hold = holdOf(ctx, it);
  const holdRecord = ctx.model.holds.get(hold);
  if (holdRecord === undefined || amount === 0n) return false;
  deductFromHold(ctx.model, hold, holdRecord, amount);
  return true;
}

export function payOut(ctx: OracleContext, it: Stake, payee: string, amount: bigint): void {
  if (takeOut(ctx, it, amount)) addFree(ctx.model, payee, it.currency, amount);
}

/** Moves money between two stakes of the same payer. */
export function moveStake(ctx: OracleContext, from: Stake, to: Stake, amount: bigint): void {
  if (takeOut(ctx, from, amount)) add(ctx, to, amount);
}

/** Returns the remainder to the payer. */
export function release(ctx: OracleContext, it: Stake): void {
  const hold = holdOf(ctx, it);
  const holdRecord = ctx.model.holds.get(hold);
  if (holdRecord !== undefined) refundHold(ctx, hold, holdRecord);
}
