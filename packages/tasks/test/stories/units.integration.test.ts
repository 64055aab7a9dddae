/** The stories of the units domain. finance.integration.test.ts explains how to write one. */
import { writeFileSync } from "node:fs";
import { systemTimer } from "@touchmark/client";
import type { AnyTask } from "@touchmark/tasks";
import * as units from "@touchmark/tasks/units";
import { expect, onTestFinished, vi } from "vitest";
import { claimPorts } from "../../../../test/support/ports.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

const PUBLISH_HUB =
  'design create hub.stl --title "Wheel hub" --price 1.00 --policy open --tolerance bore=8mm+-0.1mm --as ada';

const CODE = /\b(?:[0-9A-Z]{5}-){3}[0-9A-Z]{5}\b/;

/** Mia makes wheel hubs for Cy's order. */
async function makeForOrder(story: Story, flags = ""): Promise<void> {
  await story.run(PUBLISH_HUB);
  await story.run(`order create "Wheel hub" --maker mia --price 10.00 ${flags} --as cy`);
  for (const step of ["order accept", "production job start", "production job finish"])
    await story.run(`${step} "Wheel hub" --as mia`);
}

/** Mia retires the activated seal of her unit, and activates the next one in another slot. */
async function makeWithUnsealedSlot(story: Story, requiresSeal: boolean): Promise<void> {
  await makeForOrder(story, `--require-seal ${requiresSeal} --seal-activation maker`);
  await story.run("unit seal create --count 2 --as sealer");
  await story.run("unit seal attach WHEEL-HUB-1 --slot lid --as mia");
  await story.run("unit seal retire WHEEL-HUB-1 --as mia");
  await story.run("unit seal attach WHEEL-HUB-1 --slot base --as mia");
}

async function deliver(story: Story): Promise<void> {
  await story.run('order ship "Wheel hub" --as mia');
  await story.run('order receive "Wheel hub" --as cy');
}

/** Runs the verifier of NFC tags until the test ends, and returns its URL. */
async function startVerifier(story: Story): Promise<string> {
  // The verifier sleeps in a loop, which must not move the clock.
  vi.mocked(systemTimer.sleep).mockRestore();
  const port = (await claimPorts()) + 1;
  await story.run("unit ntag create-key master.key");
  writeFileSync("integrations.yaml", `port: ${port}\nntag:\n  master-key-file: master.key\n`);
  await story.run(
    "participant session create verifier --allow seal.attest --read --expires 90d --as auditor",
  );
  const [interrupt, ready] = [new AbortController(), Promise.withResolvers<void>()];
  const onOut = (text: string) => void (text.includes("Press Ctrl-C") && ready.resolve());
  const ended = story.run("integrations serve --as verifier", { onOut, interrupted: interrupt.signal });
  onTestFinished(async () => {
    interrupt.abort("SIGINT");
    await ended;
  });
  await Promise.race([ready.promise, ended]);
  return `http://127.0.0.1:${port}/ntag`;
}

/**
 * Interrupts the task's example at its transaction, and returns its output. The verifier signs that transaction, so
 * the task has no step to resume. A retry must be refused, with the same tap and with a new one.
 */
async function interruptedTap(story: Story, task: AnyTask): Promise<string> {
  const line = `${task.name.replaceAll(".", " ")} ${task.examples[0]}`;
  const tap = async () => writeFileSync("tap.txt", await story.run("unit ntag tap tag.json"));
  const refused = { executed: [], err: expect.stringContaining("WRONG_STATUS") };
  await tap();
  const { executed, out } = await story.runUntilExecuted(line);
  expect(executed).toHaveLength(1);
  expect(await story.runUntilExecuted(line)).toMatchObject(refused);
  await tap();
  expect(await story.runUntilExecuted(line)).toMatchObject(refused);
  story.covered.add(task.name);
  return out;
}

