import type { Command } from "commander";
import type { SessionOf } from "../common/session.ts";
import { addCredentialTasks } from "./credential.ts";
import { addDelegationTasks } from "./delegation.ts";
import { addFileTasks } from "./file.ts";
import { addFileAccessTasks } from "./file-access.ts";
import { addFileShowTasks } from "./file-show.ts";
import { addParticipantTasks } from "./participant.ts";
import { addParticipantKeyTasks } from "./participant-keys.ts";
import { addProposalTasks } from "./proposal.ts";
import { addSearchTasks } from "./search.ts";
import { addSessionTasks } from "./session.ts";

/** Each function adds task commands to the program, or to one of its nouns. */
const TASKS: readonly ((program: Command, sessionOf: SessionOf) => void)[] = [
  // Designs and files
  addFileTasks,
  addFileShowTasks,
  addFileAccessTasks,
  // Trade
  // Production
  // Participants and governance
  addParticipantTasks,
  addParticipantKeyTasks,
  addSessionTasks,
  addDelegationTasks,
  addCredentialTasks,
  addProposalTasks,
  // Search and inbox
  addSearchTasks,
];

export function addTaskCommands(program: Command, sessionOf: SessionOf): void {
  for (const add of TASKS) add(program, sessionOf);
}
