import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { registry } from "../../src/ledger/ledger.ts";
import { load, readStoryText, STORIES } from "./files.ts";
import { parseStory } from "./parse.ts";
import { runStory } from "./run.ts";

/** stories.slow.test.ts runs every story, and compares it with the recorded results. */
const STORY_STRIDE = 8;

test.each(STORIES.filter((_, at) => at % STORY_STRIDE === 0))("%s passes", (file) => {
  expect(runStory(load(file), load)).toBeUndefined();
});

test("every operation succeeds in some story, and every timer runs in some story", () => {
  const rows = STORIES.flatMap((it) => load(it).steps).flatMap((it) => (it.is === "block" ? it.rows : []));
  const successful = rows.filter((it) => it.outcomes.every(({ outcome }) => outcome.is !== "refused"));
  const done = new Set(successful.flatMap((it) => it.operations).map((it) => it.kind));
  expect(registry.operations.map((it) => it.name).filter((it) => !done.has(it))).toEqual([]);
  const outcomes = rows.flatMap((it) => it.outcomes).map((it) => it.outcome);
  const run = new Set(outcomes.flatMap((it) => (it.is === "runs" ? [it.name] : [])));
  expect(registry.timers.map((it) => it.name).filter((it) => !run.has(it))).toEqual([]);
});

test("the example in docs/guide/story-tests.md passes", () => {
  const guide = readFileSync(join(import.meta.dirname, "../../../../docs/guide/story-tests.md"), "utf8");
  const [, example = ""] = guide.split("```\n");
  expect(example).toContain("| result");
  expect(runStory(parseStory("story-tests.md", example), load)).toBeUndefined();
});

/** Runs a story with one piece of text replaced, and returns the failure. */
function report(file: string, original: string, replacement: string): string | undefined {
  const text = readStoryText(file);
  expect(text.split(original)).toHaveLength(2);
  return runStory(parseStory(file, text.replace(original, replacement)), load);
}

describe("a failure names the row and the actual result", () => {
  test.each([
    ["mass-balance.story", "left=25 moved=75", "left=26 moved=75", "left is 25"],
    ["all-or-nothing.story", "INSUFFICIENT_FUNDS free=60", "INSUFFICIENT_FUNDS free=61", "free is 60"],
    ["lot-sold.story", "| TERMS_CHANGED", "| ok", "transaction: TERMS_CHANGED"],
    ["redemption.story", "| HOLD_OWNED", "| NOT_YOURS", "expected NOT_YOURS, got transaction: HOLD_OWNED"],
    [
      "role-voted.story",
      "code=NOT_ENOUGH_VOTES",
      "code=NOT_FOUND",
      "{proposal.failed proposal=one code=NOT_ENOUGH",
    ],
    [
      "delegation.story",
      "; runs delegation.expires from=Mia to=Cy",
      "",
      "unexpected timer {delegation.expires from=Mia to=Cy}: ok delegation.expired",
    ],
    ["recovery.story", "due=@8 d", "due=@8 d 1 ns", "due=@8 d}"],
    [
      "validator-joins.story",
      "key(validator of Cert2) absent",
      "key(validator of Cert2) status=LEAVING",
      "the entry does not exist",
    ],
  ])("%s with %j replaced by %j: %s", (file, original, replacement, expected) => {
    const line = readStoryText(file).slice(0, readStoryText(file).indexOf(original)).split("\n").length;
    const failure = report(file, original, replacement);
    expect(failure).toContain(expected);
    // A row with continuation lines is reported at its first line.
    expect([line, line - 1].some((it) => failure?.startsWith(`${file}:${it}: `))).toBe(true);
  });
});
