import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Folders of a bench: they go with the process, however it ends but by SIGKILL. */
const directories = new Set<string>();
const SIGNALS = ["SIGINT", "SIGTERM"] as const;
const EXIT_INTERRUPTED = 130;
/** A database may still be writing there. */
const TRIES = 10;

/** Who has processes of its own ends them first, and then this one. */
function interrupted(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) === 1) process.exit(EXIT_INTERRUPTED);
}

function removeAll(): void {
  for (const directory of directories) removeDirectory(directory);
}

export function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-bench-"));
  // Only while there is something to remove: what computes without a pause could else not be interrupted.
  if (directories.size === 0) {
    process.on("exit", removeAll);
    for (const signal of SIGNALS) process.on(signal, interrupted);
  }
  directories.add(directory);
  return directory;
}

export function removeDirectory(directory: string): void {
  rmSync(directory, { recursive: true, force: true, maxRetries: TRIES });
  directories.delete(directory);
  if (directories.size > 0) return;
  process.off("exit", removeAll);
  for (const signal of SIGNALS) process.off(signal, interrupted);
}