taskStories("units", {
  async "a recipient must name the maker if an offered unit has the serial number of another"(story) {
    await story.run('design create hub.stl --title "Wheel hub" --price 0 --policy open --as ada');
    for (const maker of ["mia", "max"]) {
      await story.run(
        `production job start "Wheel hub" --stock --quantity 1 --machine ${maker}-printer --as ${maker}`,
      );
      await story.run(`production job finish "Wheel hub" --as ${maker}`);
    }
    await story.run("unit transfer WHEEL-HUB-1 --to cy --as max");
    expect(await story.run("unit accept WHEEL-HUB-1 --dry-run --as cy")).toContain("made by max");
    await story.run("unit transfer WHEEL-HUB-1 --to cy --as mia");
    expect(await story.failure("unit accept WHEEL-HUB-1 --as cy")).toContain("matches 2 units");
    await story.run("unit accept WHEEL-HUB-1 --maker max --as cy");
  },

  async "an owner sees which unit is chosen if another unit has the same serial number"(story) {
    await story.run('design create hub.stl --title "Wheel hub" --price 0 --policy open --as ada');
    for (const maker of ["mia", "max"]) {
      await story.run(
        `production job start "Wheel hub" --stock --quantity 1 --machine ${maker}-printer --as ${maker}`,
      );
      await story.run(`production job finish "Wheel hub" --as ${maker}`);
    }
    await story.run("unit transfer WHEEL-HUB-1 --to max --as mia");
    const choice = /2 units have the serial number WHEEL-HUB-1\. This one is +unit1\w+, made by max/;
    for (const step of ["pledge --to financier", "transfer --to cy", "flag"]) {
      const line = `unit ${step} WHEEL-HUB-1 ${step === "flag" ? "lost " : ""}--as max`;
      expect(await story.run(`${line} --dry-run`)).toMatch(choice);
      expect(await story.run(`${line} --maker max --dry-run`)).not.toMatch(choice);
    }
  },

  async "an owner installs, pledges, flags, sells and retires a sealed unit"(story) {
    await makeForOrder(story, "--quantity 2 --terms inspected --inspector ivo");
    await story.run("unit inspect WHEEL-HUB-1 WHEEL-HUB-2 --measure bore=8.02mm --as ivo");
    expect((await story.example<{ seals: string[] }>(units.createSeals)).seals).toHaveLength(10);
    await story.example(units.attachSeals);
    await story.example(units.activateSeals);
    await story.example(units.fingerprintUnit);
    await deliver(story);
    expect(await story.uninterruptedExample(units.scanSeal)).toContain("GENUINE");

    await story.example(units.addUnitNote);
    await story.example(units.setNamingConsent);
    await story.example(units.installUnit);
    await story.example(units.removeUnit);
    await story.example(units.pledgeUnit);
    await story.example(units.releaseUnit);
    await story.example(units.flagUnit);
    await story.example(units.unflagUnit);
    await story.example(units.suspendSeal);
    await story.example(units.resumeSeal);

    const changes = await story.watchBalances("cy", "ben");
    await story.example(units.reportSeal);
    const { cy: bond = 0 } = await changes();
    expect(bond).toBeLessThan(0);
    await story.example(units.ruleOnSeal);
    await story.example(units.retireSeal);

    await story.example(units.transferUnit);
    await story.example(units.cancelUnitTransfer);
    await story.example(units.transferUnit);
    await story.example(units.rejectUnit);
    await story.example(units.transferUnit);
    await story.example(units.acceptUnit);
    expect(await changes()).toEqual({ cy: 1_250, ben: -1_250 });
    await story.example(units.retireUnit, { "--as cy": "--as ben" });
  },

  async "a product with a chip and a code is sold, and the check of its code says to scan the seal"(story) {
    await makeForOrder(story, "--require-seal true");
    await story.run("unit seal create --count 1 --as sealer");
    const [code] = (await story.run("unit code create WHEEL-HUB-1 --as mia")).match(CODE) ?? [];
    await story.run('unit seal attach --order "Wheel hub" --as mia');
    await story.run('order ship "Wheel hub" --as mia');
    expect(await story.run('order receive "Wheel hub" --as cy')).not.toMatch(/warning/i);

    const advice = await story.failure(`unit code check WHEEL-HUB-1 ${code} --as cy`);
    expect(advice).toMatch(/"scan the seal".*unit seal scan/s);
    expect(advice).not.toMatch(/counterfeit|copy/);
    expect(await story.run("unit seal scan WHEEL-HUB-1 --as cy")).toContain("GENUINE");
  },

  async "an owner that has used the code gets a seal from a certifier"(story) {
    await makeForOrder(story);
    await story.run("unit seal create --count 1 --as sealer");
    const [code] = (await story.run("unit code create WHEEL-HUB-1 --as mia")).match(CODE) ?? [];
    await deliver(story);
    expect(await story.run(`unit code check WHEEL-HUB-1 ${code} --as cy`)).toContain("GENUINE");

    const attached = await story.run("unit seal attach WHEEL-HUB-1 --as cy");
    expect(attached).toContain("A certifier must activate");
    await story.run(`unit seal activate ${await story.labelOf("WHEEL-HUB-1")} --as certifier`);
    expect(await story.run("unit seal scan WHEEL-HUB-1 --as cy")).toContain("GENUINE");
  },

  async "a maker cannot ship a unit with an unsealed slot in an order that requires seals"(story) {
    await makeWithUnsealedSlot(story, true);
    const advice = await story.failure('order ship "Wheel hub" --as mia');
    expect(advice).toMatch(/WHEEL-HUB-1 has no active seal in the slot "lid".*unit seal attach/s);
  },

  async "a buyer is warned of an unsealed slot before it takes or pays for the unit"(story) {
    await makeWithUnsealedSlot(story, false);
    await story.run('order ship "Wheel hub" --as mia');

    const warning = "WHEEL-HUB-1: A seal was retired";
    expect(await story.run('order receive "Wheel hub" --dry-run --as cy')).toContain(warning);
    expect(await story.run('order receive "Wheel hub" --custody-only --as cy')).toContain(warning);
    expect(await story.run('order confirm "Wheel hub" --dry-run --as cy')).toContain(warning);
  },

  async "a unit that fails inspection is reworked, conceded and scrapped"(story) {
    await makeForOrder(story, "--terms inspected --inspector ivo");
    const fail = () => story.run("unit inspect WHEEL-HUB-1 --measure bore=8.2mm --as ivo");
    await fail();
    await story.example(units.reworkUnit);
    await fail();
    await story.example(units.concedeUnit, { "WHEEL-HUB-1": await story.labelOf("WHEEL-HUB-1") });
    await story.example(units.scrapUnit);
    expect(await story.run("unit show WHEEL-HUB-1 --as mia")).toMatch(/status +SCRAPPED/);
  },

  async "a maker pays the royalty of a unit whose order failed, and labels it"(story) {
    await makeForOrder(story, "--due 2d");
    story.advance("30d");
    const changes = await story.watchBalances("mia");
    await story.example(units.regulariseUnit);
    expect(await changes()).toEqual({ mia: -100 });

    await story.example(units.assignMarket);
    const issued = await story.example(units.createCodes);
    const code = { "7K2MQ-9XW4T-B0HZC-5RD8N": `${issued["code"]}` };
    expect(await story.example(units.checkCode, code)).toMatchObject({ result: "first use" });

    await story.example(units.confirmCompanyPrefix);
    expect(await story.read(units.showCompanyPrefix, { "9521234000013": "9529999" })).toMatch(/holder +max/);
    expect(await story.read(units.showDiversions)).toContain("No sale or scan");
    await story.example(units.revokeCompanyPrefix);
    await story.example(units.authorizeGtin);
    await story.example(units.deauthorizeGtin);
    expect(await story.runUntilExecuted("unit gtin deauthorize 9521234000013 max --as mia")).toMatchObject({
      executed: [],
      err: expect.stringMatching(/brand: mia, .*manufacturer: max\).*There is no such authorisation\./s),
    });
    expect(await story.example(units.assignUnitGtins)).toMatchObject({ serials: ["WHEEL-HUB-1"] });
    await story.example(units.unassignUnitGtin);
    await story.run("production lot create PETG 1kg --as sue");
    await story.example(units.assignLotGtin);
    await story.example(units.unassignLotGtin);
  },

  async "an NFC tag is activated and received with taps"(story) {
    await makeForOrder(story, "--terms inspected --inspector ivo");
    await story.run("unit inspect WHEEL-HUB-1 --measure bore=8.02mm --as ivo");
    const url = await startVerifier(story);
    await story.run(`unit ntag create tag.json --uid 04DE5F1EACC040 --master-key master.key --url ${url}`);
    await story.example(units.registerTag);
    await story.example(units.attachTag);
    expect(await interruptedTap(story, units.activateByTap)).toContain("Activated the seal.");
    await story.run('order ship "Wheel hub" --as mia');
    await story.run('order receive "Wheel hub" --custody-only --as cy');
    const changes = await story.watchBalances("mia", "ada");
    const tap = async () => writeFileSync("tap.txt", await story.run("unit ntag tap tag.json"));
    await tap();
    await story.runUntilExecuted("unit ntag receive tap.txt --as cy");
    // The command stopped between the proof and the confirmation, and only a fresh tap may pay.
    expect(await story.failure("unit ntag receive tap.txt --as cy")).toContain("Tap the tag again");
    expect(await changes()).toEqual({ mia: 0, ada: 0 });
    await tap();
    expect(await story.uninterruptedExample(units.receiveByTap)).toContain("Released the payment.");
    expect(await changes()).toEqual({ mia: 1_485, ada: 100 });
  },
});
