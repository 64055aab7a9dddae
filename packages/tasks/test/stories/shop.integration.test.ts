import { readFileSync } from "node:fs";
import { op } from "@touchmark/client";
import { bytesSource } from "@touchmark/client/files";
import { Amount, assert, DAY, idToText, must, ZERO_DIGEST } from "@touchmark/core";
import { orders } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import { readTracking, sendPartDetails } from "@touchmark/tasks/internal/messages";
import * as shop from "@touchmark/tasks/internal/shop";
import * as trade from "@touchmark/tasks/trade";
import { expect } from "vitest";
import { pdfText } from "../../../../test/support/pdf.ts";
import { type Story, taskStories } from "../../../../test/support/stories/story.ts";
import { BUYING_STORIES } from "./shop/buying-stories.ts";
import { CHECKOUT_STORIES } from "./shop/checkout-stories.ts";

const ADDRESS = '--name "Cy Young" --street "Torstr. 1" --town Berlin --country DE';

/** Orders Cy's own file from Mia, at the card's lowest price and with a size that is too small. */
async function orderUnderstatedPart(story: Story): Promise<string> {
  const [cy, mia] = await Promise.all([story.as("cy"), story.as("mia")]);
  const { id: card, record } = must((await shop.ownRateCards(mia))[0], "a card");
  const size = { dimensions: { width: 1, depth: 1, height: 1 }, volume: 1, surface: 6 };
  const price = shop.quote(
    record,
    { size, fundBps: await cy.parameter("fundBps") },
    { quantity: 1, country: "DE" },
  );
  assert(price.kind === "quote", "the card has a price");
  const { material, colour, unitPrice, lines } = price;
  const file = { name: "hub.stl", source: bytesSource(readFileSync("hub.stl")) };
  const { version } = await cy.run("part", "hub", (run) =>
    shop.registerPart(cy, run, { file, currency: "EUR" }),
  );
  const receipt = await cy.submit("buy", "hub", () =>
    op("order.buy", {
      ...{
        card,
        revision: record.revision,
        version,
        quantity: 1,
        material,
        colour,
        country: "DE",
        unitPrice,
      },
      ...{
        shipping: lines.shipping,
        tax: lines.tax,
        addressDigest: ZERO_DIGEST,
        maxDuesPerUnit: Amount.of(0),
      },
    }),
  );
  const { order } = receipt.event("order.placed");
  await sendPartDetails(cy, order, {
    ...size,
    fileName: "hub.stl",
    unit: "mm",
    size: [1, 1, 1],
    isWatertight: true,
  });
  return idToText("ordr", order);
}

async function printed(story: Story, line: string): Promise<string> {
  return pdfText(readFileSync((await story.json(line))["file"] ?? ""));
}

