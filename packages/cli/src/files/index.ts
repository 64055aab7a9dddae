import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addFileCommands } from "./file.ts";
import { addFileShowCommands } from "./file-show.ts";
import { addFileAccessCommands } from "./file-access.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addFileCommands(program, sessionOf);
  addFileShowCommands(program, sessionOf);
  addFileAccessCommands(program, sessionOf);
}
