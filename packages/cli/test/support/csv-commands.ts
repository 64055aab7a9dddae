/** Enumerates the CLI's commands for the CSV tests. */
import { hasCsv } from "../../src/common/csv.ts";
import { commandPath } from "../../src/common/flags.ts";
import { parser } from "./parser.ts";

type Command = ReturnType<typeof parser>;

function leavesOf(command: Command): readonly Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf);
}

let leaves: readonly Command[] | undefined;

function pathsWhere(matches: (command: Command) => boolean): readonly string[] {
  leaves ??= leavesOf(parser());
  return leaves.filter(matches).map((it) => commandPath(it).replace("touchmark ", ""));
}

/** The commands whose name or help says that they list something. */
export function commandsThatList(): readonly string[] {
  return pathsWhere((it) => it.name() === "list" || it.description().startsWith("List ")).filter(
    (it) => !/^op \S+ /.test(it),
  );
}

export function csvCommandPaths(): readonly string[] {
  return pathsWhere(hasCsv);
}
