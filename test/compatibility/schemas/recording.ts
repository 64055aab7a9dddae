/** The recorded formats of this ledger version, and of the last released one. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { LEDGER_VERSION, manufacturingLedger } from "@touchmark/state";
import { lastFixedRelease } from "../../../scripts/release/releases.ts";
import { type Formats, formatsOf } from "./current.ts";

export const RELEASED_VERSION = lastFixedRelease()?.ledgerVersion;

function fileOf(version: number): string {
  return join(import.meta.dirname, `version-${version}.txt`);
}

export function recordedFormats(version: number): Formats {
  const lines = readFileSync(fileOf(version), "utf8").trimEnd().split("\n");
  return JSON.parse(`{${lines.join()}}`);
}

export function recordSchemas(): void {
  const lines = Object.entries(formatsOf(manufacturingLedger))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([label, it]) => `${JSON.stringify(label)}: ${JSON.stringify(it)}\n`);
  // The last released version contains all earlier formats.
  const kept = basename(fileOf(RELEASED_VERSION ?? LEDGER_VERSION));
  for (const name of readdirSync(import.meta.dirname))
    if (name.endsWith(".txt") && name !== kept) rmSync(join(import.meta.dirname, name));
  writeFileSync(fileOf(LEDGER_VERSION), lines.join(""));
}
