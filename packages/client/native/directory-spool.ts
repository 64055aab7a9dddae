import { open, readdir, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Spool } from "@touchmark/client/files";
import { createDirectory, errnoOf, syncParentDirectory } from "@touchmark/light/native";
import { pathSource } from "./path-source.ts";

/** A transfer that has not been resumed for a week is assumed to be abandoned. */
const ABANDONED_AFTER_MS = 7 * 24 * 3_600_000;

function ignoreMissing(error: unknown): undefined {
  if (errnoOf(error) === "ENOENT") return undefined;
  throw error;
}

async function removeAbandoned(directory: string): Promise<void> {
  for (const name of await readdir(directory)) {
    const found = await stat(join(directory, name)).catch(ignoreMissing);
    if (found !== undefined && found.mtimeMs < Date.now() - ABANDONED_AFTER_MS) {
      await rm(join(directory, name), { force: true });
    }
  }
}

/** N-197: a spool with one file per entry, so that a transfer resumes after the process is killed. */
export function directorySpool(directory: string): Spool {
  return {
    read: (name) => pathSource(join(directory, name)).catch(ignoreMissing),
    async append(name, bytes) {
      createDirectory(directory);
      await removeAbandoned(directory);
      await using handle = await open(join(directory, name), "a", 0o600);
      for await (const chunk of bytes) await handle.appendFile(chunk);
      await handle.sync();
    },
    async rename(from, to) {
      await rename(join(directory, from), join(directory, to));
      await syncParentDirectory(join(directory, to));
    },
    remove: (name) => rm(join(directory, name), { force: true }),
  };
}
