import { encryptKeyFile, newKey, signerOf } from "@touchmark/client/keys";
import { participants } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import {
  approveRegistration,
  parseKeyRequest,
  recoverAccount,
  requestRegistration,
} from "@touchmark/tasks/internal/identity";
import { transferMoney } from "@touchmark/tasks/payments";
import { expect, test } from "vitest";
import { scratchFile } from "../../support/devnet.ts";
import { checkLayout } from "./support/accessibility.ts";
import { expectVisible, goTo, openBrowser, settled, visit } from "./support/browser.ts";
import { button, card, fill, press, savedText } from "./support/controls.ts";
import { balanceOf, clientOf, uniqueName, webDevnet } from "./support/devnet.ts";
import { NEW_PASSPHRASE_FIELDS, pressWithPassphrase, restoreKey } from "./support/membership.ts";

const devnet = await webDevnet();
const { url } = devnet;
const registrar = await clientOf("registrar");

/** Runs in the page. */
const READ_STORED_KEYS = `(async () => {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const opened = await Promise.all((await indexedDB.databases()).map((it) => result(indexedDB.open(it.name))));
  const database = opened.find((it) => it.objectStoreNames.contains("keys"));
  return JSON.stringify(await result(database.transaction("keys").objectStore("keys").getAll()));
})()`;

/** Registers a participant, and signs it in with a session in a browser of its own. */
async function newcomer(prefix: string) {
  const [name, key] = [uniqueName(prefix), newKey()];
  const signer = () => Promise.resolve(signerOf(key));
  const profile = { name, country: "DE", registrar: await registrar.me(), signer };
  await approveRegistration(registrar, { request: await requestRegistration(registrar, profile) });
  const page = await openBrowser(url, "/sign-in");
  await restoreKey(
    page,
    scratchFile("key.json", JSON.stringify(await encryptKeyFile(key, undefined))),
    "500",
  );
  return { name, page, client: new TaskClient({ ...registrar.options, key: signerOf(key) }) };
}

test("a staff member pays with a session, and a payment above the limit waits for an approver", async () => {
  const [company, clerk] = [await clientOf("financier"), await newcomer("Sam")];
  const before = (await balanceOf(company)).free;
  const owner = await visit("/account/staff", "financier");
  await button(owner, "Invite a staff member").click();
  const form = owner.locator("dialog");
  await fill(form, { Person: clerk.name });
  await form.getByLabel("Finance").first().check();
  await form.getByLabel("Limit").fill("100");
  await checkLayout(owner, "staff invite");
  await press(form, "Continue");

  const { page } = clerk;
  await goTo(page, "/account/staff");
  await pressWithPassphrase(page, "Accept the invitation");
  await button(page, "Work for this company").click();
  await page.getByText("You are working for").waitFor();
  const menu = page.getByRole("navigation", { name: "Main" }).getByRole("link");
  await expect.poll(() => menu.allInnerTexts()).toContain("Earnings");
  expect(await menu.allInnerTexts()).not.toContain("Shop");
  const enterPayment = async () => {
    // The task's page keeps showing its last result until it is left.
    await goTo(page, "/inbox");
    await page.getByRole("heading", { name: "Inbox" }).waitFor();
    await goTo(page, "/tasks/pay.transfer");
    await page.getByLabel("Recipient").fill("dave");
    await page.getByLabel("Amount").fill("60");
  };
  await enterPayment();
  await press(page, transferMoney.title);
  await enterPayment();
  await button(page, transferMoney.title).click();
  // The preview may not read the recipient's balance, so only the ledger finds that an approval is needed.
  await button(page, "Sign").click();
  await page.getByRole("heading", { name: "Ask for approval" }).waitFor();
  await checkLayout(page, "staff request");
  await button(page, "Sign").click();
  await page.getByText("Sent for approval").waitFor();
  expect((await balanceOf(company)).free).toBe(before - 6_000);

  const waiting = card(owner, "Waiting for approval");
  await waiting.getByRole("heading", { name: "Pay 60.00 EUR to dave" }).waitFor();
  await checkLayout(owner, "staff page");
  await press(waiting, "Approve");
  await owner.getByRole("cell", { name: `${clerk.name}, approved by financier` }).waitFor();
  expect((await balanceOf(company)).free).toBe(before - 12_000);
  await press(card(owner, "Your staff"), "Remove");
  await page.getByText("You are working for").waitFor({ state: "detached" });
});

