import {
  describeDueDate,
  describeGoods,
  formatDeadline,
  type Id,
  InputError,
  idToText,
  type ListedDocument,
  moneyLine,
  type Order,
  type OrderPage,
  orderOutcomes,
  orders,
  orderTotal,
  participantName,
  partyIn,
  payoutLines,
  payoutTotal,
  readOrderPage,
  resolve,
  type Summary,
  shortId,
  toJson,
} from "@touchmark/client";
import type { Command } from "commander";
import { withCsv } from "../common/csv.ts";
import { subcommand } from "../common/flags.ts";
import type { SessionOf } from "../common/session.ts";
import { defineTask, onRead, type Task } from "../common/task.ts";
import { ORDER_ARGUMENT } from "./order.ts";
import { partsJson, printParts } from "./order-parts.ts";

export function addOrderShowTask(program: Command, sessionOf: SessionOf): void {
  const command = defineTask(subcommand(program, "order"), "show", {
    summary: "Show an order's status, money, deadlines, documents and next step",
    examples: ['order show "Wheel hub" --as cy'],
  }).argument("<order>", ORDER_ARGUMENT);
  onRead(
    withCsv(command, "parts", "sub-orders", "documents"),
    sessionOf,
    async (task, name: string, _: object) => {
      const id = await findAnyOrder(task, name);
      const page = await readOrderPage(task.client, id);
      if (!task.session.isJson) return await printOrder(task, id, page);
      task.out.record({
        id: idToText("ordr", id),
        isProven: true,
        record: toJson(orders.value, page.order),
        outcome: page.outcome && toJson(orderOutcomes.value, page.outcome),
        payouts: page.payouts.map((it) => ({ ...it, payee: it.payee && idToText("acct", it.payee) })),
        documents: page.documents.map(documentJson),
        parts: page.order.hasBill && partsJson(page.parts),
        next: page.next,
      });
    },
  );
}

/** A title means the reader's own order, if the reader is known, and an open order before one that has ended. */
async function findAnyOrder(task: Task, name: string): Promise<Id<"ordr">> {
  const me = task.hasKey ? await task.client.holderOf(await task.client.publicKey()) : undefined;
  const isMine = (order: Order) => me === undefined || partyIn(order, me) !== undefined;
  for (const where of [(it: Order) => isMine(it) && it.until !== undefined, isMine]) {
    try {
      return (await resolve(task.client, orders, name, { where })).id;
    } catch (error) {
      if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    }
  }
  return (await resolve(task.client, orders, name)).id;
}

export function documentJson({ purpose, by, file }: ListedDocument) {
  return { purpose, by: idToText("acct", by), file: file && idToText("file", file) };
}

export async function printDocuments(task: Task, documents: readonly ListedDocument[]): Promise<void> {
  if (documents.length === 0 && !task.session.isCsv) return;
  const rows = documents.map(async ({ purpose, by, file }) => ({
    document: purpose,
    file: file && idToText("file", file),
    by: await participantName(task.client, by),
    "read with":
      file === undefined
        ? "(not available to you)"
        : task.session.commandLine(`file get ${task.out.id("file", file)}`),
  }));
  task.out.list(["document", "by", "read with"], await Promise.all(rows), "", {
    table: "documents",
    csvColumns: ["file"],
  });
  task.out.note("");
}

/** An order that has ended shows what it paid. An open one shows the agreed split, until a ruling replaces it. */
async function moneySections({ client }: Task, page: OrderPage): Promise<readonly Summary[]> {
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

async function printOrder(task: Task, id: Id<"ordr">, page: OrderPage) {
  const { order, outcome, advance, units, ruling, proposal, documents, next } = page;
  const { client } = task;
  const { terms, status, until, received } = order;
  const party = next && terms[next.by];
  const made = units.map(({ serial, quality }) => (quality === "NONE" ? serial : `${serial} (${quality})`));
  task.out.record({
    order: idToText("ordr", id),
    status,
    goods: `${await describeGoods(client, terms)} at ${await client.money(terms.unitPrice, terms.currency)} each`,
    buyer: await participantName(client, terms.buyer),
    maker: await participantName(client, terms.maker),
    "parts for": order.parent && shortId("ordr", order.parent),
    units: made.length === 0 ? undefined : `${made.join(", ")}; ${received.length} received`,
    invoice: outcome?.kind === "settled" ? outcome.invoice && idToText("inv", outcome.invoice) : undefined,
    advance: advance && `${shortId("advn", advance.id)}: ${advance.description}`,
    next: party && `${await participantName(client, party)}: ${task.session.commandLine(next.command)}`,
    deadline: until && next && `${formatDeadline(until)}, after which ${next.otherwise}`,
  });
  task.out.note("");
  await printParts(task, page.parts);
  for (const section of [...(await moneySections(task, page)), ruling, proposal])
    if (section !== undefined) task.print(section);
  await printDocuments(task, documents);
  task.out.verification(true);
}
