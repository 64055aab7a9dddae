import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { registry } from "../../src/modules/all.ts";
import { load, STORIES, textOf } from "./files.ts";
import { type Act, type Outcome, parseStory, type Scene, type Story } from "./parse.ts";
import { runStory } from "./run.ts";
import { headAndFields } from "./written.ts";

const SPEC_DIRECTORY = join(import.meta.dirname, "../../../../docs/spec");
const SPEC = readdirSync(SPEC_DIRECTORY, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".md"))
  .map((file) => readFileSync(join(SPEC_DIRECTORY, file), "utf8"))
  .join("\n");

/** The same story, told otherwise in one place, and the line of that place. */
interface Mistold {
  readonly line: number;
  readonly story: Story;
}

/** What comes out of no row that tells of something else. */
function otherwise(outcome: Outcome): Outcome {
  const facts = new Map();
  if (outcome.is === "ok") return { is: "refused", name: "WRONG_CHAIN", facts };
  if (outcome.is === "refused") return { is: "ok" };
  const [one, another] =
    outcome.is === "event" ? ["lot.unblocked", "arbiter.removed"] : [TIMER, "lot.offerExpires"];
  return { is: outcome.is, name: outcome.name === one ? another : one, facts };
}

const TIMER = "evidence.depositEnds";

/** Each of its outcomes told otherwise, one at a time; where nothing comes out, something does. */
function mistoldActs(act: Act): readonly (readonly [line: number, act: Act])[] {
  const { line, outcomes } = act;
  const runs = { is: "runs", name: TIMER, facts: new Map() } as const;
  if (outcomes.length === 0) return [[line, { ...act, outcomes: [{ line, deed: 0, outcome: runs }] }]];
  return outcomes.map((it, i) => {
    return [it.line, { ...act, outcomes: outcomes.with(i, { ...it, outcome: otherwise(it.outcome) }) }];
  });
}

function mistoldLook(text: string): string {
  const { head, fields } = headAndFields(text, expect.fail);
  const [field] = fields.keys();
  return field === undefined ? text.replace(/ gone$/, " status=OPEN") : `${head} ${field}=never`;
}

function mistoldScenes(scene: Scene): readonly (readonly [line: number, scene: Scene])[] {
  if (scene.is === "epoch") return [];
  if (scene.is === "look") return [[scene.line, { ...scene, text: mistoldLook(scene.text) }]];
  return scene.acts.flatMap((act, i) =>
    mistoldActs(act).map(([line, it]) => [line, { ...scene, acts: scene.acts.with(i, it) }] as const),
  );
}

function mistoldOf(story: Story): readonly Mistold[] {
  return story.scenes.flatMap((scene, i) =>
    mistoldScenes(scene).map(([line, it]) => ({
      line,
      story: { ...story, scenes: story.scenes.with(i, it) },
    })),
  );
}

describe.each(STORIES)("%s", (file) => {
  test("comes out as it is told", () => {
    expect(runStory(load(file), load)).toBeUndefined();
  });

  test("fails at the very row that is told otherwise, whichever that is", () => {
    for (const { line, story } of mistoldOf(load(file))) {
      const at = `${file}:${line}: `;
      expect(runStory(story, load)?.slice(0, at.length)).toBe(at);
    }
  });

  test("cites rules of docs/spec/state.md", () => {
    for (const rule of load(file).rules) expect(SPEC).toContain(`**${rule} `);
  });
});

test("every operation of the ledger succeeds in a story, and every timer runs in one", () => {
  const acts = STORIES.flatMap((it) => load(it).scenes).flatMap((it) => (it.is === "block" ? it.acts : []));
  const good = acts.filter((it) => it.outcomes.every(({ outcome }) => outcome.is !== "refused"));
  const done = new Set(good.flatMap((it) => it.deeds).map((it) => it.kind));
  expect(registry.operations.map((it) => it.name).filter((it) => !done.has(it))).toEqual([]);
  const outcomes = acts.flatMap((it) => it.outcomes).map((it) => it.outcome);
  const run = new Set(outcomes.flatMap((it) => (it.is === "runs" ? [it.name] : [])));
  expect(registry.timers.map((it) => it.name).filter((it) => !run.has(it))).toEqual([]);
});

test("the example of docs/guide/story-tests.md is a story, and comes out as it is told", () => {
  const guide = readFileSync(join(import.meta.dirname, "../../../../docs/guide/story-tests.md"), "utf8");
  const [, example = ""] = guide.split("```\n");
  expect(example).toContain("comes out");
  expect(runStory(parseStory("story-tests.md", example), load)).toBeUndefined();
});

/** What the runner reports of a story in which this text is replaced. */
function report(file: string, was: string, is: string): string | undefined {
  const text = textOf(file);
  expect(text.split(was)).toHaveLength(2);
  return runStory(parseStory(file, text.replace(was, is)), load);
}

describe("a report names the row and what came out instead", () => {
  test.each([
    ["mass-balance.story", "left=25 moved=75", "left=26 moved=75", "left is 25"],
    ["all-or-nothing.story", "INSUFFICIENT_FUNDS free=60", "INSUFFICIENT_FUNDS free=61", "free is 60"],
    ["offer-in-time.story", "| TERMS_CHANGED", "| ok", "the transaction: TERMS_CHANGED"],
    ["redemption.story", "| HOLD_OWNED", "| NOT_YOURS", "NOT_YOURS is told, but the transaction: HOLD_OWNED"],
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
      "to=Cy} runs: ok delegation.expired, and no row",
    ],
    ["recovery.story", "due=@8 d", "due=@8 d 1 ns", "due=@8 d}"],
    [
      "seats.story",
      "key(validator of Cert2) gone",
      "key(validator of Cert2) status=LEAVING",
      "there is none",
    ],
  ])("%s with %j as %j: %s", (file, was, is, expected) => {
    const line = textOf(file).slice(0, textOf(file).indexOf(was)).split("\n").length;
    const told = report(file, was, is);
    expect(told).toContain(expected);
    // A row that goes on in the next line has the number of its first.
    expect([line, line - 1].some((it) => told?.startsWith(`${file}:${it}: `))).toBe(true);
  });
});
