import {
  awardedOrder,
  type Bid,
  BPS,
  bids,
  describeGoods,
  describeTerms,
  type Eligibility,
  findRfq,
  formatDeadline,
  formatPercent,
  type Id,
  idToText,
  participantName,
  type Rfq,
  readBids,
  rfqs,
  shortId,
  standards,
  termDocuments,
  toJson,
} from "@touchmark/client";
import type { Command } from "commander";
import { subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, type Task } from "../common/task.ts";
import { documentJson, printDocuments } from "./order-show.ts";
import { RFQ_ARGUMENT } from "./rfq.ts";

export function addRfqShowTask(program: Command, sessionOf: SessionOf): void {
  const command = defineTask(subcommand(program, "rfq"), "show", {
    summary: "Show an RFQ with its terms, and the bids that you may see",
    examples: ['rfq show "Wheel hub" --as cy'],
  }).argument("<rfq>", RFQ_ARGUMENT);
  onRead(command, sessionOf, async (task, name: string, _: object) => {
    const { client } = task;
    const { id, record: rfq } = await findRfq(client, name, (it) => it.until !== undefined);
    const placed = await readBids(client, rfq);
    const order = rfq.status === "AWARDED" ? await awardedOrder(client, id) : undefined;
    const documents = await termDocuments(client, rfq.agreement, [rfq.buyer]);
    if (task.session.isJson)
      return task.out.record({
        id: idToText("rfq", id),
        isProven: true,
        record: toJson(rfqs.value, rfq),
        bids: placed.map((it) => ({ id: idToText("bid", it.id), record: toJson(bids.value, it.record) })),
        documents: documents.map(documentJson),
        order: order && idToText("ordr", order),
      });
    await printRfq(task, id, rfq, order);
    const rows = await Promise.all(placed.map((it) => bidRow(task, it.record, rfq.agreement.currency)));
    task.out.list(["maker", "price", "due", "status"], rows, "No bids to show.");
    task.out.note("");
    await printDocuments(task, documents);
    task.out.verification(true);
  });
}

async function bidRow({ client }: Task, { bidder, quote, status }: Bid, currency: string) {
  const price = quote === undefined ? "sealed" : await client.money(quote.unitPrice, currency);
  return {
    maker: await participantName(client, bidder),
    price,
    due: quote && formatDeadline(quote.dueAt),
    status,
  };
}

async function criteriaOf({ client }: Task, criteria: Eligibility): Promise<string> {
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

async function printRfq(task: Task, id: Id<"rfq">, rfq: Rfq, order: Id<"ordr"> | undefined): Promise<void> {
  const { client } = task;
  const { agreement, bidding, status, until } = rfq;
  const short = shortId("rfq", id);
  const next: Partial<Record<Rfq["status"], string>> = {
    OPEN: `makers: touchmark rfq bid ${short} --price AMOUNT`,
    REVEALING: `bidders: touchmark rfq reveal ${short}`,
    CHOOSING: `buyer: touchmark rfq choose ${short} --maker NAME`,
  };
  task.out.record({
    rfq: idToText("rfq", id),
    status: until === undefined ? status : `${status} until ${formatDeadline(until)}`,
    goods: `${await describeGoods(client, agreement)} at up to ${await client.money(rfq.maxUnitPrice, agreement.currency)} each`,
    buyer: await participantName(client, rfq.buyer),
    due: formatDeadline(rfq.dueAt),
    bidding: `${bidding.kind}; ${rfq.chooseBy === undefined ? "the lowest price wins" : "the buyer chooses"}`,
    "open to": await criteriaOf(task, rfq.eligibility),
    bids: rfq.bids.length,
    order: order && idToText("ordr", order),
    next: next[status],
  });
  task.out.note("");
  task.print({ title: "Terms", lines: [], notes: await describeTerms(client, agreement) });
}
