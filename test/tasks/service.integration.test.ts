import { writeFileSync } from "node:fs";
import * as remanufacture from "@touchmark/tasks/remanufacture";
import * as service from "@touchmark/tasks/service";
import { expect } from "vitest";
import { type Story, taskStories } from "./support/story.ts";

async function make(story: Story, title: string, quantity: number): Promise<void> {
  await story.run(
    `production job start "${title}" --stock --quantity ${quantity} --machine mia-printer --as mia`,
  );
  await story.run(`production job finish "${title}" --as mia`);
}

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

/** Cy has bought WHEEL-HUB-2 with a deposit of 5.00 EUR, and returns WHEEL-HUB-1. */
async function returnCore(story: Story): Promise<void> {
  await makeHubs(story);
  await sell(story, "WHEEL-HUB-1", "cy");
  await sell(story, "WHEEL-HUB-2", "cy", "--price 12 --core-deposit 5");
  await story.example(remanufacture.returnCore);
}

taskStories(["service", "remanufacture"], {
  async "a pump counts its hours, and a workshop exchanges its impeller"(story) {
    for (const title of ["Pump", "Impeller"])
      await story.run(`design create ${title}.stl --title ${title} --price 0 --policy open --as ada`);
    await story.example(service.declareServicePlan);
    expect(await story.read(service.showServicePlan)).toContain("Counts hours");
    await story.run("service plan Impeller --life-limit hours=9000 --as ada");
    await make(story, "Pump", 1);
    await make(story, "Impeller", 2);
    await story.run("unit install IMPELLER-1 --into PUMP-1 --slot rotor --as mia");
    await story.run("key create pump-counter --insecure-plain-keys");
    await story.run("service authorise PUMP-1 --to certifier --as mia");
    const { unit } = await story.example(service.bindMeter);
    story.advance("6d");
    expect(await story.example(service.submitReading)).toMatchObject({ usage: "120 hours" });
    expect(await story.read(service.listDueServices)).toMatch(/IMPELLER-1 +PUMP-1 +life +hours +120 +9000/);
    story.advance("1d");
    const signed = await story.run(`service meter sign ${unit} hours=130 --device pump-counter`);
    writeFileSync("readings.jsonl", signed.repeat(2));
    expect(await story.example(service.relayReadings)).toEqual({ submitted: 1, skippedCount: 1 });

    story.advance("40d");
    await story.example(service.authoriseService);
    await story.example(service.recordService);
    await story.example(service.revokeService);
    expect(await story.read(service.showServiceHistory)).toMatch(
      /repair +max +950 hours +\w+ \(IMPELLER-1\)/,
    );
    await story.run("service authorise IMPELLER-1 --to certifier --as mia");
    await story.example(service.certifyTotals);
    await story.example(service.reportDamage);
    expect(await story.read(service.showMeters)).toMatch(/inspect for +Ran dry/);
  },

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
    expect(await story.read(service.showWarrantyClaim)).toMatch(/refund +5\.00 EUR/);
    await story.example(service.closeWarrantyClaim);
    expect(await changes()).toEqual({ mia: -500, cy: 500 });
    // I-5: a suspended owner can still claim and dispute.
    const { proposal } = await story.json("governance proposal create suspend cy --as operator-0");
    await story.run(`governance proposal show ${proposal} --wait --as operator-0`);
    await story.example(service.createWarrantyClaim);
    await story.run('service warranty answer WHEEL-HUB-1 --reject --note "Overloaded" --as mia');
    await story.example(service.disputeWarrantyAnswer);
    await story.example(service.ruleOnWarrantyClaim);
    expect(await story.run("unit show WHEEL-HUB-1 --as cy")).toContain("NOT HONOURED");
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
    const [, arbiter] = /arbiter +(\S+)/.exec(await story.read(remanufacture.showCoreDeposit)) ?? [];
    await story.example(remanufacture.ruleOnCore, { "--as arbiter": `--as ${arbiter}` });
    expect(await changes()).toEqual({ mia: 500 });
  },
});
