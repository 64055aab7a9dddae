/**
 * N-367: the ledger version whose program must run next on a home. The launcher reads this file, because it cannot
 * open the database of a running node.
 */
import { existsSync, readFileSync } from "node:fs";
import { writePrivateFile } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";
import { homePaths, toHomeError } from "./home.ts";

/**
 * Reads the ledger version that the home records. Returns undefined if no program has executed a block for this
 * home. The version of its genesis then applies.
 */
export function readHomeVersion(home: string): number | undefined {
  const path = homePaths(home).ledgerVersion;
  let text: string;
  try {
    if (!existsSync(path)) return undefined;
    text = readFileSync(path, "utf8");
  } catch (error) {
    throw toHomeError(error, path);
  }
  if (/^[1-9]\d{0,4}\n?$/.test(text)) return Number(text);
  const detail = "it must contain a ledger version. Delete it, and the next start writes it again";
  throw new NodeError("CONFIG_INVALID", { at: path, detail });
}

export function writeHomeVersion(home: string, version: number): void {
  const path = homePaths(home).ledgerVersion;
  try {
    writePrivateFile(path, `${version}\n`);
  } catch (error) {
    throw toHomeError(error, path);
  }
}
