/** The web app in a channel with one member, whose main chain is in members mode. */
import { join } from "node:path";
import { bytesSource } from "@touchmark/client/files";
import { Amount, bytesToHex, idToText, must, toId } from "@touchmark/core";
import { DevnetChannel } from "@touchmark/devnet";
import { DOMAINS, loadTasks } from "@touchmark/importer/internal/catalog";
import { linkClients, requestChannelMembership } from "@touchmark/tasks/channels";
import { createDesign } from "@touchmark/tasks/designs";
import { createMachine, finishJob, startJob } from "@touchmark/tasks/production";
import { activateSeals, attachSeals, createSeals } from "@touchmark/tasks/units";
import type { Page } from "playwright-core";
import { afterAll, expect, test } from "vitest";
import { realNodeHost } from "../../../packages/cli/test/support/test-io.ts";
import { answersFor } from "../../../packages/web/test/forms/answers.ts";
import { Screen } from "../../../packages/web/test/forms/screen.ts";
import { checkGeneratedForm, hasGeneratedForm } from "../../../packages/web/test/forms/variants.ts";
import { browserDevnet } from "../../support/devnet.ts";
import { sampleSize } from "../../support/sample-size.ts";
import { checkLayout, VIEWS } from "./support/accessibility.ts";
import {
  alterResponses,
  expectVisible,
  goTo,
  openBrowser,
  recordRequests,
  settled,
} from "./support/browser.ts";
import { button, card, fill, press, submitForm } from "./support/controls.ts";
import { balanceOf, memoryChip } from "./support/devnet.ts";
import { hideDevnetService, NEW_PASSPHRASE_FIELDS } from "./support/membership.ts";
import { ALL_PATHS, readPage } from "./support/pages.ts";

const TITLE = "Confidential winch";
const SERIAL = "WINCH-1";

const devnet = await browserDevnet();
const supply = new DevnetChannel(realNodeHost(), devnet.actors, { size: 1 });
afterAll(() => supply.stop().finally(() => devnet.stop()));
const actors = await supply.start();
const [main, mia] = await Promise.all([devnet.actors.as("mia"), actors.as("mia")]);

/** Mia designs, makes and seals a unit in the channel. */
async function makeUnit() {
  const file = { name: "winch.step", source: bytesSource(Buffer.from(TITLE)) };
  const { version } = await createDesign(mia, {
    file,
    title: TITLE,
    policy: "open",
    currency: "EUR",
    price: Amount.of(0),
  });
  const machineKeys = () => actors.signer("printer");
  const { machine } = await createMachine(mia, {
    type: "fabricator",
    model: "MK4",
    serial: "printer",
    newKey: machineKeys,
  });
  const { job } = await startJob(mia, {
    target: { version },
    type: "stock",
    quantity: 1,
    machine,
  });
  const { unit } = must((await finishJob(mia, { job, serials: [SERIAL] })).units[0], "a unit");
  const sealed = { units: [unit], chips: [memoryChip().chip] };
  await createSeals(await actors.as("sealer"), { chips: sealed.chips });
  await attachSeals(mia, { ...sealed, slot: "body" });
  await activateSeals(await actors.as("ivo"), sealed);
  return { unit, version };
}

const { unit, version } = await makeUnit();
const ids = {
  unit: idToText("unit", unit),
  version: idToText("vers", version),
  account: idToText("acct", actors.account("mia")),
};
const parameters: Readonly<Record<string, string>> = {
  ...ids,
  id: ids.unit,
  channel: idToText("chan", supply.id),
};
const secrets = [
  ...Object.values(ids),
  ...[unit, version, actors.account("mia")].map(bytesToHex),
  encodeURIComponent(TITLE),
  new URL(mia.api.url).host,
];

function pathOf(pattern: string): string {
  return pattern.replaceAll(/:(\w+)/g, (all, key) => parameters[key] ?? all);
}

function inChannel(pattern: string): string {
  return `/#${mia.chainId}${pathOf(pattern)}`;
}

async function switchChain(page: Page, name: string): Promise<void> {
  await button(page, /^Switch chain/).click();
  await page.locator(".chain-menu").getByRole("link", { name }).click();
  await button(page, `Switch chain: ${name}`).waitFor();
}

/** The channel's secrets that the browser has sent to a node. */
function secretsSent(requests: readonly string[], node: string): readonly string[] {
  return secrets.filter((secret) => requests.some((it) => it.startsWith(node) && it.includes(secret)));
}

