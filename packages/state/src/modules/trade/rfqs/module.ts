/**
 * Requests for quotes (RFQs): reverse auctions that end in an order. See
 * docs/spec/manufacturing/modules/rfqs.md.
 */

import {
  Amount,
  addNanos,
  binary,
  boolean,
  type Digest,
  digestSchema,
  encode,
  equalBytes,
  type Id,
  must,
  Nanos,
  optional,
  trailing,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import {
  acct,
  addAmounts,
  type ChainHasher,
  type Context,
  chainDigest,
  check,
  DEBIT_CODES,
  HOLDING_CODES,
  hasRole,
  includesId,
  isIndependent,
  isSameId,
  type Module,
  openObject,
  operation,
  participants,
  type RefusalCode,
  type Role,
  refuse,
  requireActing,
  requireRole,
  takeHold,
} from "@touchmark/engine";
import { licences } from "../../../records/licences.ts";
import { agreementSchema } from "../../../records/orders.ts";
import { requireArbiterFee } from "../../../shared/arbitration/disputes.ts";
import { RESERVE_QUOTA_CODES } from "../../../shared/licensing/quota.ts";
import { shareVersion } from "../../designs/versions.ts";
import { requireCreditworthy } from "../../invoices/issuing.ts";
import { retainParties } from "../orders/lifecycle.ts";
import {
  checkDues,
  checkIndependence,
  checkIndependenceOnAccept,
  checkRoles,
  checkTerms,
  feeOf,
  maxDuesField,
  PLACEMENT_CODES,
  PRICE_CODES,
  priceOf,
} from "../orders/placement.ts";
import { addSubOrder, parentField, SUB_ORDER_CODES } from "../orders/sub-orders.ts";
import { orderTotal, priceCoversDues } from "../orders/terms.ts";
import {
  BIDS_MAX,
  type Bid,
  type BidResources,
  biddingSchema,
  bidId,
  bids,
  type Eligibility,
  eligibilitySchema,
  type Quote,
  quoteFields,
  type Rfq,
  resourceFields,
  rfqId,
  rfqs,
} from "../rfq-records.ts";
import { hasMatchingMachine, hasReputation, meetsStandard } from "./eligibility.ts";
import { maxKitFee } from "./kit-fee.ts";
import {
  addRfq,
  biddingEnds,
  cancelWithCompensation,
  changeRfq,
  choose,
  choosingEnds,
  committed,
  DECISION_EVENTS,
  decide,
  endBid,
  endRfq,
  placeOrderForBid,
  published,
  quoted,
  revealingEnds,
  statusChanged,
  termsOfBid,
} from "./lifecycle.ts";

// publishing and cancelling an RFQ. Its terms are fixed and fully funded at publication.

type Deadlines = Pick<Rfq, "bidding" | "chooseBy" | "dueAt"> & { readonly closesAt: Nanos };

/** Requires the deadlines to be in sequence. Returns the latest time at which a winner can be chosen. */
function checkDeadlines(ctx: Context, { bidding, chooseBy, dueAt, closesAt }: Deadlines): Nanos {
  const isSealed = bidding.kind === "sealed";
  const pricesBy = isSealed ? bidding.revealsBy : (bidding.softClose?.closesBy ?? closesAt);
  const earliest = isSealed ? addNanos(closesAt, ctx.parameter("revealMin")) : closesAt;
  const decidedBy = chooseBy ?? pricesBy;
  const isInOrder =
    earliest <= pricesBy && (chooseBy === undefined || pricesBy < chooseBy) && decidedBy < dueAt;
  check(isInOrder, "DEADLINE_OUT_OF_BOUNDS", { reason: "the deadlines are out of order or too close" });
  return decidedBy;
}

const publish = operation({
  name: "rfq.publish",
  number: 660,
  fields: {
    agreement: agreementSchema,
    maxUnitPrice: Amount.schema,
    dueAt: Nanos.schema,
    eligibility: eligibilitySchema,
    bidding: biddingSchema,
    closesAt: Nanos.schema,
    chooseBy: optional(Nanos.schema),
    bonus: trailing(Amount.schema),
    ...parentField,
    ...maxDuesField,
  },
  who: "Any verified participant, as the buyer",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The highest total, the deposit and any bonus" },
  description:
    "Publish a request for quotes. The ledger holds the buyer's money for the most expensive possible order, plus a deposit equal to the order's bond. The deadlines for bidding, revealing, choosing and delivery must follow in that sequence. An optional `bonus` for the winner is also held. It shrinks with the time that the winning bid took. Refused if the royalties exceed `maxDuesPerUnit`.",
  codes: [
    ...PLACEMENT_CODES,
    ...DEBIT_CODES,
    ...SUB_ORDER_CODES,
    "CURRENCY_MISMATCH",
    "TERMS_CHANGED",
    "IN_DEFAULT",
  ],
  events: [published],
  run(ctx, fields) {
    const { agreement, maxUnitPrice, dueAt, eligibility, bidding, closesAt, chooseBy, bonus, parent } =
      fields;
    const buyer = ctx.acting;
    const { currency, bond } = agreement;
    const { priceSeq, table, fundBps, ...kit } = priceOf(ctx, { ...agreement, kit: undefined });
    const price = { priceSeq, table, fundBps };
    const decidedBy = checkDeadlines(ctx, { bidding, chooseBy, dueAt, closesAt });

    const maxQuote = { unitPrice: maxUnitPrice, acceptBy: dueAt, dueAt };
    const maxTerms = { ...agreement, ...price, ...kit, ...maxQuote, buyer };
    checkDues(maxTerms, fields.maxDuesPerUnit);
    checkTerms(ctx, maxTerms);
    checkRoles(ctx, maxTerms);
    checkIndependence(ctx, maxTerms);

    if (agreement.paymentTerms !== undefined) requireCreditworthy(ctx);
    requireRoleUntil(ctx, agreement.carrier, "carrier", decidedBy);
    requireRoleUntil(ctx, agreement.arbiter, "arbiter", decidedBy);
    requireArbiterFee(ctx, currency, agreement.arbiterFee);

    openObject(ctx, buyer);
    // otherwise an arbiter or carrier could close its account, so that no order could be created.
    retainParties(ctx, agreement);

    const id = ctx.newTrackedId("rfq");
    const owner = { kind: "object", id } as const;
    // FI-1: the budget ignores payment terms, because the kit fee in the escrow depends on the winning bid.
    const maxTotal = addAmounts(orderTotal(maxTerms), agreement.arbiterFee);
    const money = {
      budget: takeHold(ctx, { payer: buyer, currency, amount: maxTotal, owner }),
      deposit: takeHold(ctx, { payer: buyer, currency, amount: bond, owner }),
    };
    const withBonus = bonus !== undefined && {
      bonus: {
        amount: bonus,
        from: ctx.now,
        until: closesAt,
        hold: takeHold(ctx, { payer: buyer, currency, amount: bonus, owner }),
      },
    };

    const submitted = { buyer, agreement, maxUnitPrice, dueAt, eligibility, bidding, chooseBy, parent };
    const initial = { decidedBy, bids: [], until: closesAt, status: "OPEN" } as const;
    addRfq(ctx, id, { ...submitted, ...price, ...money, ...initial, ...withBonus });
    const { version, quantity } = agreement;
    addSubOrder(ctx, parent, { version, rfq: id, order: undefined });
    const readers = eligibility.invited.length === 0 ? "all" : eligibility.invited;
    shareVersion(ctx, { ...agreement, buyer }, readers);

    ctx.emit(published, { rfq: id, buyer, version, currency, quantity, maxUnitPrice, dueAt, closesAt });
  },
});

export const cancel = operation({
  name: "rfq.cancel",
  number: 666,
  fields: { rfq: rfqId, isFree: trailing(boolean) },
  who: "The RFQ's buyer",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: true },
  staffCost: { counted: "The deposit, if there are bids" },
  description:
    "Cancel an RFQ before bidding closes. Bidders get their deposits back and share the buyer's deposit. With `isFree`, it is refused if there is a bid.",
  codes: ["TERMS_CHANGED"],
  events: DECISION_EVENTS,
  objects: (fields) => [fields.rfq],
  run(ctx, { rfq: id, isFree }) {
    const { buyer, until, status, bids: ids } = ctx.require(rfqs, id);
    requireActing(ctx, buyer);
    check(status === "OPEN", "WRONG_STATUS", { expected: "OPEN" });
    check(until !== undefined && ctx.now <= until, "DEADLINE_PASSED");
    check(isFree !== true || ids.length === 0, "TERMS_CHANGED", { reason: "the RFQ now has a bid" });
    if (ids.length === 0) endRfq(ctx, id, "CANCELLED");
    else cancelWithCompensation(ctx, id);
  },
});

