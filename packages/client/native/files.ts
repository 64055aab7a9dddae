/** Errors, directories and durable writes shared by key files and chip files. */
import { existsSync, mkdirSync, statSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { dirname } from "node:path";

/** The message and the advice for each error code. */
const MESSAGES = {
  KEY_FILE_MISSING: ["key file not found", "Check the path."],
  KEY_FILE_EXISTS: ["key file already exists", "Choose another name, or move the file."],
  KEY_FILE_PERMISSIONS: ["key file is accessible to other users", "Restrict it with `chmod 600`."],
  KEY_FILE_FORMAT: ["invalid or corrupt key file", "Restore it from a backup."],
  KEY_FILE_IO: ["cannot access key file", "Check its permissions and the free disk space."],
  KEY_PASSPHRASE: ["cannot decrypt key file", "The passphrase is wrong, or the file was modified."],
  CHIP_FILE_EXISTS: ["chip file already exists", "Choose another name."],
  CHIP_FILE_BUSY: ["chip file is locked", "If the chip is not in use, delete its .next lock file."],
  CHIP_FILE_FORMAT: ["invalid or corrupt chip file", "Check the path, or create a new chip."],
  CHIP_FILE_IO: ["cannot access chip file", "Check the path and its permissions."],
} as const;

const OWNER_ONLY = 0o600;
const OWNER_ONLY_DIRECTORY = 0o700;

export type KeyFileCode = keyof typeof MESSAGES;

/** A problem with a key file or a chip file. */
export class KeyFileError extends Error {
  override readonly name = "KeyFileError";
  readonly code: KeyFileCode;
  readonly path: string;
  /** What to do next. */
  readonly advice: string;

  constructor(code: KeyFileCode, { path, cause }: { readonly path: string; readonly cause?: unknown }) {
    super(`${MESSAGES[code][0]}: ${path}`, { cause });
    this.code = code;
    this.path = path;
    this.advice = MESSAGES[code][1];
  }
}

/** The code of a Node system error, such as ENOENT. */
export function errnoOf(error: unknown): unknown {
  return error instanceof Error && "code" in error ? error.code : undefined;
}

/** Creates the file before computing its contents. Fails if it exists, so it also works as a lock. */
export async function createJsonFile<T>(path: string, produce: () => T | Promise<T>): Promise<T> {
  const handle = await open(path, "wx", OWNER_ONLY);
  try {
    const value = await produce();
    await handle.writeFile(`${JSON.stringify(value, undefined, 2)}\n`);
    await handle.sync();
    return value;
  } catch (error) {
    await rm(path);
    throw error;
  } finally {
    await handle.close();
  }
}

/**
 * Creates a directory and its missing parents, accessible only to the owner. Node's own `recursive` option
 * loops forever on a file system that answers ENOENT although the parent exists, such as `/proc`.
 */
export function createDirectory(path: string): void {
  const parent = dirname(path);
  if (parent !== path && !existsSync(parent)) createDirectory(parent);
  try {
    mkdirSync(path, { mode: OWNER_ONLY_DIRECTORY });
  } catch (error) {
    if (errnoOf(error) !== "EEXIST" || !statSync(path).isDirectory()) throw error;
  }
}

/** Makes the file's directory entry durable. */
export async function syncParentDirectory(path: string): Promise<void> {
  const directory = await open(dirname(path), "r");
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
