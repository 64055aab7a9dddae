import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { recordedStories, replayStory } from "../replay/story-roots.ts";
import { load, STORIES } from "./files.ts";
import { headAndFields } from "./literals.ts";
import type { Outcome, Row, Step, Story } from "./parse.ts";
import { runStory } from "./run.ts";

const SPEC_DIRECTORY = join(import.meta.dirname, "../../../../docs/spec");
const SPEC = readdirSync(SPEC_DIRECTORY, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".md"))
  .map((file) => readFileSync(join(SPEC_DIRECTORY, file), "utf8"))
  .join("\n");

/** A story with one wrong expectation, and the line of that expectation. */
interface Mutant {
  readonly line: number;
  readonly story: Story;
}

/** A different outcome, which the row cannot produce. */
function differentOutcome(outcome: Outcome): Outcome {
  const fields = new Map();
  if (outcome.is === "ok") return { is: "refused", name: "WRONG_CHAIN", fields };
  if (outcome.is === "refused") return { is: "ok" };
  const [one, another] =
    outcome.is === "event" ? ["lot.unblocked", "arbiter.removed"] : [TIMER, "unit.offerExpires"];
  return { is: outcome.is, name: outcome.name === one ? another : one, fields };
}

const TIMER = "evidence.depositEnds";

/** Changes each outcome of a row in turn. A row that expects nothing gets a timer. */
function mutateRow(row: Row): readonly (readonly [line: number, row: Row])[] {
  const { line, outcomes } = row;
  const runs = { is: "runs", name: TIMER, fields: new Map() } as const;
  if (outcomes.length === 0)
    return [[line, { ...row, outcomes: [{ line, operationIndex: 0, outcome: runs }] }]];
  return outcomes.map((it, i) => {
    return [
      it.line,
      { ...row, outcomes: outcomes.with(i, { ...it, outcome: differentOutcome(it.outcome) }) },
    ];
  });
}

function mutateExpectation(text: string): string {
  const { head, fields } = headAndFields(text, expect.fail);
  const [field] = fields.keys();
  return field === undefined ? text.replace(/ absent$/, " status=OPEN") : `${head} ${field}=never`;
}

function mutateStep(step: Step): readonly (readonly [line: number, step: Step])[] {
  if (step.is === "epoch") return [];
  if (step.is === "expect") return [[step.line, { ...step, text: mutateExpectation(step.text) }]];
  return step.rows.flatMap((row, i) =>
    mutateRow(row).map(([line, it]) => [line, { ...step, rows: step.rows.with(i, it) }] as const),
  );
}

function mutantsOf(story: Story): readonly Mutant[] {
  return story.steps.flatMap((step, i) =>
    mutateStep(step).map(([line, it]) => ({
      line,
      story: { ...story, steps: story.steps.with(i, it) },
    })),
  );
}

const MUTANT_STRIDE = sampleSize({ quick: 80, full: 1 });

test("a story fails at the right row when any one expectation is changed", () => {
  const mutants = STORIES.flatMap((it) => mutantsOf(load(it)));
  for (const { line, story } of mutants.filter((_, i) => i % MUTANT_STRIDE === 0)) {
    const at = `${story.file}:${line}: `;
    expect(runStory(story, load)?.slice(0, at.length)).toBe(at);
  }
});

const RECORDED = recordedStories();
const ADVICE = "A rule or a permission changed. See docs/guide/changing-a-rule.md";

test("L-18 every story with a recorded state root still exists", () => {
  const names = Object.keys(RECORDED);
  expect(names).not.toEqual([]);
  expect(names.filter((it) => !STORIES.includes(it))).toEqual([]);
});

describe.each(STORIES)("%s", (file) => {
  test("A-9 L-22 L-1024 passes, with its recorded results", () => {
    // The replay throws if the story fails. A new story has no recorded result yet.
    expect(replayStory(file), ADVICE).toMatchObject(RECORDED[file] ?? {});
  });

  test("cites only rules that exist in docs/spec", () => {
    for (const rule of load(file).rules) expect(SPEC).toContain(`**${rule} `);
  });
});
