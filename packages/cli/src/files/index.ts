import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { group } from "../terminal/groups.ts";
import { addDownloadCommand } from "./download.ts";
import { addFileShowCommands } from "./file-show.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addDownloadCommand(group(program, "file"), sessionOf);
  addFileShowCommands(program, sessionOf);
}
