/** Requests for quotes: everything that will hold is agreed before anybody names a price. */
import {
  Amount,
  digestSchema,
  idSchema,
  integer,
  list,
  Nanos,
  optional,
  text,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { choice } from "../../engine/choice.ts";
import { keyspace } from "../../store/keyspace.ts";
import { certificateId, programmeId, standardId } from "../certification/records.ts";
import { bps, payoutTable } from "../designs/records.ts";
import { acct, roleSchema } from "../identity/records.ts";
import { kitId } from "../kits/records.ts";
import { licenceId } from "../licences/records.ts";
import { agreementSchema } from "../orders/records.ts";

export const rfqId = idSchema("rfq");
export const bidId = idSchema("bid");

export const BIDS_MAX = 64;
const INVITED_MAX = 32;
const PLACES_MAX = 16;
const PAPERS_MAX = 8;
const count = integer(0, Number.MAX_SAFE_INTEGER);

/** Who may bid. What is left open asks for nothing. */
export const eligibilitySchema = tuple({
  role: optional(roleSchema),
  /** For each the bidder shows a programme of its own, or a certificate of the machine that it names. */
  standards: list(standardId, 0, PAPERS_MAX),
  /** The machine that the bidder names has all of these, is of this model, and stands in one of these regions. */
  tags: list(text(1, 32), 0, PLACES_MAX),
  model: optional(text(1, 64)),
  regions: list(text(1, 32), 0, PLACES_MAX),
  /** Its reputation as a maker: settled orders, and how many of a hundred hundredths were disputed. */
  minCompleted: count,
  maxDisputedBps: bps,
  /** Where there are any, nobody else. */
  invited: list(acct, 0, INVITED_MAX),
});
export type Eligibility = ValueOf<typeof eligibilitySchema>;

/** How prices come in. */
export const biddingSchema = variant({
  /** Everybody sees them. A better one is better by `tick`; one at the very end moves the end, up to `closesBy`. */
  open: [
    1,
    { tick: Amount.schema, softClose: optional(tuple({ window: Nanos.schema, closesBy: Nanos.schema })) },
  ],
  /** Nobody sees them before all are in: a digest first, the price behind it up to then. */
  sealed: [2, { revealsBy: Nanos.schema }],
});

/** What a bidder shows of itself and brings along: open from the beginning, also where the price is sealed. */
export const meansFields = {
  kit: optional(kitId),
  licence: optional(licenceId),
  machine: optional(idSchema("mach")),
  papers: list(
    variant({ programme: [1, { id: programmeId }], certificate: [2, { id: certificateId }] }),
    0,
    PAPERS_MAX,
  ),
} as const;
const means = tuple(meansFields);
export type BidMeans = ValueOf<typeof means>;

export const RFQ_STATUSES = ["OPEN", "REVEALING", "CHOOSING", "AWARDED", "CANCELLED", "FAILED"] as const;

const rfq = tuple({
  buyer: acct,
  agreement: agreementSchema,
  /** What each unit owes, as it was when the request was published. */
  priceSeq: count,
  table: payoutTable,
  fundBps: bps,
  maxUnitPrice: Amount.schema,
  /** No bid may deliver later. */
  dueAt: Nanos.schema,
  eligibility: eligibilitySchema,
  bidding: biddingSchema,
  /** Where the buyer chooses itself, up to then; else the best bid wins. */
  chooseBy: optional(Nanos.schema),
  /** When all is decided at the latest: every bid delivers later. */
  decidedBy: Nanos.schema,
  /** The buyer's: for the dearest order that may come of it, and for its word. */
  budget: optional(idSchema("hold")),
  deposit: optional(idSchema("hold")),
  bids: list(bidId, 0, BIDS_MAX),
  /** When the status ends by itself. */
  until: optional(Nanos.schema),
  status: choice(RFQ_STATUSES),
});
export type Rfq = ValueOf<typeof rfq>;
export const rfqs = keyspace("rfqs", rfqId, rfq);

export const quoteFields = { unitPrice: Amount.schema, dueAt: Nanos.schema } as const;
const quote = tuple(quoteFields);
export type Quote = ValueOf<typeof quote>;

const BID_STATUSES = ["SEALED", "STANDING", "AWARDED", "RETURNED", "FORFEITED"] as const;

const bid = tuple({
  rfq: rfqId,
  bidder: acct,
  means,
  /** The kit's fee, as it was with the bid. */
  feeSeq: optional(count),
  fee: Amount.schema,
  /** Of what is sealed. */
  commitment: optional(digestSchema),
  quote: optional(quote),
  /** consensus time of the commitment, or of the last better price. */
  priorityAt: Nanos.schema,
  deposit: optional(idSchema("hold")),
  status: choice(BID_STATUSES),
});
export type Bid = ValueOf<typeof bid>;
export const bids = keyspace("bids", bidId, bid);
