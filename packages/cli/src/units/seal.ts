/** The seal commands that read or write chip files. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { ClientError, DEFAULT_CHIP_TYPE, newChipRecord, SoftwareChip } from "@touchmark/client";
import { ChipFile, createDirectory } from "@touchmark/client/native";
import { equalBytes } from "@touchmark/core";
import { type PublicSeal, sealUids } from "@touchmark/state";
import { checkSeal, chipOf, performTask } from "@touchmark/tasks";
import { createSeals, findSeal } from "@touchmark/tasks/units";
import { type Command, Option } from "commander";
import { type ChipFlags, chipDirectory, chipOption } from "../session/chips.ts";
import { makerOption, type UnitFlags } from "../session/find-unit.ts";
import { defineCommand, type Invocation, onWrite } from "../session/invocation.ts";
import type { SessionOf } from "../session/session.ts";
import { addTaskCommand } from "../session/task-command.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { collect } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { printAuthenticity } from "./authenticity-output.ts";

function unsavedChip(): SoftwareChip {
  const record = newChipRecord(DEFAULT_CHIP_TYPE);
  return new SoftwareChip(record, (change) => Promise.resolve(change(record)));
}

function addCreateCommand(program: Command, sessionOf: SessionOf): void {
  const command = addTaskCommand(program, createSeals, sessionOf, {
    async run(cli, entries) {
      const flags = command.opts<ChipFlags & { readonly out?: string }>();
      const directory = flags.out ?? chipDirectory(cli.session);
      const chipNamed = (name: string) => {
        if (cli.session.isDryRun) return Promise.resolve(unsavedChip());
        const path = join(directory, `${name}.json`);
        createDirectory(directory);
        return existsSync(path) ? ChipFile.open(path) : ChipFile.create(path, DEFAULT_CHIP_TYPE);
      };
      const chips = flags.chip === undefined ? chipNamed : await cli.client.chips();
      const { report } = await performTask(cli.client, createSeals, entries, { chips });
      await cli.report({
        ...report,
        fields: { ...report.fields, ...(flags.chip === undefined && { directory }) },
      });
    },
  });
  command
    .option("--out <directory>", "Where to write the chip files (default: the `chips` directory of the home)")
    .addOption(
      new Option("--chip <file>", "Register this existing chip instead, repeatable")
        .argParser(collect)
        .conflicts(["count", "out"]),
    );
}

interface ScanFlags extends UnitFlags, ChipFlags {
  readonly slot?: string;
}

async function scanTarget(cli: Invocation, text: string | undefined, flags: ScanFlags) {
  if ((flags.chip?.length ?? 0) > 1) throw usageError("more than one --chip", "Scan one chip at a time.");
  const chips = await cli.client.chips();
  const given = flags.chip === undefined ? undefined : chips[0];
  if (text !== undefined) {
    const maker = flags.maker === undefined ? undefined : await cli.participant(flags.maker);
    const isGiven = (it: PublicSeal) => given !== undefined && equalBytes(it.uid, given.uid);
    const found = await findSeal(cli.client, { text, slot: flags.slot, maker }, isGiven);
    // A chip with another UID is challenged too, so that a fake gets the same result as every other wrong chip.
    return { seal: found.seal, chip: given ?? chipOf(found, chips) };
  }
  if (given === undefined)
    throw usageError("nothing to scan", "Give a unit's serial number, or --chip FILE.");
  const seal = await cli.client.get(sealUids, given.uid);
  if (seal !== undefined) return { seal, chip: given };
  throw new CliError(
    "NOT_GENUINE",
    EXIT.notGenuine,
    "this chip is not a registered seal",
    "Do not accept the item as genuine.",
  );
}

export function addSealCommands(program: Command, sessionOf: SessionOf): void {
  addCreateCommand(program, sessionOf);
  const scan = defineCommand(group(program, "unit seal"), "scan [unit]", {
    summary: "Challenge a unit's chip, and check that the item is genuine",
    details:
      "Takes a serial number, a unit id or a seal id, or only --chip. Exits with code 11 unless the result is genuine.",
    examples: ["unit seal scan WHEEL-HUB-1 --as cy"],
  });
  onWrite(
    scan
      .option("--slot <name>", "Which seal, if the unit has several")
      .addOption(makerOption())
      .addOption(chipOption()),
    sessionOf,
    async (cli, name: string | undefined, flags: ScanFlags) => {
      const authenticity = await checkSeal(cli.client, await scanTarget(cli, name, flags)).catch(
        (error: unknown) => {
          if (!(error instanceof ClientError) || error.code !== "OUTCOME_PENDING") throw error;
          const advice =
            "The item has not been checked. Repeat the scan, or choose another node with --node URL.";
          throw new CliError(
            error.code,
            EXIT.pending,
            "the network did not confirm the scan in time",
            advice,
            error,
          );
        },
      );
      await printAuthenticity({ out: cli.out, isJson: cli.session.isJson }, cli.client, authenticity);
    },
  );
}
