/** Inbox rules for RFQs and bids. */
import { BIDS_MAX, type Bid, bids, type Rfq, rfqs } from "@touchmark/state";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";

export function* buyerEntries(ctx: InboxContext, { buyer, status, until }: Rfq): Iterable<InboxEntry> {
  if (status === "CHOOSING" && isMe(ctx, buyer))
    yield entry("rfq.choose", until, "The RFQ fails, and the bidders share your deposit.");
}

/** For an open RFQ whose criteria the participant meets. */
export function* makerEntries(ctx: InboxContext, rfq: Rfq): Iterable<InboxEntry> {
  const hasBid = rfq.bids.some((id) => isMe(ctx, ctx.require(bids, id).bidder));
  if (rfq.status === "OPEN" && !hasBid && rfq.bids.length < BIDS_MAX)
    yield entry("rfq.bid", rfq.until, "Bidding closes.");
}

/** The entry appears while bidding is still open, because the reveal period can be short. */
export function* bidEntries(ctx: InboxContext, { bidder, status, rfq }: Bid): Iterable<InboxEntry> {
  const { bidding } = ctx.require(rfqs, rfq);
  if (status === "SEALED" && bidding.kind === "sealed" && isMe(ctx, bidder))
    yield about("rfq", rfq, entry("rfq.reveal", bidding.revealsBy, "You lose your deposit."));
}
