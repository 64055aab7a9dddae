import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addContractShowCommands } from "./contract-show.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addContractShowCommands(program, sessionOf);
}
