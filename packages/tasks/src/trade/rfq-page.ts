/** Everything that a buyer or a maker needs to know about one RFQ. */
import type { Id } from "@touchmark/core";
import { type Bid, BPS, type Eligibility, type Rfq, standards } from "@touchmark/state";
import { type ListedDocument, termDocuments } from "../records/listed-documents.ts";
import { type Found, participantName } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { rfqBonusNotes } from "./bid-bonus.ts";
import { describeTerms } from "./order-summary.ts";
import { formatPercent } from "./order-terms.ts";
import { awardedOrder, readBids } from "./rfqs.ts";

export interface RfqPage {
  readonly rfq: Rfq;
  /** The bids that the caller may read, best first. */
  readonly bids: readonly Found<"bid", Bid>[];
  readonly order: Id<"ordr"> | undefined;
  readonly documents: readonly ListedDocument[];
  /** Who may bid, for example "every maker". */
  readonly openTo: string;
  readonly termNotes: readonly string[];
}

export async function readRfqPage(
  client: TaskClient,
  { id, record: rfq }: Found<"rfq", Rfq>,
): Promise<RfqPage> {
  const [bids, order, documents, openTo, termNotes] = await Promise.all([
    readBids(client, rfq),
    rfq.status === "AWARDED" ? awardedOrder(client, id) : undefined,
    termDocuments(client, rfq.agreement, [rfq.buyer]),
    describeEligibility(client, rfq.eligibility),
    describeTerms(client, rfq.agreement),
  ]);
  return {
    rfq,
    bids,
    order,
    documents,
    openTo,
    termNotes: [...(await rfqBonusNotes(client, rfq)), ...termNotes],
  };
}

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
    maxDisputedBps < BPS && `at most ${formatPercent(maxDisputedBps)} disputed`,
  ];
  return parts.filter((it) => it !== false).join(", ") || "every maker";
}
