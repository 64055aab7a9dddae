/** Queries and updates of a unit's seals, used by the orders and units modules. */
import { equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import type { Terms } from "../../records/orders.ts";
import { type Seal, sealSlots, seals } from "../../records/seals.ts";
import type { StateView } from "../../store/keyspace.ts";
import { emitUnitEvent } from "./digital-thread.ts";
import { retired } from "./seal-events.ts";

export function sealsOf(state: StateView, unit: Id<"unit">): readonly Seal[] {
  const slots = state.get(sealSlots, unit) ?? [];
  return slots.flatMap(({ seal }) => state.get(seals, seal) ?? []);
}

/**
 * Whether the unit's seals allow shipping. All must be ACTIVE, or BOUND if the buyer activates them. If the
 * order requires a seal proof, there must be at least one seal.
 */
export function sealsReady(
  state: StateView,
  unit: Id<"unit">,
  { activation, releaseSeal }: Pick<Terms, "activation" | "releaseSeal">,
): boolean {
  const found = sealsOf(state, unit);
  if (found.length === 0) return !releaseSeal;
  return found.every(({ status }) => status === "ACTIVE" || (status === "BOUND" && activation === "buyer"));
}

/** Whether all of the unit's seals are ACTIVE and the buyer gave a receipt proof for one of them. */
export function hasReceiptProof(state: StateView, unit: Id<"unit">, order: Id<"ordr">): boolean {
  const found = sealsOf(state, unit);
  return (
    found.every(({ status }) => status === "ACTIVE") &&
    found.some(({ receivedFor }) => receivedFor !== undefined && equalBytes(receivedFor, order))
  );
}

/** Invalidates the buyer's receipt proofs when the unit returns to its maker. */
export function clearReceiptProofs(ctx: Context, unit: Id<"unit">): void {
  for (const { seal: id } of ctx.get(sealSlots, unit) ?? []) {
    const seal = ctx.require(seals, id);
    if (seal.receivedFor !== undefined) ctx.put(seals, id, { ...seal, receivedFor: undefined });
  }
}

/** Retires the seal and frees its slot. The caller must declare the event `seal.retired`. */
export function retireSeal(ctx: Context, id: Id<"seal">): void {
  const { unit, ...seal } = ctx.require(seals, id);
  ctx.put(seals, id, { ...seal, unit, suspendedBy: undefined, status: "RETIRED" });
  if (unit === undefined) return;
  const left = (ctx.get(sealSlots, unit) ?? []).filter((it) => !equalBytes(it.seal, id));
  if (left.length === 0) ctx.remove(sealSlots, unit);
  else ctx.put(sealSlots, unit, left);
  emitUnitEvent(ctx, retired, { seal: id, unit });
}

export function retireSeals(ctx: Context, unit: Id<"unit">): void {
  for (const { seal } of ctx.get(sealSlots, unit) ?? []) retireSeal(ctx, seal);
}
