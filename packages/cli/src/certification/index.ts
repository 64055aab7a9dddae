import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addStandardCommands } from "./standard.ts";
import { addAccreditationCommands } from "./accreditation.ts";
import { addProgrammeCommands } from "./programme.ts";
import { addCertificateCommands } from "./certificate.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addStandardCommands(program, sessionOf);
  addAccreditationCommands(program, sessionOf);
  addProgrammeCommands(program, sessionOf);
  addCertificateCommands(program, sessionOf);
}