test("staff receive from and despatch to outside partners, whose names survive a reload but not the sign-out", async () => {
  const [{ name, page }, part] = [await newcomer("Kim"), uniqueName("Rod").replaceAll(" ", "-")];
  const run = (line: string) => devnet.run(`${line} --as max`);
  await run(`part create ${part} --unit kg`);
  await run(`purchase create PO-${part} --from "Rhein Stahl" --line ${part}=100kg`);
  await run(`participant staff invite "${name}" --role production`);
  await goTo(page, "/account/staff");
  await pressWithPassphrase(page, "Accept the invitation");
  await button(page, "Work for this company").click();
  await page.getByText("You are working for").waitFor();

  await page.goto("/receive");
  const expected = page.locator(".row-between", { hasText: `PO-${part} from Rhein Stahl` });
  await expected.getByText(`100kg of ${part}`).waitFor();
  await checkLayout(page, "expected goods");
  await expected.getByRole("link", { name: "Receive" }).click();
  await fill(page, { Arrived: "60", "Supplier's batch": "HEAT-60" });
  await checkLayout(page, "receive an order");
  await press(page, "Receive goods");
  await page.getByRole("cell", { name: "60 kg" }).waitFor();

  await goTo(page, "/shipments");
  await button(page, "Despatch goods").click();
  await fill(page.locator("dialog"), {
    Reference: `ZN-${part}`,
    Receiver: "Galvano",
    Parts: `${part}=60kg`,
    "Subcontracted step": "Plating",
  });
  await checkLayout(page, "despatch");
  await pressWithPassphrase(page, "Continue");
  await page.reload();
  const row = page.locator("tr", { hasText: "Galvano" });
  await row.getByText("At the subcontractor").waitFor();
  await checkLayout(page, "shipments");
  await row.getByRole("link").click();
  await page.getByRole("link", { name: "Receive goods" }).click();
  await pressWithPassphrase(page, "Receive goods");
  await page.getByRole("cell", { name: "60 kg" }).nth(1).waitFor();
  await settled(page);
  await checkLayout(page, "outside despatch");

  await run(`shipment despatch DN-${part} --to Nord --part ${part}=5kg`);
  await goTo(page, `/despatch?reference=DN-${part}`);
  await button(page, "Reverse the despatch").click();
  await fill(page, { Reason: "Wrong customer" });
  await pressWithPassphrase(page, "Continue");
  expect(await run(`shipment show DN-${part}`)).toContain("CAME_BACK");

  const storedKeys = () => page.evaluate<string>(READ_STORED_KEYS);
  expect(await storedKeys()).toContain("partnerKeys");
  await button(page, /^Account menu/).click();
  await press(page, "Sign out");
  expect(await storedKeys()).not.toMatch(/partnerKeys|Galvano/);

  const sent = await devnet.json(`shipment despatch DN2-${part} --to Nord --part ${part}=55kg --as max`);
  await page.goto(new URL(`${sent["link"]}`).pathname);
  await expectVisible(page.getByRole("heading", { name: "No recall has reached this delivery" }));
  await expectVisible(page.getByText("A step outside the network"));
  await checkLayout(page, "delivery after a subcontractor");
});

test("a visitor asks for a recovery, and the owner sees it on any page and stops it", async () => {
  const { name, page, client } = await newcomer("Vic");
  const visitor = await openBrowser(url, "/recover");
  await fill(visitor, { "Email address or account name": name });
  await button(visitor, "Continue").click();
  await fill(visitor, NEW_PASSPHRASE_FIELDS);
  await button(visitor, "Create a new key").click();
  await button(visitor, "Download the request").waitFor();
  await checkLayout(visitor, "recover");
  const file = await savedText(button(visitor, "Download the request"));
  await recoverAccount(registrar, { request: parseKeyRequest("recovery", JSON.parse(file)) });

  await button(page, "Stop the recovery").waitFor();
  await checkLayout(page, "recovery warning");
  await pressWithPassphrase(page, "Stop the recovery");
  expect(await client.require(participants, await client.me())).toMatchObject({ recovery: undefined });
});
