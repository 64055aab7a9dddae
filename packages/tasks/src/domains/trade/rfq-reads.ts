import { getBestPrice, nextRfqStep, type RfqStep } from "@touchmark/api";
import { formatShare } from "@touchmark/client/files";
import { idToText } from "@touchmark/core";
import { type Bid, BPS, bids, type Eligibility, rfqs, standards } from "@touchmark/state";
import { entityList } from "../../declarations/entity-list.ts";
import { tableColumns } from "../../declarations/output-kinds.ts";
import { read } from "../../declarations/read.ts";
import { subjectField } from "../../declarations/read-fields.ts";
import { termDocuments } from "../../records/listed-documents.ts";
import { type Found, participantName, resolvePreferred } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { rfqBonusNotes } from "./bid-bonus.ts";
import { describeGoods, describeTerms } from "./order-summary.ts";
import { awardedOrder, readBids } from "./rfqs.ts";
import { bidState, rfqState } from "./states.ts";

const NEXT_TASKS: Readonly<Record<RfqStep["action"], string>> = {
  bid: "trade.bid.create",
  reveal: "trade.bid.reveal",
  choose: "trade.rfq.choose",
};

const rfqSubject = subjectField(
  rfqs,
  "The RFQ's id or id prefix, or the title of its design",
  (client, text) => resolvePreferred(client, rfqs, text, (it) => it.until !== undefined),
);

async function describeEligibility(client: TaskClient, criteria: Eligibility): Promise<string> {
  const { role, tags, model, regions, invited, minCompleted, maxDisputedBps } = criteria;
  const names = await Promise.all(invited.map((it) => participantName(client, it)));
  const codes = await Promise.all(
    criteria.standards.map(async (it) => (await client.require(standards, it)).code),
  );
  const parts = [
    names.length > 0 && `only ${names.join(" or ")}`,
    role !== undefined && `role ${role}`,
    ...tags,
    model !== undefined && `model ${model}`,
    regions.length > 0 && `region ${regions.join(" or ")}`,
    ...codes.map((it) => `certified to ${it}`),
    minCompleted > 0 && `completed orders for ${minCompleted} buyers`,
    maxDisputedBps < BPS && `at most ${formatShare(maxDisputedBps)} disputed`,
  ];
  return parts.filter((it) => it !== false).join(", ") || "every maker";
}

export const BID_COLUMNS = tableColumns<Found<"bid", Bid> & { readonly currency: string }>((out) => ({
  maker: out.participant("Maker", (it) => it.record.bidder),
  unitPrice: out
    .moneyIn((it) => it.currency)("Price per unit incl. VAT", (it) => it.record.quote?.unitPrice)
    .otherwise("Secret"),
  dueAt: out.time("Delivery by", (it) => it.record.quote?.dueAt).wide(),
  status: out.state(bidState, (it) => it.record),
  currency: out.currency((it) => it.currency),
  id: out.reference("Id", "bid", (it) => it.id).only("csv", "json"),
  record: out.raw(bids.value, (it) => it.record),
}));

