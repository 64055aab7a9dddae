/** N-473: the directory in which a node or the CLI keeps the code of a channel's custom modules. */
import { closeSync, existsSync, fstatSync, openSync, readFileSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { bytesToHex, equalBytes } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { createDirectory, syncParentDirectory } from "@touchmark/light/native";
import type { CustomModuleEntry } from "@touchmark/state";
import { ModuleError } from "./module-error.ts";
import type { ModulePackage } from "./module-package.ts";

export function moduleLabel({ name, version }: CustomModuleEntry): string {
  return `${name}@${version}`;
}

function pathOf(directory: string, { digest }: CustomModuleEntry): string {
  return join(directory, `${bytesToHex(digest)}.js`);
}

function requireDigest(expected: CustomModuleEntry, code: Uint8Array, source: string): void {
  const digest = nativeHasher.sha256(code);
  if (equalBytes(digest, expected.digest)) return;
  throw new ModuleError("MODULE_MISMATCH", {
    message: `${source} has digest ${bytesToHex(digest)}, but the channel needs ${moduleLabel(expected)} with digest ${bytesToHex(expected.digest)}`,
  });
}

/** Throws unless the package is one of those that the genesis lists. */
export function requireListed(listed: readonly CustomModuleEntry[], found: ModulePackage): void {
  const expected = listed.find((it) => it.name === found.name);
  const source = `the package ${moduleLabel(found)}`;
  if (expected === undefined) {
    throw new ModuleError("MODULE_MISMATCH", { message: `the genesis does not list ${source}` });
  }
  requireDigest(expected, found.code, source);
}

export function isModuleSaved(directory: string, entry: CustomModuleEntry): boolean {
  return existsSync(pathOf(directory, entry));
}

export async function saveModule(directory: string, module: ModulePackage): Promise<void> {
  createDirectory(directory);
  const path = pathOf(directory, module);
  const temporary = `${path}.${process.pid}.new`;
  await writeFile(temporary, module.code, { flush: true });
  await rename(temporary, path);
  await syncParentDirectory(path);
}

function openCode(path: string, entry: CustomModuleEntry): number {
  try {
    return openSync(path, "r");
  } catch (cause) {
    const message = `the channel needs the module ${moduleLabel(entry)}, which is not installed (digest ${bytesToHex(entry.digest)})`;
    throw new ModuleError("MODULE_MISSING", { message, cause });
  }
}

/** N-597: the owner of a home also controls its genesis, so the digest does not protect root. */
function readCode(path: string, entry: CustomModuleEntry): Uint8Array {
  const file = openCode(path, entry);
  try {
    if (process.geteuid?.() === 0 && fstatSync(file).uid !== 0) {
      throw new ModuleError("MODULE_NOT_OWNED", { message: `${path} is code that belongs to another user` });
    }
    return Uint8Array.from(readFileSync(file));
  } finally {
    closeSync(file);
  }
}

/** Reads the modules that a genesis or a vote lists. Throws if one is missing or differs. */
export function readSavedModules(directory: string, listed: readonly CustomModuleEntry[]): ModulePackage[] {
  return listed.map((entry) => {
    const path = pathOf(directory, entry);
    const code = readCode(path, entry);
    requireDigest(entry, code, path);
    return { ...entry, code };
  });
}
