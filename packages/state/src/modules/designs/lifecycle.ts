/** Lookups, permission checks and counters shared by the operations on designs and versions. */
import { equalBytes, type Id } from "@touchmark/core";
import { type Context, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import {
  contests,
  type Design,
  designId,
  designs,
  designVersions,
  type Version,
} from "../../records/designs.ts";
import type { StateView } from "../../store/keyspace.ts";
import { closeObject, openObject } from "../identity/guards.ts";
import { offerLapsed } from "./events.ts";

export const offerExpires = timer({
  name: "design.offerExpires",
  number: 401,
  fields: { design: designId },
  guard: "Remove a design's transfer offer when it expires. The owner keeps the design.",
  events: [offerLapsed],
  run(ctx, { design: id }) {
    expireOffer(ctx, id, ctx.require(designs, id));
  },
});

function expireOffer(ctx: Context, id: Id<"dsgn">, design: Design): Design {
  const updated: Design = { ...design, offer: undefined };
  ctx.put(designs, id, updated);
  ctx.emit(offerLapsed, { design: id });
  return updated;
}

/** First removes an expired offer whose timer is still queued (L-11). Can emit `offerLapsed`. */
export function requireDesign(ctx: Context, id: Id<"dsgn">): Design {
  const design = ctx.require(designs, id);
  if (design.offer === undefined || ctx.now <= design.offer.until) return design;
  ctx.cancelTimer(offerExpires, design.offer.until, { design: id });
  return expireOffer(ctx, id, design);
}

/** Requires ownership and no pending offer: an offered design must stay as the receiver saw it. */
export function requireOwnDesign(ctx: Context, id: Id<"dsgn">): Design {
  const design = requireDesign(ctx, id);
  check(equalBytes(design.owner, ctx.acting), "NOT_YOURS");
  check(design.offer === undefined, "WRONG_STATUS");
  return design;
}

/** Requires a LIVE version of a design that the acting participant owns. */
export function requireOwnVersion(ctx: Context, id: Id<"vers">): Version {
  const version = ctx.require(designVersions, id);
  requireOwnDesign(ctx, version.design);
  check(version.status === "LIVE", "WRONG_STATUS");
  return version;
}

/** Adjusts the design's count of available versions, and with it the owner's open objects. */
export function adjustAvailableVersions(ctx: Context, id: Id<"dsgn">, change: 1 | -1): void {
  const design = ctx.require(designs, id);
  const current = design.current + change;
  ctx.put(designs, id, { ...design, current });
  if (current === 0) closeObject(ctx, design.owner);
  else if (design.current === 0) openObject(ctx, design.owner);
}

/** Whether the version can be ordered and made. A contest does not change the result. */
export function isAvailable(state: StateView, id: Id<"vers">, { status }: Version): boolean {
  if (status === "CONTESTED") return state.get(contests, id)?.wasLive === true;
  return status === "LIVE";
}

export function requireAvailableVersion(ctx: Context, id: Id<"vers">): Version {
  const version = ctx.require(designVersions, id);
  check(isAvailable(ctx, id, version), "WRONG_STATUS");
  return version;
}
