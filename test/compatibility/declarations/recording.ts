import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { versionDeclarations } from "@touchmark/node/membership/version-digest";
import { manufacturingLedger } from "@touchmark/state";

export const DECLARATIONS_FILE = join(import.meta.dirname, "declarations.txt");

export function currentDeclarations(): string {
  return `${versionDeclarations(manufacturingLedger).join("\n")}\n`;
}

export function recordDeclarations(): void {
  writeFileSync(DECLARATIONS_FILE, currentDeclarations());
}
