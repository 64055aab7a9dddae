/**
 * Makes tests start the node's worker threads from bundles, as a real node does. A thread needs about four times
 * as long to load source files, and many tests start several threads.
 */

import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import threads, { type WorkerOptions } from "node:worker_threads";
import { currentBundles } from "../../scripts/bundle-cache.ts";

/** `modules-worker.ts` is left out. It imports another worker's source file, and must share its modules. */
const WORKER_SOURCE = /\/packages\/(?:node|services|operator)\/src\/.*\/(?!modules-)([\w-]+-worker)\.ts$/;

/** Found on first use, so that tests without workers do not wait for a build. */
let bundles: string | undefined;

function bundleOf(file: string | URL): URL | undefined {
  const name = WORKER_SOURCE.exec(`${file}`)?.[1];
  if (name === undefined) return undefined;
  bundles ??= currentBundles();
  return pathToFileURL(join(bundles, `${name}.mjs`));
}

/** A thread and its ledger must share one copy of the engine. A ledger without a bundle therefore needs sources. */
function withBundles(file: string | URL, options?: WorkerOptions): [string | URL, WorkerOptions | undefined] {
  const source: string | undefined = options?.workerData?.ledgerUrl;
  if (source === undefined) return [bundleOf(file) ?? file, options];
  const ledgerUrl = bundleOf(source)?.href;
  const bundle = ledgerUrl === undefined ? undefined : bundleOf(file);
  if (bundle === undefined) return [file, options];
  return [bundle, { ...options, workerData: { ...options?.workerData, ledgerUrl } }];
}

class BundledWorker extends threads.Worker {
  constructor(file: string | URL, options?: WorkerOptions) {
    super(...withBundles(file, options));
  }
}

// Without isolation, Vitest runs this file again before each test file.
if (threads.Worker.name !== BundledWorker.name) {
  threads.Worker = BundledWorker;
  syncBuiltinESMExports();
}
