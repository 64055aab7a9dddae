/** Inbox rules for RFQs and bids. */
import { nextRfqStep, type RfqStep, rfqRevealStep } from "@touchmark/api";
import type { Id } from "@touchmark/core";
import { BIDS_MAX, bids, type Rfq, type StateView } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";

function stepEntry({ action, until, otherwise }: RfqStep): InboxEntry {
  return entry(`rfq.${action}`, until, otherwise);
}

export function* buyerEntries(ctx: InboxContext, rfq: Rfq): Iterable<InboxEntry> {
  const step = nextRfqStep(rfq);
  if (step?.by === "buyer" && isMe(ctx, rfq.buyer)) yield stepEntry(step);
}

/** For an open RFQ whose criteria the participant meets. */
export function* makerEntries(ctx: InboxContext, rfq: Rfq): Iterable<InboxEntry> {
  const step = nextRfqStep(rfq);
  const hasBid = rfq.bids.some((id) => isMe(ctx, ctx.require(bids, id).bidder));
  if (step?.by === "makers" && !hasBid && rfq.bids.length < BIDS_MAX) yield stepEntry(step);
}

/** The bidders that have yet to reveal their bids. */
export function sealedBidders(state: StateView, rfq: Rfq): readonly Id<"acct">[] {
  if (rfq.bidding.kind !== "sealed") return [];

  const placed = rfq.bids.flatMap((id) => state.get(bids, id) ?? []);
  return placed.filter((it) => it.status === "SEALED").map((it) => it.bidder);
}

/** The entry appears while bidding is still open, because the reveal period can be short. */
export function* bidEntries(ctx: InboxContext, rfq: Rfq): Iterable<InboxEntry> {
  const step = rfqRevealStep(rfq);
  if (step !== undefined && isMe(ctx, ...sealedBidders(ctx, rfq))) yield stepEntry(step);
}
