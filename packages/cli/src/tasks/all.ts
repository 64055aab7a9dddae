import type { Command } from "commander";
import type { SessionOf } from "../common/session.ts";

/** Each function adds task commands to the program, or to one of its nouns. */
const TASKS: readonly ((program: Command, sessionOf: SessionOf) => void)[] = [
  // Designs and files
  // Trade
  // Production
  // Participants and governance
  // Search and inbox
];

export function addTaskCommands(program: Command, sessionOf: SessionOf): void {
  for (const add of TASKS) add(program, sessionOf);
}
