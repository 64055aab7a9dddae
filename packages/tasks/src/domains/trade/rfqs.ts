/** R-1 to R-5: the buyer's side of a request for quotes. */

import { InputError, op, type Suggestion } from "@touchmark/client";
import { durationInWords, shortId } from "@touchmark/client/text";
import { Amount, addNanos, DAY, Duration, equalBytes, type Id, idToText, type Nanos } from "@touchmark/core";
import {
  type Bid,
  bids,
  earlyBidBonus,
  maxKitFee,
  orders,
  orderTotal,
  type Rfq,
  rfqs,
  royaltiesAndKitFee,
  standards,
  termsOfBid,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { field } from "../../fields/field.ts";
import { requireActingAs } from "../../records/checks.ts";
import { type Found, participantName } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Values } from "../../runtime/field.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import { formatDeadline, moneyLine } from "../../runtime/summary.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { termsDigest } from "../../runtime/terms.ts";
import { storeDocuments } from "../../shared/files/order-documents.ts";
import { describeDueDate, plannedLines } from "../../shared/trade/payment-text.ts";
import { requireFunds } from "../payments/payments.ts";
import { checkSubOrder } from "./bills.ts";
import {
  configurationField,
  contractField,
  currencyField,
  designField,
  hashOptional,
  parentField,
  quantityField,
} from "./deal-fields.ts";
import { orderOutput, orderReport } from "./order-checks.ts";
import { buyerLines, describeGoods, describeTerms, KIT_FEE_NOTE, kitFeeNotes } from "./order-summary.ts";
import { checkPrice, completeTerms, currentDues } from "./order-terms.ts";
import { chosenTerms } from "./term-fields.ts";
import { termsFields } from "./terms-file.ts";

const DEFAULT_BIDDING_DAYS = 3n;
const DEFAULT_REVEAL_DAYS = 1n;
/** A default period takes at most this fraction of the time until the due date. */
const PERIODS_UNTIL_DUE = 4n;

const BIDDING = "Bidding options";
const BIDDERS = "Limit who may bid";
const READERS = "Anyone can read it, unless you invite makers by name";

const rfqFields = {
  version: designField,
  quantity: quantityField.default("1"),
  maxUnitPrice: field
    .money("Highest price per unit", "The most that you pay per unit, including VAT and royalties")
    .flag("max-price"),
  currency: currencyField,
  dueIn: field
    .deadline("Deliver within", "The longest time until delivery, including the bidding")
    .flag("due")
    .default("14d"),
  configuration: configurationField(READERS),
  closesIn: field
    .deadline("Time to bid", "How long makers can bid. Default: up to 3d")
    .flag("closes")
    .optional(),
  isSealed: field.flag("Sealed bids", "Keep the prices secret until bidding closes").flag("sealed"),
  chooseWithin: field
    .duration(
      "Time to choose",
      "Choose the winner yourself in this time, or the bidders share your deposit. Default: the lowest price wins",
    )
    .optional(),
  revealWithin: field
    .duration("Time to reveal bids", "How long makers have to reveal sealed bids. Default: up to 1d")
    .optional()
    .under(BIDDING)
    .onlyIf("isSealed", "true"),
  tick: field
    .money("Smallest step", "The smallest step by which a maker lowers an open bid")
    .optional()
    .under(BIDDING)
    .onlyIf("isSealed", "false"),
  bonus: field
    .money(
      "Bonus for an early bid",
      "A bonus for the winner, which falls to zero the later its last bid was",
      { mayBeZero: true },
    )
    .optional()
    .under(BIDDING),
  invited: field
    .participant("Invited makers", "Only these makers may bid", "maker")
    .list()
    .flag("invite")
    .optional()
    .under(BIDDERS),
  process: field.text("Process", "The process of the maker's machine, such as fdm").optional().under(BIDDERS),
  material: field
    .text("Material", "A material that the machine handles, such as PLA")
    .optional()
    .under(BIDDERS),
  model: field.text("Model", "The model of the machine").optional().under(BIDDERS),
  regions: field
    .text("Regions", "The machine's region, exactly as registered")
    .list()
    .flag("region")
    .optional()
    .under(BIDDERS),
  standards: field
    .record(standards, { label: "Standards", hint: "A standard that the maker or its machine meets" })
    .list()
    .flag("certified")
    .optional()
    .under(BIDDERS),
  minCompleted: field
    .integer(
      "Past buyers",
      "The fewest buyers for which the maker has completed orders",
      0,
      Number.MAX_SAFE_INTEGER,
    )
    .default("0")
    .under(BIDDERS),
  maxDisputedBps: field
    .percent("Dispute rate", "The maker's highest dispute rate")
    .flag("max-disputed")
    .default("100%")
    .under(BIDDERS),
  ...termsFields,
  parent: parentField,
  contract: contractField(READERS),
};

