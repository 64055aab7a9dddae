/** The web app in and across channels, on a devnet after the channel demo. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  balances,
  bytesToHex,
  idToText,
  orders,
  ownChannelId,
  publicUnits,
  toId,
  versionTitle,
  type WorkflowClient,
} from "@touchmark/client";
import { must } from "@touchmark/core";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RunningDevnet, startDevnet } from "../devnet-process.ts";
import { seriousViolations } from "./support/accessibility.ts";
import { actAs, card, DESKTOP, overflowOf, PHONE, perform, settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { PASSPHRASE, performWithPassphrase, restoreKey, withoutDevnetService } from "./support/membership.ts";
import { CHANNEL_PAGES, PAGES } from "./support/pages.ts";

const open = useBrowser();
const { TOUCHMARK_SCREENSHOTS } = process.env;
const home = mkdtempSync(join(tmpdir(), "touchmark-web-channels-"));
let devnet: RunningDevnet;
let demo: Awaited<ReturnType<typeof readDemo>>;

/** Mia's clients on both chains, and the records of one of her orders in the channel. */
async function readDemo() {
  const [main, channel] = await Promise.all([
    clientOf("mia", home),
    clientOf("mia", join(home, "channels/supply")),
  ]);
  const { items } = await channel.api.list(orders);
  const order = must(
    items.find((it) => it.record.units.length > 0),
    "an order with a unit",
  );
  const unit = must(order.record.units[0], "a unit");
  const { version, maker } = order.record.terms;
  const ids: Readonly<Record<string, string>> = {
    channel: idToText("chan", await ownChannelId(channel)),
    order: idToText("ordr", order.id),
    id: idToText("ordr", order.id),
    unit: idToText("unit", unit),
    version: idToText("vers", version),
    account: idToText("acct", maker),
  };
  const pathOf = (pattern: string) => pattern.replaceAll(/:(\w+)/g, (all, key) => ids[key] ?? all);
  const title = await versionTitle(channel, version);
  const secrets = [
    ...["order", "unit", "version", "account"].map((it) => pathOf(`:${it}`)),
    ...[order.id, unit, version, maker].map(bytesToHex),
    encodeURIComponent(title),
    new URL(channel.api.url).host,
  ];
  const { serial } = must(await channel.get(publicUnits, unit), "the unit's record");
  const inChannel = (pattern: string) => `/#${channel.chainId}${pathOf(pattern)}`;
  return { main, channel, title, serial, secrets, pathOf, inChannel };
}

beforeAll(async () => {
  devnet = await startDevnet(home, "--demo", "channel");
  demo = await readDemo();
});

afterAll(async () => {
  await devnet.stop();
  rmSync(home, { recursive: true, force: true });
});

function button(page: Page, name: string) {
  return page.getByRole("button", { name, exact: true });
}

async function switchChain(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name: /^Switch chain/ }).click();
  await page.locator(".chain-menu").getByRole("link", { name }).click();
  await button(page, `Switch chain: ${name}`).waitFor();
}

/** Returns a function that lists the channel's secrets that the browser has sent to a node. */
function watchRequests(page: Page): (node: string) => readonly string[] {
  const sent: { readonly url: string; readonly text: string }[] = [];
  page.context().on("request", (it) => {
    const [url, body] = [it.url(), it.postDataBuffer()];
    sent.push({ url, text: `${url} ${JSON.stringify(it.headers())} ${body} ${body?.toString("hex")}` });
  });
  return (node) =>
    demo.secrets.filter((secret) => sent.some((it) => it.url.startsWith(node) && it.text.includes(secret)));
}

async function freeMoney(client: WorkflowClient): Promise<number> {
  return (await client.get(balances, { account: await client.me(), currency: "EUR" }))?.free ?? 0;
}

async function transfer(page: Page, action: string, amount: string, sign: typeof perform): Promise<void> {
  await button(page, action).click();
  await page.getByLabel("Amount").fill(amount);
  await sign(button(page, "Continue"));
}

async function checkLayout(page: Page, name: string): Promise<void> {
  for (const [size, colorScheme] of [
    [PHONE, "dark"],
    [DESKTOP, "light"],
  ] as const) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme });
    expect.soft(await seriousViolations(page), name).toEqual([]);
    expect.soft(await overflowOf(page), name).toBe(0);
    if (TOUCHMARK_SCREENSHOTS !== undefined)
      await page.screenshot({
        path: join(TOUCHMARK_SCREENSHOTS, `${name}-${size.width}.png`),
        fullPage: true,
      });
  }
}

