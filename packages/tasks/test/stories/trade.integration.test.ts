/** The stories of the trade domain. finance.integration.test.ts explains how to write one. */
import { MINUTE } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { type AnyTask, type Entries, performTask, TaskClient } from "@touchmark/tasks";
import * as trade from "@touchmark/tasks/trade";
import { expect } from "vitest";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";

function createHub(story: Story, policy = "licensed"): Promise<string> {
  return story.run(`design create hub.stl --title "Wheel hub" --price 1.00 --policy ${policy} --as ada`);
}

async function make(story: Story, title = "Wheel hub", flags = ""): Promise<void> {
  await story.run(`production job start "${title}" ${flags} --as mia`);
  await story.run(`production job finish "${title}" --as mia`);
}

/** Mia publishes a kit for the wheel hub, with a fee of 0.20. */
async function createKit(story: Story) {
  const design = "--price 1.00 --material PLA=10g..60g --tolerance bore=8mm+-0.1mm";
  await story.run(`design create hub.stl --title "Wheel hub" ${design} --as ada`);
  await story.run('design licence grant "Wheel hub" --to mia --tests 1 --as ada');
  await make(story, "Wheel hub", "--test --settings hub.ini");
  await story.run(`unit inspect ${await story.labelOf("WHEEL-HUB-1")} --measure bore=8mm --as ivo`);
  await story.run('production job close "Wheel hub" --as mia');
  const { kit } = await story.json('design kit create "Wheel hub" --settings hub.ini --fee 0.20 --as mia');
  return kit;
}

/** As in the web app, the user answers only in the review. Returns the signed operations. */
async function answerAfter(
  meanwhile: () => unknown,
  { options }: TaskClient,
  task: AnyTask,
  entries: Entries,
): Promise<readonly Op[]> {
  const signed: Op[] = [];
  const review = async () => void (await meanwhile());
  const onSigned = (ops: readonly Op[]) => void signed.push(...ops);
  await performTask(new TaskClient({ ...options, preview: true, review, onSigned }), task, entries);
  return signed;
}

function unwrapped(output: string): string {
  return output.replaceAll(/\s+/g, " ");
}

const CHANGED = { code: "TERMS_CHANGED" };

