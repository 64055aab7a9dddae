/** Attacks on a checkout that is saved for other devices. */

import { getInbox, getInboxNotices, queryMailbox } from "@touchmark/api";
import { Amount, idToText, must } from "@touchmark/core";
import { balances, files, orders } from "@touchmark/state";
import { resolveVersion, TaskClient } from "@touchmark/tasks";
import { enableNotifications } from "@touchmark/tasks/identity";
import { listEnvelopes, readAddress } from "@touchmark/tasks/internal/messages";
import * as shop from "@touchmark/tasks/internal/shop";
import { expect, vi } from "vitest";
import type { Story } from "../../../../../test/support/stories/story.ts";

const ADDRESS = { name: "Cy Young", street: "Torstr. 1", postcode: "10119", town: "Berlin", country: "DE" };

async function openShop(story: Story) {
  await story.run('design create hub.stl --title "Wheel hub" --price 1.00 --as ada');
  await story.run("trade card set --country DE --town Munich --material PLA=0.10:black --as mia");
  const { id: card } = must((await shop.ownRateCards(await story.as("mia")))[0], "a card");
  const { id: version } = await resolveVersion(await story.as("cy"), "Wheel hub");
  const choice = { card, material: "PLA", colour: "black", quantity: 1 };
  const goods = { kind: "design", title: "Wheel hub", version } as const;
  /** Each device has its own empty store. */
  const device = async (name: string, more: Partial<TaskClient["options"]> = {}) =>
    new TaskClient({ ...(await story.as(name)).options, store: undefined, ...more });
  return {
    device,
    async save(name: string, address = ADDRESS, due = 1) {
      const client = await device(name);
      const ticket = await shop.createTicket(client, { currency: "EUR", dueNow: Amount.of(due) });
      const saved = { ...choice, goods, address, ticket };
      await shop.shareCheckout(client, saved);
      return saved;
    },
    buy: (client: TaskClient, { address, ticket }: shop.SharedCheckout) =>
      shop.buyPart(client, { ...choice, version, ...address, ticket }),
  };
}

export const CHECKOUT_STORIES: Readonly<Record<string, (story: Story) => Promise<void>>> = {
  async "two devices that both sign a saved checkout place one order, and nobody else can use its ticket"(
    story,
  ) {
    const { device, save, buy } = await openShop(story);
    const saved = await save("cy");
    expect(await shop.findSharedCheckout(await device("cy"))).toEqual(saved);
    expect(await shop.findSharedCheckout(await device("mia"))).toBeUndefined();
    await expect(buy(await device("max"), saved)).rejects.toMatchObject({ code: "CHECKOUT_ENDED" });

    // The second device orders after the first has passed all its checks, so only the ledger can stop the first.
    let changes: (() => Promise<unknown>) | undefined;
    const review = async () => {
      const { order } = await buy(await device("cy"), saved);
      expect(await readAddress(await device("cy"), order)).toMatchObject({ address: ADDRESS });
      changes = await story.watchBalances("cy");
      return undefined;
    };
    await expect(buy(await device("cy", { review }), saved)).rejects.toMatchObject({ code: "WRONG_STATUS" });
    await expect(buy(await device("cy"), saved)).rejects.toMatchObject({ code: "CHECKOUT_ENDED" });
    // Otherwise a device could change the address, and order again without a ticket.
    await expect(shop.cancelTicket(await device("cy"), saved.ticket)).rejects.toThrow("already ordered");
    expect(await changes?.()).toEqual({ cy: 0 });
    expect(await shop.findSharedCheckout(await device("cy"))).toBeUndefined();
  },

  async "a node cannot read a saved checkout, alter it, or serve an earlier one or another buyer's"(story) {
    const { device, save } = await openShop(story);
    const stored = async (name: string) => listEnvelopes(await device(name), { kinds: ["secret"] }, true);
    await save("cy", { ...ADDRESS, street: "Old Street 2" });
    const earlier = await stored("cy");
    const saved = await save("cy");
    await save("max");
    const [current, foreign, cy] = [await stored("cy"), await stored("max"), await device("cy")];
    const boxes = current.map((it) => Buffer.from(must(it.box, "a box")).toString("latin1"));
    expect([...boxes, (await cy.require(files, saved.ticket)).mediaType].join()).not.toMatch(/Torstr|Wheel/);

    const swapped = current.map((it) => ({ ...it, box: earlier[0]?.box }));
    const call = cy.api.call.bind(cy.api);
    for (const items of [earlier, foreign, swapped, current]) {
      const lying = vi.spyOn(cy.api, "call");
      lying.mockImplementation(async (...request) =>
        Object.is(request[0], queryMailbox) ? { items } : call(...request),
      );
      const found = await shop
        .findSharedCheckout(new TaskClient(cy.options))
        .finally(() => lying.mockRestore());
      expect(found).toEqual(items === current ? saved : undefined);
    }
  },

  async "I-24 the registrar learns of a saved checkout only while the balance covers it, and then only the outcome of its order"(
    story,
  ) {
    const { buy, device, save } = await openShop(story);
    const [cy, registrar] = [await device("cy"), await device("registrar")];
    const query = { participant: await cy.me(), registrar: await registrar.me() };
    await enableNotifications(cy, { registrar: query.registrar });
    const actions = async () =>
      (await registrar.api.call(getInboxNotices, query)).items.map((it) => it.action);
    const { free } = must(
      await cy.get(balances, { account: query.participant, currency: "EUR" }),
      "a balance",
    );
    const { ticket } = await save("cy", ADDRESS, free + 2);
    await story.run("pay transfer cy 0.01 --as mia");
    expect(await actions()).toEqual([]);
    await story.run("pay transfer cy 0.01 --as mia");
    expect(await actions()).toEqual(["shop.checkout"]);
    await shop.cancelTicket(cy, ticket);
    expect(await actions()).toEqual([]);

    const balanceKey = { account: query.participant, currency: "EUR" };
    const before = await cy.require(balances, balanceKey);
    const placed = await buy(cy, await save("cy"));
    const after = await cy.require(balances, balanceKey);

    const order = idToText("ordr", placed.order);
    for (const step of ["accept", "mark-made", "ship"]) await story.run(`order ${step} ${order} --as mia`);

    // The inbox shows what the buyer has paid, with shipping and tax. The arbiter's fee is only a deposit.
    const { terms } = await cy.require(orders, placed.order);
    const inbox = await cy.api.call(getInbox, { participant: query.participant });
    const item = inbox.items.find((it) => it.record === order);
    expect(item?.price?.amount).toBe(before.free - after.free - terms.arbiterFee);

    await story.run(`order receive ${order} --custody-only --as cy`);
    const notice = {
      outcome: expect.stringMatching(/^The buyer pays [\d.]+ EUR for 1 unit/),
      isEnding: expect.any(Boolean),
    };
    expect((await registrar.api.call(getInboxNotices, query)).items).toEqual([
      {
        action: "shop.receive",
        deadline: expect.any(BigInt),
        notice,
        group: "own",
        key: expect.any(Uint8Array),
      },
    ]);
  },
};
