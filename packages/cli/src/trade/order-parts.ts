/** Prints the parts of an order and its sub-orders. */

import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { participantName } from "@touchmark/tasks";
import { type OrderPart, unorderedParts } from "@touchmark/tasks/trade";
import type { Invocation } from "../session/invocation.ts";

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
