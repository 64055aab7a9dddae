import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addRecallCommands } from "./recall.ts";
import { addRemedyCommands } from "./recall-remedies.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addRecallCommands(program, sessionOf);
  addRemedyCommands(program, sessionOf);
}
