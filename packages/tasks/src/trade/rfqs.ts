/** R-1 to R-5: the buyer's side of a request for quotes. */

import { InputError, op } from "@touchmark/client";
import { durationInWords, shortId } from "@touchmark/client/text";
import { Amount, addNanos, DAY, Duration, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type Bid,
  BPS,
  bids,
  type Eligibility,
  earlyBidBonus,
  orders,
  orderTotal,
  type Rfq,
  rfqs,
  termsOfBid,
} from "@touchmark/state";
import { type HashedFile, storeDocuments } from "../files/order-documents.ts";
import { requireFunds } from "../payments/payments.ts";
import { type Found, participantName, resolve } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { formatDeadline, moneyLine } from "../runtime/summary.ts";
import { checkSubOrder } from "./bills.ts";
import { buyerLines, describeDueDate, describeGoods, describeTerms, plannedLines } from "./order-summary.ts";
import { checkPrice, completeTerms, currentDues, type OrderTerms } from "./order-terms.ts";

const DEFAULT_BIDDING_DAYS = 3n;
const DEFAULT_REVEAL_DAYS = 1n;
/** A default period takes at most this fraction of the time until the due date. */
const PERIODS_UNTIL_DUE = 4n;

export type BiddingInput =
  | { readonly kind: "open"; readonly tick?: Amount | undefined }
  | { readonly kind: "sealed"; readonly revealWithin?: Duration | undefined };

export interface RfqInput {
  readonly version: Id<"vers">;
  readonly qty: number;
  readonly currency: string;
  readonly maxUnitPrice: Amount;
  readonly dueIn: Duration;
  readonly closesIn?: Duration | undefined;
  readonly bidding: BiddingInput;
  /** How long the buyer has to pick the winner once the prices are known. Without it, the lowest price wins. */
  readonly chooseWithin?: Duration | undefined;
  readonly eligibility?: Partial<Eligibility> | undefined;
  /** RW-7: the most that the winner receives on top of its price. It falls to zero as bidding closes. */
  readonly bonus?: Amount | undefined;
  /** The caller's own order, for which these units are parts. */
  readonly parent?: Id<"ordr"> | undefined;
  /** A percentage refers to the highest total price. */
  readonly terms?: OrderTerms | undefined;
  /** Both are encrypted for the invited makers and the arbiters. Without invitations they are public files. */
  readonly contract?: HashedFile | undefined;
  readonly configuration?: HashedFile | undefined;
}

/** The tags that a maker's machine must have for a process, such as "fdm", and a material, such as "PLA". */
export function machineTagsFor(process: string | undefined, material: string | undefined): readonly string[] {
  return [process && `process:${process.toLowerCase()}`, material && `material:${material}`].flatMap(
    (it) => it || [],
  );
}

export function publishRfq(
  client: WorkflowClient,
  input: RfqInput,
): Promise<{ readonly rfq: Id<"rfq">; readonly files: readonly Id<"file">[] }> {
  const { contract, configuration } = input;
  const request = { ...input, contract: contract?.digest, configuration: configuration?.digest };
  return client.run("rfq.publish", request, async (run) => {
    const receipt = await run.submit("publish", () => buildRfq(client, input));
    const rfq = receipt.id("rfq", "rfq.published", "rfq");
    const { eligibility, agreement } = await client.require(rfqs, rfq);
    const { invited } = eligibility;
    const readers =
      invited.length === 0 ? "public" : [...invited, agreement.arbiter, agreement.backupArbiter];
    return { rfq, files: await storeDocuments(client, run, [contract, configuration], readers) };
  });
}

