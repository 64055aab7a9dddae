/** Reads input files and writes the CLI's own files durably. */

import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";
import { bytesToHex, hexToBytes, type Json, type Outbox } from "@touchmark/client";
import { createDirectory } from "@touchmark/client/native";
import { usageError } from "./errors.ts";
import { checkName } from "./flags.ts";
import type { Io } from "./io.ts";
import { objectOf } from "./output.ts";

const FILE_BYTES_MAX = 1_048_576;

/** Reads a file, or standard input if the name is `-`. */
export async function readFileOrInput(io: Pick<Io, "readInput">, file: string): Promise<Uint8Array> {
  let bytes: Uint8Array;
  try {
    bytes = file === "-" ? await io.readInput() : readFileSync(file);
  } catch (cause) {
    throw usageError(`cannot read ${file}`, "Check the path, or use - for standard input.", cause);
  }
  if (bytes.length > FILE_BYTES_MAX)
    throw usageError(`${file} is larger than 1 MiB`, "Check that it is the right file.");
  return Uint8Array.from(bytes);
}

export async function readText(io: Pick<Io, "readInput">, file: string): Promise<string> {
  return Buffer.from(await readFileOrInput(io, file)).toString("utf8");
}

export async function readJson(io: Pick<Io, "readInput">, file: string): Promise<Json> {
  const text = await readText(io, file);
  try {
    const json: Json = JSON.parse(text);
    return json;
  } catch (cause) {
    throw usageError(`${file} is not valid JSON`, "Check that it is the right file.", cause);
  }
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
    writeSync(file, text);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  renameSync(temporary, path);
  // Sync the directory to make the rename durable.
  const handle = openSync(directory, "r");
  try {
    fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** N-124: stores signed transactions by idempotency key, in the `sent` directory of the home. */
export class FileOutbox implements Outbox {
  private readonly directory: string;
  /** The command's arguments, to detect an idempotency key reused for a different command. */
  private readonly fingerprint: string;

  constructor(home: string, fingerprint: string) {
    this.directory = join(home, "sent");
    this.fingerprint = fingerprint;
  }

  get(key: string): Promise<Uint8Array | undefined> {
    const path = this.path(key);
    if (!existsSync(path)) return Promise.resolve(undefined);
    const { fingerprint, transaction } = objectOf(JSON.parse(readFileSync(path, "utf8")));
    const bytes = typeof transaction === "string" ? hexToBytes(transaction) : undefined;
    if (bytes === undefined)
      throw usageError(`${path} is corrupt`, "Check if the transaction executed, then delete the file.");
    if (fingerprint !== this.fingerprint)
      throw usageError(`--once ${key} was used for a different request`, "Use a new --once value.");
    return Promise.resolve(bytes);
  }

  put(key: string, bytes: Uint8Array): Promise<void> {
    const json = { fingerprint: this.fingerprint, transaction: bytesToHex(bytes) };
    writeDurably(this.path(key), `${JSON.stringify(json)}\n`);
    return Promise.resolve();
  }

  private path(key: string): string {
    checkName("--once key", key, 128);
    return join(this.directory, `${key}.json`);
  }
}