test("N-501, N-502, N-507 every page works in the channel, and the main-chain node learns nothing of it", async () => {
  const page = await open("/", { as: "mia", origin: devnet.url });
  const sentTo = watchRequests(page);
  await switchChain(page, "supply");
  await button(page, "Account menu for mia").waitFor();
  const patterns = [
    // A Digital Link leads to the main chain.
    ...Object.values(PAGES)
      .flat()
      .filter((it) => !it.startsWith("/01/")),
    ...CHANNEL_PAGES,
    `/explorer/search?q=${encodeURIComponent(demo.title)}`,
  ];
  // The demo has no record for the other parameters.
  for (const pattern of new Set(patterns.filter((it) => !demo.pathOf(it).includes(":")))) {
    await page.goto(demo.inChannel(pattern));
    await page.reload();
    await settled(page);
    if (!pattern.endsWith("/unknown"))
      expect.soft(await page.getByRole("alert").allInnerTexts(), pattern).toEqual([]);
    // A browser requests a link's address when the user opens it in a new tab.
    expect.soft(await page.locator('a[href^="/"]').count(), pattern).toBe(0);
  }

  await page.goto(demo.inChannel("/orders"));
  await page
    .locator(`main a[href$="${demo.pathOf("/orders/:order")}"]`)
    .first()
    .click();
  await page.getByRole("link", { name: demo.serial }).first().waitFor();
  await checkLayout(page, "channel-order");
  await switchChain(page, "Main chain");
  await page.getByRole("link", { name: "Orders", exact: true }).click();
  await page.getByRole("heading", { name: "Orders", exact: true }).waitFor();
  await settled(page);
  expect(await page.locator("main").innerText()).not.toContain(demo.title);
  await page.evaluate("history.go(-2)");
  await button(page, "Switch chain: supply").waitFor();
  await page.getByRole("link", { name: demo.serial }).first().waitFor();

  expect(sentTo(demo.channel.api.url)).toEqual(
    expect.arrayContaining([demo.pathOf(":unit"), encodeURIComponent(demo.title)]),
  );
  expect(sentTo(devnet.url)).toEqual([]);
});

test("N-500, N-503, N-504, N-505 a member connects its node, signs in with its key, and moves money", async () => {
  const page = await open("/sign-in", { origin: devnet.url });
  const sentTo = watchRequests(page);
  await settled(page);
  await page.evaluate("localStorage.clear()");
  await withoutDevnetService(page);
  await restoreKey(page, join(home, "keys/mia.json"), "100");
  await page.waitForURL("/inbox");
  await page.goto(demo.inChannel("/orders/:order"));
  await page.waitForURL("/channels");
  await page.getByRole("link", { name: "Connect" }).click();
  for (const [url, message] of [
    [devnet.url, "but the channel supply is"],
    ["http://192.0.2.1", "does not use HTTPS"],
  ]) {
    await page.getByLabel("Node address").fill(`${url}`);
    await button(page, "Connect").click();
    await page.getByRole("alert").getByText(`${message}`).waitFor();
  }
  await checkLayout(page, "channel-connect");
  await page.getByLabel("Node address").fill(demo.channel.api.url);
  await button(page, "Connect").click();

  // The main chain's session is of no use in the channel.
  await page.getByRole("link", { name: "Sign in to the channel" }).click();
  await card(page, "Continue as mia").getByLabel("Passphrase").fill(PASSPHRASE);
  await checkLayout(page, "channel-sign-in");
  await card(page, "Continue as mia").getByRole("button", { name: "Continue" }).click();
  await perform(button(page, "Sign in"));

  const [main, channel] = await Promise.all([freeMoney(demo.main), freeMoney(demo.channel)]);
  await transfer(page, "Deposit EUR", "12.50", performWithPassphrase);
  expect(await freeMoney(demo.channel)).toBe(channel + 1_250);
  await checkLayout(page, "channel-page");
  await switchChain(page, "Main chain");
  await page.goto(demo.pathOf("/channels/:channel"));
  await transfer(page, "Withdraw EUR", "2.50", performWithPassphrase);
  expect([await freeMoney(demo.main), await freeMoney(demo.channel)]).toEqual([
    main - 1_000,
    channel + 1_000,
  ]);

  await switchChain(page, "supply");
  await button(page, "Account menu for mia").click();
  await button(page, "Sign out").click();
  await page.getByRole("heading", { name: "Sign in to the channel supply" }).waitFor();
  expect(await page.getByText("could not be revoked").count()).toBe(0);
  await switchChain(page, "Main chain");
  await page.getByRole("link", { name: "Sign in", exact: true }).waitFor();
  expect(sentTo(devnet.url)).toEqual([]);
});

