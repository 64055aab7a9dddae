import { commands } from "../session/command.ts";
import { addOrderShowCommands } from "./order-show.ts";
import { addOrderTermsCommand } from "./order-terms.ts";
import { addRfqShowCommands } from "./rfq-show.ts";

export const addCommands = commands(addOrderTermsCommand, addOrderShowCommands, addRfqShowCommands);
