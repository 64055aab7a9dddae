import { commands } from "../../session/command.ts";
import { addDocumentCommands } from "./documents.ts";

export const addCommands = commands(addDocumentCommands);
