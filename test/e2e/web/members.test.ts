/** The pages on a node in members mode that has no devnet service, as on a real network. */
import { join } from "node:path";
import { parseMeasurement } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { activeSessions, revokeSession } from "@touchmark/tasks/internal/identity";
import { createPart } from "@touchmark/tasks/parts";
import { createBatch } from "@touchmark/tasks/production";
import type { Page } from "playwright-core";
import { afterAll, expect, test } from "vitest";
import { browserDevnet } from "../../support/devnet.ts";
import { sampleSize } from "../../support/sample-size.ts";
import { expectVisible, goTo, openBrowser } from "./support/browser.ts";
import { button, card, fill, press, submitForm } from "./support/controls.ts";
import { balanceOf } from "./support/devnet.ts";
import {
  chooseNewKey,
  hideDevnetService,
  PASSPHRASE,
  pressWithPassphrase,
  restoreKey,
} from "./support/membership.ts";
import { demoPaths, PAGES, readPage } from "./support/pages.ts";

const devnet = await browserDevnet("manufacturing");
afterAll(() => devnet.stop());
const pathOf = await demoPaths(devnet.actors);

async function openAsVisitor(): Promise<Page> {
  const page = await openBrowser(devnet.url, "about:blank");
  await hideDevnetService(page);
  return page;
}

/** Follows the link of a private page to sign in. The session can spend 10 EUR. */
async function signIn(page: Page, name: string): Promise<void> {
  await goTo(page, "/balances");
  await page.getByRole("main").getByRole("link", { name: "Sign in" }).click();
  await restoreKey(page, join(devnet.home, "keys", `${name}.json`), "10");
  await page.waitForURL("/balances");
}

async function expectTexts(page: Page, expected: Readonly<Record<string, string>>): Promise<void> {
  for (const [pattern, text] of Object.entries(expected))
    expect.soft(await readPage(page, await pathOf(pattern)), pattern).toContain(text);
}

test("a visitor is asked to sign in, and a member's session reads only its own records and pays up to its limit", async () => {
  const page = await openAsVisitor();
  await expectTexts(page, {
    "/designs/:version": "with shipping and tax",
    "/orders/:order": "Sign in to see",
  });
  expect(await page.getByLabel("Act as").count()).toBe(0);

  const sue = await devnet.actors.as("sue");
  const { free } = await balanceOf(sue);
  await signIn(page, "sue");
  await submitForm(page, "Send money", { Recipient: "bob", Amount: "6" });
  await button(page, "Send money").click();
  await page.getByLabel("Recipient").fill("bob");
  await page.getByLabel("Amount").fill("6");
  await button(page, "Continue").click();
  await button(page, "Sign").click();
  await page.getByText("above your session's spending limit").waitFor();
  expect((await balanceOf(sue)).free).toBe(free - 600);
  await page.getByLabel("Passphrase").fill(PASSPHRASE);
  await press(page, "Sign");
  expect((await balanceOf(sue)).free).toBe(free - 1_200);

  await expectTexts(page, { "/orders/:order": "It is private to its parties", "/balances": "Send money" });
  for (const { id } of await activeSessions(sue)) await revokeSession(sue, { session: id });
  await page.getByRole("main").getByRole("link", { name: "Sign in" }).first().waitFor();
});

test("a rotation finishes although it ends the session that reads from the node", async () => {
  const page = await openAsVisitor();
  await signIn(page, "noor");
  await chooseNewKey(page);
  await pressWithPassphrase(page, "Continue");
  await expectVisible(card(page, "Old key of noor"));
  await pressWithPassphrase(page, "Sign in");
  await page.waitForURL("/home");
});

test.each(sampleSize({ quick: ["cy"], full: ["cy", "ben", "mia", "operator-0"] }))(
  "the pages of %s withhold nothing that it needs",
  async (name) => {
    const page = await openBrowser(devnet.url, "/unknown", name);
    const all = (PAGES[name] ?? []).filter((it) => !it.startsWith("/explorer"));
    for (const pattern of sampleSize({ quick: ["/orders/:order", "/rfqs/:rfq"], full: all }))
      expect
        .soft(await readPage(page, await pathOf(pattern)), pattern)
        .not.toMatch(/Sign in to|Only verified businesses can|You cannot see this/);
  },
);

test("a certifier opens a private batch by its link, certifies it and revokes the certificate", async () => {
  const max = await devnet.actors.as("max");
  const { part: version } = await createPart(max, { number: "PIN-8" });
  const { lot } = await createBatch(max, {
    part: version,
    quantity: parseMeasurement("4321"),
    batchNumber: "W52",
  });
  const page = await openBrowser(devnet.url, "/certify", "certifier");
  await fill(page, { "Batch number, label or link": `${devnet.url}/records/${idToText("lot", lot)}` });
  await button(page, "Look up").click();
  await page.getByRole("heading", { name: "Batch W52" }).waitFor();
  await button(page, "Issue a certificate").click();
  await page.getByLabel("Verdict").selectOption("pass");
  await fill(page, { "Valid for": "1" });
  await page.getByLabel("Counted in").selectOption("years");
  await press(page, "Continue");
  await card(page, "Certificates").getByText("Valid", { exact: true }).waitFor();
  expect(await page.locator("main").innerText()).not.toMatch(/\b4,?321\s?pcs|Put in quarantine/);

  await page.getByRole("link", { name: "Certify a batch" }).click();
  await fill(page, { "Batch number, label or link": "W52" });
  await button(page, "Look up").click();
  await page.getByRole("link", { name: "DEV-1 certificate" }).click();
  await button(page, "Revoke the certificate").click();
  await fill(page, { Reason: "Wrong sample" });
  await button(page, "Continue").click();
  const review = page.locator(".action-dialog");
  await review.getByText("Wrong sample").waitFor();
  await review.getByText(/certificate for .*, batch W52/).waitFor();
  await press(review, "Sign");
  await card(page, "History").getByText('reason: "Wrong sample"').waitFor();
  await page.getByRole("link", { name: "Batch W52" }).click();
  await card(page, "Certificates").getByText("Revoked", { exact: true }).waitFor();
  await card(page, "History").getByText("Certificate revoked by certifier").waitFor();
});
