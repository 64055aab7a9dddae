import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addMachineCommands } from "./machine.ts";
import { addLotCommands } from "./lot.ts";
import { addJobCommands } from "./job.ts";
import { addAgentCommands } from "./agent.ts";
import { addGatewayCommands } from "./gateway.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addMachineCommands(program, sessionOf);
  addLotCommands(program, sessionOf);
  addJobCommands(program, sessionOf);
  addAgentCommands(program, sessionOf);
  addGatewayCommands(program, sessionOf);
}
