import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../../test/support/sample-size.ts";
import { SUPPORTED_VERSION } from "../../src/engine/versions.ts";
import { registry } from "../../src/modules/all.ts";
import { recordedStories, replayStory } from "../replay/story-roots.ts";
import type { LedgerOptions } from "../support/ledger.ts";
import { StoryLedger } from "../walk/oracle/story-ledger.ts";
import { load, readStoryText, STORIES } from "./files.ts";
import { headAndFields } from "./literals.ts";
import { type Outcome, parseStory, type Row, type Step, type Story } from "./parse.ts";
import { runStory } from "./run.ts";
import { lastVersionOf } from "./setup.ts";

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
    outcome.is === "event" ? ["lot.unblocked", "arbiter.removed"] : [TIMER, "lot.offerExpires"];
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

const VERSIONS = Array.from({ length: SUPPORTED_VERSION }, (_, at) => ({
  version: at + 1,
  recorded: recordedStories(at + 1),
}));
const ADVICE =
  'A rule or a permission of this version changed. See "Changing a running chain" in docs/guide/writing-a-module.md';

test("L-18 every story with a recorded state root still exists", () => {
  const names = VERSIONS.flatMap((it) => Object.keys(it.recorded));
  expect(names).not.toEqual([]);
  expect(names.filter((it) => !STORIES.includes(it))).toEqual([]);
});

describe.each(STORIES)("%s", (file) => {
  const versions = VERSIONS.filter((it) => file in it.recorded || it.version === lastVersionOf(load(file)));
  test.each(versions)(
    "A-9 L-22 L-1024 passes under version $version, with its recorded results",
    ({ version, recorded }) => {
      let violations: readonly string[] = [];
      const withOracle = (options: LedgerOptions) => {
        const ledger = new StoryLedger(options);
        violations = ledger.violations;
        return ledger;
      };
      // The oracle models only the latest version.
      const result = replayStory(file, version, version === SUPPORTED_VERSION ? withOracle : undefined);
      expect(violations).toEqual([]);
      if (file in recorded) expect(result, ADVICE).toEqual(recorded[file]);
    },
  );

  test("cites only rules that exist in docs/spec", () => {
    for (const rule of load(file).rules) expect(SPEC).toContain(`**${rule} `);
  });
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
    ["lot-offer-deadline.story", "| TERMS_CHANGED", "| ok", "transaction: TERMS_CHANGED"],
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
