import { commands } from "../../session/command.ts";
import { addOrderTermsCommand } from "./order-terms.ts";

export const addCommands = commands(addOrderTermsCommand);
