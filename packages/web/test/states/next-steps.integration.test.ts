/** The inbox, the page and `show` agree on who must act on a record, until when, and what happens otherwise. */
import { must } from "@touchmark/core";
import { h } from "preact";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { operatorDevnet, scratchFile } from "../../../../test/support/devnet.ts";
import { type InboxLine, inboxLines } from "../../../../test/support/stories/inbox-lines.ts";
import * as network from "../../src/network/network.ts";
import { recordHref } from "../../src/records/ids.ts";
import { Pages } from "../../src/shell/pages.tsx";
import { Screen } from "../forms/screen.ts";

const BLOCK_WAIT = { timeout: 60_000, interval: 100 };
const SECOND_MS = 1_000;

interface ShownRfq {
  readonly status: string;
  readonly deadline: string;
  readonly next: { readonly task: string; readonly by?: string };
}

const devnet = await operatorDevnet("manufacturing");
afterAll(async () => {
  await devnet.stop();
  vi.useRealTimers();
});

beforeAll(async () => {
  await devnet.run(
    `design create ${scratchFile("gear.dwg", "gear")} --title Gear --price 1 --policy open --as ada`,
  );
});

/** Returns the actor's inbox item for the record, and checks that the other party has none. */
async function awaitedItem(id: string, actor: string, other: string): Promise<InboxLine> {
  const find = async (name: string) => (await inboxLines(devnet, name)).find((it) => it.record === id);
  const item = await vi.waitFor(async () => must(await find(actor), `the item of ${actor}`), BLOCK_WAIT);
  expect(await find(other)).toBeUndefined();
  return item;
}

async function openAs(viewer: string): Promise<Screen> {
  vi.spyOn(network, "nodeUrl").mockReturnValue(devnet.url);
  return await Screen.open(await devnet.actors.as(viewer));
}

/** The text and the times of the first element of a page that matches the selector. */
async function readPage(screen: Screen, path: string, selector: string) {
  await screen.show(h(Pages, {}), path);
  const element = must(screen.window.document.querySelector(selector) ?? undefined, `${selector} on ${path}`);
  const times = [...element.querySelectorAll("time")].map((it) =>
    Date.parse(it.getAttribute("datetime") ?? ""),
  );
  return { text: element.textContent, seconds: times.map((it) => Math.floor(it / SECOND_MS)) };
}

/** A command's JSON has whole seconds. */
function secondsOf(deadline: string): number {
  return Date.parse(deadline) / SECOND_MS;
}

/** A terminal wraps long sentences. */
async function shownText(line: string): Promise<string> {
  return (await devnet.run(line)).replaceAll(/\s+/g, " ");
}

test("all views give the same due date of an invoice, and the same consequence", async () => {
  await devnet.run("order create Gear --maker mia --quantity 1 --price 100 --payment-terms 60d --as cy");
  for (const step of ["order accept", "production job start", "production job finish", "order ship"]) {
    await devnet.run(`${step} Gear --as mia`);
  }
  const id = must((await devnet.json("order receive Gear --as cy"))["invoice"], "the invoice");

  const { action, deadline, otherwise } = await awaitedItem(id, "cy", "mia");
  expect(action).toBe("invoice.pay");
  expect(await devnet.json(`finance invoice show ${id} --as mia`)).toMatchObject({ dueAt: deadline });
  expect(await shownText(`finance invoice show ${id} --as mia`)).toContain(otherwise);

  const page = await readPage(await openAs("mia"), recordHref(id), "body");
  expect(page.seconds).toContain(secondsOf(deadline));
  expect(page.text).toContain(otherwise);
});

describe("a sealed RFQ whose buyer chooses", () => {
  let id = "";
  const show = () => devnet.json<ShownRfq>(`trade rfq show ${id} --as cy`);

  async function expectAgreement(item: InboxLine, task: string, heading: string): Promise<void> {
    const { deadline, otherwise } = item;
    expect(await show()).toMatchObject({ deadline, next: { task } });
    expect(await shownText(`trade rfq show ${id} --as cy`)).toContain(otherwise);

    const page = await readPage(await openAs("cy"), recordHref(id), ".next-step");
    expect(page.seconds).toEqual([secondsOf(deadline)]);
    expect(page.text).toContain(heading);
    expect(page.text).toContain(otherwise);
  }

  beforeAll(async () => {
    // L-54: a gap of 5 minutes between blocks would postpone the end of bidding.
    const line = "trade rfq create Gear --max-price 20 --sealed --closes 4m --choose-within 1d --as cy";
    id = must((await devnet.json(line))["rfq"], "the RFQ");
  });

  test("waits for the makers in all views while it is open", async () => {
    const item = await awaitedItem(id, "mia", "cy");
    expect(item.action).toBe("rfq.bid");
    await expectAgreement(item, "trade.bid.create", "Makers can bid");
  });

  test("waits for the bidders in all views after bidding closes", async () => {
    await devnet.run(`trade bid create ${id} --price 12 --as mia`);
    vi.useFakeTimers({ toFake: ["Date"], shouldAdvanceTime: true });
    vi.setSystemTime(Date.parse((await show()).deadline) + SECOND_MS);
    await expect.poll(show, BLOCK_WAIT).toMatchObject({ status: "REVEALING" });

    const item = await awaitedItem(id, "mia", "cy");
    expect(item.action).toBe("rfq.reveal");
    await expectAgreement(item, "trade.bid.reveal", "Makers reveal their prices");
  });

  test("waits for the buyer in all views after the last reveal", async () => {
    await devnet.run(`trade bid reveal ${id} --as mia`);

    const item = await awaitedItem(id, "cy", "mia");
    expect(item.action).toBe("rfq.choose");
    await expectAgreement(item, "trade.rfq.choose", "Your turn: choose a bid");
  });
});
