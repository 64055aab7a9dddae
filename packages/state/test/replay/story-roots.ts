import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex } from "@touchmark/core";
import { load } from "../stories/files.ts";
import { playStory } from "../stories/run.ts";
import { Ledger } from "../support/ledger.ts";
import { probePermissions } from "./permission-probe.ts";
import { ROOT_PREFIX_BYTES } from "./recording.ts";

interface StoryResult {
  /** The start of the final state root, which also commits to all receipts (L-34). */
  readonly root: string;
  readonly permissions: string;
}

/** Maps each story to its result. Unlike random walks, the stories run every operation and timer. */
export function storyResultsFile(version: number): string {
  return join(import.meta.dirname, `fixtures/version-${version}/stories.json`);
}

export function recordedStories(version: number): Readonly<Record<string, StoryResult>> {
  const file = storyResultsFile(version);
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
}

/** L-1024: runs a story, which must pass, on a chain of this version. */
export function replayStory(file: string, ledgerVersion: number): StoryResult {
  let endProbe = () => "";
  const { ledger } = playStory(load(file), load, {
    create: (options) => new Ledger({ ...options, genesis: { ...options.genesis, ledgerVersion } }),
    beforeLast(it) {
      endProbe = probePermissions(it, ledgerVersion);
    },
  });
  return { root: bytesToHex(ledger.commitment.root.subarray(0, ROOT_PREFIX_BYTES)), permissions: endProbe() };
}