async function buildRfq(client: WorkflowClient, input: RfqInput) {
  const { version, currency, qty, maxUnitPrice, bidding, contract, configuration } = input;
  await checkSubOrder(client, input);
  const buyer = await client.me();
  const deal = { version, currency, qty, buyer, unitPrice: maxUnitPrice };
  const dues = await currentDues(client, { version, currency, kit: undefined });
  await checkPrice(client, { ...dues, ...deal });
  const agreed = await completeTerms(client, { ...deal, contract: contract?.digest }, input.terms ?? {});
  const agreement = { ...agreed, qty, configDigest: configuration?.digest };
  const { closesIn, revealWithin } = await periodsOf(client, input);
  const dueAt = client.after(input.dueIn);
  const dearest = { ...agreement, ...dues, ...deal, maker: buyer, acceptBy: dueAt, dueAt };
  const { arbiterFee, bond } = agreement;
  const { bonus } = input;
  const total = orderTotal(dearest) + arbiterFee + bond + (bonus ?? 0);
  const isPublic =
    (contract ?? configuration) !== undefined && (input.eligibility?.invited ?? []).length === 0;
  await requireFunds(client, total, currency);
  await client.confirm({
    title: `Request ${bidding.kind} bids for ${await describeGoods(client, deal)} at up to ${await client.money(maxUnitPrice, currency)} each`,
    lines: [
      await moneyLine(client, "You pay at most", orderTotal(dearest), currency),
      ...(await plannedLines(client, dearest, { isMakerKnown: false })),
      await moneyLine(client, "Arbiter reserve, returned unless one rules", arbiterFee, currency),
      await moneyLine(client, "Deposit, paid to the bidders if you back out", bond, currency),
      ...(bonus ? [await moneyLine(client, "Bonus for an early winning bid, at most", bonus, currency)] : []),
      await moneyLine(client, "Total held now", total, currency),
    ],
    notes: [
      `Bidding closes in ${durationInWords(closesIn)}. ${input.chooseWithin === undefined ? "The lowest price wins and becomes an order." : `Once the prices are known, you have ${durationInWords(input.chooseWithin)} to choose.`}`,
      describeDueDate(dearest),
      ...(await describeTerms(client, agreement)),
      ...(isPublic ? ["Your documents are not encrypted, because no makers are invited by name."] : []),
    ],
  });
  // The time spent on the confirmation must not shorten a brief bidding period.
  const closesAt = client.after(closesIn);
  const revealsBy = addNanos(closesAt, revealWithin);
  const anyMaker = {
    standards: [],
    tags: [],
    regions: [],
    invited: [],
    minCompleted: 0,
    maxDisputedBps: BPS,
  };
  return op("rfq.publish", {
    agreement,
    maxUnitPrice,
    dueAt,
    closesAt,
    parent: input.parent,
    chooseBy: input.chooseWithin && addNanos(revealsBy, input.chooseWithin),
    ...(bonus ? { bonus } : {}),
    eligibility: { ...anyMaker, role: undefined, model: undefined, ...input.eligibility },
    bidding:
      bidding.kind === "sealed"
        ? { kind: "sealed", revealsBy }
        : { kind: "open", tick: bidding.tick ?? Amount.of(1), softClose: undefined },
  });
}

async function periodsOf(client: WorkflowClient, { dueIn, bidding, chooseWithin, ...input }: RfqInput) {
  const atMost = (days: bigint) =>
    Duration.of(days * DAY < dueIn / PERIODS_UNTIL_DUE ? days * DAY : dueIn / PERIODS_UNTIL_DUE);
  const closesIn = input.closesIn ?? atMost(DEFAULT_BIDDING_DAYS);
  let revealWithin = Duration.of(0n);
  if (bidding.kind === "sealed") {
    const [min, usual] = [await client.parameter("revealMin"), atMost(DEFAULT_REVEAL_DAYS)];
    revealWithin = bidding.revealWithin ?? (usual < min ? min : usual);
    if (revealWithin < min)
      throw new InputError(
        "the reveal period is too short",
        `Give bidders at least ${durationInWords(min)} to reveal their bids.`,
      );
  }
  const decidedIn = Duration.of(closesIn + revealWithin + (chooseWithin ?? 0n));
  if (decidedIn < dueIn) return { closesIn, revealWithin };
  throw new InputError(
    `finding the winner can take ${durationInWords(decidedIn)}, but the order is due in ${durationInWords(dueIn)}`,
    "Allow more time for delivery, or less for bidding, revealing or choosing.",
  );
}

/** Finds an RFQ by id, prefix or design title. A title means an RFQ that satisfies `prefer`, if there is one. */
export async function findRfq(
  client: WorkflowClient,
  text: string,
  prefer: (rfq: Rfq) => boolean | Promise<boolean>,
): Promise<Found<"rfq", Rfq>> {
  try {
    return await resolve(client, rfqs, text, { where: prefer });
  } catch (error) {
    if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    return await resolve(client, rfqs, text);
  }
}

/** The bids that the caller may read. R-3: those with a price come first, best first. */
export async function readBids(client: WorkflowClient, rfq: Rfq): Promise<readonly Found<"bid", Bid>[]> {
  const found: Found<"bid", Bid>[] = [];
  for (const id of rfq.bids) {
    const record = await getIfReadable(client, bids, id);
    if (record !== undefined) found.push({ id, record });
  }
  const priceOf = ({ quote }: Bid) => quote?.unitPrice ?? Amount.max;
  return found.sort(
    ({ record: a }, { record: b }) => priceOf(a) - priceOf(b) || Number(a.priorityAt - b.priorityAt),
  );
}

