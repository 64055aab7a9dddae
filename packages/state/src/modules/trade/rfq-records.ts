import {
  Amount,
  Duration,
  digestSchema,
  idSchema,
  list,
  Nanos,
  optional,
  text,
  trailing,
  tuple,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  acct,
  choice,
  countSchema,
  entity,
  hasRole,
  isAmong,
  keyspace,
  type Manifest,
  type Member,
  participants,
  recordParties,
  roleSchema,
} from "@touchmark/engine";
import { certificateId, programmeId, standardId } from "../../records/certification.ts";
import { bps, payoutTable } from "../../records/designs.ts";
import { kitId } from "../../records/kits.ts";
import { licenceId } from "../../records/licences.ts";
import { agreementSchema, orderId } from "../../records/orders.ts";

export const rfqId = idSchema("rfq");
export const bidId = idSchema("bid");

export const BIDS_MAX = 64;
const INVITED_MAX = 32;
const MACHINE_CRITERIA_MAX = 16;
const QUALIFICATIONS_MAX = 8;

/** Criteria that bidders must meet. Empty criteria do not restrict. */
export const eligibilitySchema = tuple({
  role: optional(roleSchema),
  /** For each standard, the bidder needs a programme, or a certificate for its machine. */
  standards: list(standardId, 0, QUALIFICATIONS_MAX),
  /** The bidder's machine must have all the tags, be of the model, and be in one of the regions. */
  tags: list(text(1, 32), 0, MACHINE_CRITERIA_MAX),
  model: optional(text(1, 64)),
  regions: list(text(1, 32), 0, MACHINE_CRITERIA_MAX),
  /** Maker reputation: the minimum completed count and the maximum dispute rate in basis points. */
  minCompleted: countSchema,
  maxDisputedBps: bps,
  /** If not empty, only these participants may bid. */
  invited: list(acct, 0, INVITED_MAX),
});
export type Eligibility = ValueOf<typeof eligibilitySchema>;

export const biddingSchema = variant({
  /** A bidder lowers its price by at least `tick`. A last-minute bid extends bidding, up to `closesBy`. */
  open: [
    1,
    { tick: Amount.schema, softClose: optional(tuple({ window: Duration.schema, closesBy: Nanos.schema })) },
  ],
  /** Bidders commit to a digest and reveal the price after bidding closes, by `revealsBy`. */
  sealed: [2, { revealsBy: Nanos.schema }],
});

/** The resources and qualifications that a bidder names. They are public even in a sealed bid. */
export const resourceFields = {
  kit: optional(kitId),
  licence: optional(licenceId),
  machine: optional(idSchema("mach")),
  qualifications: list(
    variant({ programme: [1, { id: programmeId }], certificate: [2, { id: certificateId }] }),
    0,
    QUALIFICATIONS_MAX,
  ),
} as const;
const resources = tuple(resourceFields);
export type BidResources = ValueOf<typeof resources>;

export const RFQ_STATUSES = ["OPEN", "REVEALING", "CHOOSING", "AWARDED", "CANCELLED", "FAILED"] as const;

/** RW-7: the bonus is `amount` for a bid at `from`, and falls to zero at `until`, when bidding is due to close. */
const rfqBonus = tuple({
  amount: Amount.schema,
  from: Nanos.schema,
  until: Nanos.schema,
  hold: idSchema("hold"),
});
export type RfqBonus = ValueOf<typeof rfqBonus>;

const rfq = tuple({
  buyer: acct,
  agreement: agreementSchema,
  /** The version's price revision, its royalty payouts and the community fund's share at publication. */
  priceSeq: countSchema,
  table: payoutTable,
  fundBps: bps,
  maxUnitPrice: Amount.schema,
  /** The latest delivery date that a bid may quote. */
  dueAt: Nanos.schema,
  eligibility: eligibilitySchema,
  bidding: biddingSchema,
  /** If set, the buyer picks the winner by this time. Otherwise the best bid wins. */
  chooseBy: optional(Nanos.schema),
  /** The latest time at which a winner can be chosen. Every quoted delivery date must be later. */
  decidedBy: Nanos.schema,
  /** The buyer's holds: enough for the costliest order, and a deposit that it loses if it backs out. */
  budget: optional(idSchema("hold")),
  deposit: optional(idSchema("hold")),
  bids: list(bidId, 0, BIDS_MAX),
  /** The deadline of the current status. */
  until: optional(Nanos.schema),
  status: choice(RFQ_STATUSES),
  bonus: trailing(rfqBonus),
  /** BM-4: the buyer's own order, for which these units are parts. */
  parent: trailing(orderId),
  /** L-54: how long outages have delayed the award. The winner's quoted delivery date moves by as much. */
  postponedBy: trailing(Duration.schema),
});
export type Rfq = ValueOf<typeof rfq>;
export const rfqs = entity(
  keyspace(
    "rfqs",
    102,
    rfqId,
    rfq,
    recordParties(
      "The buyer, the named inspector, carrier and arbiters, and makers that have the required invitation and role",
      canReadRfq,
    ),
  ),
  {
    noun: "rfq",
    namedBy: "agreement.version",
    columns: ["status", "maxUnitPrice", "dueAt", "buyer"],
    linkIndex: 7,
  },
);

