import { cpSync, readdirSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { must, Prng } from "@touchmark/core";
import { expect, test } from "vitest";
import { expectedRoots, heightOf, killOverAndOver, runAndKill } from "./crash.ts";
import { temporaryDirectory } from "./threads.ts";

/** Each start of a process takes a second. */
const TIMEOUT_MS = 90_000;

test("N-40 an executor that is killed over and over ends where one ends that never was", {
  timeout: TIMEOUT_MS,
}, async () => {
  await killOverAndOver(join(temporaryDirectory(), "chain"), new Prng(11), 5);
});

test("N-40 a folder whose log ends anywhere is at some height, with its root", {
  timeout: TIMEOUT_MS,
}, async () => {
  const path = join(temporaryDirectory(), "chain");
  await runAndKill({ path, from: 1, heights: 40 });
  const roots = expectedRoots();
  const log = must(
    readdirSync(path).find((it) => it.endsWith(".log")),
    "the log",
  );
  const prng = new Prng(12);
  const seen = new Set<number>();
  for (let i = 0; i < 10; i++) {
    const copy = join(temporaryDirectory(), "cut");
    cpSync(path, copy, { recursive: true });
    truncateSync(join(copy, log), prng.below(statSync(join(path, log)).size));
    seen.add(await heightOf(copy, roots));
  }
  expect(seen.size).toBeGreaterThan(3);
});
