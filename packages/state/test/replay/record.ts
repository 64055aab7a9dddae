import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LEDGER_VERSION } from "@touchmark/engine";
import { load, STORIES } from "../stories/files.ts";
import { lastVersionOf } from "../stories/setup.ts";
import { SERIES_SEED } from "../walk/themes/all.ts";
import { recordWalk } from "./record-walk.ts";
import { writeRecording } from "./recording.ts";
import { replayStory, storyResultsFile } from "./story-roots.ts";

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, SERIES_SEED];
const OPS_PER_WALK = 2_000;

/** Replaces the random walks and the stories' roots of the latest ledger version. */
export function recordChains(): void {
  // Everything runs before the first write, so that a failure leaves the fixtures as they were.
  const stories = STORIES.filter((it) => lastVersionOf(load(it)) === LEDGER_VERSION);
  const roots = Object.fromEntries(stories.map((it) => [it, replayStory(it, LEDGER_VERSION)]));
  const walks = SEEDS.map((seed) => [`walk-${seed}.br`, recordWalk(seed, OPS_PER_WALK)] as const);
  const directory = join(import.meta.dirname, `fixtures/version-${LEDGER_VERSION}`);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  writeFileSync(storyResultsFile(LEDGER_VERSION), `${JSON.stringify(roots, undefined, 2)}\n`);
  for (const [name, walk] of walks) writeRecording(join(directory, name), walk);
}
