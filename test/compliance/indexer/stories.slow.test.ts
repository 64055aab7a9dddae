import { test } from "vitest";
import { STORIES } from "../../../packages/state/test/stories/files.ts";
import { makeHistory, START } from "../../../packages/state/test/walk/history.ts";
import { sampleSize } from "../../support/sample-size.ts";
import { expectSameAsScan } from "./indexing-suite.ts";
import { newSqlite } from "./sqlite-database.ts";
import { expectStatementsAddUp } from "./statement-suite.ts";
import { PlayedStory } from "./stories.ts";

const STRIDE = sampleSize({ quick: 40, full: 1 });
const ALWAYS_SAMPLED = [
  // No event names the design of its unlisted part.
  "rate-card.story",
  // It changes custodians.
  "file-contested.story",
  // It renames a part.
  "parts.story",
  // It changes participants without an event.
  "affiliates.story",
];
const SAMPLE = STORIES.filter((it, i) => i % STRIDE === 0 || ALWAYS_SAMPLED.includes(it));

// Together the stories use every operation, so this finds a record that changes without an event.
test.each(SAMPLE)("the index of %s equals one built from a snapshot", async (file) => {
  await expectSameAsScan(new PlayedStory(file), newSqlite);
});

// This finds a payment that no movement accounts for.
test.each(SAMPLE)("the statements of %s add up to the balances", async (file) => {
  await expectStatementsAddUp(new PlayedStory(file).ledger, newSqlite);
});

const WALK_BLOCKS = sampleSize({ quick: 60, full: 1_000 });

test.each(sampleSize({ quick: [1], full: [1, 2] }))(
  "the statements of random walk %i add up to the balances",
  async (seed) => {
    const blocks = makeHistory(seed, WALK_BLOCKS).applied;
    await expectStatementsAddUp({ genesisWrites: START.writes, blocks }, newSqlite);
  },
);
