/** What a unit's seals say now. Other machines ask here, and end seals here together with their unit. */
import { equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import type { StateView } from "../../store/keyspace.ts";
import type { Terms } from "../orders/records.ts";
import { extendThread } from "../units/thread.ts";
import { retired } from "./events.ts";
import { type Seal, sealSlots, seals } from "./records.ts";

/** The seals in the unit's slots: those that are gone are none of them. */
export function sealsOf(state: StateView, unit: Id<"unit">): readonly Seal[] {
  const slots = state.get(sealSlots, unit) ?? [];
  return slots.flatMap(({ seal }) => state.get(seals, seal) ?? []);
}

/**
 * Whether the unit may leave for its buyer: all its seals are ACTIVE, or BOUND at least where the buyer activates them.
 * Where money waits for a seal's proof, there is one.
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

/** Whether the order's buyer, with the unit in hand, got a fresh proof of one of its seals, and none is in doubt. */
export function hasReceiveProof(state: StateView, unit: Id<"unit">, order: Id<"ordr">): boolean {
  const found = sealsOf(state, unit);
  return (
    found.every(({ status }) => status === "ACTIVE") &&
    found.some(({ receivedFor }) => receivedFor !== undefined && equalBytes(receivedFor, order))
  );
}

/** The unit is back with its maker: what its buyer was shown on receiving it counts no more. */
export function forgetReceipts(ctx: Context, unit: Id<"unit">): void {
  for (const { seal: id } of ctx.get(sealSlots, unit) ?? []) {
    const seal = ctx.need(seals, id);
    if (seal.receivedFor !== undefined) ctx.put(seals, id, { ...seal, receivedFor: undefined });
  }
}

/** Off its unit, for good. Declare event `retired` of events.ts. */
export function endSeal(ctx: Context, id: Id<"seal">): void {
  const { unit, ...seal } = ctx.need(seals, id);
  ctx.put(seals, id, { ...seal, unit, suspendedBy: undefined, status: "RETIRED" });
  if (unit === undefined) return;
  const left = (ctx.get(sealSlots, unit) ?? []).filter((it) => !equalBytes(it.seal, id));
  if (left.length === 0) ctx.remove(sealSlots, unit);
  else ctx.put(sealSlots, unit, left);
  extendThread(ctx, retired, { seal: id, unit });
}

/** The unit is no more, and so are its seals. Declare event `retired` of events.ts. */
export function retireSeals(ctx: Context, unit: Id<"unit">): void {
  for (const { seal } of ctx.get(sealSlots, unit) ?? []) endSeal(ctx, seal);
}
