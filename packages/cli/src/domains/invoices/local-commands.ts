import { commands } from "../../session/command.ts";
import { addInvoiceExportCommands } from "./invoice-export.ts";

export const addCommands = commands(addInvoiceExportCommands);
