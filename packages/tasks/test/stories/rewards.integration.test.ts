import * as rewards from "@touchmark/tasks/rewards";
import { expect } from "vitest";
import { taskStories } from "../../../../test/support/stories/story.ts";

taskStories("rewards", {
  async "a programme pays the claim that its attestor accepts, and not the rejected one"(story) {
    await story.run("design create hub.stl --title Hub --price 0 --policy open --as ada");
    const changes = await story.watchBalances("cy", "mia");
    await story.example(rewards.createReward);
    expect(await changes()).toEqual({ cy: -10_000, mia: 0 });

    await story.run("production job start Hub --stock --quantity 2 --machine mia-printer --as mia");
    await story.run("production job finish Hub --as mia");
    await story.example(rewards.claimRewards);
    await story.example(rewards.acceptRewardClaims);
    await story.example(rewards.rejectRewardClaim);
    expect(await changes()).toEqual({ cy: 0, mia: 200 });
    expect(await story.read(rewards.showReward)).toMatch(/available +98.00 EUR.*REJECTED: /s);
  },
});
