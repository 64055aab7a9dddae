import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addRewardCommands } from "./reward.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addRewardCommands(program, sessionOf);
}
