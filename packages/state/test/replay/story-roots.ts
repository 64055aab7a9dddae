import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex } from "@touchmark/core";
import type { Ledger } from "../support/ledger.ts";
import { ROOT_PREFIX_BYTES } from "./recording.ts";

/** Maps each story to `storyRoot`. Unlike random walks, the stories run every operation and timer. */
export const STORY_ROOTS_FILE = "stories.json";

/** The start of a story's final state root, which also commits to all of its receipts (L-34). */
export function storyRoot(ledger: Ledger): string {
  return bytesToHex(ledger.commitment.root.subarray(0, ROOT_PREFIX_BYTES));
}

/** The recorded roots of every ledger version. */
export function recordedStoryRoots(): readonly (readonly [story: string, root: string])[] {
  const cwd = join(import.meta.dirname, "fixtures");
  return globSync(`*/${STORY_ROOTS_FILE}`, { cwd }).flatMap((file) =>
    Object.entries<string>(JSON.parse(readFileSync(join(cwd, file), "utf8"))),
  );
}