test("a member deposits money, uses the channel's pages and discloses a unit, and the main-chain node learns only the disclosure", async () => {
  const page = await openBrowser(devnet.url, pathOf("/channels/:channel"), "mia");
  const sent = recordRequests(page);
  const [before, beforeInChannel] = await Promise.all([balanceOf(main), balanceOf(mia)]);
  await submitForm(page, "Deposit EUR", { Amount: "12.50" });
  expect((await balanceOf(main)).free).toBe(before.free - 1_250);
  expect((await balanceOf(mia)).free).toBe(beforeInChannel.free + 1_250);
  await checkLayout(page, "channel", VIEWS[1]);

  await switchChain(page, "supply");
  // A Digital Link leads to the main chain, and the channel has no record for some parameters.
  const all = ALL_PATHS.filter((it) => !it.startsWith("/01/") && !pathOf(it).includes(":"));
  const search = `/explorer/search?q=${encodeURIComponent(TITLE)}`;
  for (const pattern of [...sampleSize({ quick: ["/designs/:version"], full: all }), search, "/p/:unit"]) {
    await readPage(page, inChannel(pattern));
    // A browser requests a link's address when the user opens it in a new tab.
    expect.soft(await page.locator('a[href^="/"]').count(), pattern).toBe(0);
  }
  await page.reload();
  await button(page, "Disclose").click();
  await page.getByLabel("Title").fill("Winch");
  await button(page, "Continue").click();
  await page.getByText("This is revealed").waitFor();
  expect(secretsSent(sent, mia.api.url)).toEqual(
    expect.arrayContaining([ids.unit, encodeURIComponent(TITLE)]),
  );
  expect(secretsSent(sent, devnet.url)).toEqual([]);
  await button(page, "Sign").click();

  // The main chain's passport signs in to no node, so it shows what a visitor sees.
  await page.waitForURL(/\/p\/dscl1/);
  expect(await page.locator(".result h1").innerText()).toBe("Vouched for by a private channel");
  expect(await card(page, "Unit").innerText()).toMatch(/Title \(not verified\)\s+Winch.*Maker\s+mia/s);
  await alterResponses(page, "**/v1/files/*/content", (it) => it.replace("Winch", "Crane"));
  await page.reload();
  expect(await page.locator(".result h1").innerText()).toBe("Not verified");
  expect(await card(page, "Unit").innerText()).not.toMatch(/Winch|Crane/);
});

test("a node that cannot prove the registered channel is not shown", async () => {
  const page = await openBrowser(devnet.url, "/unknown", "mia");
  const key = `touchmark.channels ${main.chainId}`;
  const [saved] = JSON.parse(await page.evaluate<string>(`localStorage.getItem("${key}")`));
  // Otherwise the app would get the true channel from the devnet service again.
  await page.route("**/channels?", (route) => route.abort());
  const otherId = idToText("chan", toId("chan", await main.me()));
  const otherValidators = { ...saved.trusted, validators: main.options.trusted.validators.map(bytesToHex) };
  for (const [change, message] of [
    [{ id: otherId }, "does not match the channel's registration"],
    [{ trusted: otherValidators }, "You are not signed in"],
  ] as const) {
    await page.evaluate(`localStorage.setItem("${key}", '${JSON.stringify([{ ...saved, ...change }])}')`);
    // Leaving the app forces a fresh load. A reload would race with the app's own reload for another chain.
    await page.goto("about:blank");
    await page.goto(new URL(inChannel("/orders"), devnet.url).href);
    await expectVisible(page.getByText(message));
    await page.getByRole("heading", { name: "Sign in to the channel supply" }).waitFor();
  }
});

test("a channel's own node shows a passport only after a member signs in with its key", async () => {
  const page = await openBrowser(mia.api.url, "about:blank");
  await hideDevnetService(page);
  await goTo(page, pathOf("/p/:unit"));
  await settled(page);
  expect(await page.locator("main").innerText()).not.toContain(SERIAL);
  await page.getByLabel("Backup file").setInputFiles(join(devnet.home, "keys/mia.json"));
  await fill(page, NEW_PASSPHRASE_FIELDS);
  await button(page, "Continue").click();
  await button(page, "Sign in").click();
  await press(page, "Sign");
  await page.getByText(SERIAL).filter({ visible: true }).first().waitFor();
});

test("the generated forms of the channel tasks produce inputs that their tasks accept", async () => {
  const membership = { channel: "supply", roles: [], node: undefined };
  const { json } = await requestChannelMembership(await devnet.actors.as("dave"), membership);
  const answers = answersFor(
    { chan: "supply" },
    {
      ...{ Subject: SERIAL, Maker: "mia", Member: "mia", "Proposal of": "mia" },
      Request: new File([JSON.stringify(json)], "request.json"),
    },
  );
  const screen = await Screen.open(linkClients({ main, channel: mia }));
  for (const task of await loadTasks(DOMAINS.channels))
    if (hasGeneratedForm(task)) await checkGeneratedForm(screen, task, answers);
});
