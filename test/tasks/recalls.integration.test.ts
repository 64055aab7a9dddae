/** The stories of the recalls domain. finance.integration.test.ts explains how to write one. */
import * as recalls from "@touchmark/tasks/recalls";
import { expect } from "vitest";
import { taskStories } from "./support/story.ts";

taskStories("recalls", {
  async "a supplier recalls a lot, pays one refund, repairs one unit and cancels the recall"(story) {
    const { lot } = await story.json("production lot create PVDF 1kg --as sue");
    for (const line of [
      'design create clamp.stl --title "Hose clamp" --price 0 --policy open --material PVDF=8g..12g --as ada',
      "production lot transfer PVDF --to mia --as sue",
      "production lot accept PVDF --as mia",
      'production job start "Hose clamp" --stock --qty 3 --machine mia-printer --as mia',
      'production job finish "Hose clamp" --as mia',
      "unit transfer HOSE-CLAMP-1 --to cy --as mia",
      "unit accept HOSE-CLAMP-1 --as cy",
    ])
      await story.run(line);
    // In members mode, a supplier names a lot that it has sold by its id.
    await story.example(recalls.createRecall, { PVDF: `${lot}` });
    await story.example(recalls.extendRecall);

    await story.run("unit transfer HOSE-CLAMP-3 --to ben --as mia");
    const refusal = await story.attempt("unit accept HOSE-CLAMP-3 --yes --as ben");
    expect(refusal.err).toMatch(/May crack in frost.*unit accept unit1\w+ --acknowledge-recall/s);
    await story.interrupted("unit accept HOSE-CLAMP-3 --acknowledge-recall --as ben");

    const changes = await story.watchBalances("sue", "cy");
    await story.example(recalls.fundRecall);
    await story.example(recalls.acceptRemedy);
    expect(await changes()).toEqual({ sue: -9_000, cy: 450 });
    await story.example(recalls.offerRemedy);
    await story.run("service recall accept HOSE-CLAMP-2 --remedy repair --as mia");

    story.advance("181d");
    expect(await changes()).toEqual({ sue: 8_550, cy: 0 });
    await story.example(recalls.cancelRecall);
    expect(await story.run('service recall show "May crack in frost" --as sue')).toMatch(/status +WITHDRAWN/);
  },
});
