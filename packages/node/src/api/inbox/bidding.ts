/** Inbox rules for RFQs and bids. */
import { BIDS_MAX, type Bid, bids, type Rfq, rfqs } from "@touchmark/state";
import { about, type InboxContext, isMe, type Task, task } from "./rule.ts";

export function* buyerTasks(ctx: InboxContext, { buyer, status, until }: Rfq): Iterable<Task> {
  if (status === "CHOOSING" && isMe(ctx, buyer))
    yield task("rfq.choose", until, "The RFQ fails, and the bidders share your deposit.");
}

/** For an open RFQ whose criteria the participant meets. */
export function* makerTasks(ctx: InboxContext, rfq: Rfq): Iterable<Task> {
  const hasBid = rfq.bids.some((id) => isMe(ctx, ctx.require(bids, id).bidder));
  if (rfq.status === "OPEN" && !hasBid && rfq.bids.length < BIDS_MAX)
    yield task("rfq.bid", rfq.until, "Bidding closes.");
}

/** The task appears while bidding is still open, because the reveal period can be short. */
export function* bidTasks(ctx: InboxContext, { bidder, status, rfq }: Bid): Iterable<Task> {
  const { bidding } = ctx.require(rfqs, rfq);
  if (status === "SEALED" && bidding.kind === "sealed" && isMe(ctx, bidder))
    yield about("rfq", rfq, task("rfq.reveal", bidding.revealsBy, "You lose your deposit."));
}
