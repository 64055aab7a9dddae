import { closeSync, fsyncSync, openSync, readdirSync, renameSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";

/** A file for its owner alone, durable, whole or not at all; what was there is replaced. */
export function writeOwnFile(path: string, text: string): void {
  const draft = `${path}.new`;
  const file = openSync(draft, "w", 0o600);
  writeSync(file, text);
  fsyncSync(file);
  closeSync(file);
  renameSync(draft, path);
  syncDirectoryOf(path);
}

/** A new name is durable with its folder. */
export function syncDirectoryOf(path: string): void {
  sync(dirname(path));
}

/** All that is in a folder. */
export function syncTree(directory: string): void {
  for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" }))
    sync(join(directory, name));
  sync(directory);
}

/** A file or a folder. */
function sync(path: string): void {
  const it = openSync(path, "r");
  fsyncSync(it);
  closeSync(it);
}
