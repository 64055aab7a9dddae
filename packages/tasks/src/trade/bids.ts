/** a maker's side of a request for quotes. */

import { InputError, op } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import {
  Amount,
  binary,
  bytesToHex,
  type Digest,
  type Duration,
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
  orderTotal,
  programmes,
  type Quote,
  quoteFields,
  type Rfq,
  rfqs,
  standards,
} from "@touchmark/state";
import { requireFunds } from "../payments/payments.ts";
import type { Found } from "../records/names.ts";
import { findRelated } from "../records/related.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { rfqBonusNotes } from "./bid-bonus.ts";
import { ownFabricators } from "./offers.ts";
import {
  describeCredit,
  describeDueDate,
  describeGoods,
  describeTerms,
  plannedLines,
} from "./order-summary.ts";
import { checkPrice, requireSameDues } from "./order-terms.ts";
import { licenceNotes } from "./orders.ts";
import { readBids, requireRfqStatus } from "./rfqs.ts";

const SALT_BYTES = 32;
/** Limits on the time between two reads of an RFQ whose bidding has not closed. */
const POLL_MS_MIN = 200;
const POLL_MS_MAX = 30_000;

export interface BidInput {
  readonly rfq: Id<"rfq">;
  readonly unitPrice: Amount;
  /** The default is the RFQ's due date. */
  readonly dueIn?: Duration | undefined;
  readonly kit?: Id<"kit"> | undefined;
  readonly licence?: Id<"licn"> | undefined;
  /** The default is one of the caller's machines that meets the RFQ's criteria, if it has any. */
  readonly machine?: Id<"mach"> | undefined;
}

function sealedBidSchema() {
  return tuple({ ...quoteFields, salt: binary(SALT_BYTES) });
}

/** A refused attempt with another price therefore never replaces the secret of the bid on the ledger. */
function secretName(commitment: Digest): string {
  return `bid ${bytesToHex(commitment)}`;
}

export async function ownBid(client: WorkflowClient, rfq: Rfq): Promise<Found<"bid", Bid> | undefined> {
  const me = await client.me();
  return (await readBids(client, rfq)).find(({ record }) => equalBytes(record.bidder, me));
}

/** Places an open or a sealed bid, or lowers an open one. A sealed bid must be revealed with `revealBid`. */
export async function placeBid(
  client: WorkflowClient,
  input: BidInput,
): Promise<{ readonly bid: Id<"bid">; readonly isSealed: boolean }> {
  const { rfq: id } = input;
  const receipt = await client.submit("rfq.bid", input, async () => {
    const rfq = await client.require(rfqs, id);
    requireRfqStatus(id, rfq, "OPEN");
    const quote = {
      unitPrice: input.unitPrice,
      dueAt: input.dueIn === undefined ? rfq.dueAt : client.after(input.dueIn),
    };
    const earlier = (await ownBid(client, rfq))?.record;
    await checkQuote(client, id, rfq, quote, earlier);
    const { kit = earlier?.resources.kit, licence = earlier?.resources.licence } = input;
    const resources = { kit, licence, ...(await qualify(client, rfq, input.machine)) };
    await confirmBid(client, rfq, { ...resources, ...quote }, earlier === undefined);
    if (rfq.bidding.kind === "open") return op("rfq.bid", { rfq: id, ...quote, ...resources });
    const sealed = { ...quote, salt: crypto.getRandomValues(new Uint8Array(SALT_BYTES)) };
    const commitment = client.proofs.bid({ rfq: id, bidder: await client.me(), ...sealed });
    // A commitment whose salt is lost forfeits the deposit, so the salt is durable before anything is signed.
    await client.keepSecret(secretName(commitment), () => encode(sealedBidSchema(), sealed));
    return op("rfq.commit", { rfq: id, commitment, ...resources });
  });
  const [sealed] = receipt.ids("bid", "rfq.committed", "bid");
  return { bid: sealed ?? receipt.id("bid", "rfq.quoted", "bid"), isSealed: sealed !== undefined };
}

/** The ledger cannot check a sealed quote until it is revealed, and then an invalid one forfeits the deposit. */
async function checkQuote(
  client: WorkflowClient,
  id: Id<"rfq">,
  rfq: Rfq,
  quote: Quote,
  earlier: Bid | undefined,
) {
  const { bidding, maxUnitPrice, decidedBy, dueAt, agreement } = rfq;
  const money = (amount: number) => client.money(amount, agreement.currency);
  if (earlier !== undefined && bidding.kind === "sealed")
    throw new InputError(
      "you have already placed a sealed bid, and it cannot be changed",
      `Reveal it with \`touchmark rfq reveal ${shortId("rfq", id)} --wait\`.`,
      "DUPLICATE",
    );
  if (quote.unitPrice > maxUnitPrice)
    throw new InputError(
      "the price is above the buyer's maximum",
      `Bid at most ${await money(maxUnitPrice)}.`,
      "QUOTE_OUT_OF_BOUNDS",
    );
  if (quote.dueAt <= decidedBy || quote.dueAt > dueAt)
    throw new InputError(
      `delivery by ${formatDeadline(quote.dueAt)} is outside the RFQ's limits`,
      `It must be after ${formatDeadline(decidedBy)} and by ${formatDeadline(dueAt)}. The default is the latest date.`,
      "QUOTE_OUT_OF_BOUNDS",
    );
  if (earlier?.quote === undefined || bidding.kind === "sealed") return;
  const highest = earlier.quote.unitPrice - Math.max(1, bidding.tick);
  if (quote.unitPrice > highest)
    throw new InputError(
      `you have already bid ${await money(earlier.quote.unitPrice)}`,
      `To improve on it, bid at most ${await money(highest)}.`,
      "BID_NOT_IMPROVED",
    );
}