taskStories("shop", {
  async "a maker publishes a card, and accepts, makes and ships an order that the buyer receives"(story) {
    await story.run('design create hub.stl --title "Wheel hub" --price 1.00 --policy licensed --as ada');
    await story.example(shop.setRateCard);
    expect(await story.failure("trade card set --town Munich --country DE --as mia")).toContain(
      "already have",
    );
    const changes = await story.watchBalances("ada");
    const spent = await story.watchBalances("cy");
    const { order = "" } = await story.json(`order buy "Wheel hub" --quantity 2 ${ADDRESS} --as cy`);
    await story.example(shop.withdrawRateCard);
    expect(await story.failure(`order packing-slip ${order} --as mia`)).toContain("after accepting");
    expect(await printed(story, `order receipt ${order} --out early.pdf --as mia`)).not.toContain("Torstr");

    await story.example(trade.acceptOrder);
    expect(await story.example(shop.checkPurchaseFile)).toMatchObject({ isPriceCovered: true });
    await story.example(shop.markPurchaseMade);
    expect(await story.failure('order ship "Wheel hub" --tracking 1 --as mia')).toContain("no carrier");
    expect(await story.failure('order ship "Wheel hub" --carrier DHL --link dhl.de/1 --as mia')).toContain(
      "starting with https://",
    );
    await story.example(trade.shipOrder, { "--as": "--carrier DHL --tracking 00340434161094042557 --as" });
    const cy = await story.as("cy");
    const { id } = await resolve(cy, orders, order);
    expect(await readTracking(cy, id)).toMatchObject({ carrier: "DHL", number: "00340434161094042557" });
    expect(await story.example(trade.receiveOrder)).toMatchObject({ status: "SETTLED" });
    expect(await changes()).toEqual({ ada: 200 });
    expect(await printed(story, 'order receipt "Wheel hub" --as cy')).toContain(
      `Total paid ${(-Number((await spent())["cy"]) / 100).toFixed(2)} EUR`,
    );
    const slip = await printed(story, 'order packing-slip "Wheel hub" --as mia');
    expect(slip).toMatch(/DHL.*Torstr\. 1.*WHEEL-HUB-2/);
    expect(slip).not.toContain("EUR");
    expect(await story.run("unit thread WHEEL-HUB-2 --as cy")).toContain("by its own declaration");
  },

  async "a maker is warned of a low price, finds a false size and leaves, and a buyer reports a lost parcel"(
    story,
  ) {
    await story.run('design create hub.stl --title "Wheel hub" --price 0 --policy open --as ada');
    await story.run("trade card set --town Munich --country DE --material PLA=50:black --as mia");
    const changes = await story.watchBalances("cy", "mia");
    const order = await orderUnderstatedPart(story);
    await story.run('trade card set "FDM printing" --setup-fee 9 --as mia');
    const { err } = await story.attempt(`order accept ${order} --as mia`);
    expect(err).toMatch(/less than your rate card asks.*has not sent a delivery address/s);
    await story.run('trade card set "FDM printing" --setup-fee 3 --as mia');
    expect(await story.json(`order check-file ${order} --as mia`)).toMatchObject({ isPriceCovered: false });
    await story.example(trade.leaveOrder, { '"Wheel hub"': order });
    expect(await changes()).toEqual({ cy: 0, mia: 0 });
    expect(await printed(story, `order receipt ${order} --as cy`)).toMatch(
      /Cancelled.*Refunded.*Total paid 0.00/,
    );

    await story.run('trade card set "FDM printing" --material PLA=0.1:black --lead-time 2d --as mia');
    const { order: second = "" } = await story.json(`order buy "Wheel hub" ${ADDRESS} --as cy`);
    const { terms } = (await resolve(await story.as("cy"), orders, second)).record;
    expect(terms.dueAt - terms.acceptBy).toBe(DAY);
    for (const verb of ["accept", "mark-made", "ship"]) await story.run(`order ${verb} "Wheel hub" --as mia`);
    expect(await story.example(trade.disputeOrder)).toMatchObject({ status: "DISPUTED" });
  },

  ...BUYING_STORIES,
  ...CHECKOUT_STORIES,

  async "a buyer reviews a completed order, the maker replies, and the buyer withdraws its text"(story) {
    await story.run("design create hub.stl --title Hub --price 0 --policy open --as ada");
    const { order = "" } = await story.json(
      "order create Hub --maker mia --quantity 1 --price 20.00 --due 14d --as cy",
    );
    const ids = { "ordr1…": order };
    await story.run(`order accept ${order} --as mia`);
    expect(await story.failure(`order review create ${order} --stars 1 --text Early --as cy`)).toContain(
      "SETTLED",
    );
    await story.run(`production job start ${order} --machine mia-printer --as mia`);
    await story.run("production job finish Hub --as mia");
    await story.run(`order ship ${order} --as mia`);
    await story.run(`order receive ${order} --as cy`);

    await story.example(shop.createReview, ids);
    await story.run(`order review reply ${order} --text "First draft" --as mia`);
    await story.example(shop.replyToReview, ids);
    const list = () => story.read(shop.listReviews);
    expect(await list()).toMatch(/5\.0 of 5 from 1 buyer.*Fits perfectly.*Thank you/s);
    await story.example(shop.withdrawReviewText, ids);
    expect(await list()).toMatch(/5\.0 of 5 from 1 buyer.*Thank you/s);
    expect(await list()).not.toContain("Fits perfectly");
  },
});
