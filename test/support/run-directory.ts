/** Vitest's global setup for tests on real processes. It provides one temporary directory for the whole run. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";
import { currentBundles } from "../../scripts/bundle-cache.ts";
import { reportCounts } from "./e2e-record/record.ts";

declare module "vitest" {
  interface ProvidedContext {
    readonly rootDirectory: string;
    readonly runDirectory: string;
  }
}

export function setup(project: TestProject): (() => void) | undefined {
  // Projects inherit the root's values, so they all share the directory and its prepared chains.
  const root = project.vitest.getRootProject();
  if ("runDirectory" in root.getProvidedContext()) return undefined;
  // Otherwise every worker would build the same bundles at the start of the run. The chain layer alone has none.
  if (existsSync(join(root.config.root, "packages/operator")))
    process.env["TEST_NODE_BUNDLE"] = join(currentBundles(), "touchmark-node.mjs");
  const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  root.provide("runDirectory", directory);
  root.provide("rootDirectory", root.config.root);
  return () => {
    reportCounts(project.vitest, directory);
    // The node of a shared devnet may still be writing while it shuts down.
    rmSync(directory, { recursive: true, force: true, maxRetries: 20 });
  };
}
