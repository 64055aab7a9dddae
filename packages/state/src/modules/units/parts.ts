/** Parts out of what they are in: by their owner's word (assembly.ts), or since the whole is no more (ownership.ts). */
import { type Id, must } from "@touchmark/core";
import type { Context } from "../../engine/module.ts";
import type { StateView } from "../../store/keyspace.ts";
import { removed, stripped } from "./events.ts";
import { type Unit, units } from "./records.ts";
import { changeUnit, extendThread } from "./thread.ts";
import { holdersOf } from "./unit.ts";

/** Generations below a unit with these parts. */
export function heightOf(state: StateView, children: Unit["children"]): number {
  return children.reduce((most, it) => {
    return Math.max(most, must(state.get(units, it.unit), "a part").height + 1);
  }, 0);
}

/** The part is its owner's and custodian's own again. The caller takes it off the list of the whole. */
export function freePart(ctx: Context, from: Id<"unit">, id: Id<"unit">): void {
  const part = ctx.need(units, id);
  const slot = must(part.slot, "where a part is");
  const holders = holdersOf(ctx, part);
  changeUnit(ctx, id, { parent: undefined, slot: undefined, status: "LIVE", ...holders });
  extendThread(ctx, removed, { unit: id, from, slot, ...holders });
  extendThread(ctx, stripped, { unit: from, part: id, slot });
}

/** All that is built into a unit, out of it. */
export function freeParts(ctx: Context, id: Id<"unit">): void {
  const { children } = ctx.need(units, id);
  if (children.length === 0) return;
  changeUnit(ctx, id, { children: [], height: 0 });
  for (const { unit } of children) freePart(ctx, id, unit);
}
