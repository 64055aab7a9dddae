/** N-317: prints scratch-off codes, their checks and the diversion report. */

import { idToText } from "@touchmark/core";
import { type Entries, performTask } from "@touchmark/tasks";
import { checkCode, createCodes } from "@touchmark/tasks/units";
import { commands } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { taskCommand } from "../../session/task-command.ts";
import { CliError, EXIT } from "../../terminal/errors.ts";

async function printCodes(cli: Invocation, entries: Entries): Promise<void> {
  const { result } = await performTask(cli.client, createCodes, entries);
  const rows = result.map(({ serial, code, unit }) => ({ serial, code, unit: idToText("unit", unit) }));
  cli.out.list(["serial", "code", "unit"], rows, "No codes were issued.");
  cli.hint("unit code check UNIT CODE");
}

async function printCheck(cli: Invocation, entries: Entries): Promise<void> {
  const { result: check, report } = await performTask(cli.client, checkCode, entries);
  const { unit, result, firstUsedAt, warnings } = check;
  const isGenuine = result === "first use" && warnings.length === 0;

  if (cli.session.isJson) {
    cli.out.record({ result, isGenuine, firstUsedAt, warnings, unit: idToText("unit", unit) });
  }
  cli.out.note(report.message, ...warnings.map((it) => `  ${it.subject}: ${it.message}`));
  if (isGenuine) return;

  const advice = {
    "first use": "Run `touchmark unit verify` for the details.",
    "already used": "Unless you checked it then, the label may be a copy. Contact the maker.",
    "wrong code": "Check the code for typing errors. If it is correct, the item may be a counterfeit.",
    "scan the seal": "Run `touchmark unit seal scan`, or tap the item's NFC tag with a phone.",
  }[result];
  throw new CliError(
    "NOT_GENUINE",
    EXIT.notGenuine,
    `the result is "${warnings[0]?.result ?? result}"`,
    advice,
  );
}

const createCodesCommand = taskCommand(createCodes, {
  csv: true,
  run: printCodes,
});

const checkCodeCommand = taskCommand(checkCode, {
  note: "Otherwise the exit code is 11.",
  run: printCheck,
});

export const addCodeCommands = commands(createCodesCommand, checkCodeCommand);
