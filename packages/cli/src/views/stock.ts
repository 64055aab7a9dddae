import { listStock, STOCK_STATUSES } from "@touchmark/api";
import { formatMeasurement } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { resolveVersion } from "@touchmark/tasks";
import { Option } from "commander";
import { command } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { withWarnings } from "../session/warnings.ts";
import type { Row } from "../terminal/output.ts";
import { itemNamer } from "./lot-table.ts";
import { noteEnd, readPages } from "./search.ts";

interface StockFlags {
  readonly part?: string;
  readonly batch?: string;
  readonly status?: (typeof STOCK_STATUSES)[number];
  readonly limit: string;
}

export const addStockCommand = command("production stock", {
  summary: "List your stock by part, batch number and status",
  examples: ["production stock --as mia", "production stock --part SPACER-8 --status QUARANTINED --as mia"],
  flags: [
    ["--part <part>", "Only this part or design, and the suppliers' parts mapped to it"],
    ["--batch <number>", "Only this batch number, or this raw material"],
    new Option("--status <status>", "Only lots with this status").choices(STOCK_STATUSES),
    ["--limit <count>", "The most lots to show", "100"],
  ],
  csv: true,
}).onRead(showStock);

async function showStock(cli: Invocation, flags: StockFlags): Promise<void> {
  const { client, out } = cli;
  const part = flags.part === undefined ? undefined : (await resolveVersion(client, flags.part)).id;
  const query = { owner: await client.me(), part, batch: flags.batch, status: flags.status };
  const found = await readPages(flags.limit, (page) => client.api.call(listStock, { ...query, ...page }));
  const itemName = itemNamer(client);
  const rows: Row[] = [];
  for (const { id, record, number } of found.items) {
    const { version, left, reserved, unit, status } = record;
    rows.push({
      item: await itemName(version, record.class),
      batch: number,
      left: formatMeasurement(left, unit),
      reserved: reserved === 0 ? undefined : formatMeasurement(reserved, unit),
      status,
      lot: out.id("lot", id),
    });
  }
  const table = await withWarnings(
    cli.session,
    rows,
    found.items.map((it) => idToText("lot", it.id)),
  );
  out.list(
    ["item", "batch", "left", "reserved", "status", "lot", ...table.columns],
    table.rows,
    "No stock matches.",
  );
  noteEnd(cli, found);
}
