import { commands } from "../session/command.ts";
import { addWarrantyCommands } from "./cases.ts";
import { addMeterCommands } from "./meter.ts";
import { addServiceCommands } from "./service.ts";

export const addCommands = commands(addMeterCommands, addServiceCommands, addWarrantyCommands);
