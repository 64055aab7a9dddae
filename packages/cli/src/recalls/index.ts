/** The commands that show a recall and its units. */

import { completionOf, listRecalledUnits, SEARCH_PAGE_MAX } from "@touchmark/api";
import { allItems } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText, toJson } from "@touchmark/core";
import { recallFunds, recalls } from "@touchmark/state";
import { participantName, resolve } from "@touchmark/tasks";
import { describeRecallSource, readRecallProgress, resolveRecall } from "@touchmark/tasks/recalls";
import { command, commands } from "../session/command.ts";
import type { Invocation } from "../session/invocation.ts";
import { RecordFormatter } from "../session/record-formatter.ts";
import type { Row } from "../terminal/output.ts";

const EXAMPLE = '"May crack in frost"';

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
    source: await describeRecallSource(client, record.source),
    issuer: `${await participantName(client, record.issuer)} (${record.as})`,
    opened: `${record.openedAt}`,
    refund: fund && `${await client.money(fund.perUnit, fund.currency)} per unit`,
    "claim by": fund && `${fund.until}`,
    id: idToText("rcll", id),
  });
  out.verification(true);
  if (progress === undefined) return;
  const { units, repaired, replaced, refunded, outOfService, pendingLinks } = progress;
  out.note("", "According to the node's index:");
  out.record({
    ...{ units, repaired, replaced, refunded, "out of service": outOfService },
    completion: `${completionOf(progress)}%`,
    "missing links": pendingLinks || undefined,
  });
  cli.hint(`service recall ${pendingLinks > 0 ? "extend" : "units"} ${shortId("rcll", id)}`);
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
  for (const { id, serial, status, assemblies, owner, custodian, remedy } of items) {
    const holders = {
      owner: owner && (await nameOf(owner)),
      custodian: custodian && (await nameOf(custodian)),
    };
    const inside = session.isJson
      ? assemblies.map((it) => idToText("unit", it.id))
      : assemblies.map((it) => it.serial).join(" in ");
    rows.push({ id: idToText("unit", id), serial, status, assemblies: inside, ...holders, remedy });
  }
  const columns = ["serial", "status", "assemblies", "owner", "custodian", "remedy"];
  cli.out.list(columns, rows, "The recall has reached no unit that you may see.", { csvColumns: ["id"] });
  cli.out.unproven("`touchmark unit verify UNIT` verifies a unit.");
}

const showCommand = command("service recall show <recall>", {
  summary: "Show a recall and its completion rate",
  examples: [`service recall show ${EXAMPLE} --as sue`],
}).onRead(showRecall);

const unitsCommand = command("service recall units <recall>", {
  summary: "List the recalled units with their assemblies, holders and remedies",
  details: "If the node restricts reading, it names the holders only of units that you may read.",
  examples: [`service recall units ${EXAMPLE} --as sue`],
  csv: true,
}).onRead(listUnits);

export const addCommands = commands(showCommand, unitsCommand);
