import { existsSync, readdirSync, readFileSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import type { Prng } from "@touchmark/core";

/** LevelDB's current log file and its length. Right after a commit, all of it is on disk. */
interface LogEnd {
  readonly file: string;
  readonly bytes: number;
}

export function logEnd(path: string): LogEnd {
  const logs = readdirSync(path).filter((it) => it.endsWith(".log"));
  const file = logs.toSorted().at(-1) ?? "";
  return { file, bytes: statSync(join(path, file)).size };
}

/** Simulates a power failure by cutting LevelDB's logs at random points after the synced end. */
function tearLog(path: string, synced: LogEnd, prng: Prng): void {
  const logs = readdirSync(path).filter((it) => it.endsWith(".log"));
  for (const file of logs.toSorted()) {
    if (file < synced.file) continue;
    const { size } = statSync(join(path, file));
    const minBytes = file === synced.file ? synced.bytes : 0;
    truncateSync(join(path, file), prng.between(minBytes, size));
  }
}

/** Simulates a power failure for a stopped process that ran with `watched-disk.ts`. */
export function losePower(path: string, prng: Prng): void {
  // Nothing was written yet.
  if (!existsSync(`${path}.synced`)) return;
  const [file = "", bytes = ""] = readFileSync(`${path}.synced`, "utf8").split(" ");
  tearLog(path, { file, bytes: Number(bytes) }, prng);
}
