import { commands } from "../session/command.ts";
import { addArbiterCommands } from "./arbiter.ts";
import { addProposalCommands } from "./proposal.ts";

export const addCommands = commands(addArbiterCommands, addProposalCommands);
