/**
 * N-403: a file that records damage found in a database. A compaction can copy damaged data into a table with
 * valid checksums, so the finding must outlast the damaged file and any restart. Repair replaces the whole
 * directory, and the marker with it.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { syncPath } from "../../runtime/durable-file.ts";
import { corruptFile } from "./encoding.ts";

const MARKER = "DAMAGED";

export function markDamaged(directory: string, detail: string): void {
  const path = join(directory, MARKER);
  if (existsSync(path)) return;
  writeFileSync(path, detail, { flush: true });
  syncPath(directory);
}

export function requireUndamaged(directory: string): void {
  const path = join(directory, MARKER);
  if (existsSync(path)) throw corruptFile(directory, readFileSync(path, "utf8"));
}
