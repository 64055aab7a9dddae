/** Inbox rules for units and seals. */

import type { Id } from "@touchmark/core";
import { holdersOf, isImpartial, orders, type Seal, sealCases, type Unit, units } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe, OFFER_EXPIRES } from "../inbox-rule.ts";

export function* unitEntries(ctx: InboxContext, { offer, order: id }: Unit): Iterable<InboxEntry> {
  if (offer === undefined || !isMe(ctx, offer.to)) return;
  // One entry of the order covers all the units that are on their way to its buyer.
  const order = id && ctx.require(orders, id);
  const isInTransit = order?.status === "SHIPPED" || order?.status === "DELIVERED";
  if (!(isInTransit && isMe(ctx, order.terms.buyer, order.terms.carrier)))
    yield entry("unit.accept", offer.until, OFFER_EXPIRES);
}

/** For a participant on the list of arbiters. Any of them may rule if it is independent. */
export function* sealEntries(
  ctx: InboxContext,
  { status, unit }: Seal,
  id: Id<"seal">,
): Iterable<InboxEntry> {
  if (status !== "SUSPECT" || unit === undefined) return;
  const report = ctx.get(sealCases, id);
  const { owner } = holdersOf(ctx, ctx.require(units, unit));
  if (![owner, report?.by ?? owner].every((it) => isImpartial(ctx, ctx.acting, it, ctx.now))) return;
  const otherwise = report === undefined ? "The seal stays suspect." : "The seal counts as genuine.";
  yield entry("seal.rule", report?.until, otherwise);
}
