/** Reads input files and writes the CLI's own files durably. */

import { accessSync, constants, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import type { FileInput } from "@touchmark/client/files";
import { hasCode, pathSource, writeDurably } from "@touchmark/client/native";
import type { Json } from "@touchmark/core";
import { usageError } from "./errors.ts";
import type { Io } from "./io.ts";
import { isObject, type JsonObject } from "./output.ts";

const FILE_BYTES_MAX = 1_048_576;

/** Reads a file, or standard input if the name is `-`. */
export async function readFileOrInput(io: Pick<Io, "readInput">, file: string): Promise<Uint8Array> {
  let bytes: Uint8Array;
  try {
    bytes = file === "-" ? await io.readInput() : readFileSync(file);
  } catch (cause) {
    if (hasCode(cause, "EACCES")) throw cause;
    throw usageError(`cannot read ${file}`, "Check the path, or use - for standard input.", cause);
  }
  if (bytes.length > FILE_BYTES_MAX) {
    throw usageError(`${file} is larger than 1 MiB`, "Check that it is the right file.");
  }
  return Uint8Array.from(bytes);
}

/** A document or design file that a task reads as a stream. */
export async function fileInput(path: string): Promise<FileInput> {
  try {
    accessSync(path, constants.R_OK);
    return { source: await pathSource(path), name: basename(path) };
  } catch (cause) {
    throw usageError(`cannot read ${path}`, "Check that the path is a file that you may read.", cause);
  }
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

/** Reads one of the CLI's own files. */
export function readObjectFile(path: string, advice: string): JsonObject {
  try {
    const json: Json = JSON.parse(readFileSync(path, "utf8"));
    if (isObject(json)) return json;
  } catch (cause) {
    throw usageError(
      cause instanceof SyntaxError ? `${path} is corrupt` : `cannot read ${path}`,
      advice,
      cause,
    );
  }
  throw usageError(`${path} is corrupt`, advice);
}

export function writeJson(path: string, json: Json): void {
  writeDurably(path, `${JSON.stringify(json, undefined, 2)}\n`);
}

/** Writes the file that a flag names. Never overwrites one, because it could be a key. */
export function saveOutput(path: string, content: string | Uint8Array, flag = "--out"): void {
  try {
    writeFileSync(path, content, { flag: "wx" });
  } catch (cause) {
    if (hasCode(cause, "EEXIST")) {
      throw usageError(`${path} already exists`, `Choose another file name with ${flag}.`, cause);
    }
    throw usageError(`cannot write ${path}`, `Choose another file with ${flag}.`, cause);
  }
}
