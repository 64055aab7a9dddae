/** a maker's side of a request for quotes. */

import { InputError, op, type Suggestion } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import {
  Amount,
  binary,
  bytesToHex,
  type Digest,
  decode,
  encode,
  equalBytes,
  type Id,
  idToText,
  isRejection,
  MILLISECOND,
  tuple,
} from "@touchmark/core";
import {
  type Bid,
  type BidResources,
  bids,
  certificateStatus,
  certificates,
  kits,
  type Machine,
  maxKitFee,
  orderTotal,
  programmes,
  type Quote,
  quoteFields,
  type Rfq,
  rfqs,
  royaltiesAndKitFee,
  standards,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { viewerHasRole } from "../../records/checks.ts";
import { type Found, preferring, resolve } from "../../records/names.ts";
import { findRelated } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { FieldContext, Viewer } from "../../runtime/field.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import type { Run } from "../../runtime/run.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { suggest, type TaskReport } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { describeCredit, describeDueDate, plannedLines } from "../../shared/trade/payment-text.ts";
import { keepSecret, keptSecret } from "../messages/secrets.ts";
import { requireFunds } from "../payments/payments.ts";
import { rfqBonusNotes } from "./bid-bonus.ts";
import { dealKitField, dealLicenceField, fabricatorField, OTHER_OPTIONS } from "./deal-fields.ts";
import { ownFabricators } from "./offers.ts";
import { describeGoods, describeTerms } from "./order-summary.ts";
import { checkPrice } from "./order-terms.ts";
import { licenceNotes } from "./orders.ts";
import { readBids, requireRfqStatus, suggestShowRfq } from "./rfqs.ts";

const SALT_BYTES = 32;
/** Limits on the time between two reads of an RFQ whose bidding has not closed. */
const POLL_MS_MIN = 200;
const POLL_MS_MAX = 30_000;

function sealedBidSchema() {
  return tuple({ ...quoteFields, salt: binary(SALT_BYTES) });
}

/** A refused attempt with another price therefore never replaces the secret of the bid on the ledger. */
function secretName(commitment: Digest): string {
  return `bid ${bytesToHex(commitment)}`;
}

export async function ownBid(client: TaskClient, rfq: Rfq): Promise<Found<"bid", Bid> | undefined> {
  const me = await client.me();
  return (await readBids(client, rfq)).find(({ record }) => equalBytes(record.bidder, me));
}

async function canBid(rfq: Rfq, viewer: Viewer): Promise<boolean> {
  if (rfq.status !== "OPEN" || viewer.isMe(rfq.buyer) || !(await viewerHasRole(viewer, "maker"))) {
    return false;
  }
  return rfq.bidding.kind === "open" || (await ownBid(viewer.client, rfq)) === undefined;
}

/** If no RFQ with a title fits, an undecided one gives the more useful error. */
function rfqField(where: (rfq: Rfq, viewer: Viewer) => Promise<boolean>) {
  return field
    .record(rfqs, {
      label: "RFQ",
      where,
      find: (text, { client }, fits) =>
        preferring(
          resolve(client, rfqs, text, { where: (it, id) => it.until !== undefined && fits(it, id) }),
          () => resolve(client, rfqs, text, { where: fits }),
        ),
    })
    .positional();
}

const openRfq = rfqField(canBid);

async function requestedVersion(context: FieldContext): Promise<Id<"vers">> {
  return (await context.client.require(rfqs, await context.valueOf(openRfq))).agreement.version;
}

export const createBid = task({
  name: "trade.bid.create",
  operations: ["rfq.bid", "rfq.commit", "rfq.reveal"],
  audience: ["maker"],
  title: "Place a bid",
  summary: "Bid on an RFQ, or lower your open bid",
  details:
    "A sealed bid must be revealed after bidding closes. Its secret is saved on this device and, if you have set up messages, in your mailbox.",
  examples: ['"Wheel hub" --price 11.50 --as mia', '"Wheel hub" --price 11.50 --wait --as max'],
  inbox: ["rfq.bid"],
  input: {
    rfq: openRfq,
    unitPrice: field
      .money("Price per unit", "Your price per unit, including VAT, royalties and fees", { mayBeZero: true })
      .flag("price"),
    dueIn: field
      .deadline("Deliver within", "The time until you deliver. Default: the RFQ's due date")
      .flag("due")
      .optional(),
    shouldWait: field
      .flag("Wait and reveal", "For a sealed bid, keep running until bidding closes, and then reveal it")
      .flag("wait")
      .under(OTHER_OPTIONS),
    machine: fabricatorField("Your machine. Default: one that meets the criteria").under(OTHER_OPTIONS),
    kit: dealKitField(requestedVersion),
    omitsKit: field
      .flag("Bid without a kit", "When you lower an open bid, do not keep its kit")
      .flag("without-kit")
      .under(OTHER_OPTIONS),
    licence: dealLicenceField("The licence on which the order reserves its units", requestedVersion),
  },
  async execute(client, input, run) {
    const { rfq: id } = input;
    if (input.omitsKit && input.kit !== undefined) {
      throw new InputError("you named a kit, and also asked to bid without one", "Leave out one of the two.");
    }

    const receipt = await run.submitOnly(async () => {
      const rfq = await client.require(rfqs, id);
      requireRfqStatus(id, rfq, "OPEN");

      const quote = {
        unitPrice: input.unitPrice,
        dueAt: input.dueIn === undefined ? rfq.dueAt : client.after(input.dueIn),
      };
      const earlier = (await ownBid(client, rfq))?.record;
      await checkQuote(client, id, rfq, quote, earlier);

      const keptKit = input.omitsKit ? undefined : earlier?.resources.kit;
      const { kit = keptKit, licence = earlier?.resources.licence } = input;
      if (kit !== undefined) await checkKitFee(client, id, rfq, kit);

      const resources = { kit, licence, ...(await qualify(client, rfq, input.machine)) };
      const maxDuesPerUnit = await confirmBid(client, rfq, { ...resources, ...quote }, earlier === undefined);
      if (rfq.bidding.kind === "open") {
        return op("rfq.bid", { rfq: id, ...quote, ...resources, maxDuesPerUnit });
      }

      const sealed = { ...quote, salt: crypto.getRandomValues(new Uint8Array(SALT_BYTES)) };
      const commitment = client.proofs.bid({ rfq: id, bidder: await client.me(), ...sealed });
      // A commitment whose salt is lost forfeits the deposit, so the salt is durable before anything is signed.
      await keepSecret(client, secretName(commitment), encode(sealedBidSchema(), sealed));
      return op("rfq.commit", { rfq: id, commitment, ...resources, maxDuesPerUnit });
    });
    const sealed = receipt.eventsOf("rfq.committed")[0]?.bid;
    const revealed = sealed !== undefined && input.shouldWait ? await reveal(client, input, run) : undefined;
    return {
      bid: sealed ?? receipt.event("rfq.quoted").bid,
      isSealed: sealed !== undefined,
      revealed,
    };
  },
  report({ input: { rfq }, result: { isSealed, revealed } }) {
    if (revealed !== undefined) return revealReport(rfq, revealed);
    return {
      message: isSealed
        ? "Placed the sealed bid. It must be revealed after bidding closes."
        : "Placed the bid.",
      next: [isSealed ? revealWhenClosed(rfq) : suggestShowRfq(rfq)],
    };
  },
  output: (out) => ({
    bid: out.id("Bid", "bid", (it) => it.result.bid),
    status: out.optional.text("Status", (it) => it.result.revealed?.status),
    order: out.optional.id("Order", "ordr", (it) => it.result.revealed?.order),
  }),
});

function revealWhenClosed(rfq: Id<"rfq">): Suggestion {
  return suggest("trade.bid.reveal", idToText("rfq", rfq), { shouldWait: "true" });
}

/** The ledger cannot check a sealed quote until it is revealed, and then an invalid one forfeits the deposit. */
async function checkQuote(
  client: TaskClient,
  id: Id<"rfq">,
  rfq: Rfq,
  quote: Quote,
  earlier: Bid | undefined,
) {
  const { bidding, maxUnitPrice, decidedBy, dueAt, agreement } = rfq;
  const money = (amount: number) => client.money(amount, agreement.currency);

  if (earlier !== undefined && bidding.kind === "sealed") {
    throw new InputError("you have already placed a sealed bid, and it cannot be changed", "", "DUPLICATE", {
      fix: revealWhenClosed(id),
    });
  }

  if (quote.unitPrice > maxUnitPrice) {
    throw new InputError(
      "the price is above the buyer's maximum",
      `Bid at most ${await money(maxUnitPrice)}.`,
      "QUOTE_OUT_OF_BOUNDS",
    );
  }
  if (quote.dueAt <= decidedBy || quote.dueAt > dueAt) {
    throw new InputError(
      `delivery by ${formatDeadline(quote.dueAt)} is outside the RFQ's limits`,
      `It must be after ${formatDeadline(decidedBy)} and by ${formatDeadline(dueAt)}. The default is the latest date.`,
      "QUOTE_OUT_OF_BOUNDS",
    );
  }

  if (earlier?.quote === undefined || bidding.kind === "sealed") return;
  const highest = earlier.quote.unitPrice - Math.max(1, bidding.tick);
  if (quote.unitPrice > highest) {
    throw new InputError(
      `you have already bid ${await money(earlier.quote.unitPrice)}`,
      `To improve on it, bid at most ${await money(highest)}.`,
      "BID_NOT_IMPROVED",
    );
  }
}

async function checkKitFee(
  client: TaskClient,
  id: Id<"rfq">,
  { maxUnitPrice, agreement }: Rfq,
  kit: Id<"kit">,
): Promise<void> {
  const { fee } = await client.require(kits, kit);
  const max = maxKitFee(maxUnitPrice);
  if (fee <= max) return;

  const money = (amount: number) => client.money(amount, agreement.currency);
  throw new InputError(
    `the kit's fee of ${await money(fee)} is above ${await money(max)}, a tenth of the buyer's highest price`,
    "Ask the kit's author to lower the fee, or bid without the kit. Only its author can then use its settings for this order.",
    "KIT_FEE_TOO_HIGH",
    { fix: suggest("trade.bid.create", idToText("rfq", id), { omitsKit: "true" }) },
  );
}

/** Returns the royalties and the kit fee per unit that the summary shows. */
async function confirmBid(
  client: TaskClient,
  rfq: Rfq,
  bid: BidResources & Quote,
  isFirst: boolean,
): Promise<Amount> {
  const { agreement, buyer, priceSeq, table, fundBps, bidding } = rfq;
  const { currency, bond } = agreement;
  const { kit, unitPrice, dueAt } = bid;
  const { fee = Amount.of(0), feeSeq } = kit === undefined ? {} : await client.require(kits, kit);
  const dues = { priceSeq, table, fundBps, kit, fee, feeSeq };
  const terms = { ...agreement, ...dues, buyer, maker: await client.me(), unitPrice, dueAt, acceptBy: dueAt };

  await checkPrice(client, terms);
  if (isFirst) await requireFunds(client, bond, currency);

  await client.confirmNow({
    terms: termsDigest(buyer, agreement, rfq.dueAt, dues),
    title: `Bid ${await client.money(unitPrice, currency)} each for ${await describeGoods(client, terms)}`,
    lines: [
      await moneyLine(client, "If you win, the buyer pays", orderTotal(terms), currency),
      ...(await plannedLines(client, terms)),
      await moneyLine(client, "Your deposit, which becomes the bond", bond, currency),
    ],
    notes: [
      "A bid cannot be cancelled.",
      ...(terms.paymentTerms === undefined ? [] : [await describeCredit(client, terms.buyer)]),
      ...(await rfqBonusNotes(client, rfq)),
      ...(bidding.kind === "sealed"
        ? [`You lose the deposit unless you reveal the bid by ${formatDeadline(bidding.revealsBy)}.`]
        : []),
      describeDueDate(terms),
      ...(await describeTerms(client, terms)),
      ...(bid.licence === undefined ? await licenceNotes(client, terms.version) : []),
    ],
  });

  return royaltiesAndKitFee(dues);
}

type Qualification = BidResources["qualifications"][number];

/** finds a machine, and a programme or certificate for each standard, that meet the RFQ's criteria. */
async function qualify(
  client: TaskClient,
  { eligibility }: Rfq,
  chosen: Id<"mach"> | undefined,
): Promise<Pick<BidResources, "machine" | "qualifications">> {
  const { tags, model, regions } = eligibility;
  const needs = [
    ...tags,
    ...(model === undefined ? [] : [`model ${model}`]),
    ...(regions.length > 0 ? [`region ${regions.join(" or ")}`] : []),
  ];
  if (needs.length + eligibility.standards.length === 0) return { machine: chosen, qualifications: [] };

  const fitting = (await ownFabricators(client)).filter(({ id, record }) => {
    const isChosen = chosen === undefined || equalBytes(id, chosen);
    return isChosen && meetsCriteria(record, eligibility);
  });
  const candidates: (Id<"mach"> | undefined)[] = fitting.map((it) => it.id);
  // A programme can meet a standard without any machine.
  if (needs.length === 0) candidates.push(undefined);
  for (const machine of candidates) {
    const found = await Promise.all(eligibility.standards.map((it) => qualificationFor(client, it, machine)));
    const qualifications = found.filter((it) => it !== undefined);
    if (qualifications.length === found.length) return { machine, qualifications };
  }

  for (const id of eligibility.standards) {
    needs.push(`certification to ${(await client.require(standards, id)).code}`);
  }
  throw new InputError(
    `${chosen === undefined ? "none of your machines meets" : "that machine does not meet"} the RFQ's criteria`,
    `It needs: ${needs.join(", ")}.`,
    "NOT_ELIGIBLE",
  );
}

function meetsCriteria(machine: Machine, { tags, model, regions }: Rfq["eligibility"]): boolean {
  return (
    tags.every((it) => machine.tags.includes(it)) &&
    (model === undefined || machine.model === model) &&
    (regions.length === 0 || regions.includes(machine.region))
  );
}

async function qualificationFor(
  client: TaskClient,
  standard: Id<"stnd">,
  machine: Id<"mach"> | undefined,
): Promise<Qualification | undefined> {
  const me = await client.me();
  const [programme] = await findRelated(
    client,
    programmes,
    idToText("acct", me),
    (it) => it.status === "ACTIVE" && equalBytes(it.producer, me) && equalBytes(it.standard, standard),
  );
  if (programme !== undefined) return { kind: "programme", id: programme.id };

  if (machine === undefined) return undefined;
  const issued = await findRelated(
    client,
    certificates,
    idToText("mach", machine),
    (it) =>
      it.verdict === "PASS" &&
      equalBytes(it.standard, standard) &&
      it.subject.kind === "machine" &&
      equalBytes(it.subject.id, machine),
  );

  const now = client.now();
  const valid = await withProvenState(client, (state) =>
    issued.find(({ id }) => certificateStatus(state, id, now) === "VALID"),
  );
  return valid && { kind: "certificate", id: valid.id };
}

export interface RevealedBid {
  readonly bid: Id<"bid">;
  readonly unitPrice: Amount;
  /** STANDING until the RFQ is decided. */
  readonly status: Bid["status"];
  /** Present if this reveal was the last one, and the bid won. */
  readonly order: Id<"ordr"> | undefined;
}

export const revealBid = task({
  name: "trade.bid.reveal",
  operations: ["rfq.reveal"],
  audience: ["maker"],
  title: "Reveal your bid",
  summary: "Reveal your sealed bid after bidding closes",
  details:
    "Use the same home directory or browser as for the bid. A bid that is not revealed in time loses its deposit.",
  examples: ['"Wheel hub" --wait --as mia'],
  inbox: ["rfq.reveal"],
  input: {
    rfq: rfqField(
      async (it, { client }) =>
        it.until !== undefined && (await ownBid(client, it))?.record.status === "SEALED",
    ),
    shouldWait: field.flag("Wait", "If bidding is still open, wait until it closes").flag("wait"),
  },
  execute: reveal,
  report: ({ input, result }) => revealReport(input.rfq, result),
  output: (out) => ({
    bid: out.id("Bid", "bid", (it) => it.result.bid),
    status: out.text("Status", (it) => it.result.status),
    order: out.optional.id("Order", "ordr", (it) => it.result.order),
  }),
});

function revealReport(rfq: Id<"rfq">, { status, order }: RevealedBid): TaskReport {
  const results: Partial<Record<Bid["status"], string>> = {
    AWARDED: " It won.",
    RETURNED: " It did not win.",
  };
  return {
    message: `Revealed the bid.${results[status] ?? ""}`,
    next: [
      order === undefined ? suggestShowRfq(rfq) : suggest("production.job.start", idToText("ordr", order)),
    ],
  };
}

async function reveal(
  client: TaskClient,
  { rfq: id, shouldWait }: { readonly rfq: Id<"rfq">; readonly shouldWait: boolean },
  run: Run,
): Promise<RevealedBid> {
  const bid = await ownBid(client, await client.require(rfqs, id));
  if (bid?.record.commitment === undefined) {
    throw new InputError(
      `you have no sealed bid on RFQ ${shortId("rfq", id)}`,
      "An open bid needs no reveal.",
      "NOT_FOUND",
    );
  }

  const secret = await keptSecret(client, secretName(bid.record.commitment));
  const sealed = secret && decode(sealedBidSchema(), secret);
  if (sealed === undefined || isRejection(sealed)) {
    throw new InputError(
      "the price and salt of your sealed bid are neither stored here nor in your mailbox",
      "Reveal it from the browser or the home directory that you bid with.",
      "NOT_FOUND",
    );
  }

  const receipt = await run.submit("reveal", async () => {
    requireRfqStatus(id, await afterBidding(client, id, shouldWait), "REVEALING");
    if (bid.record.status !== "SEALED") {
      throw new InputError("your bid is already revealed", "", "WRONG_STATUS", { fix: suggestShowRfq(id) });
    }
    return op("rfq.reveal", { bid: bid.id, ...sealed });
  });

  const { status } = await client.require(bids, bid.id);
  const [order] = status === "AWARDED" ? receipt.eventsOf("order.placed").map((it) => it.order) : [];
  return { bid: bid.id, unitPrice: sealed.unitPrice, status, order };
}

/**
 * Returns the RFQ once the ledger has closed bidding. The local clock is not enough: a refused reveal would
 * still show the price to rivals that can bid.
 */
async function afterBidding(client: TaskClient, id: Id<"rfq">, shouldWait: boolean): Promise<Rfq> {
  for (;;) {
    const rfq = await client.require(rfqs, id);
    if (rfq.status !== "OPEN" || rfq.until === undefined) return rfq;
    const leftMs = Number((rfq.until - client.now()) / MILLISECOND);
    const closes = formatDeadline(rfq.until);
    if (leftMs > 0 && !shouldWait) {
      throw new InputError(
        `bidding is open until ${closes}`,
        "Reveal the bid then, or let the task wait.",
        "TOO_EARLY",
        { fix: revealWhenClosed(id) },
      );
    }
    client.progress({ message: `Bidding closes at ${closes}` });
    await client.sleep(Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, leftMs)));
  }
}
