/** Inbox rules for RFQs and bids. */
import type { Id, Nanos } from "@touchmark/core";
import { BIDS_MAX, bids, type Rfq, type StateView } from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";

export function* buyerEntries(ctx: InboxContext, { buyer, status, until }: Rfq): Iterable<InboxEntry> {
  if (status === "CHOOSING" && isMe(ctx, buyer)) {
    yield entry("rfq.choose", until, "The RFQ fails, and the bidders share your deposit.");
  }
}

/** For an open RFQ whose criteria the participant meets. */
export function* makerEntries(ctx: InboxContext, rfq: Rfq): Iterable<InboxEntry> {
  const hasBid = rfq.bids.some((id) => isMe(ctx, ctx.require(bids, id).bidder));
  if (rfq.status === "OPEN" && !hasBid && rfq.bids.length < BIDS_MAX) {
    yield entry("rfq.bid", rfq.until, "Bidding closes.");
  }
}

export function revealDeadline({ bidding }: Rfq): Nanos | undefined {
  return bidding.kind === "sealed" ? bidding.revealsBy : undefined;
}

/** The bidders that have yet to reveal their bids. */
export function sealedBidders(state: StateView, rfq: Rfq): readonly Id<"acct">[] {
  if (rfq.bidding.kind !== "sealed") return [];

  const placed = rfq.bids.flatMap((id) => state.get(bids, id) ?? []);
  return placed.filter((it) => it.status === "SEALED").map((it) => it.bidder);
}

/** The entry appears while bidding is still open, because the reveal period can be short. */
export function* bidEntries(ctx: InboxContext, rfq: Rfq): Iterable<InboxEntry> {
  if (isMe(ctx, ...sealedBidders(ctx, rfq))) {
    yield entry("rfq.reveal", revealDeadline(rfq), "You lose your deposit.");
  }
}
