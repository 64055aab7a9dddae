/** A lock between processes. Node has no call for file locks, so it uses those of SQLite. */
import { dirname } from "node:path";
import { setTimeout } from "node:timers/promises";
import { createDirectory } from "@touchmark/light/native";
import { InputError, inputErrorFrom } from "../src/errors.ts";
import { Sqlite } from "./sqlite.ts";

/** A process holds a lock for one disk write, so a wait of 30 seconds means that it is suspended. */
const LOCK_ATTEMPTS_MAX = 1_500;
const LOCK_RETRY_MS = 20;
const SQLITE_BUSY = 5;

/**
 * Takes the lock at `path`, or returns undefined if another process holds it. The operating system releases
 * the lock if the process dies.
 */
export function tryLock(path: string): Pick<Sqlite, "close" | typeof Symbol.dispose> | undefined {
  try {
    createDirectory(dirname(path));
    return new Sqlite(path, { setup: "PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE" });
  } catch (cause) {
    if (cause instanceof Error && "errcode" in cause && cause.errcode === SQLITE_BUSY) return undefined;
    const advice = "Check its permissions, or choose another directory.";
    throw inputErrorFrom(cause, `cannot write to ${dirname(path)}`, advice);
  }
}

/** Runs a synchronous action under the lock. */
export async function withFileLock<T>(path: string, action: () => T): Promise<T> {
  for (let attempt = 0; attempt < LOCK_ATTEMPTS_MAX; attempt++) {
    using lock = tryLock(path);
    if (lock !== undefined) return action();
    await setTimeout(LOCK_RETRY_MS);
  }
  throw new InputError(
    `another process holds the lock on ${path}`,
    "Resume or stop the other touchmark command, then try again. Do not delete the file.",
  );
}
