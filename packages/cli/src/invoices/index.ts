import { commands } from "../session/command.ts";
import { addInvoiceCommands } from "./invoice.ts";
import { addInvoiceExportCommands } from "./invoice-export.ts";

export const addCommands = commands(addInvoiceCommands, addInvoiceExportCommands);
