/** Vitest's global setup for tests on real processes. It provides one temporary directory for the whole run. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

declare module "vitest" {
  interface ProvidedContext {
    readonly runDirectory: string;
  }
}

export function setup(project: TestProject): () => void {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  project.provide("runDirectory", directory);
  // The node of a shared devnet may still be writing while it shuts down.
  return () => rmSync(directory, { recursive: true, force: true, maxRetries: 20 });
}
