/** SC-12: a unit under a service contract stays whole, and stays its provider's, until the contract ends. */

import type { Id } from "@touchmark/core";
import { type Context, check, isSameId } from "@touchmark/engine";
import type { Unit } from "../../records/units.ts";
import { leaseOf } from "./lease.ts";

export function requireNoContract({ contract }: Unit): void {
  check(contract === undefined, "UNIT_UNDER_CONTRACT");
}

/** Parts can be exchanged only for a repair: the customer has reported an outage and handed the unit over. */
export function requireContractAllowsRepair(ctx: Context, unit: Unit): void {
  const lease = leaseOf(ctx, unit);
  if (lease === undefined) return;
  check(lease.hasOutage && !isSameId(unit.custodian, lease.customer), "UNIT_UNDER_CONTRACT");
}

/** SC-7: while a provider's friend has the unit, the provider could end each outage and bill the rest of the term. */
export function requireContractAllowsHandover(ctx: Context, unit: Unit, to: Id<"acct">): void {
  const lease = leaseOf(ctx, unit);
  if (lease?.isRunning !== true) return;
  check(isSameId(unit.owner, to) || isSameId(lease.customer, to), "UNIT_UNDER_CONTRACT");
}