// Bidding on an RFQ. Open bids are public and can be improved. Sealed bids use commit and reveal.
//
// A sealed bid hides only its price and date. Its other inputs (a kit fee, a role, a programme) are checked
// once, when the bid is committed. A rival therefore cannot invalidate the bid by changing them before the
// reveal.

const BID_CODES: readonly RefusalCode[] = [
  ...PRICE_CODES,
  ...HOLDING_CODES,
  ...RESERVE_QUOTA_CODES,
  "PRICE_TOO_LOW",
  "PENALTY_TOO_HIGH",
  "KIT_FEE_TOO_HIGH",
  "BIDDING_MISMATCH",
  "NOT_ELIGIBLE",
  "LIST_FULL",
];

type Bidding = Rfq["bidding"];
export type OpenRfq<Kind> = Rfq & {
  readonly bidding: Extract<Bidding, { kind: Kind }>;
  readonly until: Nanos;
};

function requireOpenRfq<Kind extends Bidding["kind"]>(
  ctx: Context,
  id: Id<"rfq">,
  kind: Kind,
): OpenRfq<Kind> {
  const rfq = ctx.require(rfqs, id);
  const { bidding, until, status } = rfq;

  // L-95: these criteria decide who may read the RFQ, so they come before its status and its price limit.
  const { role = "maker", invited } = rfq.eligibility;
  check(invited.length === 0 || includesId(invited, ctx.acting), "NOT_ELIGIBLE", { criterion: "invitation" });
  for (const it of new Set<Role>(["maker", role])) requireRole(ctx, ctx.acting, it);

  if (!isOfKind(bidding, kind)) return refuse("BIDDING_MISMATCH", { bidding: bidding.kind });
  if (status !== "OPEN" || until === undefined) return refuse("WRONG_STATUS", { status });
  // a late bid is refused even if the closing timer is still queued.
  check(ctx.now <= until, "DEADLINE_PASSED");
  return { ...rfq, bidding, until };
}

