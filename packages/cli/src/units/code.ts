/** N-317: the commands for scratch-off codes, intended markets and the diversion report. */

import { type Diversion, listDiversions, SEARCH_PAGE_MAX } from "@touchmark/api";
import { timeToText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { publicUnits } from "@touchmark/state";
import { assignMarket, checkCode, issueCodes } from "@touchmark/tasks/units";
import type { Command } from "commander";
import { defineCommand, type Invocation, onRead, onWrite } from "../session/invocation.ts";
import {
  findUnit,
  findUnits,
  makerOption,
  type UnitFlags,
  type UnitsFlags,
  withUnitsFlags,
} from "../session/production.ts";
import type { SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { CliError, EXIT } from "../terminal/errors.ts";
import { requiredOption } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import type { Row } from "../terminal/output.ts";

async function printCheck(
  cli: Invocation,
  name: string,
  code: string,
  flags: UnitFlags & { readonly country?: string },
) {
  const { id: unit } = await findUnit(cli, name, flags);
  const { result, firstUsedAt, warnings } = await checkCode(cli.client, {
    unit,
    code,
    country: flags.country,
  });
  const isGenuine = result === "first use" && warnings.length === 0;
  const headline = {
    "first use": `${isGenuine ? "GENUINE: the" : "The"} code matches, and this is its first use`,
    "already used": `ALREADY USED: the code was first used on ${firstUsedAt && timeToText(firstUsedAt)}`,
    "wrong code": "WRONG CODE: the code does not belong to this unit",
  }[result];
  if (cli.session.isJson)
    cli.out.record({ result, isGenuine, firstUsedAt, warnings, unit: idToText("unit", unit) });
  cli.out.note(headline, ...warnings.map((it) => `  ${it.subject}: ${it.message}`));
  if (isGenuine) return;
  const advice = {
    "first use": "Run `touchmark unit verify` for the details.",
    "already used": "Unless you checked it then, the label may be a copy. Contact the maker.",
    "wrong code": "Check the code for typing errors. If it is correct, the item may be a counterfeit.",
  }[result];
  throw new CliError(
    "NOT_GENUINE",
    EXIT.notGenuine,
    `the result is "${warnings[0]?.result ?? result}"`,
    advice,
  );
}

async function printDiversions({ client, out }: Invocation): Promise<void> {
  const items: Diversion[] = [];
  let after: string | undefined;
  do {
    const page = await client.api.call(listDiversions, {
      participant: await client.me(),
      limit: SEARCH_PAGE_MAX,
      ...(after && { after }),
    });
    items.push(...page.items);
    after = page.next;
  } while (after !== undefined);
  const rows = items.map((it) => ({ ...it, unit: idToText("unit", it.unit), time: out.time(it.time) }));
  out.list(
    ["time", "serial", "source", "country", "market"],
    rows,
    "No sale or scan is outside its market.",
    { csvColumns: ["unit"] },
  );
  out.unproven("Locations can be faked, so treat the report as advice.");
}

function addMarketCommands(noun: Command, sessionOf: SessionOf): void {
  const market = defineCommand(noun, "assign-market [units...]", {
    summary: "State the market for which your unsold units are intended",
    details: "An order sets the market of its units with --market. A market cannot be changed.",
    examples: ["unit assign-market HOSE-CLAMP-1 --market US,CA --as mia"],
  }).addOption(requiredOption("--market <countries>", "EU, or country codes separated by commas"));
  onWrite(
    withUnitsFlags(market),
    sessionOf,
    async (cli, names: readonly string[], flags: UnitsFlags & { readonly market: string }) => {
      await assignMarket(cli.client, { units: await findUnits(cli, names, flags), market: flags.market });
      cli.done({ message: `Assigned the market ${flags.market}.`, next: ["unit diversions"] });
    },
  );

  const diversions = defineCommand(noun, "diversions", {
    summary: "List sales and scans of your units outside their intended market",
    details: "Covers the units that you made or designed.",
    examples: ["unit diversions --as mia"],
  }).option("--as <key>", "Your key, if you have several (env: TOUCHMARK_AS)");
  onRead(withCsv(diversions), sessionOf, printDiversions);
}

export function addCodeCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "unit code");
  const issue = defineCommand(noun, "issue [units...]", {
    summary: "Create a scratch-off code for each of your unsold units",
    details: "The codes are shown once. Print each one under a scratch-off layer, and then delete them.",
    examples: ["unit code create HOSE-CLAMP-1 --as mia"],
  });
  onWrite(
    withUnitsFlags(withCsv(issue)),
    sessionOf,
    async (cli, names: readonly string[], flags: UnitsFlags) => {
      const ids = await findUnits(cli, names, flags);
      const records = await Promise.all(ids.map((it) => cli.client.get(publicUnits, it)));
      const rows: readonly Row[] = (await issueCodes(cli.client, ids)).map(({ unit, code }, at) => ({
        serial: records[at]?.serial,
        code,
        unit: idToText("unit", unit),
      }));
      cli.out.list(["serial", "code", "unit"], rows, "No codes were issued.");
      cli.hint("unit code check UNIT CODE");
    },
  );

  const check = defineCommand(noun, "check <unit> <code>", {
    summary: "Check a scratch-off code, and record its first use",
    details:
      "Your key relays the use. Exits with code 11 unless this is the first use of a sound unit's code.",
    examples: ["unit code check HOSE-CLAMP-1 7K2MQ-9XW4T-B0HZC-5RD8N --as cy"],
  })
    .option("--country <code>", "Where you are, such as DE. The maker sees it")
    .addOption(makerOption());
  onWrite(check, sessionOf, printCheck);
  addMarketCommands(group(program, "unit"), sessionOf);
}
