import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addBalanceCommand } from "./balance.ts";
import { addHoldCommands } from "./hold.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addBalanceCommand(program, sessionOf);
  addHoldCommands(program, sessionOf);
}
