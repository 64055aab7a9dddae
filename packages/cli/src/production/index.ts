import { inspectJob } from "@touchmark/standards/inspection";
import { commands } from "../session/command.ts";
import { taskCommand } from "../session/task-command.ts";
import { addAgentCommands } from "./agent.ts";
import { addGatewayCommands } from "./gateway.ts";
import { addMachineCommands } from "./machine.ts";

export const addCommands = commands(
  addMachineCommands,
  taskCommand(inspectJob),
  addAgentCommands,
  addGatewayCommands,
);
