import type { Id } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import { designVersions } from "../../records/designs.ts";

/** CO-19: call this when a quantity or another company starts to rely on a version's unit. Refuses with NOT_FOUND. */
export function fixUnit(ctx: Context, id: Id<"vers">): void {
  const version = ctx.require(designVersions, id);
  if (version.isUnused === true) ctx.put(designVersions, id, { ...version, isUnused: undefined });
}
