import { getBestPrice, matchMakers } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import type { Bid } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { showRfq } from "@touchmark/tasks/trade";
import type { Me } from "../../account/account.ts";

/** An RFQ as one viewer sees it. */
export interface RfqView extends Awaited<ReturnType<typeof showRfq>> {
  readonly isBuyer: boolean;
  readonly ownBid: Bid | undefined;
  /** These two are not verified. The ledger checks every bid itself. */
  readonly unmetCriteria: readonly string[];
  readonly lowestPrice: number | undefined;
}

export async function readRfqView(client: TaskClient, id: Id<"rfq">, me: Me | undefined): Promise<RfqView> {
  const page = await showRfq(client, { rfq: id });
  const { rfq } = page;
  const isMe = (it: Id<"acct">) => me !== undefined && equalBytes(it, me.id);
  const isOpen = rfq.status === "OPEN";
  const bidder = isOpen && me?.roles.includes("maker") && !isMe(rfq.buyer) ? me.id : undefined;

  const [matches, best] = await Promise.all([
    // Bidding does not depend on the node's index.
    bidder && client.api.call(matchMakers, { id, maker: bidder, include: "all" }).catch(() => undefined),
    isOpen && rfq.bidding.kind === "open"
      ? client.api.call(getBestPrice, { id }).catch(ignoreDenial)
      : undefined,
  ]);

  return {
    ...page,
    documents: page.documents.map((it) => ({ ...it, canOpen: me !== undefined })),
    isBuyer: isMe(rfq.buyer),
    ownBid: page.bids.find(({ record }) => isMe(record.bidder))?.record,
    unmetCriteria: (matches?.items[0]?.reasons ?? []).filter((it) => !it.isMet).map((it) => it.detail),
    lowestPrice: best?.unitPrice,
  };
}
