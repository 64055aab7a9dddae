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

/** Skips a table that LevelDB has already deleted. */
export function retain(database: string, tables: readonly FileOnDisk[]): void {
  if (tables.length > 0) mkdirSync(retainedDirectory(database), { recursive: true });
  for (const table of tables) {
    try {
      linkSync(table.path, retainedPath(table));
    } catch (error) {
      const code = error instanceof Error && "code" in error ? error.code : undefined;
      if (code !== "ENOENT" && code !== "EEXIST") throw error;
    }
  }
}

/** The live tables that have no link, and the links of tables that are no longer part of the database. */
export function compareRetained(
  database: string,
  live: readonly FileOnDisk[],
): Record<"unlinked" | "replaced", FileOnDisk[]> {
  const directory = retainedDirectory(database);
  const names = new Set(existsSync(directory) ? readdirSync(directory) : []);
  const unlinked = live.filter((it) => !names.delete(basename(it.path)));
  const replaced = [...names].flatMap((name) => {
    const path = join(directory, name);
    const size = statSync(path, { throwIfNoEntry: false })?.size;
    return size === undefined ? [] : [{ path, size }];
  });
  return { unlinked, replaced };
}
