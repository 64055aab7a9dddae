/** The errors of key files, and the safe creation of files and directories. */

import { existsSync, mkdirSync, statSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { dirname } from "node:path";
import type { ErrorKind } from "@touchmark/light";

/** The message and the advice for each error code. */
const MESSAGES = {
  KEY_FILE_MISSING: ["key file not found", "Check the path."],
  KEY_FILE_EXISTS: ["key file already exists", "Choose another name, or move the file."],
  KEY_FILE_PERMISSIONS: ["key file is accessible to other users", "Restrict it with `chmod 600`."],
  KEY_FILE_FORMAT: ["invalid or corrupt key file", "Restore it from a backup."],
  KEY_FILE_IO: ["cannot access key file", "Check its permissions and the free disk space."],
  KEY_FILE_ENCRYPTED: ["key file is encrypted", "Pass --passphrase-file or set TOUCHMARK_PASSPHRASE."],
  KEY_PASSPHRASE: ["cannot decrypt key file", "The passphrase is wrong, or the file was modified."],
  KEY_IN_HSM: ["this key is in an HSM", "Only a validator key can be in an HSM. Use another key."],
  HSM_SUPPORT_MISSING: [
    "cannot load a PKCS#11 library without the optional package koffi",
    "Install Touchmark again with its optional dependencies, on 64-bit Linux or macOS.",
  ],
  HSM_MODULE: [
    "cannot load the PKCS#11 library",
    "Check its path, and that the HSM's software is installed.",
  ],
  HSM_UNAVAILABLE: [
    "cannot use the HSM",
    "Check that the token is connected, that this user can access it, and that it supports Ed25519.",
  ],
  HSM_PIN: [
    "the token rejected the PIN",
    "Create the key file with the correct PIN. For an existing key, use `touchmark node hsm link`.",
  ],
  HSM_PIN_FINAL_TRY: [
    "one more wrong PIN would lock the token",
    "Log in with the vendor's tool to reset the counter, then try again.",
  ],
  HSM_KEY_MISSING: ["the token does not have exactly one Ed25519 key with this label", "Check the label."],
  HSM_KEY_EXISTS: [
    "the token already has an object with this label",
    "Choose another label, or use the existing key with `touchmark node hsm link`.",
  ],
  HSM_SIGNATURE: [
    "the HSM returned an invalid signature",
    "Check that the key in the token has not been replaced, and that the HSM is healthy.",
  ],
} as const;

const OWNER_ONLY = 0o600;
const OWNER_ONLY_DIRECTORY = 0o700;
const GROUP_AND_OTHER_BITS = 0o077;

export type KeyFileCode = keyof typeof MESSAGES;

interface KeyFileErrorDetails {
  readonly path: string;
  readonly detail?: string | undefined;
  readonly cause?: unknown;
}

/** A problem with a key file or an HSM. */
export class KeyFileError extends Error {
  override readonly name = "KeyFileError";
  readonly code: string;
  readonly path: string;
  /** What to do next. */
  readonly advice: string;

  constructor(kind: KeyFileCode | ErrorKind, { path, detail, cause }: KeyFileErrorDetails) {
    const [code, message, advice] = typeof kind === "string" ? [kind, ...MESSAGES[kind]] : kind;
    super(`${message}: ${path}${detail === undefined ? "" : ` (${detail})`}`, { cause });
    this.code = code;
    this.path = path;
    this.advice = advice;
  }
}

/** The code of a Node system error, such as ENOENT. */
export function errnoOf(error: unknown): unknown {
  return error instanceof Error && "code" in error ? error.code : undefined;
}

/** Windows protects files with access control lists, and reports every file's mode as readable by all. */
export function requireOwnerOnlyKey(path: string, mode: number): void {
  if (process.platform !== "win32" && (mode & GROUP_AND_OTHER_BITS) !== 0) {
    throw new KeyFileError("KEY_FILE_PERMISSIONS", { path });
  }
}

/** Creates the file before computing its contents. Fails if it exists, so it also works as a lock. */
export async function createJsonFile<T>(path: string, produce: () => T | Promise<T>): Promise<T> {
  await using handle = await open(path, "wx", OWNER_ONLY);
  try {
    const value = await produce();
    await handle.writeFile(`${JSON.stringify(value, undefined, 2)}\n`);
    await handle.sync();
    return value;
  } catch (error) {
    await rm(path);
    throw error;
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

/** Windows syncs only what is open for writing. Other systems cannot open a directory for writing. */
export function directorySyncFlags(): "r" | "r+" {
  return process.platform === "win32" ? "r+" : "r";
}

/** Some file systems on Windows, such as network shares, cannot sync a directory. Rethrows any other error. */
export function ignoreUnsupportedSync(error: unknown): void {
  const isUnsupported = ["EPERM", "EISDIR", "EINVAL", "ENOTSUP"].some((it) => it === errnoOf(error));
  if (process.platform !== "win32" || !isUnsupported) throw error;
}

/** Makes the file's directory entry durable. */
export function syncParentDirectory(path: string): Promise<void> {
  return open(dirname(path), directorySyncFlags())
    .then((directory) => directory.sync().finally(() => directory.close()))
    .catch(ignoreUnsupportedSync);
}
