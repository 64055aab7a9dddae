import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addArbiterCommands } from "./arbiter.ts";
import { addProposalCommands } from "./proposal.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addArbiterCommands(program, sessionOf);
  addProposalCommands(program, sessionOf);
}
