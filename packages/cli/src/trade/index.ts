import { commands } from "../session/command.ts";
import { addMatchCommand } from "../views/search.ts";
import { addOrderTermsCommand } from "./order-terms.ts";

export const addCommands = commands(addMatchCommand, addOrderTermsCommand);
