import { commands } from "../session/command.ts";
import { addAgentCommands } from "./agent.ts";
import { addGatewayCommands } from "./gateway.ts";
import { addMachineCommands } from "./machine.ts";

export const addCommands = commands(addMachineCommands, addAgentCommands, addGatewayCommands);
