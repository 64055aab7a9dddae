/** Which commands accept --csv. Any other command fails before it reads or signs anything. */
import { type Command, Option } from "commander";
import { usageError } from "./errors.ts";
import { commandPath, parseInteger } from "./flags.ts";

const ALL_ROWS = "all";

const csvCommands = new WeakSet<Command>();

/**
 * Declares that a command prints a table with `Output.list`. A command with several tables names them, and gets
 * the flag --table. The first one is the default.
 */
export function withCsv(command: Command, ...tables: readonly string[]): Command {
  csvCommands.add(command);
  if (tables.length === 0) return command;
  const option = new Option("--table <name>", "The table to print with --csv");
  return command.addOption(option.choices(tables).default(tables[0]));
}

export function hasCsv(command: Command): boolean {
  return csvCommands.has(command);
}

/** Parses --limit, whose default with --csv is every row. */
export function parseLimit(text: string, max: number): number {
  return text === ALL_ROWS ? Number.POSITIVE_INFINITY : parseInteger("--limit", text, 1, max);
}

function rejectCsv(command: Command): never {
  const lists = command.parent?.parent ? command.parent.commands.filter(hasCsv) : [];
  const others = lists.map((it) => `\`${commandPath(it)}\``).join(", ");
  throw usageError(
    `\`${commandPath(command)}\` prints no list, so it does not accept --csv`,
    `Remove --csv, or use --json.${others === "" ? "" : ` These commands accept --csv: ${others}.`}`,
  );
}

export function checkCsvFlag(program: Command): void {
  program.hook("preAction", (_, command) => {
    const { csv, json } = program.opts<{ readonly csv?: boolean; readonly json?: boolean }>();
    if (csv !== true) {
      if (hasCsv(command) && command.getOptionValueSource("table") === "cli") {
        throw usageError("--table works only with --csv", "Add --csv, or remove --table.");
      }
      return;
    }
    if (json === true) throw usageError("--csv and --json cannot be combined", "Remove one of them.");
    if (!hasCsv(command)) rejectCsv(command);
    if (command.getOptionValueSource("limit") === "default") command.setOptionValue("limit", ALL_ROWS);
  });
}
