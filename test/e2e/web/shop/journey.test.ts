/** A new customer buys a product, on a network in members mode. SCREENSHOTS=DIR saves each page at two widths. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { mailTo, webUrl } from "@touchmark/devnet";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { schemaErrors } from "../../../support/bank-schemas.ts";
import { privateDevnet, type TestDevnet } from "../../../support/devnet.ts";
import { hasOutsideData, outsideData } from "../../../support/outside-data.ts";
import { pdfText } from "../../../support/pdf.ts";
import {
  DESKTOP,
  goTo,
  openBrowser,
  overflowOf,
  PHONE,
  recordRequests,
  settled,
} from "../support/browser.ts";
import { button, card, downloaded, fill, press, submitForm } from "../support/controls.ts";
import { addAuthenticator, becomeNewDevice, confirmEmailAddress } from "../support/passkey.ts";

const [NAME, STREET, TOWN] = ["Wilhelmina Quillfeather", "Zaunkoenigweg 17", "Potsdam"];
const [EMAIL, IBAN] = ["w.quillfeather@example.org", "DE89370400440532013000"];
const MAKER_IBAN = "DE02120300000000202051";
const [QUESTION, TRACKING_NUMBER] = ["Please ring the bell twice", "00340434161094042557"];
const PERSONAL_DATA = ["Quillfeather", STREET, TOWN, EMAIL, IBAN, MAKER_IBAN, QUESTION, TRACKING_NUMBER];
const ADDRESS = { "Full name": NAME, "Street address": STREET, Postcode: "14467", Town: TOWN };
const MAIL_WAIT_MS = 120_000;
const CLICKS_MAX = 8;
const COUNT_CLICKS = `globalThis.clicks = 0; addEventListener("click", () => clicks++, true)`;

let screenshots = 0;

async function screenshot(page: Page, name: string): Promise<void> {
  const directory = process.env["SCREENSHOTS"];
  if (directory === undefined) return;
  const prefix = join(directory, `${`${++screenshots}`.padStart(2, "0")}-${name}`);
  for (const size of [PHONE, DESKTOP]) {
    await page.setViewportSize(size);
    await settled(page);
    await page.screenshot({ path: `${prefix}-${size.width}.png`, fullPage: true });
    expect(await overflowOf(page), name).toBe(0);
  }
}

/** The personal data that a text contains, also in another case or in hex. */
function personalDataIn(text: string): readonly string[] {
  const lower = text.toLowerCase();
  return PERSONAL_DATA.filter(
    (it) => lower.includes(it.toLowerCase()) || lower.includes(Buffer.from(it).toString("hex")),
  );
}

function contentOf(directory: string): string {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((it) => it.isFile())
    .map((it) => readFileSync(join(it.parentPath, it.name), "latin1"))
    .join("\n");
}

/** `meanwhile` runs while the bank's page is open, before the transfer. */
async function payAtTestBank(page: Page, meanwhile?: () => Promise<void>): Promise<void> {
  const [bank] = await Promise.all([
    page.context().waitForEvent("page"),
    page.getByRole("link", { name: "Pay at the test bank" }).click(),
  ]);
  await meanwhile?.();
  await fill(bank, { "Your name": NAME, "Your IBAN": IBAN });
  await screenshot(bank, "test-bank");
  await button(bank, "Send transfer").click();
  await bank.waitForURL("**/sent");
  await bank.close();
}

async function buy(page: Page, { actors }: TestDevnet): Promise<void> {
  const design = page.getByRole("link", { name: "Faceted planter" });
  await page
    .getByText(/from \d+\.\d\d EUR, delivered/)
    .first()
    .waitFor();
  await screenshot(page, "shop");
  await design.click();
  await page.evaluate(COUNT_CLICKS);
  await page.getByLabel("Deliver to").selectOption("DE");
  await button(page, "Choose mia").waitFor();
  await screenshot(page, "design");
  await button(page, "Choose mia").click();
  await page.getByLabel("Full name").and(page.locator(":focus")).waitFor();
  await fill(page, ADDRESS);
  await screenshot(page, "checkout");
  await confirmEmailAddress(page, actors, EMAIL);
  await screenshot(page, "checkout-code");
  await button(page, "Create account with a passkey").click();
  await page.getByText("Waiting for your transfer").waitFor();
  await screenshot(page, "checkout-transfer");
  // The buyer leaves the checkout, which would otherwise continue when the money arrives.
  await payAtTestBank(page, () => goTo(page, "/"));
  // Choosing the country takes two clicks, which `selectOption` does not make. Paying and signing take two more.
  expect(4 + (await page.evaluate<number>("clicks"))).toBeLessThanOrEqual(CLICKS_MAX);
}