function isOfKind<Kind extends Bidding["kind"]>(
  bidding: Bidding,
  kind: Kind,
): bidding is Extract<Bidding, { kind: Kind }> {
  return bidding.kind === kind;
}

/** The acting participant's existing bid, if any. Refuses if an affiliate has already bid. */
function findOwnBid(
  ctx: Context,
  { bids: ids }: Pick<Rfq, "bids">,
): (Bid & { readonly id: Id<"bid"> }) | undefined {
  const all = ids.map((id) => ({ ...ctx.require(bids, id), id }));
  const own = all.find((it) => equalBytes(it.bidder, ctx.acting));
  const isFirst = all.every((it) => isIndependent(ctx, it.bidder, ctx.acting, ctx.now));
  check(own !== undefined || isFirst, "NOT_INDEPENDENT");
  return own;
}

/** Checks eligibility, the licence and the current kit fee. `before` is the bid being improved. */
function checkResources(
  ctx: Context,
  rfq: Rfq,
  resources: BidResources,
  maxDuesPerUnit: Amount | undefined,
  before?: Bid,
): Pick<Bid, "resources" | "feeSeq" | "fee"> {
  checkEligible(ctx, rfq.eligibility, resources);
  requireRoleUntil(ctx, ctx.acting, "maker", rfq.decidedBy);

  const { licence } = resources;
  // An unchanged licence is not checked again. Otherwise a rival that owns the design could revoke it to stop
  // this bidder from lowering its price.
  const isUnchanged = isSameId(licence, before?.resources.licence);
  if (licence !== undefined && !isUnchanged) requireLicenceUntil(ctx, licence, rfq.decidedBy);

  // The design version's status is not checked, because retiring the version must not block bids.
  const { feeSeq, fee } = feeOf(ctx, { ...rfq.agreement, kit: resources.kit });
  const { currency } = rfq.agreement;
  checkDues({ table: rfq.table, fee, currency }, maxDuesPerUnit);
  const max = maxKitFee(rfq.maxUnitPrice);
  check(fee <= max, "KIT_FEE_TOO_HIGH", { max, currency });

  return { resources, feeSeq, fee };
}

