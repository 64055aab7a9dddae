import * as shop from "@touchmark/tasks/shop";
import { expect } from "vitest";
import { BUYING_STORIES } from "./support/buying-stories.ts";
import { taskStories } from "./support/story.ts";

taskStories("shop", {
  ...BUYING_STORIES,

  async "a buyer reviews a completed order, the maker replies, and the buyer withdraws its text"(story) {
    await story.run("design create hub.stl --title Hub --price 0 --policy open --as ada");
    const { order = "" } = await story.json(
      "order create Hub --maker mia --qty 1 --price 20.00 --due 14d --as cy",
    );
    const ids = { "ordr1…": order };
    await story.run(`order accept ${order} --as mia`);
    expect(await story.failure(`shop review create ${order} --stars 1 --text Early --as cy`)).toContain(
      "SETTLED",
    );
    await story.run(`production job start ${order} --machine mia-printer --as mia`);
    await story.run("production job finish Hub --as mia");
    await story.run(`order ship ${order} --as mia`);
    await story.run(`order receive ${order} --as cy`);

    await story.example(shop.createReview, ids);
    await story.run(`shop review reply ${order} --text "First draft" --as mia`);
    await story.example(shop.replyToReview, ids);
    const list = () => story.run("shop review list mia");
    expect(await list()).toMatch(/5\.0 of 5 from 1 buyer.*Fits perfectly.*Thank you/s);
    await story.example(shop.withdrawReviewText, ids);
    expect(await list()).toMatch(/5\.0 of 5 from 1 buyer.*Thank you/s);
    expect(await list()).not.toContain("Fits perfectly");
  },
});
