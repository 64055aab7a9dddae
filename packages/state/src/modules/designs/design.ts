/** What all operations on a design share: whose it is, and whether it is on offer. */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { closeObject, openObject } from "../identity/guards.ts";
import { offerLapsed } from "./events.ts";
import { type Design, designId, designs, designVersions, type Version } from "./records.ts";

export const offerExpires = timer({
  name: "design.offerExpires",
  number: 401,
  fields: { design: designId },
  guard: "the offer ends; the owner's as before",
  codes: [],
  events: [offerLapsed],
  run(ctx, { design: id }) {
    lapse(ctx, id, ctx.need(designs, id));
  },
});

function lapse(ctx: Context, id: Id<"dsgn">, design: Design): Design {
  const kept: Design = { ...design, offer: undefined };
  ctx.put(designs, id, kept);
  ctx.emit(offerLapsed, { design: id });
  return kept;
}

/**
 * The design as it is now: an offer that is over is taken off first, where its timer still waits for the next block
 * (L-11). Declare event `offerLapsed`.
 */
export function needDesign(ctx: Context, id: Id<"dsgn">): Design {
  const design = ctx.need(designs, id);
  if (design.offer === undefined || ctx.now <= design.offer.until) return design;
  ctx.cancelTimer(offerExpires, design.offer.until, { design: id });
  return lapse(ctx, id, design);
}

/** Of the acting participant, and not on offer: what is offered stays as the receiver saw it. */
export function needOwnDesign(ctx: Context, id: Id<"dsgn">): Design {
  const design = needDesign(ctx, id);
  check(equalBytes(design.owner, ctx.acting), "NOT_YOURS");
  check(design.offer === undefined, "WRONG_STATUS");
  return design;
}

/** A LIVE version of a design of the acting participant. */
export function needOwnVersion(ctx: Context, id: Id<"vers">): Version {
  const version = ctx.need(designVersions, id);
  needOwnDesign(ctx, version.design);
  check(version.status === "LIVE", "WRONG_STATUS");
  return version;
}

/** One version more or less that can be ordered and made. */
export function countVersion(ctx: Context, id: Id<"dsgn">, change: 1 | -1): void {
  const design = ctx.need(designs, id);
  const current = design.current + change;
  ctx.put(designs, id, { ...design, current });
  if (current === 0) closeObject(ctx, design.owner);
  else if (design.current === 0) openObject(ctx, design.owner);
}
