import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LevelStore, type LevelStoreOptions } from "@touchmark/node";
import { onTestFinished } from "vitest";

/** Creates a directory that is removed after the test. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Opens a store that is closed after the test. */
export async function openLevelStore(options: LevelStoreOptions): Promise<LevelStore> {
  const store = await LevelStore.open(options);
  onTestFinished(() => store.close());
  return store;
}
