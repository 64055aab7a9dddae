/** Whole-file operations that segments and chunk files share. */
import { dirname } from "node:path";
import type { Disk, DiskFile } from "../disk.ts";

export function readWholeFile(disk: Disk, path: string): Uint8Array {
  using file = disk.open(path, "read");
  return file.read(0, file.size());
}

/** Opens a file for `use`, and syncs it afterwards. */
export async function changeFile(
  disk: Disk,
  path: string,
  use: (file: DiskFile) => Promise<void> | void,
): Promise<void> {
  using file = disk.open(path, "write");
  await use(file);
  await file.sync();
}

/**
 * Creates or replaces a file atomically, so that recovery never sees a partial one. There is one temporary
 * name per file extension, which the next call reuses if a crash leaves it behind.
 */
export async function createFile(disk: Disk, path: string, parts: Iterable<Uint8Array>): Promise<void> {
  const temporary = path.replace(/\d+(\.\w+)$/, "new$1");
  await changeFile(disk, temporary, async (file) => {
    file.truncate(0);
    let position = 0;
    for (const part of parts) {
      await file.writeAsync(part, position);
      position += part.length;
    }
  });
  disk.rename(temporary, path);
  await disk.syncDirectory(dirname(path));
}
