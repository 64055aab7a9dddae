/**
 * Sealed bids. First a digest of price and date with a salt that nobody guesses; then, when no digest can come any
 * more, what is behind it. What others could change in between (a kit's fee, a role, a programme) is fixed and judged with
 * the digest: so nobody's bid can be spoilt before it is opened.
 */
import {
  binary,
  type Digest,
  digestSchema,
  domainDigest,
  Epoch,
  encode,
  equalBytes,
  must,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { type Chain, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { acct } from "../identity/records.ts";
import { leastPriceMet } from "../orders/terms.ts";
import { decide, termsOf } from "./award.ts";
import { addBid, BID_CODES, needMeans, needOpen, ownBid } from "./bids.ts";
import { committed, DECISION_EVENTS, quoted } from "./events.ts";
import { endBid } from "./lifecycle.ts";
import { isWithin } from "./open.ts";
import { bidId, bids, meansFields, quoteFields, rfqId, rfqs } from "./records.ts";

const saltSchema = binary(32);
const sealedQuote = tuple({ rfq: rfqId, bidder: acct, ...quoteFields, salt: saltSchema });

/** What a bidder commits to. It names the bidder, so that a digest that is copied opens for nobody. */
export function commitmentOf(
  { chainId, hasher }: Pick<Chain, "chainId" | "hasher">,
  quote: ValueOf<typeof sealedQuote>,
): Digest {
  return domainDigest(hasher, { type: "bid", chainId, epoch: Epoch.of(0) }, encode(sealedQuote, quote));
}

export const commit = operation({
  name: "rfq.commit",
  number: 662,
  fields: { rfq: rfqId, commitment: digestSchema, ...meansFields },
  who: "whoever is eligible, once for each group; not the buyer's",
  guard:
    "OPEN, sealed bids, now ≤ closesAt; none of its own yet; the placement guard of the dearest order that could come of it → a deposit as high as the bond held",
  codes: BID_CODES,
  events: [committed],
  objects: (fields) => [fields.rfq],
  since: 1,
  run(ctx, { rfq: id, commitment, kit, licence, machine, papers }) {
    const rfq = needOpen(ctx, id, "sealed");
    check(ownBid(ctx, rfq) === undefined, "DUPLICATE");
    const brought = needMeans(ctx, rfq, { kit, licence, machine, papers });
    const sealed = { ...brought, commitment, quote: undefined, status: "SEALED" } as const;
    const dearest = { unitPrice: rfq.maxUnitPrice, dueAt: rfq.dueAt };
    const bid = addBid(ctx, id, rfq, sealed, dearest);
    ctx.emit(committed, { rfq: id, bid, bidder: ctx.acting, commitment });
  },
});

export const reveal = operation({
  name: "rfq.reveal",
  number: 663,
  fields: { bid: bidId, ...quoteFields, salt: saltSchema },
  who: "its bidder",
  guard:
    "sealed; closesAt < now ≤ revealsBy; the digest is that of the commitment → the bid stands; with a price or date that the request doesn't allow, or that doesn't cover what a unit owes → the deposit to the fund; with the last one all is decided",
  codes: ["REVEAL_DIFFERS", "TOO_EARLY"],
  events: [quoted, ...DECISION_EVENTS],
  exitSet: true,
  objects: (fields) => [fields.bid],
  since: 1,
  run(ctx, { bid: id, unitPrice, dueAt, salt }) {
    const quote = { unitPrice, dueAt };
    const bid = ctx.need(bids, id);
    const { rfq: rfqOf, bidder } = bid;
    check(equalBytes(bidder, ctx.acting), "NOT_YOURS");
    const rfq = ctx.need(rfqs, rfqOf);
    const { bidding, until, status } = rfq;
    check(bid.status === "SEALED" && bidding.kind === "sealed", "WRONG_STATUS");
    // While others may still commit, a price that is shown would be theirs to beat.
    check(status === "REVEALING" || ctx.now > must(until, "an end"), "TOO_EARLY");
    check(ctx.now <= bidding.revealsBy, "DEADLINE_PASSED");
    const commitment = commitmentOf(ctx.chain, { rfq: rfqOf, bidder, ...quote, salt });
    check(bid.commitment !== undefined && equalBytes(commitment, bid.commitment), "REVEAL_DIFFERS");
    ctx.put(bids, id, { ...bid, quote, status: "STANDING" });
    ctx.emit(quoted, { rfq: rfqOf, bid: id, bidder, ...quote });
    if (!isWithin(rfq, quote) || !leastPriceMet(termsOf(rfq, bid, quote))) endBid(ctx, id, "FORFEITED");
    const isLast = rfq.bids.every((it) => ctx.need(bids, it).status !== "SEALED");
    if (isLast) decide(ctx, rfqOf);
  },
});
