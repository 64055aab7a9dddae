import { commands } from "../session/command.ts";
import { addDocumentCommands } from "./documents.ts";
import { addQuoteCommand } from "./quote.ts";

export const addCommands = commands(addQuoteCommand, addDocumentCommands);