function requireLicenceUntil(ctx: Context, id: Id<"licn">, until: Nanos): void {
  const licence = ctx.require(licences, id);
  requireActing(ctx, licence.grantee);
  check(licence.status === "ACTIVE", "WRONG_STATUS", { expected: "ACTIVE" });
  check(until < licence.until, "DEADLINE_OUT_OF_BOUNDS", { reason: "the licence ends before the award" });
}

/** Dry-runs the order that the bid would create, because most checks are skipped at the award. */
function requirePlaceable(ctx: Context, rfq: Rfq, bid: Bid, quote: Quote): void {
  const terms = termsOfBid(rfq, bid, quote);
  checkTerms(ctx, terms);
  checkRoles(ctx, terms);
  const refusal = ctx.attempt(() => placeOrderForBid(ctx, rfq, bid, quote), "dryRun");
  if (refusal !== undefined) refuse(refusal.code, refusal.data);
}

type NewBid = Omit<Bid, "rfq" | "bidder" | "priorityAt" | "deposit">;

function addBid(ctx: Context, id: Id<"rfq">, rfq: Rfq, bid: NewBid, maxQuote: Quote): Id<"bid"> {
  check(rfq.bids.length < BIDS_MAX, "LIST_FULL");
  const { currency, bond: amount } = rfq.agreement;
  const bidder = ctx.acting;
  checkIndependenceOnAccept(ctx, bidder, { ...rfq.agreement, buyer: rfq.buyer });
  openObject(ctx, bidder);
  const newBidId = ctx.newId("bid");
  const owner = { kind: "object", id: newBidId } as const;
  const deposit = takeHold(ctx, { payer: bidder, currency, amount, owner });
  const record = { ...bid, rfq: id, bidder, priorityAt: ctx.now, deposit };
  ctx.put(bids, newBidId, record);
  changeRfq(ctx, id, { bids: [...rfq.bids, newBidId] });
  requirePlaceable(ctx, rfq, record, maxQuote);
  return newBidId;
}

function isQuoteAllowed({ maxUnitPrice, decidedBy, dueAt }: Rfq, quote: Quote): boolean {
  return quote.unitPrice <= maxUnitPrice && decidedBy < quote.dueAt && quote.dueAt <= dueAt;
}

