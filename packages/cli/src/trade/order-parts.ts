/** The parts of an order: its sub-orders, and installing what they deliver. */

import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { participantName } from "@touchmark/tasks";
import { assembleOrder, findOrder, type OrderPart, unorderedParts } from "@touchmark/tasks/trade";
import type { Command } from "commander";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { shellQuote } from "../session/suggestions.ts";
import { group } from "../terminal/groups.ts";
import { ORDER_ARGUMENT, orderDone } from "./order.ts";

export function addAssembleCommands(program: Command, sessionOf: SessionOf): void {
  const command = defineCommand(group(program, "order"), "assemble", {
    summary: "Install the parts that an order's units need, as its maker",
    details:
      "The parts come from the order's sub-orders, and then from your stock. Repeat the command when more parts arrive. To choose a part yourself, use `unit install`.",
    examples: ['order assemble "Wheel module" --as mia'],
  }).argument("<order>", ORDER_ARGUMENT);
  onWrite(command, sessionOf, async (cli, name: string, _: object) => {
    const { id } = await findOrder(cli.client, name, { by: ["maker"], in: ["MAKING", "READY"] });
    const { installed, missing } = await assembleOrder(cli.client, { order: id });
    const message = `Installed ${installed} ${installed === 1 ? "part" : "parts"}.`;
    if (missing.length === 0) return await orderDone(cli, id, message, { installed });
    cli.done({
      message,
      fields: {
        order: idToText("ordr", id),
        installed,
        missing: missing.map((it) => `${it.qty} × ${it.title}`),
      },
      next: missing.map(
        (it) =>
          `trade rfq create ${shellQuote(it.title)} --qty ${it.qty} --max-price PRICE --parent ${shortId("ordr", id)}`,
      ),
    });
  });
}

function subOrderId(
  { order, rfq }: OrderPart["subOrders"][number],
  format: typeof idToText,
): string | undefined {
  return order === undefined ? rfq && format("rfq", rfq) : format("ordr", order);
}

export function partsJson(parts: readonly OrderPart[]) {
  return parts.map(({ version, needed, installed, subOrders }) => ({
    ...{ version: idToText("vers", version), needed, installed },
    subOrders: subOrders.map((it) => ({ id: subOrderId(it, idToText), status: it.details?.status })),
  }));
}

export async function printParts(cli: Invocation, parts: readonly OrderPart[]): Promise<void> {
  const { client, out } = cli;
  const { isCsv } = cli.session;
  if (parts.length === 0 && !isCsv) return;
  const areReadable = parts.every((part) => part.subOrders.every((it) => it.details !== undefined));
  out.list(
    ["part", "needed", "installed", ...(areReadable || isCsv ? ["not ordered"] : [])],
    parts.map((it) => ({
      ...it,
      part: it.title,
      version: idToText("vers", it.version),
      "not ordered": areReadable ? unorderedParts(it) : undefined,
    })),
    "",
    { table: "parts", csvColumns: ["version"] },
  );
  const nameOf = (id: Id<"acct"> | undefined) => id && participantName(client, id);
  const rows = parts.flatMap(({ title, subOrders }) =>
    subOrders.map(async (it) => {
      const { details } = it;
      const price = details && (await cli.amount(details.unitPrice, details.currency));
      return {
        "sub-order": subOrderId(it, isCsv ? idToText : shortId),
        parts: details === undefined ? title : `${details.qty} × ${title}`,
        status: details?.status ?? "(private)",
        maker: await nameOf(details?.maker),
        each: price && (details?.maker === undefined && !isCsv ? `up to ${price}` : price),
        currency: details?.currency,
      };
    }),
  );
  out.note("");
  out.list(["sub-order", "parts", "status", "maker", "each"], await Promise.all(rows), "No sub-orders.", {
    table: "sub-orders",
    csvColumns: ["currency"],
  });
  out.note("");
}
