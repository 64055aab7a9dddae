import { readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex } from "@touchmark/core";
import { load } from "../stories/files.ts";
import { playStory } from "../stories/run.ts";
import { probePermissions } from "./permission-probe.ts";
import { ROOT_PREFIX_BYTES } from "./recording.ts";

interface StoryResult {
  /** The start of the final state root, which also commits to all receipts (L-34). */
  readonly root: string;
  readonly permissions: string;
}

/** Maps each story to its result. Unlike random walks, the stories run every operation and timer. */
export const STORY_RESULTS_FILE = join(import.meta.dirname, "fixtures/stories.json");

export function recordedStories(): Readonly<Record<string, StoryResult>> {
  return JSON.parse(readFileSync(STORY_RESULTS_FILE, "utf8"));
}

/** L-1024: runs a story, which must pass. */
export function replayStory(file: string): StoryResult {
  let endProbe = () => "";
  const { ledger } = playStory(load(file), load, {
    beforeLast(it) {
      endProbe = probePermissions(it);
    },
  });
  return { root: bytesToHex(ledger.commitment.root.subarray(0, ROOT_PREFIX_BYTES)), permissions: endProbe() };
}