const placeBid = operation({
  name: "rfq.bid",
  number: 661,
  fields: { rfq: rfqId, ...quoteFields, ...resourceFields, ...maxDuesField },
  who: "Any eligible maker that is independent of the buyer and of the other bidders",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The deposit, and a transfer without a quantity" },
  isDisposal: true,
  description:
    "Place or improve an open bid before bidding closes. With the first bid, a deposit equal to the order's bond is held. A later bid must lower the price by at least the RFQ's minimum step, `tick`. Refused if the royalties and the kit fee exceed `maxDuesPerUnit`, or if the kit fee exceeds a tenth of the RFQ's highest unit price.",
  codes: [...BID_CODES, "QUOTE_OUT_OF_BOUNDS", "BID_NOT_IMPROVED"],
  events: [quoted, statusChanged],
  objects: (fields) => [fields.rfq],
  run(ctx, { rfq: id, unitPrice, dueAt, kit, licence, machine, qualifications, maxDuesPerUnit }) {
    const rfq = requireOpenRfq(ctx, id, "open");
    const quote = { unitPrice, dueAt };
    check(isQuoteAllowed(rfq, quote), "QUOTE_OUT_OF_BOUNDS");

    const own = findOwnBid(ctx, rfq);
    const pinned = checkResources(ctx, rfq, { kit, licence, machine, qualifications }, maxDuesPerUnit, own);
    const update = { ...pinned, quote, commitment: undefined, status: "STANDING" } as const;
    const placedId = own === undefined ? addBid(ctx, id, rfq, update, quote) : own.id;

    if (own !== undefined) {
      const { tick } = rfq.bidding;
      // An unchanged price is refused even if `tick` is zero, so repeating a bid cannot extend the deadline.
      const isBetter = own.quote !== undefined && unitPrice < own.quote.unitPrice;
      check(isBetter && unitPrice + tick <= own.quote.unitPrice, "BID_NOT_IMPROVED");
      const { id: _, ...before } = own;
      const after = { ...before, ...update, priorityAt: ctx.now };
      requirePlaceable(ctx, rfq, after, quote);
      ctx.put(bids, own.id, after);
    }

    extendDeadline(ctx, id, rfq);
    ctx.emit(quoted, { rfq: id, bid: placedId, bidder: ctx.acting, ...quote });
  },
});

/** Anti-sniping: a bid near the deadline extends it, up to `closesBy`. */
function extendDeadline(ctx: Context, id: Id<"rfq">, { bidding, until }: OpenRfq<"open">): void {
  if (bidding.softClose === undefined) return;
  const { window, closesBy } = bidding.softClose;
  const extended = addNanos(ctx.now, window);
  const end = extended < closesBy ? extended : closesBy;
  if (end > until) changeRfq(ctx, id, { until: end });
}

const saltSchema = binary(32);
const sealedQuote = tuple({ rfq: rfqId, bidder: acct, ...quoteFields, salt: saltSchema });

/** The digest of a sealed bid. It includes the bidder, so a rival that copies it cannot reveal it. */
export function bidCommitment(chain: ChainHasher, quote: ValueOf<typeof sealedQuote>): Digest {
  return chainDigest(chain, "bid", encode(sealedQuote, quote));
}

export const commit = operation({
  name: "rfq.commit",
  number: 662,
  fields: { rfq: rfqId, commitment: digestSchema, ...resourceFields, ...maxDuesField },
  who: "Any eligible maker that is independent of the buyer and of the other bidders",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The deposit, and a transfer without a quantity" },
  isDisposal: true,
  description:
    "Submit a sealed bid as a digest of its price and date before bidding closes. A deposit equal to the bond is held. Each bidder can commit once. Refused if the royalties and the kit fee exceed `maxDuesPerUnit`, or if the kit fee exceeds a tenth of the RFQ's highest unit price.",
  codes: BID_CODES,
  events: [committed],
  objects: (fields) => [fields.rfq],
  run(ctx, { rfq: id, commitment, kit, licence, machine, qualifications, maxDuesPerUnit }) {
    const rfq = requireOpenRfq(ctx, id, "sealed");
    check(findOwnBid(ctx, rfq) === undefined, "DUPLICATE");
    const pinned = checkResources(ctx, rfq, { kit, licence, machine, qualifications }, maxDuesPerUnit);
    const sealed = { ...pinned, commitment, quote: undefined, status: "SEALED" } as const;
    const maxQuote = { unitPrice: rfq.maxUnitPrice, dueAt: rfq.dueAt };
    const placedId = addBid(ctx, id, rfq, sealed, maxQuote);
    ctx.emit(committed, { rfq: id, bid: placedId, bidder: ctx.acting, commitment });
  },
});

