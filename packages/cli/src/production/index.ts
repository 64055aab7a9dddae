import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addAgentCommands } from "./agent.ts";
import { addGatewayCommands } from "./gateway.ts";
import { addMachineCommands } from "./machine.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addMachineCommands(program, sessionOf);
  addAgentCommands(program, sessionOf);
  addGatewayCommands(program, sessionOf);
}