type RfqInput = Values<typeof rfqFields>;

/** The tags that a maker's machine must have for a process, such as "fdm", and a material, such as "PLA". */
function machineTagsFor(process: string | undefined, material: string | undefined): readonly string[] {
  return [process && `process:${process.toLowerCase()}`, material && `material:${material}`].flatMap(
    (it) => it || [],
  );
}

export const createRfq = task({
  name: "trade.rfq.create",
  operations: ["rfq.publish"],
  title: "Request quotes",
  summary: "Ask makers to bid for an order",
  details:
    "The winning bid becomes an accepted order. Until then, your money for the highest price is held, with a deposit that you lose if you cancel. A percentage in the terms refers to the highest total price.",
  examples: ['"Wheel hub" --quantity 3 --max-price 15.00 --sealed --closes 5m --as cy'],
  inbox: ["order.sourceParts"],
  input: rfqFields,
  async execute(client, input, run) {
    const documents = [await hashOptional(input.contract), await hashOptional(input.configuration)];
    const receipt = await run.submitOnly(() => buildRfq(client, input));
    const { rfq } = receipt.event("rfq.published");
    const { eligibility, agreement } = await client.require(rfqs, rfq);
    const { invited } = eligibility;
    const readers = invited.length === 0 ? "public" : [...invited, agreement.arbiter];
    return { rfq, files: await storeDocuments(client, run, documents, readers) };
  },
  report({ result }) {
    const rfq = idToText("rfq", result.rfq);
    return {
      message: "Published the RFQ.",
      next: [{ ...suggest("trade.bid.create", rfq), by: "a maker" }, suggestShowRfq(result.rfq)],
    };
  },
  output: (out) => ({
    rfq: out.id("Rfq", "rfq", (it) => it.result.rfq),
    files: out.ids("Files", "file", (it) => it.result.files),
  }),
});

export function suggestShowRfq(id: Id<"rfq">): Suggestion {
  return suggest("trade.rfq.show", idToText("rfq", id));
}

async function buildRfq(client: TaskClient, input: RfqInput) {
  const {
    version,
    currency,
    quantity,
    maxUnitPrice,
    isSealed,
    contract,
    configuration,
    invited = [],
  } = input;
  requireConsistentBidding(input);
  await checkSubOrder(client, input);

  const buyer = await client.me();
  const deal = { version, currency, quantity, buyer, unitPrice: maxUnitPrice };
  const dues = await currentDues(client, { version, currency, kit: undefined });
  await checkPrice(client, { ...dues, ...deal });
  const agreed = await completeTerms(client, { ...deal, contract: contract?.digest }, chosenTerms(input));
  const agreement = { ...agreed, quantity, configDigest: configuration?.digest };

  const { closesIn, revealWithin } = await choosePeriods(client, input);
  const dueAt = client.after(input.dueIn);
  const dearest = { ...agreement, ...dues, ...deal, maker: buyer, acceptBy: dueAt, dueAt };
  const { arbiterFee, bond } = agreement;
  const { bonus } = input;
  const total = orderTotal(dearest) + arbiterFee + bond + (bonus ?? 0);
  const isPublic = (contract ?? configuration) !== undefined && invited.length === 0;
  await requireFunds(client, total, currency);

  const choice =
    input.chooseWithin === undefined
      ? "The lowest price wins and becomes an order."
      : `Once the prices are known, you have ${durationInWords(input.chooseWithin)} to choose.`;
  await client.confirm({
    title: `Request ${isSealed ? "sealed" : "open"} bids for ${await describeGoods(client, deal)} at up to ${await client.money(maxUnitPrice, currency)} each`,
    lines: [
      await moneyLine(client, "You pay at most", orderTotal(dearest), currency),
      ...(await plannedLines(client, dearest, { isMakerKnown: false })),
      await moneyLine(client, "Refundable deposit, for an arbiter's fee", arbiterFee, currency),
      await moneyLine(client, "Deposit, paid to the bidders if you back out", bond, currency),
      ...(bonus ? [await moneyLine(client, "Bonus for an early winning bid, at most", bonus, currency)] : []),
      await moneyLine(client, "Total held now", total, currency),
    ],
    notes: [
      `Bidding closes in ${durationInWords(closesIn)}. ${choice}`,
      describeDueDate(dearest),
      ...(await describeTerms(client, agreement)),
      `Up to ${await client.money(maxKitFee(maxUnitPrice), currency)} of the winning unit price can be the fee of a kit that the bidder chooses, even its own. ${KIT_FEE_NOTE}`,
      ...(isPublic ? ["Your documents are not encrypted, because no makers are invited by name."] : []),
    ],
  });

  return () => {
    // The time spent on the confirmation must not shorten a brief bidding period.
    const closesAt = client.after(input.closesIn ?? closesIn);
    const deadlines = { closesAt, revealsBy: addNanos(closesAt, revealWithin), dueAt };
    return publication(input, agreement, royaltiesAndKitFee(dues), deadlines);
  };
}

