/** RT-2: nobody pays both a refund and the credit for a return without knowing it. An assembly's price includes its parts. */
import type { Id, Nanos } from "@touchmark/core";
import { type Context, check } from "@touchmark/engine";
import { unitRepayments, units } from "../../records/units.ts";

function withAssemblies(ctx: Context, id: Id<"unit"> | undefined): readonly Id<"unit">[] {
  return id === undefined ? [] : [id, ...withAssemblies(ctx, ctx.require(units, id).parent)];
}

/** Call for each refund or replacement. */
export function recordRefund(ctx: Context, unit: Id<"unit">, refundedAt = ctx.now): void {
  for (const id of withAssemblies(ctx, unit)) {
    const before = ctx.get(unitRepayments, id);
    if ((before?.refundedAt ?? 0n) < refundedAt) ctx.put(unitRepayments, id, { ...before, refundedAt });
  }
}

/** Call after installing the part, which could otherwise be removed just for its refund. */
export function passRefundToAssembly(ctx: Context, part: Id<"unit">): void {
  const refundedAt = ctx.get(unitRepayments, part)?.refundedAt;
  if (refundedAt !== undefined) recordRefund(ctx, part, refundedAt);
}

export function recordReturn(ctx: Context, unit: Id<"unit">): void {
  ctx.put(unitRepayments, unit, { ...ctx.get(unitRepayments, unit), returnedAt: ctx.now });
}

/** Call when a part leaves its assembly, whose credit has paid for it. */
export function passReturnToPart(ctx: Context, assembly: Id<"unit">, part: Id<"unit">): void {
  const returnedAt = ctx.get(unitRepayments, assembly)?.returnedAt;
  if (returnedAt === undefined) return;
  const before = ctx.get(unitRepayments, part);
  if ((before?.returnedAt ?? 0n) < returnedAt) ctx.put(unitRepayments, part, { ...before, returnedAt });
}

export function hasRefundSince(ctx: Context, unit: Id<"unit">, time: Nanos): boolean {
  return (ctx.get(unitRepayments, unit)?.refundedAt ?? 0n) >= time;
}

/** For a refund to a claimant that may no longer own the unit. */
export function requireNoReturnSince(ctx: Context, unit: Id<"unit">, time: Nanos): void {
  for (const id of withAssemblies(ctx, unit)) {
    check((ctx.get(unitRepayments, id)?.returnedAt ?? 0n) < time, "ALREADY_REPAID", { unit });
  }
}
