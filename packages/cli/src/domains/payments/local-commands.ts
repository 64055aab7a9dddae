import { commands } from "../../session/command.ts";
import { addBalanceCommand } from "./balance.ts";

export const addCommands = commands(addBalanceCommand);
