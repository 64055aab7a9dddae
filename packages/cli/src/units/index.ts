import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addChipCommands } from "./chip.ts";
import { addCodeCommands } from "./code.ts";
import { addGtinCommands } from "./gtin.ts";
import { addNtagCommands } from "./ntag.ts";
import { addNtagKeyCommands } from "./ntag-keys.ts";
import { addSealCommands } from "./seal.ts";
import { addUnitDocumentCommands } from "./unit-documents.ts";
import { addUnitExportCommands } from "./unit-export.ts";
import { addUnitPassportCommands } from "./unit-passport.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addUnitPassportCommands(program, sessionOf);
  addUnitDocumentCommands(program, sessionOf);
  addUnitExportCommands(program, sessionOf);
  addGtinCommands(program, sessionOf);
  addSealCommands(program, sessionOf);
  addNtagCommands(program, sessionOf);
  addCodeCommands(program, sessionOf);
  addNtagKeyCommands(program, sessionOf);
  addChipCommands(program, sessionOf);
}