export function requireRfqStatus(id: Id<"rfq">, { status, until }: Rfq, wanted: Rfq["status"]): void {
  if (status === wanted) return;
  throw new InputError(
    `RFQ ${shortId("rfq", id)} is ${status}${until === undefined ? "" : ` until ${formatDeadline(until)}`}, not ${wanted}`,
    `\`touchmark rfq show ${shortId("rfq", id)}\` has the details.`,
    "WRONG_STATUS",
  );
}

async function requireOwnRfq(client: WorkflowClient, id: Id<"rfq">): Promise<Rfq> {
  const rfq = await client.require(rfqs, id);
  if (equalBytes(rfq.buyer, await client.me())) return rfq;
  const advice = `Only ${await participantName(client, rfq.buyer)} can do this. Check --as.`;
  throw new InputError(`you are not the buyer of RFQ ${shortId("rfq", id)}`, advice, "NOT_YOURS");
}

/** Awards an RFQ to a maker's bid. The default is the best bid. */
export async function chooseBid(
  client: WorkflowClient,
  input: { readonly rfq: Id<"rfq">; readonly maker?: Id<"acct"> | undefined },
): Promise<{ readonly order: Id<"ordr"> }> {
  const { rfq: id, maker } = input;
  const show = `\`touchmark rfq show ${shortId("rfq", id)}\` lists the bids.`;
  const receipt = await client.submit("rfq.choose", input, async () => {
    const rfq = await requireOwnRfq(client, id);
    if (rfq.chooseBy === undefined)
      throw new InputError("the lowest price wins this RFQ automatically", show, "WRONG_STATUS");
    requireRfqStatus(id, rfq, "CHOOSING");
    // Unlike `readBids`, this fails if the node hides a bid, which could be the best one.
    for (const bid of rfq.bids) await client.require(bids, bid);
    const bid = (await readBids(client, rfq)).find(
      ({ record }) =>
        record.status === "STANDING" && (maker === undefined || equalBytes(record.bidder, maker)),
    );
    if (bid?.record.quote === undefined)
      throw new InputError("that maker has no standing bid", show, "NOT_FOUND");
    const terms = termsOfBid(rfq, bid.record, bid.record.quote);
    const bonus = rfq.bonus === undefined ? 0 : earlyBidBonus(rfq.bonus, bid.record.priorityAt);
    await client.confirm({
      title: `Order ${await describeGoods(client, terms)} from ${await participantName(client, terms.maker)}`,
      lines: [
        ...(await buyerLines(client, terms)),
        ...(bonus > 0 ? [await moneyLine(client, "Bonus for the early bid", bonus, terms.currency)] : []),
      ],
      notes: [describeDueDate(terms), "Your deposit and the rest of your budget return to you."],
    });
    return op("rfq.choose", { bid: bid.id });
  });
  const [order] = receipt.ids("ordr", "order.placed", "order");
  if (order !== undefined) return { order };
  throw new InputError(
    "the bid was dropped, because its maker can no longer take the order",
    `Choose another. ${show}`,
    "BID_DROPPED",
  );
}

export async function cancelRfq(client: WorkflowClient, input: { readonly rfq: Id<"rfq"> }): Promise<void> {
  await client.submit("rfq.cancel", input, async () => {
    const rfq = await requireOwnRfq(client, input.rfq);
    requireRfqStatus(input.rfq, rfq, "OPEN");
    const { agreement, maxUnitPrice: unitPrice } = rfq;
    const { currency, bond, arbiterFee } = agreement;
    const lost = rfq.bids.length === 0 ? 0 : bond;
    const held = orderTotal({ ...agreement, unitPrice }) + arbiterFee + bond + (rfq.bonus?.amount ?? 0);
    await client.confirm({
      title: `Cancel the RFQ for ${await describeGoods(client, agreement)}`,
      lines: [
        await moneyLine(client, "Back to you", held - lost, currency),
        await moneyLine(client, `Divided among the bidders (${rfq.bids.length} so far)`, lost, currency),
      ],
    });
    return op("rfq.cancel", input);
  });
}

/** The order that an awarded RFQ became, if the caller may read it. The link is the node's own report. */
export async function awardedOrder(client: WorkflowClient, id: Id<"rfq">): Promise<Id<"ordr"> | undefined> {
  const { items } = await client.api.list(orders, { of: idToText("rfq", id), signal: client.signal });
  return items[0]?.id;
}
