import { must } from "@touchmark/core";
import * as remanufacture from "@touchmark/tasks/remanufacture";
import * as service from "@touchmark/tasks/service";
import { expect } from "vitest";
import { inboxLines } from "../../../../test/support/stories/inbox-lines.ts";
import { make } from "../../../../test/support/stories/stock.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

async function sell(story: Story, serial: string, to: string, flags = ""): Promise<void> {
  await story.run(`unit transfer ${serial} --to ${to} ${flags} --as mia`);
  await story.run(`unit accept ${serial} --as ${to}`);
}

/** Mia owns two wheel hubs. */
async function makeHubs(story: Story): Promise<void> {
  const terms = "--price 0 --policy open --material PLA=18g..22g --tolerance width=40mm+-0.1mm";
  await story.run(`design create hub.stl --title "Wheel hub" ${terms} --as ada`);
  await make(story, "Wheel hub", 2);
}

/** The inbox and `show` agree on the deposit's next step. The page's card has the same fields as `show`. */
async function expectNextStep(story: Story, name: string, role: string): Promise<void> {
  const item = (await inboxLines(story, name)).find((it) => it.action.startsWith("core."));
  const { record, deadline, otherwise } = must(item, `the item of ${name}`);

  const line = `service core show ${record} --as mia`;
  expect(await story.json(line)).toMatchObject({ deadline });
  const text = (await story.run(line)).replaceAll(/\s+/g, " ");
  expect(text).toContain(`for the ${role} to`);
  expect(text).toContain(otherwise);
}

/** Cy has bought WHEEL-HUB-2 with a deposit of 5.00 EUR, and returns WHEEL-HUB-1. */
async function returnCore(story: Story): Promise<void> {
  await makeHubs(story);
  await sell(story, "WHEEL-HUB-1", "cy");
  await sell(story, "WHEEL-HUB-2", "cy", "--price 12 --core-deposit 5");
  await expectNextStep(story, "cy", "buyer");
  await story.example(remanufacture.returnCore);
  await expectNextStep(story, "mia", "seller");
}

taskStories("remanufacture", {
  async "a maker restores a unit, and its buyer claims under the warranty"(story) {
    await makeHubs(story);
    await story.example(remanufacture.repairUnit);
    await story.example(remanufacture.reconditionUnit);
    await story.run('production machine create GAUGE-1 --type instrument --model "Gauge" --as mia');
    await story.run("production machine calibrate GAUGE-1 --as auditor");
    await story.example(remanufacture.grantRemanufacture, { "--to max": "--to mia", "0.40": "0.20" });
    const changes = await story.watchBalances("mia", "cy");
    await story.example(remanufacture.remanufactureUnit, { "--as mia": "--instrument GAUGE-1 --as mia" });
    expect(await changes()).toEqual({ mia: -20, cy: 0 });

    await sell(story, "WHEEL-HUB-1", "cy");
    await story.example(service.createWarrantyClaim);
    await story.example(service.answerWarrantyClaim);
    await story.example(service.closeWarrantyClaim);
    expect(await changes()).toEqual({ mia: -500, cy: 500 });
  },

  async "a seller refunds a deposit, and a supplier recycles the core"(story) {
    await returnCore(story);
    const changes = await story.watchBalances("cy");
    await story.example(remanufacture.refundCoreDeposit);
    expect(await changes()).toEqual({ cy: 500 });
    await sell(story, "WHEEL-HUB-1", "sue");
    expect((await story.example(remanufacture.recycleUnit))["lots"]).toHaveLength(1);
  },

  async "an arbiter awards the deposit for a disputed core to the seller"(story) {
    await returnCore(story);
    const changes = await story.watchBalances("mia");
    await story.example(remanufacture.disputeCore);
    story.advance("1h");
    const [, arbiter = ""] = /^ *arbiter +(\S+)/m.exec(await story.read(remanufacture.showCoreDeposit)) ?? [];
    await expectNextStep(story, arbiter, "arbiter");
    await story.example(remanufacture.ruleOnCore, { "--as arbiter": `--as ${arbiter}` });
    expect(await changes()).toEqual({ mia: 500 });
  },
});