export const quoteFields = { unitPrice: Amount.schema, dueAt: Nanos.schema } as const;
const quote = tuple(quoteFields);
export type Quote = ValueOf<typeof quote>;

const BID_STATUSES = ["SEALED", "STANDING", "AWARDED", "RETURNED", "FORFEITED"] as const;

const bid = tuple({
  rfq: rfqId,
  bidder: acct,
  resources,
  /** The kit's fee, as it was when the bid was made. */
  feeSeq: optional(countSchema),
  fee: Amount.schema,
  /** Sealed bids only. */
  commitment: optional(digestSchema),
  quote: optional(quote),
  /** breaks price ties. The time of the sealed bid, or of the open bid's last price reduction. */
  priorityAt: Nanos.schema,
  deposit: optional(idSchema("hold")),
  status: choice(BID_STATUSES),
});
export type Bid = ValueOf<typeof bid>;
export const bids = entity(
  keyspace(
    "bids",
    103,
    bidId,
    bid,
    recordParties("The bidder and the RFQ's buyer", (member, { bidder, rfq: id }) =>
      isAmong(member, [bidder, member.state.get(rfqs, id)?.buyer]),
    ),
  ),
  {
    noun: "bid",
    namedBy: "rfq",
    columns: ["status", "priorityAt", "bidder"],
    linkIndex: 8,
  },
);

/** Criteria on machines and standards do not restrict reading, because they depend on what a bid names. */
function canReadRfq(member: Member, { buyer, agreement, eligibility, bids: placed }: Rfq): boolean {
  const { inspector, carrier, arbiter } = agreement;
  if (isAmong(member, [buyer, inspector, carrier, arbiter])) return true;
  const { invited, role = "maker" } = eligibility;
  const { id, state, now } = member;
  const self = state.get(participants, id);
  // N-167: its roles give no access, but it must be able to reveal a sealed bid.
  if (self?.status === "SUSPENDED") {
    return placed.some((it) => isAmong(member, [state.get(bids, it)?.bidder]));
  }
  const isInvited = invited.length === 0 || isAmong(member, invited);
  return self !== undefined && isInvited && hasRole(self, "maker", now) && hasRole(self, role, now);
}

export const rfqsManifest = {
  name: "rfqs",
  keyspaces: [rfqs, bids],
  commands: { rfq: "Run open or sealed requests for quotes", bid: "View bids on requests for quotes" },
  refusals: {
    BIDDING_MISMATCH: [660, "RFQ uses the other kind of bidding", "Check if its bids are open or sealed."],
    NOT_ELIGIBLE: [661, "Bidder does not meet the RFQ's criteria", "See `criterion` in the error details."],
    QUOTE_OUT_OF_BOUNDS: [662, "Price or due date is outside the RFQ's limits", "Bid within the limits."],
    BID_NOT_IMPROVED: [663, "Bid is not below your last one", "Lower your price by at least `tick`."],
    REVEAL_MISMATCH: [
      664,
      "Reveal does not match the commitment",
      "Send the committed price, date and salt.",
    ],
    TOO_EARLY: [665, "Bidding is still open", "Reveal the bid after the RFQ closes."],
    KIT_FEE_TOO_HIGH: [
      666,
      "Kit's fee exceeds a tenth of the RFQ's highest unit price",
      "Bid without the kit, or ask its author to lower the fee to `max`.",
    ],
  },
  staffAreas: { bidding: { reads: ["rfqs", "bids"], events: ["rfq"] } },
} as const satisfies Manifest;
