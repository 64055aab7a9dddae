import { commands } from "../../session/command.ts";
import { addAccountCommands } from "./account.ts";
import { addDelegationCommands } from "./delegation.ts";
import { addParticipantCommands } from "./participant.ts";
import { addParticipantKeyCommands } from "./participant-keys.ts";
import { addSessionCommands } from "./session.ts";
import { addSignUpCommands } from "./sign-up.ts";
import { addStaffCommands } from "./staff.ts";

export const addCommands = commands(
  addSignUpCommands,
  addParticipantCommands,
  addParticipantKeyCommands,
  addAccountCommands,
  addSessionCommands,
  addDelegationCommands,
  addStaffCommands,
);
