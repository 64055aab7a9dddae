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
import { expectVisible, goTo, openBrowser, visit } from "./support/browser.ts";
import { button, card, fill, press, savedText, upload } from "./support/controls.ts";
import { balanceOf, clientOf, uniqueName, webDevnet } from "./support/devnet.ts";
import { NEW_PASSPHRASE_FIELDS, pressWithPassphrase, restoreKey } from "./support/membership.ts";

const devnet = await webDevnet();
const { url } = devnet;
const registrar = await clientOf("registrar");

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

test("after a reload, staff see the expected lines of an order and the outside supplier's name, and can ask to approve their bill", async () => {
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
  await expectVisible(expected.getByText(`100 kg of ${part}`));
  await checkLayout(page, "expected goods");
  await expected.getByRole("link", { name: "Receive" }).click();
  await fill(page, { Arrived: "60", "Supplier's batch": "HEAT-60" });
  await checkLayout(page, "receive an order");

  await goTo(page, "/import");
  const bill = `Parent,Component,Quantity,Unit\nPIN-${part},${part},25,g`;
  await run(`part create PIN-${part}`);
  await page.getByLabel("File to import").setInputFiles(upload("bill.csv", bill));
  await press(page, "Preview");
  await press(page, "Import 1 row");
  await button(page, "Ask to approve the bill").click();
  await expectVisible(page.getByRole("dialog").getByText(`25 g of ${part}`));
  await button(page, "Sign").click();
  await page.getByText("Sent for approval").waitFor();

  const approver = await newcomer("Lee");
  await run(`participant staff invite "${approver.name}" --role approver`);
  await goTo(approver.page, "/account/staff");
  await pressWithPassphrase(approver.page, "Accept the invitation");
  const waiting = card(approver.page, "Waiting for approval");
  await expectVisible(waiting.getByText("No order or approved bill covers: consumption"));
  await expectVisible(waiting.getByText("Your grants do not cover: consumption"));
  expect(await button(waiting, "Approve").count()).toBe(0);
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
