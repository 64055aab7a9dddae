/** a transfer acts like a dismissal. An owner could otherwise prevent a failure by a transfer to a friend. */

import { DAY, equalBytes, type Id } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import {
  type FormerOwner,
  formerOwners,
  RAPID_OWNERS_MAX,
  REPORTING_TERM,
} from "../../records/certification.ts";
import { designVersions } from "../../records/designs.ts";

type Transferable = Id<"dsgn"> | Id<"mach"> | Id<"unit">;

/** The owners of the reporting term, oldest first. */
export function recentOwnersOf(ctx: Context, id: Transferable): readonly FormerOwner[] {
  return (ctx.get(formerOwners, id) ?? []).filter((it) => ctx.now <= it.until + REPORTING_TERM);
}

/** Excludes the owners that transferred the design before it had this version. */
export function recentOwnersOfVersion(ctx: Context, id: Id<"vers">): readonly FormerOwner[] {
  const { design, seq } = ctx.require(designVersions, id);
  return recentOwnersOf(ctx, design).filter(({ versions = 0 }) => seq <= versions);
}

/**
 * Evicting an entry would let a chain of transfers remove an owner, and refusing would let a seller prevent a resale.
 * So a long list grows by one entry per day, which still includes everyone that was the owner for a whole day.
 */
export function recordFormerOwner(
  ctx: Context,
  id: Transferable,
  owner: Id<"acct">,
  versions?: number,
): void {
  const recent = recentOwnersOf(ctx, id);
  const others = recent.filter((it) => !equalBytes(it.owner, owner));
  if (others.length < RAPID_OWNERS_MAX || recent.every((it) => it.until + DAY <= ctx.now))
    ctx.put(formerOwners, id, [...others, { owner, until: ctx.now, versions }]);
}