taskStories("trade", {
  async "a royalty that rises during the review stops an order, an offer and an RFQ"(story) {
    await createHub(story);
    const changes = await story.watchBalances("cy", "mia");
    const requests = [
      ["cy", trade.createOrder, { maker: "mia", unitPrice: "12" }],
      ["mia", trade.createOffer, { unitPrice: "12", leadTime: "7d" }],
      ["cy", trade.createRfq, { maxUnitPrice: "12" }],
    ] as const;
    for (const [at, [name, task, entries]] of requests.entries()) {
      const raise = () => story.run(`design reprice "Wheel hub" --price ${at + 2} --as ada`);
      const answer = answerAfter(raise, await story.as(name), task, { version: "Wheel hub", ...entries });
      await expect(answer, task.name).rejects.toMatchObject(CHANGED);
    }
    expect(await changes()).toEqual({ cy: 0, mia: 0 });
  },

  async "a kit fee that rises during the review stops an open and a sealed bid"(story) {
    const kit = await createKit(story);
    for (const [at, flag] of ["", "--sealed"].entries()) {
      const { rfq } = await story.json(`trade rfq create "Wheel hub" --max-price 15 ${flag} --as cy`);
      const raise = () => story.run(`design kit reprice ${kit} --fee ${at + 1} --as mia`);
      const answer = answerAfter(raise, await story.as("max"), trade.createBid, {
        rfq,
        kit,
        unitPrice: "12",
      });
      await expect(answer, flag).rejects.toMatchObject(CHANGED);
    }
  },

  async "the buyer's summaries show a bid's kit fee, and a bidder can drop a kit whose fee is too high"(
    story,
  ) {
    const kit = await createKit(story);
    const published = await story.run(
      'trade rfq create "Wheel hub" --max-price 15 --closes 1h --choose-within 1d --as cy',
    );
    expect(unwrapped(published)).toMatch(
      /Up to 1\.50 EUR of the winning unit price .* do not reduce the kit fee/,
    );
    await story.run(`trade bid create "Wheel hub" --price 13 --kit ${kit} --as mia`);
    await story.run(`trade bid create "Wheel hub" --price 12 --kit ${kit} --as max`);

    await story.run(`design kit reprice ${kit} --fee 1.51 --as mia`);
    const lower = 'trade bid create "Wheel hub" --price 11 --as mia';
    expect(unwrapped(await story.failure(lower))).toMatch(/1\.51 EUR is above 1\.50 EUR.*--without-kit/);
    expect(await story.failure(`${lower} --kit ${kit} --without-kit`)).toContain("Leave out one");
    await story.run(`${lower} --without-kit`);

    story.advance("2h");
    const chosen = unwrapped(await story.run('trade rfq choose "Wheel hub" --maker max --as cy'));
    expect(chosen).toMatch(/kit fee.* 0\.20 EUR.* do not reduce the kit fee/i);
  },

  async "the bidding period starts after the review"(story) {
    await createHub(story);
    const cy = await story.as("cy");
    const entries = { version: "Wheel hub", maxUnitPrice: "12", closesIn: "5m" };
    const [signed] = await answerAfter(() => story.advance("10m"), cy, trade.createRfq, entries);
    expect(signed?.kind === "rfq.publish" && signed.closesAt - cy.now()).toBeGreaterThan(3n * MINUTE);
  },

  async "an order is refunded unless it is accepted, and an amended order pays for its new quantity"(story) {
    await createHub(story);
    const changes = await story.watchBalances("cy", "mia", "ada");
    for (const end of [trade.cancelOrder, trade.rejectOrder]) {
      await story.example(trade.createOrder);
      expect(await changes()).toEqual({ cy: -4_100, mia: 0, ada: 0 });
      await story.example(end);
      expect(await changes()).toEqual({ cy: 4_100, mia: 0, ada: 0 });
    }
    await story.example(trade.createOrder);
    expect(await story.run("order list --as cy")).toMatch(
      /buyer +maker +ordered +price .*\n.* cy +mia .* 36\.00 EUR/,
    );
    expect(await story.read(trade.showOrder)).toMatch(/next +mia: touchmark order accept/);
    await story.example(trade.acceptOrder);
    const huge = await story.attempt('order propose "Wheel hub" --price 90071992547409 --as cy');
    expect(huge.err).toMatch(/^OVERFLOW/);
    expect(await story.failure('order propose "Wheel hub" --quantity 5 --as cy')).toContain("another order");
    await story.example(trade.proposeOrderChange);
    await story.example(trade.approveOrderChange);
    await make(story);
    expect(await story.failure('order ship "Wheel hub" --carrier DHL --as mia')).toContain("on a rate card");
    await story.example(trade.shipOrder);
    expect(await story.example(trade.receiveOrder)).toMatchObject({ status: "SETTLED" });
    expect(await changes()).toEqual({ cy: -2_400, mia: 2_164, ada: 200 });
  },

  async "the arbiter that the buyer chose rules on a delivery by a carrier"(story) {
    await createHub(story);
    const changes = await story.watchBalances("cy", "arbiter");
    const terms = "--carrier carl --arbiter arbiter --arbiter-fee 6.00";
    await story.run(`order create "Wheel hub" --maker mia --quantity 2 --price 12.00 ${terms} --as cy`);
    await story.run('order accept "Wheel hub" --as mia');
    await make(story);
    await story.run('order ship "Wheel hub" --as mia');
    await story.example(trade.deliverOrder);
    await story.interrupted('order receive "Wheel hub" --custody-only --as cy');
    const failure = (line: string) => story.failure(`dispute ${line} --as cy`);
    expect(await failure('create "No such part" --reason Wrong')).toContain("add --kind order|");
    expect(await failure('rule "Wheel hub" --uphold --reason Wrong')).toContain(
      '--uphold does not apply to the kind "order"',
    );
    expect(await failure('rule "Wheel hub" --winner provider --reason Wrong')).toContain("buyer, maker");
    expect(await failure("create vers1qqqqqqqq --reason Wrong")).toMatch(/--kind appeal or --kind design/);
    expect(await story.example(trade.disputeOrder)).toMatchObject({ status: "DISPUTED" });
    await story.example(trade.noteOrder);
    await story.example(trade.ruleOnOrder, { "--as": "--waive-penalty 100% --as" });
    expect(JSON.stringify(await story.json('order show "Wheel hub" --as cy'))).toContain('"waivedBps":10000');
    await story.interrupted('order approve "Wheel hub" --as cy');
    expect(await changes()).toEqual({ cy: -1_200, arbiter: 600 });
  },

  async "the arbiter of a late order sees the licence, a revoked certificate and a suspension"(story) {
    await story.run(
      'design create hub.stl --title "Wheel hub" --price 1.00 --material ABS=10g..60g --as ada',
    );
    await story.run('design licence grant "Wheel hub" --to mia --quantity 9 --as ada');
    await story.run("participant grant-role mia supplier --as registrar");
    const { lot } = await story.json("production lot create ABS 1kg --as mia");
    const { certificate } = await story.json(
      `certification certificate create lot ${lot} --verdict pass --as certifier`,
    );
    const { order } = await story.json(
      'order create "Wheel hub" --maker mia --quantity 2 --price 12.00 --arbiter arbiter --as cy',
    );
    await story.run(`order accept ${order} --as mia`);
    await make(story);
    await story.run(`certification certificate revoke ${certificate} --reason "Wrong sample" --as certifier`);
    await story.run('design licence revoke "Wheel hub" --holder mia --as ada');
    const { proposal } = await story.json("governance proposal create suspend mia --as operator-0");
    await story.run(`governance proposal show ${proposal} --wait --as operator-0`);
    // The order is due in 14 days, and has a grace period of 7.
    story.advance("21d");
    await story.run(`dispute create ${order} --reason "I was suspended" --as mia`);

    const shown = await story.run(`order show ${order} --as arbiter`);
    const lines = [
      "ada +granted the licence",
      "mia +made 2 units",
      "certifier +revoked the DEV-1 certificate of the lot",
      "ada +revoked the licence",
      "mia +was suspended",
      "The final deadline passed",
      "mia +disputed the order",
    ];
    expect(shown).toMatch(new RegExp(lines.join(".*"), "s"));
    const buyers = JSON.stringify(await story.json(`order show ${order} --as cy`));
    expect(buyers).toContain("was suspended");
    expect(buyers).not.toContain("revoked the licence");
  },

  async "a buyer takes an offer, and pays without scanning the seal"(story) {
    await createHub(story);
    await story.example(trade.createOffer);
    const changes = await story.watchBalances("cy");
    await story.interrupted('order create "Wheel hub" --maker mia --as cy');
    await story.example(trade.cancelOffer);
    await story.run('order accept "Wheel hub" --as mia');
    await make(story);
    await story.run('unit seal attach --order "Wheel hub" --as mia');
    await story.run('order ship "Wheel hub" --as mia');
    await story.run('order receive "Wheel hub" --custody-only --as cy');
    expect(await story.example(trade.confirmOrder)).toMatchObject({ status: "SETTLED" });
    expect(await changes()).toEqual({ cy: -1_200 });
  },

  async "a buyer that cannot activate a replacement seal is advised to ask a certifier"(story) {
    await createHub(story);
    await story.run('order create "Wheel hub" --maker mia --price 12.00 --require-seal false --as cy');
    await story.run('order accept "Wheel hub" --as mia');
    await make(story);

    const attach = 'unit seal attach --order "Wheel hub" --as mia';
    await story.run(attach);
    await story.run('unit seal activate --order "Wheel hub" --as cy');
    await story.run("unit seal retire WHEEL-HUB-1 --as mia");
    await story.run(attach);
    await story.run('order ship "Wheel hub" --as mia');

    const receive = 'order receive "Wheel hub" --as cy';
    const advice = await story.failure(receive);
    expect(advice).toMatch(/WHEEL-HUB-1 has a replacement seal.*certifier.*unit seal activate unit1/s);

    const [activate] = advice.match(/unit seal activate unit1\w+/) ?? [];
    await story.run(`${activate} --as certifier`);
    expect(await story.run(receive)).toContain("Released the payment");
  },

  async "a buyer pays for recalled units only with an acknowledgement"(story) {
    await createHub(story);
    await story.run('order create "Wheel hub" --maker mia --quantity 2 --price 12.00 --as cy');
    await story.run('order accept "Wheel hub" --as mia');
    await make(story);
    await story.run('order ship "Wheel hub" --as mia');
    await story.run('service recall create --design "Wheel hub" --reason "Spokes fail" --as ada');
    const receive = 'order receive "Wheel hub" --as cy';
    await story.run(`${receive} --custody-only`);
    expect(await story.run('order show "Wheel hub" --as cy')).toMatch(/Spokes fail.*changes no payment/s);
    expect((await story.attempt(`${receive} --yes`)).err).toMatch(/Spokes fail.*--acknowledge-warnings/s);
    expect(await story.interrupted(`${receive} --acknowledge-warnings`)).toMatchObject({ status: "SETTLED" });
  },

  async "a sealed bid wins when it is revealed, and a cancelled request without bids costs nothing"(story) {
    await createHub(story);
    const changes = await story.watchBalances("cy");
    await story.example(trade.createRfq);
    await story.example(trade.cancelRfq);
    expect(await changes()).toEqual({ cy: 0 });
    await story.example(trade.createRfq);
    await story.example(trade.createBid);
    expect(await story.read(trade.showMakers)).toMatch(/^mia /m);
    expect(await story.read(trade.showRfqMatches)).toMatch(/^mia .* true /m);
    expect(await story.read(trade.showRfq)).toMatch(/bids +1\n/);
    expect(await story.read(trade.showBestPrice)).toContain("No price");
    expect(await story.example(trade.revealBid)).toMatchObject({ status: "AWARDED" });
    expect(await changes()).toEqual({ cy: -3_950 });
  },

  async "a buyer chooses a bid that is not the lowest"(story) {
    await createHub(story);
    const changes = await story.watchBalances("cy");
    await story.run(
      'trade rfq create "Wheel hub" --max-price 20 --sealed --closes 5m --choose-within 1d --as cy',
    );
    await story.run('trade bid create "Wheel hub" --price 12 --as mia');
    await story.interrupted('trade bid create "Wheel hub" --price 11 --wait --as max');
    await story.run('trade bid reveal "Wheel hub" --as mia');
    expect(await story.example(trade.chooseBid)).toMatchObject({ status: "ACCEPTED" });
    expect(await changes()).toEqual({ cy: -1_700 });
  },

  async "an assembly ships only when its parts are installed, and a settlement states their changes"(story) {
    await createHub(story, "open");
    await make(story, "Wheel hub", "--stock --quantity 2");
    const design = '--title "Wheel module" --price 1.00 --policy open --part "Wheel hub=2"';
    await story.run(`design create module.stl ${design} --as ada`);
    await story.run('order create "Wheel module" --maker mia --price 40.00 --as cy');
    await story.run('order accept "Wheel module" --as mia');
    await make(story, "Wheel module");
    expect(await story.failure('order ship "Wheel module" --as mia')).toContain("touchmark order assemble");
    expect(await story.run('order show "Wheel module" --as cy')).toMatch(/mia: touchmark order assemble/);
    await story.example(trade.assembleOrder);
    const beforeShipping = await story.attempt('order propose "Wheel module" --settle --as mia --json');
    expect(beforeShipping.err).toContain("but does not get custody");
    await story.run('order ship "Wheel module" --as mia');
    const { err } = await story.attempt('order propose "Wheel module" --refund 10% --as cy --json');
    expect(await story.json('order approve "Wheel module" --as mia')).toMatchObject({ status: "SETTLED" });
    expect(err).toContain("Changes to the units' parts so far: 2.");
    expect(err).toContain("The buyer pays for units that it has not accepted, or has returned");
    expect(err).not.toContain("does not get custody");
    expect(err).toContain('"terms":"');
  },

  async "an inspection after a proposal to cancel needs a new proposal"(story) {
    await createHub(story);
    const changes = await story.watchBalances("cy", "ivo");
    await story.run(
      'order create "Wheel hub" --maker mia --price 100 --inspector ivo --inspection-fee 4 --as cy',
    );
    await story.run('order accept "Wheel hub" --as mia');
    await make(story);
    await story.run('order propose "Wheel hub" --cancel --as cy');
    await story.run('unit inspect --order "Wheel hub" --as ivo');

    expect(await story.failure('order approve "Wheel hub" --as mia')).toContain("has earned 4.00 EUR");
    expect(await story.run('order show "Wheel hub" --as cy')).toContain("must propose again");

    await story.run('order propose "Wheel hub" --cancel --as mia');
    await story.run('order approve "Wheel hub" --as cy');
    expect(await changes()).toEqual({ cy: -400, ivo: 400 });
  },

  async "a buyer does not pay for a unit that the maker takes back while the arbiter reviews its ruling"(
    story,
  ) {
    await createHub(story);
    const changes = await story.watchBalances("cy");
    await story.run('order create "Wheel hub" --maker mia --price 100.00 --arbiter arbiter --as cy');
    await story.run('order accept "Wheel hub" --as mia');
    await make(story);
    await story.run('order ship "Wheel hub" --as mia');
    await story.run('order receive "Wheel hub" --custody-only --as cy');
    await story.run('dispute create "Wheel hub" --reason Scratched --as cy');

    const unit = await story.labelOf("WHEEL-HUB-1");
    await story.run(`unit transfer ${unit} --to mia --only custody --as cy`);
    // Storing the reasons needs further reviews, during which the attempt fails.
    const takeBack = () => story.attempt(`unit accept ${unit} --as mia`);
    const entries = { order: "Wheel hub", buyerBps: "0%", feeOnBuyerBps: "0%", text: "The finish is sound" };
    await answerAfter(takeBack, await story.as("arbiter"), trade.ruleOnOrder, entries);

    await story.run('order approve "Wheel hub" --as mia');
    expect(await changes()).toEqual({ cy: 0 });
  },

  async "a maker can leave only an order on its rate card"(story) {
    await createHub(story, "open");
    await story.run("trade card set --town Munich --country DE --as mia");
    const changes = await story.watchBalances("cy", "mia");
    await story.run(
      'order buy "Wheel hub" --name Cy --street "Torstr. 1" --town Berlin --country DE --as cy',
    );
    await story.run('order accept "Wheel hub" --as mia');
    expect(await story.example(trade.leaveOrder)).toMatchObject({ status: "CANCELLED" });
    expect(await changes()).toEqual({ cy: 0, mia: 0 });
    await story.run('order create "Wheel hub" --maker mia --price 12.00 --as cy');
    await story.run('order accept "Wheel hub" --as mia');
    expect(await story.failure('order leave "Wheel hub" --as mia')).toContain("not placed on a rate card");
  },

  async "a buyer gets its money back and the compensation if the maker does not ship"(story) {
    await createHub(story);
    const changes = await story.watchBalances("cy", "mia");
    await story.run('order create "Wheel hub" --maker mia --quantity 2 --price 50.00 --as cy');
    expect((await story.attempt('order accept "Wheel hub" --as mia')).err).toContain(
      "the buyer receives 10.00 EUR",
    );
    await make(story, "Wheel hub", "--quantity 1");
    story.advance("21d");
    story.advance("1m");
    const shown = await story.run('order show "Wheel hub" --as cy');
    expect(shown).toMatch(/status +OVERDUE\n.*to dispute +touchmark dispute create/s);
    expect(shown).toMatch(/The maker \(mia\) can open a dispute.*The buyer pays nothing/s);
    expect(shown).toMatch(/\(early refund\) +50.00.*\(refund\) +50.00.*\(compensation\) +10.00/s);
    expect(await story.failure('order ship "Wheel hub" --as mia')).toContain("You can open a dispute");
    expect(await changes()).toEqual({ cy: -5_500, mia: -1_500 });
    story.advance("1h");
    expect(await changes()).toEqual({ cy: 6_500, mia: 500 });
    expect(await story.run('order show "Wheel hub" --as cy')).toContain("ended without shipping");
  },

  async "a maker disputes a default, and the backup arbiter refunds a part of the inspection"(story) {
    await createHub(story);
    const changes = await story.watchBalances("cy", "mia", "ivo", "backup");
    const terms = "--inspector ivo --inspection-fee 4.00";
    await story.run(`order create "Wheel hub" --maker mia --price 100.00 ${terms} --as cy`);
    await story.run('order accept "Wheel hub" --as mia');
    await make(story);
    await story.run('unit inspect --order "Wheel hub" --as ivo');
    story.advance("21d");
    story.advance("1m");
    const { err } = await story.attempt('dispute create "Wheel hub" --reason "Inspected late" --as mia');
    expect(err).toMatch(/may charge to you +5.00 EUR.*take from your bond +10.00 EUR/s);
    story.advance("61m");
    expect(await story.run("order list --as backup")).toContain("DISPUTED");
    const rule = 'dispute rule "Wheel hub" --winner buyer --refund-inspection 75% --reason No';
    expect(await story.failure(`${rule} --as arbiter`)).toContain("Only backup can do this");
    await story.run(`${rule} --as backup`);
    await story.run('order approve "Wheel hub" --as cy');
    expect(await changes()).toEqual({ cy: 900, mia: -1_500, ivo: 100, backup: 500 });
  },

  async "a buyer that rejects a unit during the notice is advised to dispute, and its confirmation of a late order is a proposal"(
    story,
  ) {
    await createHub(story);
    await story.run('order create "Wheel hub" --maker mia --price 100.00 --as cy');
    await story.run('order accept "Wheel hub" --as mia');
    await make(story);
    story.advance("16d");
    await story.run('order ship "Wheel hub" --as mia');
    story.advance("5d");
    story.advance("1m");
    expect(await story.run('order show "Wheel hub" --as cy')).toContain("receipt not confirmed");
    expect(await story.run("order list --as cy")).toMatch(/OVERDUE \(receipt not confirmed\)/);
    expect(await story.run("unit reject WHEEL-HUB-1 --as cy")).toContain(
      "Unless you open a dispute, you pay",
    );
    await story.run("unit transfer WHEEL-HUB-1 --to cy --only custody --as mia");
    const { out, err } = await story.attempt('order receive "Wheel hub" --as cy');
    expect(err).toContain("only a proposal");
    expect(out).toContain("DELIVERED");
    expect(await story.run('order show "Wheel hub" --as cy')).toMatch(/next +mia: touchmark order approve/);
    expect(await story.json('order approve "Wheel hub" --as mia')).toMatchObject({ status: "SETTLED" });
  },
});
