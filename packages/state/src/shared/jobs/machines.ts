/** Checks and updates on machines. */
import type { Id } from "@touchmark/core";
import { type Context, check, type Machine, machines, requireActing } from "@touchmark/engine";
import { openJobCounts } from "../../records/machines.ts";

/** Returns the machine if the acting participant owns it and it is not retired. */
export function requireOwnMachine(ctx: Context, id: Id<"mach">): Machine {
  const machine = ctx.require(machines, id);
  requireActing(ctx, machine.owner);
  check(machine.status !== "RETIRED", "WRONG_STATUS", { reason: "the machine is retired" });
  return machine;
}

export function requireIdle(ctx: Context, id: Id<"mach">): void {
  check(ctx.get(openJobCounts, id) === undefined, "MACHINE_BUSY");
}

/** Adjusts the machine's count of unfinished jobs. Called by the fabrication module. */
export function adjustJobCount(ctx: Context, id: Id<"mach">, change: 1 | -1): void {
  const count = (ctx.get(openJobCounts, id) ?? 0) + change;
  if (count === 0) ctx.remove(openJobCounts, id);
  else ctx.put(openJobCounts, id, count);
}
