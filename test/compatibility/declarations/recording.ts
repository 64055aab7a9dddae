import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** The lines of each ledger version, starting with version 1. */
export function currentDeclarations(): readonly (readonly string[])[] {
  const script = join(import.meta.dirname, "print.ts");
  return JSON.parse(
    execFileSync(process.execPath, [script], { encoding: "utf8", maxBuffer: OUTPUT_BYTES_MAX }),
  );
}

export function declarationsFile(version: number): string {
  return join(import.meta.dirname, `version-${version}.txt`);
}

/** Records only the latest version. */
export function recordDeclarations(): void {
  const versions = currentDeclarations();
  writeFileSync(declarationsFile(versions.length), `${versions.at(-1)?.join("\n")}\n`);
}
