import { writeFileSync } from "node:fs";
import * as service from "@touchmark/tasks/service";
import { expect } from "vitest";
import { make } from "../../../../test/support/stories/stock.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

/** Mia refunds one claim, and an arbiter upholds a second claim that she rejects. */
async function claimUnderWarranty(story: Story): Promise<void> {
  await story.run('design create hub.stl --title "Wheel hub" --price 0 --policy open --as ada');
  await story.run('service plan "Wheel hub" --warranty 730d --as ada');
  await story.run('order create "Wheel hub" --maker mia --quantity 1 --price 12.00 --as cy');
  for (const step of ["order accept", "production job start", "production job finish", "order ship"])
    await story.run(`${step} "Wheel hub" --as mia`);
  await story.run('order receive "Wheel hub" --as cy');
  const changes = await story.watchBalances("mia", "cy");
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
}

taskStories("service", {
  async "a pump counts its hours, a workshop exchanges its impeller, and a buyer claims under a warranty"(
    story,
  ) {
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

    await claimUnderWarranty(story);
  },
});
