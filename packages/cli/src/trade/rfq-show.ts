import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { type Bid, bids, type Rfq, rfqs } from "@touchmark/state";
import { formatDeadline, participantName, preferring, resolve } from "@touchmark/tasks";
import { describeGoods, type RfqPage, readRfqPage } from "@touchmark/tasks/trade";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { recordJson } from "../terminal/output.ts";
import { documentJson, printDocuments } from "./order-show.ts";

export const addRfqShowCommands = command("trade rfq show <rfq>", {
  summary: "Show an RFQ with its terms, and the bids that you may see",
  examples: ['trade rfq show "Wheel hub" --as cy'],
  argument: "The RFQ's id or id prefix, or the title of its design",
  csv: ["bids", "documents"],
}).onRead(async (cli, name: string) => {
  const { client } = cli;
  const found = await preferring(resolve(client, rfqs, name, { where: (it) => it.until !== undefined }), () =>
    resolve(client, rfqs, name),
  );
  const { id } = found;
  const page = await readRfqPage(client, found);
  const { rfq, bids: placed, order, documents } = page;
  if (cli.session.isJson)
    return cli.out.record({
      ...recordJson(rfqs, { id, record: rfq }),
      isProven: true,
      bids: placed.map((it) => recordJson(bids, it)),
      documents: documents.map(documentJson),
      order: order && idToText("ordr", order),
    });
  await printRfq(cli, id, page);
  const rows = await Promise.all(
    placed.map(async (it) => ({
      id: idToText("bid", it.id),
      ...(await bidRow(cli, it.record, rfq.agreement.currency)),
    })),
  );
  cli.out.list(["maker", "price", "due", "status"], rows, "No bids to show.", {
    table: "bids",
    csvColumns: ["currency", "id"],
  });
  cli.out.note("");
  await printDocuments(cli, documents);
  cli.out.verification(true);
});

async function bidRow(cli: Invocation, { bidder, quote, status }: Bid, currency: string) {
  const price = quote && (await cli.amount(quote.unitPrice, currency));
  return {
    maker: await participantName(cli.client, bidder),
    price: price ?? (cli.session.isCsv ? undefined : "sealed"),
    currency,
    due: quote && cli.out.time(quote.dueAt, formatDeadline),
    status,
  };
}

async function printRfq(
  cli: Invocation,
  id: Id<"rfq">,
  { rfq, order, openTo, termNotes }: RfqPage,
): Promise<void> {
  const { client, session } = cli;
  const { agreement, bidding, status, until } = rfq;
  const short = shortId("rfq", id);
  const next: Partial<Record<Rfq["status"], string>> = {
    OPEN: `makers: ${session.commandLine(`trade bid create ${short} --price AMOUNT`)}`,
    REVEALING: `bidders: ${session.commandLine(`trade bid reveal ${short}`)}`,
    CHOOSING: `buyer: ${session.commandLine(`trade rfq choose ${short} --maker NAME`)}`,
  };
  cli.out.record({
    rfq: idToText("rfq", id),
    status: until === undefined ? status : `${status} until ${formatDeadline(until)}`,
    goods: `${await describeGoods(client, agreement)} at up to ${await client.money(rfq.maxUnitPrice, agreement.currency)} each`,
    buyer: await participantName(client, rfq.buyer),
    due: formatDeadline(rfq.dueAt),
    bidding: `${bidding.kind}; ${rfq.chooseBy === undefined ? "the lowest price wins" : "the buyer chooses"}`,
    "open to": openTo,
    bids: rfq.bids.length,
    order: order && idToText("ordr", order),
    next: next[status],
  });
  cli.out.note("");
  cli.print({ title: "Terms", lines: [], notes: termNotes });
}