function requireConsistentBidding({ isSealed, tick, revealWithin }: RfqInput): void {
  if (isSealed && tick !== undefined) {
    throw new InputError("a sealed bid cannot be lowered", "Leave out the smallest step.");
  }
  if (!isSealed && revealWithin !== undefined) {
    throw new InputError(
      "open bids are not revealed",
      "Ask for sealed bids, or leave out the time to reveal them.",
    );
  }
}

function publication(
  input: RfqInput,
  agreement: Rfq["agreement"],
  maxDuesPerUnit: Amount,
  { closesAt, revealsBy, dueAt }: Readonly<Record<"closesAt" | "revealsBy" | "dueAt", Nanos>>,
) {
  const {
    maxUnitPrice,
    bonus,
    isSealed,
    invited = [],
    model,
    minCompleted,
    maxDisputedBps,
    regions = [],
  } = input;
  const tags = machineTagsFor(input.process, input.material);
  return op("rfq.publish", {
    agreement,
    maxUnitPrice,
    dueAt,
    closesAt,
    parent: input.parent,
    maxDuesPerUnit,
    chooseBy: input.chooseWithin && addNanos(revealsBy, input.chooseWithin),
    ...(bonus ? { bonus } : {}),
    eligibility: {
      role: undefined,
      standards: input.standards ?? [],
      tags,
      model,
      regions,
      invited,
      minCompleted,
      maxDisputedBps,
    },
    bidding: isSealed
      ? { kind: "sealed", revealsBy }
      : { kind: "open", tick: input.tick ?? Amount.of(1), softClose: undefined },
  });
}

async function choosePeriods(client: TaskClient, { isSealed, chooseWithin, ...input }: RfqInput) {
  const dueIn = client.timeUntil(input.dueIn);
  const atMost = (days: bigint) =>
    Duration.of(days * DAY < dueIn / PERIODS_UNTIL_DUE ? days * DAY : dueIn / PERIODS_UNTIL_DUE);
  const closesIn = client.timeUntil(input.closesIn ?? atMost(DEFAULT_BIDDING_DAYS));

  let revealWithin = Duration.of(0n);
  if (isSealed) {
    const min = await client.parameter("revealMin");
    const usual = atMost(DEFAULT_REVEAL_DAYS);
    revealWithin = input.revealWithin ?? (usual < min ? min : usual);
    if (revealWithin < min) {
      throw new InputError(
        "the reveal period is too short",
        `Give bidders at least ${durationInWords(min)} to reveal their bids.`,
      );
    }
  }

  const decidedIn = Duration.of(closesIn + revealWithin + (chooseWithin ?? 0n));
  if (decidedIn < dueIn) return { closesIn, revealWithin };
  throw new InputError(
    `finding the winner can take ${durationInWords(decidedIn)}, but the order is due in ${durationInWords(dueIn)}`,
    "Allow more time for delivery, or less for bidding, revealing or choosing.",
  );
}

/** The bids that the caller may read. R-3: those with a price come first, best first. */
export async function readBids(client: TaskClient, rfq: Rfq): Promise<readonly Found<"bid", Bid>[]> {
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
    "",
    "WRONG_STATUS",
    { fix: suggestShowRfq(id) },
  );
}

function ownRfqField(status: Rfq["status"]) {
  return field
    .record(rfqs, { label: "RFQ", where: (it, { isMe }) => it.status === status && isMe(it.buyer) })
    .positional();
}

