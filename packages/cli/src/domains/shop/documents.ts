import { orders } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { commands } from "../../session/command.ts";
import { documentCommand } from "../../session/document-command.ts";

const argument = "The order's id, or its design's title";

export const addDocumentCommands = commands(
  documentCommand(
    "order receipt <order>",
    { summary: "Save an order's receipt as PDF", argument, examples: ['order receipt "Wheel hub" --as cy'] },
    async ({ orderReceipt }, client, name) => orderReceipt(client, (await resolve(client, orders, name)).id),
  ),
  documentCommand(
    "order packing-slip <order>",
    {
      summary: "Save an order's packing slip as PDF",
      argument,
      examples: ['order packing-slip "Wheel hub" --as mia'],
    },
    async ({ orderPackingSlip }, client, name) =>
      orderPackingSlip(client, (await resolve(client, orders, name)).id),
  ),
);
