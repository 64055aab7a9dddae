import { getFleetMaintenance, getUnitMaintenance, type MaintenanceItem } from "@touchmark/api";
import { formatTotals, timeToText } from "@touchmark/client/text";
import { type Id, idToText, toJson } from "@touchmark/core";
import { publicUnits, servicePlans } from "@touchmark/state";
import { participantName, resolveVersion } from "@touchmark/tasks";
import { describePlan, readServiceHistory } from "@touchmark/tasks/service";
import { command, commands } from "../session/command.ts";
import { findUnit, makerOption, type UnitFlags } from "../session/find-unit.ts";
import { parseLimit } from "../terminal/csv.ts";
import type { Row } from "../terminal/output.ts";

const showPlanCommand = command("service show-plan <design>", {
  summary: "Show a design version's verified service plan",
  examples: ["service show-plan Pump"],
  csv: true,
}).onRead(async (cli, design: string) => {
  const found = await cli.client.get(servicePlans, (await resolveVersion(cli.client, design)).id);
  if (cli.session.isJson)
    return cli.out.record({ plan: found && toJson(servicePlans.value, found), isProven: true });
  const lines = found === undefined ? [] : await describePlan(cli.client, found);
  const rows = lines.map(({ label, value }) => ({ term: label, value }));
  cli.out.list(["term", "value"], rows, "This version has no service plan.");
  cli.out.verification(true);
});

export const MAINTENANCE_COLUMNS = [
  "serial",
  "in",
  "limit",
  "meter",
  "total",
  "due at",
  "status",
  "forecast",
];

export function maintenanceRow({ unit, assembly, dueAt, forecast, ...rest }: MaintenanceItem): Row {
  return {
    ...rest,
    unit: idToText("unit", unit),
    in: assembly?.serial,
    "due at": dueAt,
    forecast: forecast && timeToText(forecast),
  };
}

const HISTORY_MAX = 1_000;

const dueCommand = command("service due [unit]", {
  summary: "List service intervals and life limits, with the date that recent usage forecasts",
  details: "Without a unit, it lists all units that you own. Parts are included.",
  examples: ["service due --as mia", "service due PUMP-1"],
  flags: [makerOption()],
  csv: true,
}).onRead(async (cli, name: string | undefined, flags: UnitFlags) => {
  const { api } = cli.client;
  const { items, isComplete } =
    name === undefined
      ? await api.call(getFleetMaintenance, { owner: await cli.client.me() })
      : await api.call(getUnitMaintenance, { id: (await findUnit(cli, name, flags)).id });
  cli.out.list(
    MAINTENANCE_COLUMNS,
    items.map(maintenanceRow),
    "No unit has a service interval or a life limit.",
    { csvColumns: ["unit"] },
  );
  if (!isComplete) cli.warn("There are more units than one request lists. Name one unit at a time.");
  cli.out.unproven("`touchmark service meter show UNIT` verifies a unit's totals.");
});

const historyCommand = command("service history <unit>", {
  summary: "Show a unit's verified service records, newest first",
  examples: ["service history PUMP-1"],
  flags: [["--limit <count>", "How many records to show", "50"], makerOption()],
  csv: true,
}).onRead(async (cli, name: string, flags: UnitFlags & { readonly limit: string }) => {
  const { client } = cli;
  const limit = parseLimit(flags.limit, HISTORY_MAX);
  const { items, isComplete } = await readServiceHistory(
    client,
    (await findUnit(cli, name, flags)).id,
    limit,
  );
  const serials = async (ids: readonly Id<"unit">[]) =>
    cli.out.items(
      await Promise.all(ids.map(async (id) => (await client.get(publicUnits, id))?.serial ?? "")),
    );
  const rows: Row[] = [];
  for (const { id, record } of items)
    rows.push({
      ...{
        id: idToText("srvc", id),
        time: cli.out.time(record.at),
        work: record.work,
        summary: record.summary,
      },
      by: await participantName(client, record.organisation),
      usage: cli.session.isJson ? record.totals : formatTotals(record.totals),
      removed: await serials(record.removed),
      installed: await serials(record.installed.map((it) => it.unit)),
    });
  cli.out.list(
    ["time", "work", "by", "usage", "removed", "installed", "summary"],
    rows,
    "The unit has no service records.",
    { csvColumns: ["id"] },
  );
  if (!isComplete) cli.warn("There are older records. Raise --limit to see them.");
  cli.out.verification(true);
});

export const addServiceCommands = commands(showPlanCommand, dueCommand, historyCommand);
