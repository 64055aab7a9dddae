import { commands } from "../../session/command.ts";
import { addChipCommands } from "./chip.ts";
import { addCodeCommands } from "./code.ts";
import { addNtagCommands } from "./ntag.ts";
import { addNtagKeyCommands } from "./ntag-keys.ts";
import { addSealCommands } from "./seal.ts";
import { addUnitDocumentCommands } from "./unit-documents.ts";
import { addUnitExportCommands } from "./unit-export.ts";
import { addUnitPassportCommands } from "./unit-passport.ts";

export const addCommands = commands(
  addUnitPassportCommands,
  addUnitDocumentCommands,
  addUnitExportCommands,
  addSealCommands,
  addNtagCommands,
  addCodeCommands,
  addNtagKeyCommands,
  addChipCommands,
);
