import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addAccountCommands } from "./account.ts";
import { addDelegationCommands } from "./delegation.ts";
import { addParticipantCommands } from "./participant.ts";
import { addParticipantKeyCommands } from "./participant-keys.ts";
import { addSessionCommands } from "./session.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addParticipantCommands(program, sessionOf);
  addParticipantKeyCommands(program, sessionOf);
  addAccountCommands(program, sessionOf);
  addSessionCommands(program, sessionOf);
  addDelegationCommands(program, sessionOf);
}
