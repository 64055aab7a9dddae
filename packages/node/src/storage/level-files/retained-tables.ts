/**
 * N-403: a compaction reads tables without verifying them, and writes the result with new checksums. A running
 * node therefore keeps a hard link to every table until it has verified the table once more after LevelDB has
 * deleted it.
 */
import { existsSync, linkSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { FileOnDisk } from "./table.ts";

export function retainedDirectory(database: string): string {
  return join(database, "retained");
}

export function retainedPath({ path }: FileOnDisk): string {
  return join(retainedDirectory(dirname(path)), basename(path));
}

/** Does nothing if LevelDB has already deleted the table. */
export function retain(table: FileOnDisk): void {
  mkdirSync(retainedDirectory(dirname(table.path)), { recursive: true });
  try {
    linkSync(table.path, retainedPath(table));
  } catch (error) {
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    if (code !== "ENOENT" && code !== "EEXIST") throw error;
  }
}

/** The retained tables that are no longer part of the database. */
export function replacedTables(database: string, live: readonly FileOnDisk[]): readonly FileOnDisk[] {
  const directory = retainedDirectory(database);
  const liveNames = new Set(live.map((it) => basename(it.path)));
  return (existsSync(directory) ? readdirSync(directory) : []).flatMap((name) => {
    const path = join(directory, name);
    const size = liveNames.has(name) ? undefined : statSync(path, { throwIfNoEntry: false })?.size;
    return size === undefined ? [] : [{ path, size }];
  });
}
