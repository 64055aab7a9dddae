import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addPayCommands } from "./pay.ts";
import { addCurrencyCommands } from "./currency.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addPayCommands(program, sessionOf);
  addCurrencyCommands(program, sessionOf);
}