export const reveal = operation({
  name: "rfq.reveal",
  number: 663,
  fields: { bid: bidId, ...quoteFields, salt: saltSchema },
  who: "The bidder",
  rights: { staff: ["production", "integration"], session: "daily", essential: true },
  staffCost: { counted: "A forfeited deposit or a winner's bond, and a transfer without a quantity" },
  isDisposal: true,
  description:
    "Reveal a sealed bid after bidding closes and before the RFQ's `revealsBy` deadline. The deposit is forfeited if the price or date is outside the RFQ's limits. The reveal period ends early once every bid is revealed.",
  codes: ["REVEAL_MISMATCH", "TOO_EARLY"],
  events: [quoted, ...DECISION_EVENTS],
  alwaysAllowed: true,
  objects: (fields) => [fields.bid],
  run(ctx, { bid: id, unitPrice, dueAt, salt }) {
    const quote = { unitPrice, dueAt };
    const bid = ctx.require(bids, id);
    const { rfq: parentId, bidder } = bid;
    requireActing(ctx, bidder);

    const rfq = ctx.require(rfqs, parentId);
    const { bidding, until, status } = rfq;
    check(bid.status === "SEALED" && bidding.kind === "sealed", "WRONG_STATUS", {
      reason: "the bid is not sealed",
    });
    // A price revealed while others can still commit could be undercut.
    check(status === "REVEALING" || ctx.now > must(until, "the deadline of an open RFQ"), "TOO_EARLY");
    check(ctx.now <= bidding.revealsBy, "DEADLINE_PASSED");

    const commitment = bidCommitment(ctx.chain, { rfq: parentId, bidder, ...quote, salt });
    check(bid.commitment !== undefined && equalBytes(commitment, bid.commitment), "REVEAL_MISMATCH");

    ctx.put(bids, id, { ...bid, quote, status: "STANDING" });
    ctx.emit(quoted, { rfq: parentId, bid: id, bidder, ...quote });
    if (!isQuoteAllowed(rfq, quote) || !priceCoversDues(termsOfBid(rfq, bid, quote))) {
      endBid(ctx, id, "FORFEITED");
    }

    const isLast = rfq.bids.every((it) => ctx.require(bids, it).status !== "SEALED");
    if (isLast) decide(ctx, parentId);
  },
});

// bidder eligibility. It is checked once, at bid time, so later changes never invalidate a bid.

/** a role that expired before the award would let a bidder or the buyer back out at no cost. */
function requireRoleUntil(ctx: Context, id: Id<"acct"> | undefined, role: Role, until: Nanos): void {
  if (id !== undefined) check(hasRole(ctx.require(participants, id), role, until), "ROLE_MISSING", { role });
}

function checkEligible(ctx: Context, criteria: Eligibility, resources: BidResources): void {
  const { standards } = criteria;
  check(hasReputation(ctx, criteria), "NOT_ELIGIBLE", { criterion: "reputation" });
  check(hasMatchingMachine(ctx, criteria, resources), "NOT_ELIGIBLE", { criterion: "machine" });
  const isCertified = standards.every((standard) => meetsStandard(ctx, standard, resources));
  check(isCertified, "NOT_ELIGIBLE", { criterion: "standards" });
}

export const rfqsModule = {
  name: "rfqs",
  operations: {
    "rfq.publish": publish,
    "rfq.bid": placeBid,
    "rfq.commit": commit,
    "rfq.reveal": reveal,
    "rfq.choose": choose,
    "rfq.cancel": cancel,
  },
  timers: [biddingEnds, revealingEnds, choosingEnds],
} as const satisfies Module;
