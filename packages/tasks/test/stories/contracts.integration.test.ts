import * as contracts from "@touchmark/tasks/contracts";
import { expect } from "vitest";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

async function makeBike(story: Story): Promise<void> {
  await story.run("design create bike.stl --title Bike --price 0 --policy open --as ada");
  await story.run("production job start Bike --stock --quantity 1 --machine mia-printer --as mia");
  await story.run("production job finish Bike --as mia");
}

/** Cy has rented the bike for one day, and has declared its return. */
async function returnBike(story: Story): Promise<void> {
  await makeBike(story);
  const terms = "--period-price 12 --period 1d --periods 1 --deposit 100 --arbiter arbiter";
  await story.run(`trade contract create BIKE-1 --to cy ${terms} --as mia`);
  await story.run("trade contract accept BIKE-1 --as cy");
  story.advance("1d");
  await story.run("trade contract return BIKE-1 --as cy");
}

taskStories("contracts", {
  async "a rental that ends early pays for one period, and returns the rest"(story) {
    await makeBike(story);
    const changes = await story.watchBalances("mia", "cy");
    await story.example(contracts.createContract);
    await story.example(contracts.cancelContract);
    await story.example(contracts.createContract);
    await story.example(contracts.rejectContract);
    await story.example(contracts.createContract);
    await story.example(contracts.acceptContract);
    await story.example(contracts.fundContract);
    expect(await changes()).toEqual({ mia: -500, cy: -16_500 });
    expect(await story.read(contracts.showContract)).toMatch(/Funds +60.00 EUR\s+Deposit +100.00 EUR/);

    await story.example(contracts.reportOutage);
    await story.example(contracts.endOutage);
    await story.example(contracts.terminateContract);
    await story.interrupted("trade contract terminate BIKE-1 --as mia");
    story.advance("1d");
    await story.example(contracts.returnContractUnit);
    expect(await story.example(contracts.closeContract)).toMatchObject({ refunded: 14_800, currency: "EUR" });
    expect(await changes()).toMatchObject({ cy: 15_300 });
  },

  async "the preview refuses an invalid offer before its document is stored"(story) {
    await makeBike(story);
    const terms = "--period-price 12 --availability-credit 20 --period 1d --periods 1 --document terms.pdf";
    const files = () => story.run("file list --as mia");
    const before = await files();
    expect(await story.failure(`trade contract create BIKE-1 --to cy ${terms} --as mia`)).toMatch(
      /the availability credit is above the minimum.*not signed/s,
    );
    expect(await files()).toBe(before);
  },

  async "an arbiter refunds the charges for a dead unit, and ends the term"(story) {
    await makeBike(story);
    const changes = await story.watchBalances("mia", "cy");
    const terms = "--period-price 12 --period 10m --periods 7 --deposit 100 --arbiter arbiter";
    await story.run(`trade contract create BIKE-1 --to cy ${terms} --as mia`);
    await story.example(contracts.acceptContract);
    await story.run("dispute create --kind contract BIKE-1 --reason Dead --as cy");
    story.advance("10m");
    expect(await story.read(contracts.showContract)).toMatch(
      /ruling due.*a backup arbiter takes over.*Held until the dispute ends +12.00 EUR/s,
    );
    const ruling =
      "dispute rule --kind contract BIKE-1 --winner customer --end-term --reason Dead --as arbiter";
    expect(await story.failure(ruling)).toMatch(/up to 24.00 EUR of charges are in dispute/);
    await story.run(`${ruling} --waive 24`);
    await story.example(contracts.returnContractUnit);
    await story.example(contracts.closeContract);
    expect(await changes()).toEqual({ mia: -500, cy: 0 });
  },

  async "an arbiter awards the provider a part of the deposit"(story) {
    await returnBike(story);
    const changes = await story.watchBalances("mia", "cy");
    await story.example(contracts.disputeContract);
    const ruling =
      "dispute rule --kind contract BIKE-1 --winner provider --award 101 --reason Repair --as arbiter";
    expect(await story.failure(ruling)).toMatch(/AWARD_TOO_HIGH.*max: 100.00 EUR.*not signed/s);
    await story.example(contracts.ruleOnContract);
    expect(await changes()).toEqual({ mia: 6_500, cy: 4_000 });
  },
});
