import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addDesignCommands } from "./design.ts";
import { addLicenceCommands } from "./licence.ts";
import { addKitCommands } from "./kit.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addDesignCommands(program, sessionOf);
  addLicenceCommands(program, sessionOf);
  addKitCommands(program, sessionOf);
}
