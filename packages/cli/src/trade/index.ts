import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addOrderShowCommands } from "./order-show.ts";
import { addOrderTermsCommand } from "./order-terms.ts";
import { addRfqShowCommands } from "./rfq-show.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addOrderTermsCommand(program, sessionOf);
  addOrderShowCommands(program, sessionOf);
  addRfqShowCommands(program, sessionOf);
}
