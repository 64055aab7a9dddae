/**
 * Records random walks and the stories' roots as replay fixtures: `pnpm record-chain DIRECTORY`. Run it for each
 * new ledger version. The fixtures of a released version must never be recorded again.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { load, STORIES } from "../stories/files.ts";
import { playStory } from "../stories/run.ts";
import { SERIES_SEED } from "../walk/generator.ts";
import { recordWalk } from "./record-walk.ts";
import { writeRecording } from "./recording.ts";
import { STORY_ROOTS_FILE, storyRoot } from "./story-roots.ts";

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, SERIES_SEED];
const OPS_PER_WALK = 2_000;

const [directory] = process.argv.slice(2);
if (directory === undefined || existsSync(directory)) {
  console.error("Usage: pnpm record-chain DIRECTORY\nThe directory must not exist yet.");
  process.exit(2);
}
mkdirSync(directory, { recursive: true });
const roots = Object.fromEntries(STORIES.map((it) => [it, storyRoot(playStory(load(it), load).ledger)]));
writeFileSync(join(directory, STORY_ROOTS_FILE), `${JSON.stringify(roots, undefined, 2)}\n`);
for (const seed of SEEDS) writeRecording(join(directory, `walk-${seed}.br`), recordWalk(seed, OPS_PER_WALK));
