/** Enumerates the CLI's commands for the CSV tests. */
import type { Command } from "commander";
import { hasCsv } from "../../src/terminal/csv.ts";
import { commandPath } from "../../src/terminal/flags.ts";
import { parser } from "./parser.ts";

function leavesOf(command: Command): readonly Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf);
}

const leaves = leavesOf(await parser());

function pathsWhere(matches: (command: Command) => boolean): readonly string[] {
  return leaves.filter(matches).map((it) => commandPath(it).replace("touchmark ", ""));
}

/** The commands whose name or help says that they list something. */
export function commandsThatList(): readonly string[] {
  return pathsWhere((it) => it.name() === "list" || it.description().startsWith("List ")).filter(
    (it) => !/^chain op \S+ /.test(it),
  );
}

export function csvCommandPaths(): readonly string[] {
  return pathsWhere(hasCsv);
}
