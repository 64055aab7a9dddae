import { commands } from "../session/command.ts";
import { addBalanceCommand } from "./balance.ts";
import { addBankCommands } from "./bank.ts";
import { addHoldCommands } from "./hold.ts";

export const addCommands = commands(addBalanceCommand, addBankCommands, addHoldCommands);