/** Starts on a design's page. The checkout stays open, so it asks for the signature without another click. */
async function buyAgain(page: Page): Promise<void> {
  await page.getByLabel("Deliver to").selectOption("DE");
  await button(page, "Choose mia").click();
  await fill(page, ADDRESS);
  await button(page, "Pay by bank transfer").click();
  await payAtTestBank(page);
  await button(page.locator(".action-dialog"), "Sign").click();
  await page.getByText("to accept your order").waitFor();
}

async function orderFromEmail(page: Page, { actors }: TestDevnet): Promise<void> {
  const newest = async () => (await mailTo(actors, EMAIL))[0]?.text ?? "";
  await expect.poll(newest, { timeout: MAIL_WAIT_MS }).toContain("Your money has arrived");
  expect(personalDataIn(await newest())).toEqual([]);
  const link = /http\S+/.exec(await newest())?.[0] ?? "";
  await becomeNewDevice(page, link.replace(new URL(page.url()).origin, ""));
  await button(page, "Sign in with a passkey").click();
  await Promise.all([STREET, "from your balance"].map((it) => page.getByText(it).waitFor()));
  await press(page, "Place order");
  await page.getByText("to accept your order").waitFor();
}

async function makeAndShip(page: Page): Promise<void> {
  const delivery = card(page, "Delivery");
  await page.getByText(QUESTION).waitFor();
  await delivery.getByText(TOWN).waitFor();
  expect(await delivery.innerText()).not.toContain(STREET);
  await screenshot(page, "maker-new-order");
  await press(page, "Accept the order");
  await delivery.getByText(STREET).waitFor();
  await screenshot(page, "maker-accepted");
  await submitForm(page, "Mark as made");
  expect(pdfText(await downloaded(page, () => press(page, "Packing slip")))).toContain(STREET);
  await page.getByText("The design requires a seal").waitFor();
  await screenshot(page, "maker-made");
  await press(page, "Attach seals");
  await submitForm(page, "Mark as shipped", { Carrier: "DHL", "Tracking number": TRACKING_NUMBER });
}

async function receiveAndReview(page: Page): Promise<void> {
  await card(page, "Delivery").getByText(TRACKING_NUMBER).waitFor();
  await screenshot(page, "shipped");
  await press(page, "I received it");
  expect(pdfText(await downloaded(page, () => press(page, "Receipt")))).toMatch(/Completed.*Faceted planter/);
  await page.getByLabel("4 stars").check();
  await page.getByLabel("Your review").fill("A sturdy planter.");
  await screenshot(page, "received");
  await press(page, "Publish review");
  await card(page, "Review").getByText("A sturdy planter.").waitFor();
}

async function checkSeal(page: Page): Promise<void> {
  await page.getByRole("link", { name: "Check the seal" }).click();
  await button(page, "Check the chip").click();
  const dialog = page.locator(".action-dialog");
  await dialog.getByRole("heading", { name: "Check the seal of FACETED-PLANTER-1" }).waitFor();
  expect(await dialog.innerText()).not.toMatch(/Height|Purpose/);
  await screenshot(page, "seal-confirmation");
  await button(dialog, "Sign").click();
  await page.waitForURL("/units/passport/*");
  await page.getByRole("heading", { name: "Genuine item" }).waitFor();
  await screenshot(page, "seal-checked");
}

