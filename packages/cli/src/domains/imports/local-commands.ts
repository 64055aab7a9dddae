import { existsSync } from "node:fs";
import { propertiesOf } from "@touchmark/core";
import { IMPORTERS } from "@touchmark/importer/internal";
import { performTask } from "@touchmark/tasks";
import { commands } from "../../session/command.ts";
import { printReport, taskCommand } from "../../session/task-command.ts";
import { usageError } from "../../terminal/errors.ts";
import { saveOutput } from "../../terminal/files.ts";

export const addCommands = commands(
  ...IMPORTERS.map(({ task }) =>
    taskCommand(task, {
      flags: [["--refused <path>", "Skip invalid rows, and save them as CSV to correct and import"]],
      async run(cli, entries, { refused }: { readonly refused?: string }) {
        if (refused !== undefined && existsSync(refused)) {
          throw usageError(`${refused} already exists`, "Choose another file name with --refused.");
        }
        const performed = await performTask(cli.client, task, entries, refused ? { skipInvalid: true } : {});
        await printReport(cli, task, performed);
        const { refusedCsv } = propertiesOf(performed.result);
        if (refused && typeof refusedCsv === "string") saveOutput(refused, refusedCsv, "--refused");
      },
    }),
  ),
);
