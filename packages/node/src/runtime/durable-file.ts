import {
  closeSync,
  constants,
  copyFileSync,
  type Dirent,
  fsyncSync,
  linkSync,
  opendirSync,
  openSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { withProgress } from "./progress.ts";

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

/** Lists everything below a directory lazily, because a node can store millions of files. */
export function* walkDirectory(path: string): Iterable<Dirent> {
  using directory = opendirSync(path);
  for (let entry = directory.readSync(); entry !== null; entry = directory.readSync()) {
    if (entry.isDirectory()) yield* walkDirectory(join(path, entry.name));
    yield entry;
  }
}

export function syncTree(directory: string): void {
  for (const { parentPath, name } of withProgress("Syncing files", walkDirectory(directory))) {
    syncPath(join(parentPath, name));
  }
  syncPath(directory);
}

export function syncPath(path: string): void {
  const descriptor = openSync(path, "r");
  fsyncSync(descriptor);
  closeSync(descriptor);
}
