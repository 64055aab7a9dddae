import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { firstDivergence, readRecording } from "./recording.ts";

const FIXTURES = join(import.meta.dirname, "fixtures");
const FILES = readdirSync(FIXTURES, { recursive: true, encoding: "utf8" }).filter((it) => it.endsWith(".br"));

test.each(FILES)("L-18: the recorded chain %s replays to the recorded state roots", (file) => {
  expect(firstDivergence(readRecording(join(FIXTURES, file)))).toBeUndefined();
});

test("the replay reports the height of a block that executes differently", () => {
  const recording = readRecording(join(FIXTURES, FILES[0] ?? ""));
  const changed = recording.blocks.findIndex((it, index) => index > 10 && it.transactions.length > 0);
  const blocks = recording.blocks.map((it, index) => (index === changed ? { ...it, transactions: [] } : it));
  expect(firstDivergence({ ...recording, blocks })).toBe(changed + 1);
});
