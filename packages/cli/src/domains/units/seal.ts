/** The seal commands that read or write chip files. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { ClientError, DEFAULT_CHIP_TYPE, InputError, newChipRecord, SoftwareChip } from "@touchmark/client";
import { ChipFile, createDirectory } from "@touchmark/client/native";
import { performTask, readEntries } from "@touchmark/tasks/internal";
import { createSeals, scanSeal } from "@touchmark/tasks/units";
import { Option } from "commander";
import { type ChipFlags, chipDirectory } from "../../session/chips.ts";
import { commands } from "../../session/command.ts";
import { taskCommand } from "../../session/task-command.ts";
import { CliError, EXIT, usageError } from "../../terminal/errors.ts";
import { collect } from "../../terminal/flags.ts";
import { printAuthenticity } from "./authenticity-output.ts";

function unsavedChip(): SoftwareChip {
  const record = newChipRecord(DEFAULT_CHIP_TYPE);
  return new SoftwareChip(record, (change) => Promise.resolve(change(record)));
}

const createCommand = taskCommand(createSeals, {
  flags: [
    ["--out <directory>", "Where to write the chip files (default: the `chips` directory of the home)"],
    new Option("--chip <file>", "Register this existing chip instead, repeatable")
      .argParser(collect)
      .conflicts(["count", "out"]),
  ],
  async run(cli, entries, flags: ChipFlags & { readonly out?: string }) {
    const directory = flags.out ?? chipDirectory(cli.session);
    const chipNamed = (name: string) => {
      if (cli.session.isDryRun) return Promise.resolve(unsavedChip());
      const path = join(directory, `${name}.json`);
      createDirectory(directory);
      return existsSync(path) ? ChipFile.open(path) : ChipFile.create(path, DEFAULT_CHIP_TYPE);
    };
    const chips = flags.chip === undefined ? chipNamed : await cli.client.chips();
    const { report } = await performTask(cli.client, createSeals, entries, { chips });
    await cli.report(report, flags.chip === undefined ? { directory } : {});
  },
});

function explainScanError(error: unknown): never {
  if (error instanceof InputError && error.code === "NOT_GENUINE") {
    throw new CliError(error.code, EXIT.notGenuine, error.message, error.advice);
  }
  if (!(error instanceof ClientError) || error.code !== "OUTCOME_PENDING") throw error;
  const advice = "The item has not been checked. Repeat the scan, or choose another node with --node URL.";
  throw new CliError(error.code, EXIT.pending, "the network did not confirm the scan in time", advice, error);
}

const scanCommand = taskCommand(scanSeal, {
  note: "With --chip, the unit can be left out. Exits with code 11 unless the result is genuine.",
  async run(cli, entries, flags: ChipFlags) {
    const { client } = cli;
    if ((flags.chip?.length ?? 0) > 1) throw usageError("more than one --chip", "Scan one chip at a time.");
    const [chip] = flags.chip === undefined ? [] : await client.chips();
    const input = await readEntries(client, scanSeal.input, entries);
    const authenticity = await scanSeal(client, { ...input, chip }).catch(explainScanError);
    await printAuthenticity({ out: cli.out, isJson: cli.session.isJson }, client, authenticity);
  },
});

export const addSealCommands = commands(createCommand, scanCommand);
