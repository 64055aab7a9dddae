import { commands } from "../../session/command.ts";
import { addAgentCommands } from "./agent.ts";
import { addGatewayCommands } from "./gateway.ts";
import { addMachineCommands } from "./machine.ts";
import { addTraceCommand } from "./trace.ts";

export const addCommands = commands(
  addTraceCommand,
  addMachineCommands,
  addAgentCommands,
  addGatewayCommands,
);