async function confirmBid(
  client: WorkflowClient,
  rfq: Rfq,
  bid: BidResources & Quote,
  isFirst: boolean,
): Promise<void> {
  const { agreement, buyer, priceSeq, table, fundBps, bidding } = rfq;
  const { currency, bond } = agreement;
  const { kit, unitPrice, dueAt } = bid;
  const { fee = Amount.of(0), feeSeq } = kit === undefined ? {} : await client.require(kits, kit);
  const dues = { priceSeq, table, fundBps, kit, fee, feeSeq };
  const terms = { ...agreement, ...dues, buyer, maker: await client.me(), unitPrice, dueAt, acceptBy: dueAt };
  await checkPrice(client, terms);
  if (isFirst) await requireFunds(client, bond, currency);
  await client.confirm({
    title: `Bid ${await client.money(unitPrice, currency)} each for ${await describeGoods(client, terms)}`,
    lines: [
      await moneyLine(client, "If you win, the buyer pays", orderTotal(terms), currency),
      ...(await plannedLines(client, terms)),
      await moneyLine(client, "Your deposit, which becomes the bond", bond, currency),
    ],
    notes: [
      "A bid cannot be withdrawn.",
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
  // The RFQ has fixed the royalty.
  await requireSameDues(client, { kit, feeSeq });
}

type Qualification = BidResources["qualifications"][number];

/** finds a machine, and a programme or certificate for each standard, that meet the RFQ's criteria. */
async function qualify(
  client: WorkflowClient,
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
  const fitting = (await ownFabricators(client)).filter(
    ({ id, record }) =>
      (chosen === undefined || equalBytes(id, chosen)) &&
      tags.every((it) => record.tags.includes(it)) &&
      (model === undefined || record.model === model) &&
      (regions.length === 0 || regions.includes(record.region)),
  );
  for (const machine of [...fitting.map((it) => it.id), ...(needs.length === 0 ? [undefined] : [])]) {
    const found = await Promise.all(eligibility.standards.map((it) => qualificationFor(client, it, machine)));
    const qualifications = found.filter((it) => it !== undefined);
    if (qualifications.length === found.length) return { machine, qualifications };
  }
  for (const id of eligibility.standards)
    needs.push(`certification to ${(await client.require(standards, id)).code}`);
  throw new InputError(
    `${chosen === undefined ? "none of your machines meets" : "that machine does not meet"} the RFQ's criteria`,
    `It needs: ${needs.join(", ")}.`,
    "NOT_ELIGIBLE",
  );
}

async function qualificationFor(
  client: WorkflowClient,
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

/** Reveals the caller's sealed bid. With `shouldWait`, it first waits for bidding to close. */
export async function revealBid(
  client: WorkflowClient,
  { rfq: id, shouldWait = false }: { readonly rfq: Id<"rfq">; readonly shouldWait?: boolean | undefined },
): Promise<RevealedBid> {
  const bid = await ownBid(client, await client.require(rfqs, id));
  if (bid?.record.commitment === undefined)
    throw new InputError(
      `you have no sealed bid on RFQ ${shortId("rfq", id)}`,
      "Check --as. An open bid needs no reveal.",
      "NOT_FOUND",
    );
  const secret = await client.secret(secretName(bid.record.commitment));
  const sealed = secret && decode(sealedBidSchema(), secret);
  if (sealed === undefined || isRejection(sealed))
    throw new InputError(
      "the price and salt of your sealed bid are not stored here",
      "Reveal it from the browser or the --home directory that you bid with.",
      "NOT_FOUND",
    );
  const receipt = await client.submit("rfq.reveal", id, async () => {
    requireRfqStatus(id, await afterBidding(client, id, shouldWait), "REVEALING");
    if (bid.record.status !== "SEALED")
      throw new InputError(
        "your bid is already revealed",
        `Run \`touchmark rfq show ${shortId("rfq", id)}\`.`,
        "WRONG_STATUS",
      );
    return op("rfq.reveal", { bid: bid.id, ...sealed });
  });
  const { status } = await client.require(bids, bid.id);
  const [order] = status === "AWARDED" ? receipt.ids("ordr", "order.placed", "order") : [];
  return { bid: bid.id, unitPrice: sealed.unitPrice, status, order };
}

/**
 * Returns the RFQ once the ledger has closed bidding. The local clock is not enough: a refused reveal would
 * still show the price to rivals that can bid.
 */
async function afterBidding(client: WorkflowClient, id: Id<"rfq">, shouldWait: boolean): Promise<Rfq> {
  for (;;) {
    const rfq = await client.require(rfqs, id);
    if (rfq.status !== "OPEN" || rfq.until === undefined) return rfq;
    const leftMs = Number((rfq.until - client.now()) / MILLISECOND);
    const closes = formatDeadline(rfq.until);
    if (leftMs > 0 && !shouldWait)
      throw new InputError(
        `bidding is open until ${closes}`,
        "Repeat the command then, or add --wait.",
        "TOO_EARLY",
      );
    client.progress({ message: `Bidding closes at ${closes}` });
    await client.sleep(Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, leftMs)));
  }
}