async function withdraw(page: Page, { home }: TestDevnet): Promise<void> {
  await goTo(page, "/balances");
  await submitForm(page, "Withdraw", { Amount: "5.00", IBAN: MAKER_IBAN, "Account holder": "Mia Maker" });
  await page.getByRole("region", { name: "Withdrawals" }).getByText("Paid", { exact: true }).waitFor();
  await screenshot(page, "maker-withdrawn");
  const file = contentOf(join(home, "test-bank", "received"));
  expect(file).toMatch(new RegExp(`>5.00<.*${MAKER_IBAN}`, "s"));
  if (hasOutsideData(outsideData("bank"), "the schema of pain.001"))
    expect(await schemaErrors(file, "pain.001.001.09")).toEqual([]);
}

test("a visitor signs up, pays by bank transfer, orders, receives, reviews and checks the seal, and no node learns who it is", async () => {
  const devnet = await privateDevnet("manufacturing");
  onTestFinished(() => devnet.stop());
  await devnet.servers.start();
  const origin = webUrl(devnet.actors.devnet, 0);
  const buyer = await openBrowser(origin, "/");
  const buyerRequests = recordRequests(buyer);
  await addAuthenticator(buyer);
  await buy(buyer, devnet);
  await orderFromEmail(buyer, devnet);
  const order = new URL(buyer.url()).pathname;
  await buyer.getByLabel("Your message").fill(QUESTION);
  await button(buyer, "Send message").click();
  await buyer.getByRole("list", { name: "Conversation" }).getByText(QUESTION).waitFor();
  await screenshot(buyer, "ordered");

  const maker = await openBrowser(origin, order, "mia");
  const makerRequests = recordRequests(maker);
  await makeAndShip(maker);
  await receiveAndReview(buyer);
  await checkSeal(buyer);
  await goTo(buyer, order);
  await withdraw(maker, devnet);
  await goTo(maker, `/participants/${devnet.actors.devnet.accounts["mia"]}`, "");
  await card(maker, "Reviews").getByText("A sturdy planter.").waitFor();
  expect(await card(maker, "Reviews").innerText()).toContain("4.0 of 5 from 1 buyer");
  await screenshot(maker, "reviews");
  // The other browser tests run without consensus, so their transactions have no validators' timestamps.
  const { txid } = await devnet.json(
    `chain op pay transfer --to ${devnet.actors.devnet.accounts["bob"]} --currency EUR --amount 1 --as cy`,
  );
  await goTo(maker, `/explorer/transactions/${txid}`, "cy");
  await card(maker, "Validators' timestamps").getByRole("listitem").waitFor();
  await buyer.getByRole("link", { name: "Faceted planter" }).first().click();
  await card(buyer, "Reviews").getByText("A sturdy planter.").waitFor();
  await screenshot(buyer, "product-reviews");
  await buyAgain(buyer);
  await goTo(buyer, "/publish");
  await card(buyer, "Ask your registrar for the designer role")
    .getByLabel("Your message")
    .fill("I design vases.");
  await button(buyer, "Send message").click();
  await buyer.getByRole("list", { name: "Conversation" }).getByText("I design vases.").waitFor();
  await screenshot(buyer, "publish");

  await becomeNewDevice(buyer);
  await screenshot(buyer, "second-device");
  await button(buyer, "Sign in with a passkey").click();
  await button(buyer, `Account menu for ${NAME}`).waitFor();
  await goTo(buyer, order);
  await Promise.all([STREET, QUESTION].map((it) => buyer.getByText(it).waitFor()));

  const registrar = join(devnet.home, "integrations", "registrar");
  expect(personalDataIn(contentOf(registrar))).toEqual(["Quillfeather", EMAIL]);
  await goTo(buyer, "/account");
  await screenshot(buyer, "account");
  await press(buyer, "Erase my personal data");
  expect(personalDataIn(contentOf(registrar))).toEqual([]);

  // A node can serve only what it has received or stored.
  const toNode = [...buyerRequests, ...makerRequests].filter((it) => it.startsWith(origin));
  expect(toNode.join()).toContain("/v1/messages");
  expect(personalDataIn(toNode.join())).toEqual([]);
  await Promise.all([buyer, maker].map((it) => it.goto("about:blank")));
  await devnet.stop();
  const stored = ["node-0", "logs"].map((it) => contentOf(join(devnet.home, it))).join();
  expect(stored).toContain("A sturdy planter.");
  expect(personalDataIn(stored)).toEqual([]);
}, 600_000);