export const showRfq = read({
  name: "trade.rfq.show",
  summary: "Show an RFQ with its terms, and the bids that you may see",
  examples: ['"Wheel hub" --as cy'],
  input: { rfq: rfqSubject },
  async load(client, { rfq: id }) {
    const rfq = await client.require(rfqs, id);
    const { agreement } = rfq;
    const [title, readable, order, documents, openTo, ...notes] = await Promise.all([
      describeGoods(client, agreement),
      readBids(client, rfq),
      rfq.status === "AWARDED" ? awardedOrder(client, id) : undefined,
      termDocuments(client, agreement, [rfq.buyer]),
      describeEligibility(client, rfq.eligibility),
      rfqBonusNotes(client, rfq),
      describeTerms(client, agreement),
    ]);
    const rows = readable.map((it) => ({ ...it, currency: agreement.currency }));
    return { id, rfq, title, bids: rows, order, documents, openTo, termNotes: notes.flat() };
  },
  isProven: true,
  title: (it) => it.title,
  description: () => "Request for quotes",
  output(out) {
    const money = out.moneyIn((it) => it.rfq.agreement.currency);
    return {
      ...out.record(rfqs, ({ id, rfq }) => ({ id, record: rfq })),
      status: out.state(rfqState, (it) => it.rfq),
      goods: out.text("Goods", (it) => it.title),
      maxUnitPrice: money("Highest price, each, incl. VAT", (it) => it.rfq.maxUnitPrice),
      deposit: money("Bidder's deposit", (it) => it.rfq.agreement.bond),
      currency: out.currency((it) => it.rfq.agreement.currency),
      dueAt: out.time("Due", (it) => it.rfq.dueAt),
      buyer: out.participant("Buyer", (it) => it.rfq.buyer),
      bidding: out
        .text("Bidding", (it) => it.rfq.bidding.kind)
        .note((it) => (it.rfq.chooseBy === undefined ? "the lowest price wins" : "the buyer chooses")),
      openTo: out.text("Open to", (it) => it.openTo),
      bidCount: out.integer("Bids", (it) => it.rfq.bids.length),
      order: out.reference("Order", "ordr", (it) => it.order).only("text", "json"),
      deadline: out
        .time("Deadline", (it) => nextRfqStep(it.rfq)?.until)
        .note((it) => nextRfqStep(it.rfq)?.otherwise)
        .only("text", "json"),
      next: out.step("Next", ({ id, rfq }) => {
        const step = nextRfqStep(rfq);
        if (step === undefined) return undefined;
        return [
          suggest(NEXT_TASKS[step.action], idToText("rfq", id)),
          step.by === "buyer" ? rfq.buyer : undefined,
        ];
      }),
      bids: out.table(
        "Bids",
        (it) => it.bids,
        () => BID_COLUMNS,
        "No bids to show.",
      ),
      documents: out.documents((it) => it.documents),
      terms: out.notes("Terms of the order", (it) => it.termNotes),
    };
  },
});

export const showBestPrice = read({
  name: "trade.rfq.best-price",
  summary: "Show the lowest open bid, without the bidder",
  examples: ['"Wheel hub" --as mia'],
  input: { rfq: rfqSubject },
  load: (client, { rfq: id }) => client.api.call(getBestPrice, { id }),
  isProven: false,
  proofNote: "Only the RFQ's buyer can verify other participants' bids.",
  output: (out) => ({
    rfq: out.reference("RFQ", "rfq", (it) => it.rfq),
    unitPrice: out.moneyIn((it) => it.currency)("Price per unit incl. VAT", (it) => it.unitPrice),
    currency: out.currency((it) => it.currency),
    notes: out.notes("", (it) => [
      it.unitPrice === undefined && "No price: there is no bid yet, bids are sealed, or bidding has closed.",
    ]),
  }),
});

export const rfqList = entityList(rfqs, {
  title: "Requests for quotes",
  description: "Buyers say what they need, and makers bid to make it.",
  roles: { everyone: "All", buyer: "Your requests", bidder: "Your bids" },
  statuses: {
    "OPEN,REVEALING,CHOOSING": "Current",
    OPEN: "Open for bids",
    AWARDED: "Awarded",
    any: "Any status",
  },
  columns: (out) => ({
    status: out.state(rfqState, (it) => it.record),
    buyer: out.participant("Buyer", (it) => it.record.buyer).wide(),
    bids: out
      .text("Bids", ({ record: it }) => `${it.bids.length}${it.bidding.kind === "sealed" ? " (sealed)" : ""}`)
      .wide(),
    deadline: out.time("Deadline", (it) => nextRfqStep(it.record)?.until, { isRelative: true }).wide(),
    maxUnitPrice: out.moneyIn((it) => it.record.agreement.currency)(
      "Up to, each",
      (it) => it.record.maxUnitPrice,
    ),
    due: out.time("Due", (it) => it.record.dueAt).only("text"),
  }),
});
