import { commands } from "../session/command.ts";
import { addDocumentCommands } from "./documents.ts";
import { addQuoteCommand } from "./quote.ts";
import { addReviewCommands } from "./reviews.ts";

export const addCommands = commands(addQuoteCommand, addReviewCommands, addDocumentCommands);