test("N-500 a node that cannot prove the registered channel is not shown", async () => {
  const page = await open("/", { as: "mia", origin: devnet.url });
  const key = `touchmark.channels ${demo.main.chainId}`;
  const [saved] = JSON.parse(await page.evaluate<string>(`localStorage.getItem("${key}")`));
  await page.route("**/channels?", (route) => route.abort());
  const otherId = idToText("chan", toId("chan", await demo.main.me()));
  const otherValidators = {
    ...saved.trusted,
    validators: demo.main.options.trusted.validators.map(bytesToHex),
  };
  for (const [change, message] of [
    [{ id: otherId }, "does not match the channel's registration"],
    [{ trusted: otherValidators }, "You are not signed in"],
  ] as const) {
    await page.evaluate(`localStorage.setItem("${key}", '${JSON.stringify([{ ...saved, ...change }])}')`);
    // Leaving the app forces a fresh load. A reload would race with the app's own reload for another chain.
    await page.goto("about:blank");
    await page.goto(new URL(demo.inChannel("/orders"), devnet.url).href);
    await page.getByText(message).waitFor();
    await page.getByRole("heading", { name: "Sign in to the channel supply" }).waitFor();
  }
});

test("N-504, N-506 a channel's own node asks for sign-in, denies an outsider, and then shows the passport", async () => {
  const page = await open(demo.pathOf("/p/:unit"), { origin: demo.channel.api.url });
  await withoutDevnetService(page);
  const restore = async (name: string): Promise<void> => {
    await page.getByLabel("Backup file").setInputFiles(join(home, "keys", `${name}.json`));
    await page.getByLabel("Repeat the passphrase").fill(PASSPHRASE);
    await page.getByLabel("Passphrase", { exact: true }).fill(PASSPHRASE);
    await button(page, "Continue").click();
  };
  await restore("cy");
  await page.getByText("has no access to the channel supply").waitFor();
  expect(await card(page, "Restore a backup").count()).toBe(await page.locator(".card").count());
  await restore("mia");
  await perform(button(page, "Sign in"));
  await page.getByText(demo.serial).filter({ visible: true }).first().waitFor();
  await page.getByRole("link", { name: "Channels", exact: true }).click();
  await page.getByText("This page needs the main chain").waitFor();
});

test("N-506 a member discloses a unit from its passport, and the channel's page lists it", async () => {
  const page = await open("/", { as: "mia", origin: devnet.url });
  const sentTo = watchRequests(page);
  await page.goto(demo.inChannel("/p/:unit"));
  await button(page, "Disclose").waitFor();
  await settled(page);
  await checkLayout(page, "channel-passport");
  await button(page, "Disclose").click();
  await page.getByLabel("Title").fill("Disclosed in the browser");
  await button(page, "Continue").click();
  await page.getByText("This is revealed").waitFor();
  await checkLayout(page, "channel-disclose");
  expect(sentTo(devnet.url)).toEqual([]);
  await button(page, "Sign").click();
  await page.waitForURL(/\/p\/dscl1/);
  const { pathname } = new URL(page.url());
  await page.getByText("Disclosed in the browser").filter({ visible: true }).first().waitFor();

  await page.goto(demo.pathOf("/channels/:channel"));
  await card(page, "Disclosures").locator(`a[href$="${pathname}"]`).waitFor();
  await page.goto(pathname.replace("/p/", "/explorer/records/"));
  await page.getByRole("heading", { name: "Disclosed unit of supply" }).waitFor();
  await settled(page);
  await checkLayout(page, "channel-disclosure-record");
  await actAs(page, "cy");
  await switchChain(page, "supply");
  await page.getByRole("heading", { name: "Sign in to the channel supply" }).waitFor();
});
