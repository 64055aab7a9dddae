/** The commands that show a recall, its lots and its units. */

import { completionOf, listRecalledLots, listRecalledUnits, SEARCH_PAGE_MAX } from "@touchmark/api";
import { allItems } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText, toJson } from "@touchmark/core";
import { recallFunds, recalls } from "@touchmark/state";
import { participantName, resolve } from "@touchmark/tasks";
import {
  describeRecalled,
  readRecallProgress,
  resolveRecall,
  STILL_SPREADING,
} from "@touchmark/tasks/recalls";
import { command, commands } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { RecordFormatter } from "../session/record-formatter.ts";
import type { Row } from "../terminal/output.ts";
import { printLots } from "../views/lot-table.ts";

const EXAMPLE = '"May crack in frost"';
const LOTS_SHOWN = 20;

async function showRecall(cli: Invocation, text: string): Promise<void> {
  const { client, out } = cli;
  const { id, record } = await resolve(client, recalls, text);
  const fund = await client.get(recallFunds, id);
  // The counts need a sign-in and an index. The recall itself is public, and must be shown without them.
  const progress = await readRecallProgress(client, id).catch((error: unknown) => {
    cli.warn(
      `The node did not report the recall's progress: ${error instanceof Error ? error.message : error}`,
    );
    return undefined;
  });
  if (cli.session.isJson) {
    const proven = { record: toJson(recalls.value, record), fund: fund && toJson(recallFunds.value, fund) };
    return out.record({ id: idToText("rcll", id), ...proven, progress });
  }
  out.record({
    reason: record.reason,
    status: record.status,
    spreading: record.isSpreading ? STILL_SPREADING : "finished",
    source: await describeRecalled(client, id, record),
    issuer:
      record.as === "ledger" ? undefined : `${await participantName(client, record.issuer)} (${record.as})`,
    opened: `${record.openedAt}`,
    refund: fund && `${await client.money(fund.perUnit, fund.currency)} per unit`,
    "claim by": fund && `${fund.until}`,
    id: idToText("rcll", id),
  });
  out.verification(true);
  if (progress === undefined) return;
  const lots = await client.api.call(listRecalledLots, { id, limit: LOTS_SHOWN });
  out.note(
    "",
    `${lots.next === undefined ? "The" : "Some of the"} lots that you may see, according to the node's index:`,
  );
  await printLots(cli, lots.items, "None.");
  const { units, repaired, replaced, refunded, outOfService, overall } = progress;
  out.note("", "Of the units that you may see, according to the node's index:");
  out.record({
    ...{ units, repaired, replaced, refunded, "out of service": outOfService },
    completion: units === 0 ? undefined : `${completionOf(progress)}%`,
  });
  if (overall?.lots !== undefined)
    out.note(`Among all holders, ${overall.lots}% of the lots are in quarantine.`);
  if (overall?.units !== undefined)
    out.note(`Among all holders, ${overall.units}% of the units are complete.`);
  cli.hint(...["lots", "units"].map((it) => `service recall ${it} ${shortId("rcll", id)}`));
}

async function listUnits(cli: Invocation, text: string): Promise<void> {
  const { client, session } = cli;
  const recall = await resolveRecall(client, text);
  const names = new RecordFormatter(client);
  const nameOf = (id: Id<"acct">) => (session.isJson ? idToText("acct", id) : names.nameOf(id));
  const rows: Row[] = [];
  const items = await allItems((after) =>
    client.api.call(listRecalledUnits, { id: recall, limit: SEARCH_PAGE_MAX, after }),
  );
  for (const { id, serial, status, assemblies, owner, custodian, customer, remedy, isInPart } of items) {
    const holders = {
      owner: owner && (await nameOf(owner)),
      custodian: custodian && (await nameOf(custodian)),
      customer: customer && (await nameOf(customer)),
    };
    const inside = session.isJson
      ? assemblies.map((it) => idToText("unit", it.id))
      : assemblies.map((it) => it.serial).join(" in ");
    rows.push({
      id: idToText("unit", id),
      serial,
      status,
      recalled: isInPart ? "a part" : "the unit",
      assemblies: inside,
      ...holders,
      remedy,
    });
  }
  const columns = ["serial", "status", "recalled", "assemblies", "owner", "custodian", "customer", "remedy"];
  cli.out.list(columns, rows, "The recall has reached no unit that you may see.", { csvColumns: ["id"] });
  cli.out.unproven("`touchmark unit verify UNIT` verifies a unit.");
  if (rows.length > 0) cli.hint("service recall accept UNIT");
}

async function listLots(cli: Invocation, text: string): Promise<void> {
  const id = await resolveRecall(cli.client, text);
  const items = await allItems((after) =>
    cli.client.api.call(listRecalledLots, { id, limit: SEARCH_PAGE_MAX, after }),
  );
  await printLots(cli, items, "The recall has reached no lot that you may see.");
  cli.out.unproven();
}

const showCommand = command("service recall show <recall>", {
  summary: "Show a recall, your affected lots and its completion rate",
  examples: [`service recall show ${EXAMPLE} --as sue`],
}).onRead(showRecall);

const unitsCommand = command("service recall units <recall>", {
  summary: "List the recalled units with their assemblies, holders and remedies",
  details: "If the node restricts reading, it lists the units that you made or hold.",
  examples: [`service recall units ${EXAMPLE} --as sue`],
  csv: true,
}).onRead(listUnits);

const lotsCommand = command("service recall lots <recall>", {
  summary: "List the recalled lots with their suppliers and customers",
  details: "If the node restricts reading, it lists the lots that you own or have sold.",
  examples: [`service recall lots ${EXAMPLE} --as sue`],
  csv: true,
}).onRead(listLots);

export const addCommands = commands(showCommand, lotsCommand, unitsCommand);
