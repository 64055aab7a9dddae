import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addCoreCommands } from "./core.ts";
import { addMeterCommands } from "./meter.ts";
import { addServiceCommands } from "./service.ts";
import { addWarrantyCommands } from "./warranty.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addMeterCommands(program, sessionOf);
  addServiceCommands(program, sessionOf);
  addCoreCommands(program, sessionOf);
  addWarrantyCommands(program, sessionOf);
}
