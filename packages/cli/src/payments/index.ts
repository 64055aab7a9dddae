import { commands } from "../session/command.ts";
import { addBalanceCommand } from "./balance.ts";
import { addHoldCommands } from "./hold.ts";

export const addCommands = commands(addBalanceCommand, addHoldCommands);
