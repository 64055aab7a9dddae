import { existsSync, readdirSync, readFileSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import type { Prng } from "@touchmark/core";

/** The file to which LevelDB appends, and how long it is: all of that is on the disk when a commit has just ended. */
export interface LogEnd {
  readonly file: string;
  readonly bytes: number;
}

export function logEnd(path: string): LogEnd {
  const logs = readdirSync(path).filter((it) => it.endsWith(".log"));
  const file = logs.toSorted().at(-1) ?? "";
  return { file, bytes: statSync(join(path, file)).size };
}

/**
 * What a loss of power may do to a folder that nobody writes to: of what was written behind the end that is known to
 * be on the disk, only some beginning is there.
 */
export function tearLog(path: string, synced: LogEnd, prng: Prng): void {
  const logs = readdirSync(path).filter((it) => it.endsWith(".log"));
  for (const file of logs.toSorted()) {
    if (file < synced.file) continue;
    const { size } = statSync(join(path, file));
    const least = file === synced.file ? synced.bytes : 0;
    truncateSync(join(path, file), prng.between(least, size));
  }
}

/** Of a database whose process had watched-disk.ts and is gone. */
export function losePower(path: string, prng: Prng): void {
  // It hadn't written anything yet.
  if (!existsSync(`${path}.synced`)) return;
  const [file = "", bytes = ""] = readFileSync(`${path}.synced`, "utf8").split(" ");
  tearLog(path, { file, bytes: Number(bytes) }, prng);
}
