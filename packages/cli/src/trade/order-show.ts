import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText, toJson } from "@touchmark/core";
import { type Order, orderOutcomes, orders, orderTotal } from "@touchmark/state";
import {
  formatDeadline,
  goodsOfOrder,
  moneyLine,
  participantName,
  resolve,
  type Summary,
  suggest,
  warningLines,
} from "@touchmark/tasks";
import { describeQuality } from "@touchmark/tasks/production";
import {
  describeDueDate,
  describeGoods,
  type ListedDocument,
  type OrderStep,
  partyIn,
  payoutLines,
  payoutTotal,
} from "@touchmark/tasks/trade";
import { type OrderPage, readOrderPage } from "@touchmark/tasks/views";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { suggestedCommand } from "../session/suggestions.ts";
import { recordJson } from "../terminal/output.ts";
import { partsJson, printParts } from "./order-parts.ts";

export const ORDER_ARGUMENT = "The order's id or id prefix, or the title of its design";

export const addOrderShowCommands = command("order show <order>", {
  summary: "Show an order's status, money, deadlines, documents and next step",
  examples: ['order show "Wheel hub" --as cy'],
  argument: ORDER_ARGUMENT,
  csv: ["parts", "sub-orders", "documents"],
}).onRead(async (cli, name: string) => {
  const id = await findAnyOrder(cli, name);
  const page = await readOrderPage(cli.client, id);
  if (!cli.session.isJson) return await printOrder(cli, id, page);
  cli.out.record({
    ...recordJson(orders, { id, record: page.order }),
    isProven: true,
    warnings: await orderWarnings(cli, page.order),
    outcome: page.outcome && toJson(orderOutcomes.value, page.outcome),
    payouts: page.payouts.map((it) => ({ ...it, payee: it.payee && idToText("acct", it.payee) })),
    documents: page.documents.map(documentJson),
    parts: page.order.hasBill && partsJson(page.parts),
    next: page.next && { ...page.next, command: await commandOfStep(id, page.next) },
  });
});

async function orderWarnings({ client }: Invocation, order: Order): Promise<string | undefined> {
  return (await warningLines(client.api, goodsOfOrder(order))).join("; ") || undefined;
}

function commandOfStep(id: Id<"ordr">, step: OrderStep): Promise<string> {
  return suggestedCommand(suggest(step.task, idToText("ordr", id)));
}

/** A title means the reader's own order, if the reader is known, and an open order before one that has ended. */
async function findAnyOrder(cli: Invocation, name: string): Promise<Id<"ordr">> {
  const me = await cli.reader();
  const isMine = (order: Order) => me === undefined || partyIn(order, me) !== undefined;
  for (const where of [(it: Order) => isMine(it) && it.until !== undefined, isMine]) {
    try {
      return (await resolve(cli.client, orders, name, { where })).id;
    } catch (error) {
      if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    }
  }
  return (await resolve(cli.client, orders, name)).id;
}

export function documentJson({ purpose, by, file }: ListedDocument) {
  return { purpose, by: idToText("acct", by), file: file && idToText("file", file) };
}

export async function printDocuments(cli: Invocation, documents: readonly ListedDocument[]): Promise<void> {
  if (documents.length === 0 && !cli.session.isCsv) return;
  const rows = documents.map(async ({ purpose, by, file }) => ({
    document: purpose,
    file: file && idToText("file", file),
    by: await participantName(cli.client, by),
    "read with":
      file === undefined
        ? "(not available to you)"
        : cli.session.commandLine(`file download ${cli.out.id("file", file)}`),
  }));
  cli.out.list(["document", "by", "read with"], await Promise.all(rows), "", {
    table: "documents",
    csvColumns: ["file"],
  });
  cli.out.note("");
}

/** An order that has ended shows what it paid. An open one shows the agreed split, until a ruling replaces it. */
async function moneySections({ client }: Invocation, page: OrderPage): Promise<readonly Summary[]> {
  const { order, outcome, payouts, payoutNotes, termNotes, ruling } = page;
  const { terms } = order;
  const agreed = await moneyLine(client, "Agreed total", orderTotal(terms), terms.currency);
  const lines = await payoutLines(client, payouts, terms.currency);
  const notes = [describeDueDate(terms), ...termNotes];
  if (ruling !== undefined) return [{ title: "Terms", lines: [agreed], notes }];
  if (outcome === undefined) return [{ title: "Terms", lines: [agreed, ...lines], notes }];
  const paid = await moneyLine(client, "Paid out", payoutTotal(payouts), terms.currency);
  return [
    { title: `Ended ${formatDeadline(outcome.at)}`, lines: [paid, ...lines], notes: payoutNotes },
    { title: "Terms", lines: [agreed], notes },
  ];
}

async function printOrder(cli: Invocation, id: Id<"ordr">, page: OrderPage) {
  const { order, outcome, advance, units, ruling, proposal, documents, next } = page;
  const { client } = cli;
  const { terms, status, until, received, purchase } = order;
  const party = next && terms[next.by];
  const made = units.map((it) =>
    it.quality === "NONE" ? it.serial : `${it.serial} (${describeQuality(it)})`,
  );
  cli.out.record({
    order: idToText("ordr", id),
    status,
    warnings: await orderWarnings(cli, order),
    goods: `${await describeGoods(client, terms)} at ${await client.money(terms.unitPrice, terms.currency)} each`,
    material: purchase && `${purchase.material}, ${purchase.colour}`,
    destination: purchase?.country,
    buyer: await participantName(client, terms.buyer),
    maker: await participantName(client, terms.maker),
    "parts for": order.parent && shortId("ordr", order.parent),
    units: made.length === 0 ? undefined : `${made.join(", ")}; ${received.length} received`,
    invoice: outcome?.kind === "settled" ? outcome.invoice && idToText("inv", outcome.invoice) : undefined,
    advance: advance && `${shortId("advn", advance.id)}: ${advance.description}`,
    next:
      party &&
      `${await participantName(client, party)}: ${cli.session.commandLine(await commandOfStep(id, next))}`,
    deadline: until && next && `${formatDeadline(until)}, after which ${next.otherwise}`,
  });
  cli.out.note("");
  await printParts(cli, page.parts);
  for (const section of [...(await moneySections(cli, page)), ruling, proposal])
    if (section !== undefined) cli.print(section);
  await printDocuments(cli, documents);
  cli.out.verification(true);
}
