import { cpSync, readdirSync, rmSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { treeDirectory } from "../../src/storage/page-files.ts";
import { expectedRoots, heightOf, killRepeatedly, runAndKill } from "./crash.ts";
import { temporaryDirectory } from "./threads.ts";

test("N-40 N-49 an executor that is killed while it executes and prunes reaches the same state as an uninterrupted one", async () => {
  await killRepeatedly(join(temporaryDirectory(), "chain"), new Prng(11), 1);
});

test("N-395 a database whose LevelDB log is cut at any point regains its blocks from the block log", async () => {
  const path = join(temporaryDirectory(), "chain");
  await runAndKill({ path, from: 1, last: 8, heights: 7 });
  const roots = expectedRoots(8);
  const log = must(
    readdirSync(path).find((it) => it.endsWith(".log")),
    "LevelDB's log file",
  );
  const prng = new Prng(12);
  for (let i = 0; i < 2; i++) {
    const copy = join(temporaryDirectory(), "cut");
    cpSync(path, copy, { recursive: true });
    truncateSync(join(copy, log), prng.below(statSync(join(path, log)).size));
    // The cut can undo completed flushes, and the node may have deleted the pages of the flush before them.
    rmSync(treeDirectory(copy), { recursive: true });
    expect(await heightOf(copy, roots, { mayBuildTree: true })).toBeGreaterThanOrEqual(7);
  }
});
