import { test } from "vitest";
import { STORIES } from "../../../packages/state/test/stories/files.ts";
import { expectSameAsScan } from "./indexing-suite.ts";
import { newSqlite } from "./sqlite-database.ts";
import { PlayedStory } from "./stories.ts";

// Together the stories use every operation, so this finds a record that changes without an event.
test.each(STORIES)("N-201 the index of %s equals one built from a snapshot", async (file) => {
  await expectSameAsScan(new PlayedStory(file), newSqlite);
});
