/** The shop's stories about prices and purchases. */
import { Amount, idFromText, isRejection, must } from "@touchmark/core";
import { orders, rateCards, storageUsage } from "@touchmark/state";
import { performTask, resolveVersion, TaskClient } from "@touchmark/tasks";
import { readAddress, readPartDetails } from "@touchmark/tasks/internal/messages";
import { buyPart, designGoods, Market, showQuotes } from "@touchmark/tasks/internal/shop";
import { expect, vi } from "vitest";
import type { Story } from "../../../../../test/support/stories/story.ts";

const ADDRESS = { name: "Cy Young", street: "Torstr. 1", postcode: "10119", town: "Berlin", country: "DE" };
const ADDRESS_FLAGS = '--name "Cy Young" --street "Torstr. 1" --town Berlin --country DE';

/** Max makes parts for less, but Mia has the lower total in Germany. */
async function openShop(story: Story): Promise<void> {
  await story.run('design create hub.stl --title "Wheel hub" --price 1.00 --as ada');
  const card = "trade card set --country DE --material PLA=0.10:black --tax 0% --min-price 0";
  await story.run(`${card} --town Munich --setup-fee 4.00 --shipping DE=3.00:2d --as mia`);
  await story.run(`${card} --town Hamburg --setup-fee 1.00 --shipping DE,FR=9.00:2d --as max`);
}

function orderId(text: string | undefined) {
  const id = idFromText("ordr", text ?? "");
  return must(isRejection(id) ? undefined : id, "an order's id");
}

export const BUYING_STORIES: Readonly<Record<string, (story: Story) => Promise<void>>> = {
  async "an interrupted purchase pays the lowest total once, and its maker gets the address"(story) {
    await openShop(story);
    const listed = await story.read(showQuotes);
    const [, total, deposit] = /^mia +(\S+) EUR +(\S+) EUR .* Munich +50\d .*\nmax /m.exec(listed) ?? [];
    const changes = await story.watchBalances("cy");
    const { order } = await story.example(buyPart);
    expect(await changes()).toEqual({ cy: -Math.round((Number(total) + Number(deposit)) * 100) });
    await story.run(`order accept ${order} --as mia`);
    expect(await readAddress(await story.as("mia"), orderId(order))).toMatchObject({ address: ADDRESS });

    expect(await story.failure('order quote "Wheel hub" --country US')).toContain(
      "deliver this part to United States",
    );
    expect(
      await story.failure(`order buy "Wheel hub" ${ADDRESS_FLAGS} --maker max --colour red --as cy`),
    ).toContain("max cannot make this part in red");
  },

  async "a buyer's file is uploaded only once the order can be paid, and only its maker learns its size"(
    story,
  ) {
    await openShop(story);
    const buy = `order buy --file spare.stl --unit cm ${ADDRESS_FLAGS}`;
    const small = buy.replace("cm", "mm");
    expect(await story.failure(`${buy} --as cy`)).toContain("no maker can make a part of this size");
    expect(await story.failure(`${small} --as alice`)).toContain("you have 0.00 EUR free");
    const alice = await story.as("alice");
    expect(await alice.get(storageUsage, await alice.me())).toBeUndefined();

    const id = orderId((await story.interrupted(`${small} --maker max --as cy`))["order"]);
    const max = await story.as("max");
    expect(await readPartDetails(max, id)).toMatchObject({
      fileName: "spare.stl",
      unit: "mm",
      size: [40, 40, 20],
    });
    expect((await max.api.list(orders)).items).toHaveLength(1);
  },

  async "a price that rises after the buyer has seen it stops the purchase"(story) {
    await openShop(story);
    const { options } = await story.as("cy");
    const changes = await story.watchBalances("cy");
    const entries = { version: "Wheel hub", maker: "mia", ...ADDRESS };
    for (const line of [
      'trade card set "FDM printing" --setup-fee 5.00 --as mia',
      'design reprice "Wheel hub" --price 2 --as ada',
    ]) {
      const client = new TaskClient({ ...options, review: async () => void (await story.run(line)) });
      await expect(performTask(client, buyPart, entries), line).rejects.toMatchObject({
        code: "TERMS_CHANGED",
      });
    }
    for (const shown of [{ maxDueNow: Amount.of(500) }, { revision: 1 }])
      await expect(performTask(new TaskClient(options), buyPart, entries, shown)).rejects.toThrow(
        "have changed",
      );
    expect(await changes()).toEqual({ cy: 0 });
  },

  async "a node that lists false prices changes no quote"(story) {
    await openShop(story);
    const cy = await story.as("cy");
    const { part } = await designGoods(cy, (await resolveVersion(cy, "Wheel hub")).id);
    const totals = async () =>
      (await (await Market.load(cy)).quotes(part, { quantity: 1, country: "DE" })).map((it) => it.total);
    const [honest, page] = [await totals(), await cy.api.list(rateCards)];
    const items = page.items.map((it) => ({ ...it, record: { ...it.record, setupFee: Amount.of(0) } }));
    const list = vi.spyOn(cy.api, "list").mockResolvedValueOnce({ ...page, items });
    expect(await totals()).toEqual(honest);
    expect([honest.length, list.mock.calls.length]).toEqual([2, 1]);
    list.mockRestore();
  },
};
