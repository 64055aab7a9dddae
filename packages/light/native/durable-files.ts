import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { createDirectory, directorySyncFlags, ignoreUnsupportedSync } from "./files.ts";

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && "code" in error && error.code === code;
}

/**
 * Atomically replaces a file, with mode 0600. After a crash, either the old or the new contents are present.
 */
export function writeDurably(path: string, text: string): void {
  const directory = dirname(path);
  createDirectory(directory);
  const temporary = `${path}.${process.pid}.new`;
  const file = openSync(temporary, "w", 0o600);
  try {
    writeFileSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(temporary, path);
  syncDirectory(directory);
}

/** Makes created, renamed and removed entries durable. */
export function syncDirectory(directory: string): void {
  let handle: number | undefined;
  try {
    handle = openSync(directory, directorySyncFlags());
    fsyncSync(handle);
  } catch (error) {
    ignoreUnsupportedSync(error);
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}
