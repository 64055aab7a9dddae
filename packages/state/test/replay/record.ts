/**
 * Records random walks as replay fixtures: `pnpm record-chain DIRECTORY SEED...`. Run it once for each released
 * ledger version, before work on the next version starts. Existing fixtures must never be recorded again.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { recordWalk } from "./record-walk.ts";
import { writeRecording } from "./recording.ts";

const OPS_PER_WALK = 2_000;

const [directory, ...seeds] = process.argv.slice(2);
if (directory === undefined || seeds.length === 0) {
  console.error("Usage: pnpm record-chain DIRECTORY SEED...");
  process.exit(2);
}
mkdirSync(directory, { recursive: true });
for (const seed of seeds)
  writeRecording(join(directory, `walk-${seed}.br`), recordWalk(Number(seed), OPS_PER_WALK));
