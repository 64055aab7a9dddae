import { cpSync, readdirSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { expectedRoots, heightOf, killRepeatedly, runAndKill } from "./crash.ts";
import { temporaryDirectory } from "./threads.ts";

/** Each process takes about a second to start. */
const TIMEOUT_MS = 90_000;

test("N-40 an executor that is killed repeatedly reaches the same state as an uninterrupted one", {
  timeout: TIMEOUT_MS,
}, async () => {
  await killRepeatedly(join(temporaryDirectory(), "chain"), new Prng(11), 5);
});

test("N-395 a database whose LevelDB log is cut at any point regains its blocks from the block log", {
  timeout: TIMEOUT_MS,
}, async () => {
  const path = join(temporaryDirectory(), "chain");
  await runAndKill({ path, from: 1, heights: 40 });
  const roots = expectedRoots();
  const log = must(
    readdirSync(path).find((it) => it.endsWith(".log")),
    "LevelDB's log file",
  );
  const prng = new Prng(12);
  for (let i = 0; i < 4; i++) {
    const copy = join(temporaryDirectory(), "cut");
    cpSync(path, copy, { recursive: true });
    truncateSync(join(copy, log), prng.below(statSync(join(path, log)).size));
    expect(await heightOf(copy, roots)).toBeGreaterThanOrEqual(40);
  }
});
