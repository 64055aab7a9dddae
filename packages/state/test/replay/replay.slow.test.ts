import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { recordWalk } from "./record-walk.ts";
import { firstDivergence, readRecording, writeRecording } from "./recording.ts";

const FIXTURES = globSync("fixtures/*.br", { cwd: import.meta.dirname });

test.each(FIXTURES)("L-18 the recorded chain %s replays to the recorded state roots", (file) => {
  expect(firstDivergence(readRecording(join(import.meta.dirname, file)))).toBeUndefined();
});

test("L-18 a recorded walk replays to the same roots, and a changed block is reported by its height", () => {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-replay-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, "walk.br");
  writeRecording(path, recordWalk(1, 30));
  const recording = readRecording(path);
  expect(firstDivergence(recording)).toBeUndefined();

  const changed = recording.blocks.findLastIndex((it) => it.transactions.length > 0);
  const blocks = recording.blocks.map((it, index) => (index === changed ? { ...it, transactions: [] } : it));
  expect(firstDivergence({ ...recording, blocks })).toBe(changed + 1);
});
