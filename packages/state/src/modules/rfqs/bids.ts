/** What open and sealed bids share: whose they are, what they bring along, and that an order could come of them now. */
import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { RefusalCode } from "../../engine/codes.ts";
import type { Context } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { isIndependent, openObject } from "../identity/guards.ts";
import { RESERVE_QUOTA_CODES } from "../licences/quota.ts";
import { licences } from "../licences/records.ts";
import { HOLDING_CODES, PRICE_CODES } from "../orders/codes.ts";
import { checkRoles, checkSides, checkTerms, feeOf } from "../orders/placement.ts";
import { takeHold } from "../payments/money.ts";
import { placeFor, termsOf } from "./award.ts";
import { checkEligible, needLasting } from "./eligibility.ts";
import { changeRfq } from "./lifecycle.ts";
import { BIDS_MAX, type Bid, type BidMeans, bids, type Quote, type Rfq, rfqs } from "./records.ts";

/** What any bid may be refused with. */
export const BID_CODES: readonly RefusalCode[] = [
  ...PRICE_CODES,
  ...HOLDING_CODES,
  ...RESERVE_QUOTA_CODES,
  "PRICE_TOO_LOW",
  "PENALTY_TOO_HIGH",
  "BIDDING_DIFFERS",
  "NOT_ELIGIBLE",
  "LIST_FULL",
];

type Bidding = Rfq["bidding"];
export type OpenRfq<Kind> = Rfq & {
  readonly bidding: Extract<Bidding, { kind: Kind }>;
  readonly until: Nanos;
};

/** The request, which takes bids of this kind now. */
export function needOpen<Kind extends Bidding["kind"]>(
  ctx: Context,
  id: Id<"rfq">,
  kind: Kind,
): OpenRfq<Kind> {
  const rfq = ctx.need(rfqs, id);
  const { bidding, until, status } = rfq;
  if (!isOfKind(bidding, kind)) return refuse("BIDDING_DIFFERS", { bidding: bidding.kind });
  if (status !== "OPEN" || until === undefined) return refuse("WRONG_STATUS", { status });
  // a nanosecond late is late, also where the timer still waits.
  check(ctx.now <= until, "DEADLINE_PASSED");
  return { ...rfq, bidding, until };
}

function isOfKind<Kind extends Bidding["kind"]>(
  bidding: Bidding,
  kind: Kind,
): bidding is Extract<Bidding, { kind: Kind }> {
  return bidding.kind === kind;
}

/** The acting participant's own bid. Another one of its group has none: a group bids once. */
export function ownBid(
  ctx: Context,
  { bids: ids }: Pick<Rfq, "bids">,
): (Bid & { readonly id: Id<"bid"> }) | undefined {
  const all = ids.map((id) => ({ ...ctx.need(bids, id), id }));
  const own = all.find((it) => equalBytes(it.bidder, ctx.acting));
  const isFirst = all.every((it) => isIndependent(ctx, it.bidder, ctx.acting, ctx.now));
  check(own !== undefined || isFirst, "NOT_INDEPENDENT");
  return own;
}

/**
 * What the bidder brings along, with the kit's fee as it is now: nobody can raise it under the bid any more. `before` is its
 * own bid that this one betters.
 */
export function needMeans(
  ctx: Context,
  rfq: Rfq,
  means: BidMeans,
  before?: Bid,
): Pick<Bid, "means" | "feeSeq" | "fee"> {
  checkEligible(ctx, rfq.eligibility, means);
  needLasting(ctx, ctx.acting, "maker", rfq.decidedBy);
  const [{ licence }, judged] = [means, before?.means.licence];
  // A rival who owns the design would else keep it from bettering its bid.
  const isJudged = licence !== undefined && judged !== undefined && equalBytes(licence, judged);
  if (licence !== undefined && !isJudged) needLicence(ctx, licence, rfq.decidedBy);
  // The version's own price was pinned with the request: who retires it now shuts nobody out.
  const { feeSeq, fee } = feeOf(ctx, { ...rfq.agreement, kit: means.kit });
  return { means, feeSeq, fee };
}

/** One that is good up to the award. */
function needLicence(ctx: Context, id: Id<"licn">, until: Nanos): void {
  const licence = ctx.need(licences, id);
  check(licence.status === "ACTIVE", "WRONG_STATUS");
  check(until < licence.until, "DEADLINE_OUT_OF_BOUNDS");
}

/** Refused with whatever the order would be refused with that came of the bid now: at the award most of it isn't asked again. */
export function needPlaceable(ctx: Context, rfq: Rfq, bid: Bid, quote: Quote): void {
  const terms = termsOf(rfq, bid, quote);
  checkTerms(ctx, terms);
  checkRoles(ctx, terms);
  const refusal = ctx.attempt(() => placeFor(ctx, rfq, bid, quote), "rehearse");
  if (refusal !== undefined) refuse(refusal.code, refusal.data);
}

type NewBid = Omit<Bid, "rfq" | "bidder" | "priorityAt" | "deposit">;

/** A first bid, with its deposit. */
export function addBid(ctx: Context, id: Id<"rfq">, rfq: Rfq, bid: NewBid, dearest: Quote): Id<"bid"> {
  check(rfq.bids.length < BIDS_MAX, "LIST_FULL");
  const { currency, bond: amount } = rfq.agreement;
  const bidder = ctx.acting;
  checkSides(ctx, bidder, { ...rfq.agreement, buyer: rfq.buyer });
  openObject(ctx, bidder);
  const bidId = ctx.newId("bid");
  const owner = { kind: "object", id: bidId } as const;
  const deposit = takeHold(ctx, { payer: bidder, currency, amount, owner });
  const added = { ...bid, rfq: id, bidder, priorityAt: ctx.now, deposit };
  ctx.put(bids, bidId, added);
  changeRfq(ctx, id, { bids: [...rfq.bids, bidId] });
  needPlaceable(ctx, rfq, added, dearest);
  return bidId;
}
