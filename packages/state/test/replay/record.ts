import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { STORIES } from "../stories/files.ts";
import { SERIES_SEED } from "../walk/themes/all.ts";
import { recordWalk } from "./record-walk.ts";
import { writeRecording } from "./recording.ts";
import { replayStory, STORY_RESULTS_FILE } from "./story-roots.ts";

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, SERIES_SEED];
const OPS_PER_WALK = 2_000;

/** Replaces the random walks and the stories' roots. */
export function recordChains(): void {
  // Everything runs before the first write, so that a failure leaves the fixtures as they were.
  const roots = Object.fromEntries(STORIES.map((it) => [it, replayStory(it)]));
  const walks = SEEDS.map((seed) => [`walk-${seed}.br`, recordWalk(seed, OPS_PER_WALK)] as const);
  const directory = join(import.meta.dirname, "fixtures");
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  writeFileSync(STORY_RESULTS_FILE, `${JSON.stringify(roots, undefined, 2)}\n`);
  for (const [name, walk] of walks) writeRecording(join(directory, name), walk);
}
