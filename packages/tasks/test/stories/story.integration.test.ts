/** Tests of the harness on which the stories run. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Story } from "../../../../test/support/stories/story.ts";

test("an interrupted payment is made once, and the check fails if the command loses its journal", async () => {
  const story = await Story.start();
  const before = await story.balance("ben");
  await story.interrupted("pay transfer ben 5.00 --as cy");
  expect(await story.balance("ben")).toBe(before + 500);

  const deleteJournal = () => rmSync(join(story.home, "runs"), { recursive: true });
  await expect(story.interrupted("pay transfer ben 5.00 --as cy", deleteJournal)).rejects.toThrow(
    "signed a step twice after an interruption: pay.transfer",
  );
  expect(await story.balance("ben")).toBe(before + 1_500);

  // The second hold has a later deadline, so its operation differs from the first one.
  await expect(
    story.interrupted("pay hold create ben 5.00 --expires 3d --as cy", deleteJournal),
  ).rejects.toThrow("signed a step twice after an interruption: pay.hold");
});

test("a hold expires when the story has advanced to its deadline, and not before", async () => {
  const story = await Story.start();
  const before = await story.balance("cy");
  await story.run("pay hold create ben 5.00 --expires 3d --as cy");
  story.advance("71h");
  expect(await story.balance("cy")).toBe(before - 500);
  story.advance("1h");
  expect(await story.balance("cy")).toBe(before);
});

test("four validators store an encrypted design, and release its key to a licensee", async () => {
  const story = await Story.start({ validators: 4 });
  story.advance("30d");
  await story.interrupted(
    'design create hub.stl --title "Wheel hub" --price 1.00 --policy licensed --as ada',
  );
  await story.interrupted('design licence grant "Wheel hub" --to mia --quantity 1 --as ada');
  await story.run('file download "Wheel hub" --out copy.stl --as mia');
  expect(readFileSync("copy.stl", "utf8")).toBe(readFileSync("hub.stl", "utf8"));
});
