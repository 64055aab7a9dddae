import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Temporary directories. They are removed when the process exits, unless it is killed with SIGKILL. */
const directories = new Set<string>();
const SIGNALS = ["SIGINT", "SIGTERM"] as const;
const EXIT_INTERRUPTED = 130;
/** Retries, because a database may still be writing. */
const TRIES = 10;

/** If another handler exists, it stops its child processes first and then exits. */
function interrupted(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) === 1) process.exit(EXIT_INTERRUPTED);
}

function removeAll(): void {
  for (const directory of directories) removeDirectory(directory);
}

export function makeDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-bench-"));
  // Install handlers only while needed. A signal handler would make long synchronous work uninterruptible.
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
