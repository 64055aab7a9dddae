import type { Id } from "@touchmark/core";
import { type Context, hook } from "@touchmark/engine";
import type { Unit } from "../../records/units.ts";

/** SC-5, SC-12: the facts about a unit's service contract that the rules of other domains need. */
export interface Lease {
  readonly customer: Id<"acct">;
  /** The contract has started, and a meter sets its charges. */
  readonly isMetered: boolean;
  readonly hasOutage: boolean;
  /** The term has started and has not ended. */
  readonly isRunning: boolean;
}

export const leaseHook = hook<Unit, Lease | undefined>();

/** The lease of the service contract that is offered or running for the unit, if there is one. */
export function leaseOf(ctx: Context, unit: Unit): Lease | undefined {
  return leaseHook.call(ctx, unit)[0];
}
