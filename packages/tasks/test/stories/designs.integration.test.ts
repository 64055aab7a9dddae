import * as designs from "@touchmark/tasks/designs";
import { loadSharedReads } from "@touchmark/tasks/internal/views";
import { expect } from "vitest";
import { drawnArbiter } from "../../../../test/support/stories/arbiters.ts";
import { inboxLines } from "../../../../test/support/stories/inbox-lines.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

const publish = (story: Story, flags = "") =>
  story.json(
    `design create hub.stl --title "Wheel hub" --price 2.50 --material PLA=10g..60g ${flags} --as ada`,
  );

taskStories("designs", {
  async "a designer publishes, changes and sells a design, and the buyer pays once"(story) {
    await story.example(designs.createDesign);
    await story.example(designs.addDesignFile);
    await story.example(designs.repriceDesign);
    await story.example(designs.reviseDesign);
    expect(await story.read(designs.showDesign)).toContain("3.00 EUR");
    const { searchCatalogue, showInbox } = await loadSharedReads();
    expect(await story.read(searchCatalogue)).toContain("Wheel hub");
    expect((await story.attempt("design search hub --json")).err).toContain('{"list":{"isProven":false}}');
    await story.example(designs.assignShare);
    await story.example(designs.retireDesign);

    await story.run("design create wheel.stl --title Wheel --price 1.00 --as ada");
    const wheel = { '"Wheel hub"': "Wheel" };
    const changes = await story.watchBalances("ada", "ben");
    for (const end of [designs.cancelDesignSale, designs.rejectDesignSale]) {
      await story.example(designs.createDesignSale, wheel);
      expect(await story.read(designs.showDesignSale, wheel)).toMatch(/offered to +ben/);
      await story.example(end, wheel);
    }
    await story.run("design sale create Wheel --to ben --price 500 --share-keys --as ada");
    expect(await story.read(showInbox, { mia: "ben" })).toContain("design sale accept");
    await story.example(designs.acceptDesignSale, wheel);
    expect(await changes()).toEqual({ ada: 50_000, ben: -50_000 });
  },

  async "a revision keeps the description, unless --description is empty"(story) {
    await publish(story, '--description "Fits a rover"');
    await story.run('design revise "Wheel hub" hub-2.stl --as ada');
    expect(await story.run('design show "Wheel hub"')).toContain("Fits a rover");
    await story.run('design revise "Wheel hub" hub-3.stl --description "" --as ada');
    expect(await story.run('design show "Wheel hub"')).not.toContain("Fits a rover");
  },

  async "a maker gets licences, and publishes the settings of a test job as a kit"(story) {
    await publish(story, "--remix approval --co-author ben=30% --tolerance bore=8mm+-0.1mm");
    await story.example(designs.approveRemix);
    await story.example(designs.confirmAuthorship);
    for (const task of [designs.grantLicence, designs.takeLicence]) {
      await story.example(task);
      await story.example(designs.revokeLicence);
    }

    await story.run('design licence grant "Wheel hub" --to mia --tests 1 --as ada');
    await story.run('production job start "Wheel hub" --test --settings hub.ini --as mia');
    await story.run('production job finish "Wheel hub" --as mia');
    await story.run(`unit inspect ${await story.labelOf("WHEEL-HUB-1")} --measure bore=8mm --as ivo`);
    await story.run('production job close "Wheel hub" --as mia');
    await story.example(designs.createKit);
    await story.example(designs.grantKitLicence);
    await story.run('file download "Wheel hub" --kit --out tested.ini --as max');
    await story.example(designs.repriceKit);
    await story.example(designs.retireKit);
  },

  async "a contester deposits one bond, and the owner appeals the ruling"(story) {
    const { version = "" } = await publish(story);
    await story.example(designs.createContest);
    const arbiter = await drawnArbiter(story, version);
    await story.example(designs.ruleOnContest, {
      "--dismiss": "--uphold",
      "--as arbiter": `--as ${arbiter}`,
    });

    const item = (await inboxLines(story, "ada")).find((it) => it.action === "contest.appeal");
    const shown = (await story.run('design show "Wheel hub" --as ada')).replaceAll(/\s+/g, " ");
    expect(shown).toContain(`open to an appeal until ${item?.deadline}`);

    await story.example(designs.appealContest);
    expect(await story.run('design show "Wheel hub" --as ada')).toContain("appealed by ada");
  },
});
