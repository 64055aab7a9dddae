import {
  closeSync,
  constants,
  copyFileSync,
  fsyncSync,
  linkSync,
  openSync,
  readdirSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";

/** Atomically and durably writes a file with mode 0600, replacing any existing file. */
export function writePrivateFile(path: string, contents: string | Uint8Array): void {
  writeFileSync(`${path}.new`, contents, { mode: 0o600, flush: true });
  renameSync(`${path}.new`, path);
  syncDirectoryOf(path);
}

/** A new or renamed file is durable only after its directory has been synced. */
export function syncDirectoryOf(path: string): void {
  syncPath(dirname(path));
}

/** For a file that never changes. A link is impossible across file systems. */
export function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch {
    copyFileSync(from, to, constants.COPYFILE_EXCL);
  }
}

export function syncTree(directory: string): void {
  for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" }))
    syncPath(join(directory, name));
  syncPath(directory);
}

export function syncPath(path: string): void {
  const descriptor = openSync(path, "r");
  fsyncSync(descriptor);
  closeSync(descriptor);
}
