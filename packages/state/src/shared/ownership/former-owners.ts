/** a transfer acts like a dismissal. An owner could otherwise prevent a failure by a transfer to a friend. */

import { DAY, equalBytes, type Id } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import {
  type FormerOwner,
  formerOwners,
  RAPID_OWNERS_MAX,
  REPORTING_TERM,
} from "../../records/certification.ts";
import { designVersions } from "../../records/designs.ts";
import { units } from "../../records/units.ts";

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

/** Includes the owners that had the unit as a part. An assembly's transfer does not write to its parts (U-3). */
export function recentOwnersOfUnit(ctx: Context, id: Id<"unit">): readonly FormerOwner[] {
  return ownersThroughAssembly(ctx, id).reduce(withOwner, recentOwnersOf(ctx, id));
}

function ownersThroughAssembly(ctx: Context, id: Id<"unit">): readonly FormerOwner[] {
  const { parent, installedAt } = ctx.require(units, id);
  if (parent === undefined || installedAt === undefined) return [];
  return recentOwnersOfUnit(ctx, parent).filter((it) => it.until > installedAt);
}

/** Must run before the part leaves its assembly. */
export function passFormerOwnersToPart(ctx: Context, id: Id<"unit">): void {
  addOwners(ctx, id, ownersThroughAssembly(ctx, id));
}

export function recordFormerOwner(
  ctx: Context,
  id: Transferable,
  owner: Id<"acct">,
  versions?: number,
): void {
  addOwners(ctx, id, [{ owner, until: ctx.now, versions }]);
}

function addOwners(ctx: Context, id: Transferable, added: readonly FormerOwner[]): void {
  const recent = recentOwnersOf(ctx, id);
  const owners = added.reduce(withOwner, recent);
  if (owners !== recent) ctx.put(formerOwners, id, owners);
}

/**
 * Evicting an entry would let a chain of transfers remove an owner, and refusing would let a seller prevent a resale.
 * So a long list grows by one entry per day, which still includes everyone that was the owner for a whole day.
 */
function withOwner(owners: readonly FormerOwner[], next: FormerOwner): readonly FormerOwner[] {
  const others = owners.filter((it) => !equalBytes(it.owner, next.owner));
  const hasPlace = others.length < RAPID_OWNERS_MAX || owners.every((it) => it.until + DAY <= next.until);
  return hasPlace ? [...others, next] : owners;
}
