import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addInvoiceCommands } from "./invoice.ts";
import { addInvoiceExportCommands } from "./invoice-export.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addInvoiceCommands(program, sessionOf);
  addInvoiceExportCommands(program, sessionOf);
}