export const chooseBid = task({
  name: "trade.rfq.choose",
  operations: ["rfq.choose"],
  title: "Choose a bid",
  summary: "Choose the winner of an RFQ that gives you time to choose",
  examples: ['"Wheel hub" --maker mia --as cy'],
  inbox: ["rfq.choose"],
  input: {
    rfq: ownRfqField("CHOOSING"),
    maker: field.participant("Maker", "Whose bid wins. Default: the lowest price", "maker").optional(),
  },
  async execute(client, { rfq: id, maker }, run) {
    const show = { fix: suggestShowRfq(id) };
    const receipt = await run.submitOnly(async () => {
      const rfq = await client.require(rfqs, id);
      await requireActingAs(client, [rfq.buyer], "choose a bid");
      if (rfq.chooseBy === undefined) {
        throw new InputError("the lowest price wins this RFQ automatically", "", "WRONG_STATUS", show);
      }
      requireRfqStatus(id, rfq, "CHOOSING");

      // Unlike `readBids`, this fails if the node hides a bid, which could be the best one.
      for (const bid of rfq.bids) await client.require(bids, bid);
      const bid = (await readBids(client, rfq)).find(
        ({ record }) =>
          record.status === "STANDING" && (maker === undefined || equalBytes(record.bidder, maker)),
      );
      if (bid?.record.quote === undefined) {
        throw new InputError("that maker has no standing bid", "", "NOT_FOUND", show);
      }

      const terms = termsOfBid(rfq, bid.record, bid.record.quote);
      const bonus = rfq.bonus === undefined ? 0 : earlyBidBonus(rfq.bonus, bid.record.priorityAt);
      await client.confirm({
        terms: termsDigest(bid.id, bid.record.quote),
        title: `Order ${await describeGoods(client, terms)} from ${await participantName(client, terms.maker)}`,
        lines: [
          ...(await buyerLines(client, terms)),
          ...(bonus > 0 ? [await moneyLine(client, "Bonus for the early bid", bonus, terms.currency)] : []),
        ],
        notes: [
          describeDueDate(terms),
          ...kitFeeNotes(terms),
          "Your deposit and the rest of your budget return to you.",
        ],
      });

      return op("rfq.choose", { bid: bid.id });
    });

    const order = receipt.eventsOf("order.placed")[0]?.order;
    if (order !== undefined) return { order };

    if (receipt.eventsOf("rfq.statusChanged").some((it) => it.status === "CANCELLED")) {
      throw new InputError(
        "the RFQ was cancelled, because you or an affiliate stopped the bid's licence",
        "The bidders share your deposit. Create a new request.",
        "BID_DROPPED",
        show,
      );
    }
    throw new InputError(
      "the bid was dropped, because its maker can no longer take the order",
      "Choose another.",
      "BID_DROPPED",
      show,
    );
  },
  report: ({ client, result }) => orderReport(client, result.order, "Chose the bid, which is now an order."),
  output: (out) => orderOutput(out),
});

export const cancelRfq = task({
  name: "trade.rfq.cancel",
  operations: ["rfq.cancel"],
  title: "Cancel the request",
  summary: "Cancel your RFQ before bidding closes",
  details: "If there are bids, the bidders share your deposit.",
  examples: ['"Wheel hub" --as cy'],
  input: { rfq: ownRfqField("OPEN") },
  execute: (client, input, run) =>
    run.submitOnly(async () => {
      const rfq = await client.require(rfqs, input.rfq);
      const { agreement, maxUnitPrice: unitPrice } = rfq;
      const { currency, bond, arbiterFee } = agreement;
      const isFree = rfq.bids.length === 0;
      const lost = isFree ? 0 : bond;
      const held = orderTotal({ ...agreement, unitPrice }) + arbiterFee + bond + (rfq.bonus?.amount ?? 0);

      await client.confirm({
        ...(!isFree && { terms: termsDigest(input.rfq, lost) }),
        title: `Cancel the RFQ for ${await describeGoods(client, agreement)}`,
        lines: [
          await moneyLine(client, "Back to you", held - lost, currency),
          await moneyLine(client, `Divided among the bidders (${rfq.bids.length} so far)`, lost, currency),
        ],
      });
      return op("rfq.cancel", { rfq: input.rfq, isFree });
    }),
  fixes: { WRONG_STATUS: "trade.rfq.show" },
  report: "Cancelled the RFQ.",
});

/** The order that an awarded RFQ became, if the caller may read it. The link is the node's own report. */
export async function awardedOrder(client: TaskClient, id: Id<"rfq">): Promise<Id<"ordr"> | undefined> {
  const { items } = await client.api.list(orders, { of: idToText("rfq", id), signal: client.signal });
  return items[0]?.id;
}
