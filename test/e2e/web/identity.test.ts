import { chmodSync } from "node:fs";
import { encryptKeyFile, newKey, parseKeyFile, signerOf } from "@touchmark/client/keys";
import { readKeyFile } from "@touchmark/client/native";
import { bytesToHex, must } from "@touchmark/core";
import { participants } from "@touchmark/state";
import { TaskClient } from "@touchmark/tasks";
import { activeSessions, approveRegistration, requestRegistration } from "@touchmark/tasks/internal/identity";
import type { Page } from "playwright-core";
import { afterAll, expect, test } from "vitest";
import { scratchFile } from "../../support/devnet.ts";
import { alterResponses, goTo, openBrowser, openTab, recordRequests, visit } from "./support/browser.ts";
import { button, card, fill, press, savedText, upload } from "./support/controls.ts";
import { clientOf, uniqueName, webDevnet } from "./support/devnet.ts";
import {
  chooseNewKey,
  NEW_PASSPHRASE_FIELDS,
  PASSPHRASE,
  pressWithPassphrase,
} from "./support/membership.ts";
import { confirmEmailAddress } from "./support/passkey.ts";

const { url, actors, servers } = await webDevnet();
await servers.start();
afterAll(() => servers.stop());
const registrar = await clientOf("registrar");

const SUBMISSION = /\/v1\/transactions(?:\?|$)/;

/** Runs in the page. Returns each stored secret, and whether its session key is extractable. */
const READ_STORED_KEYS = `(async () => {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const [{ name }] = (await indexedDB.databases()).filter((it) => /^touchmark [^ ]+$/.test(it.name));
  const db = await result(indexedDB.open(name));
  const keys = await result(db.transaction("keys").objectStore("keys").getAll());
  return keys.map((it) => [it.file.secret, it.session?.privateKey.extractable]);
})()`;

async function newRequest(name: string, key = newKey()) {
  const signer = () => Promise.resolve(signerOf(key));
  return await requestRegistration(registrar, {
    name,
    country: "DE",
    registrar: await registrar.me(),
    signer,
  });
}

test("a business applies without a passkey and signs out, a damaged backup does not replace the key, and no request contains it", async () => {
  const name = uniqueName("Nia");
  const page = await openBrowser(url, "/join");
  const sent = recordRequests(page);
  await page.getByRole("radio", { name: /^Design, make or trade/ }).check();
  await fill(page, { "Business name": name });
  await page.getByLabel("Country").selectOption("DE");
  await page.getByRole("checkbox", { name: /^Designer/ }).check();
  await confirmEmailAddress(page, actors, `${name.toLowerCase()}@example.org`);
  await fill(page, NEW_PASSPHRASE_FIELDS);
  const backup = await savedText(button(page, "Create account and download the backup"));
  const { secret } = must(parseKeyFile(backup), "a key file");
  expect(secret.scheme).toBe("scrypt-aes-256-gcm");
  await page.getByText("Your application was sent").waitFor();

  // A server that changes an application cannot get it approved.
  const review = await visit("/unknown", "registrar");
  await alterResponses(review, "**/registrar/applications", (body) => body.replace(name, "Trusted Tools"));
  await goTo(review, "/registrar");
  await expect(press(card(review, "Trusted Tools"), "Approve")).rejects.toThrow(
    "changed after it was signed",
  );
  await button(review, "Close").click();
  await review.unrouteAll({ behavior: "wait" });
  await goTo(review, "/inbox", "registrar");
  await review.getByRole("link", { name: `Review an application: ${name}` }).click();
  await press(card(review, name), "Approve");
  await page.getByText("Your application was approved").waitFor();
  await pressWithPassphrase(page, "Sign in");
  await page.getByRole("link", { name: "Publish a design" }).waitFor();
  expect(await page.evaluate(READ_STORED_KEYS)).toEqual([[secret, false]]);

  await button(page, `Account menu for ${name}`).click();
  // The session revokes itself, so this needs no passphrase.
  await press(page, "Sign out");
  const file = scratchFile("backup.json", backup);
  chmodSync(file, 0o600);
  const key = await readKeyFile(file, () => Promise.resolve(PASSPHRASE));
  expect(await activeSessions(new TaskClient({ ...registrar.options, key: signerOf(key) }))).toEqual([]);

  await goTo(page, "/sign-in");
  await page
    .getByLabel("Backup file")
    .setInputFiles(upload("nia.json", backup.replace('"salt": "', '"salt": "00')));
  await page.getByLabel("Passphrase").fill(PASSPHRASE);
  await button(page, "Restore and sign in").click();
  await page.getByText("The passphrase is wrong").waitFor();
  expect(await page.evaluate(READ_STORED_KEYS)).toEqual([[secret, undefined]]);
  for (const hidden of [bytesToHex(key.bytes), secret.box, PASSPHRASE])
    expect(sent.join()).not.toContain(hidden);
});

test("a recovery key is registered only from the file that was downloaded", async () => {
  const page = await visit("/account", "noor");
  await button(page, "Create a recovery key").click();
  await fill(page, NEW_PASSPHRASE_FIELDS);
  const saved = await savedText(button(page, "Download a new key"));
  await page.getByLabel("Backup file").setInputFiles(upload("recovery-key.json", saved));
  await page.getByLabel("Passphrase").fill(PASSPHRASE);
  await press(page, "Continue");
  const noor = await clientOf("noor");
  const { recoveryKey, pendingRecoveryKey } = await noor.require(participants, await noor.me());
  const key = must(pendingRecoveryKey?.key ?? recoveryKey, "a recovery key");
  expect(bytesToHex(key)).toBe(parseKeyFile(saved)?.publicKey);
});

test("a rotation stores the new key before it signs, and each interruption leaves a key that signs in", async () => {
  const [name, old] = [uniqueName("Ola"), newKey()];
  const { participant } = await approveRegistration(registrar, {
    request: await newRequest(name, old),
    roles: [],
  });
  const page = await openBrowser(url, "/sign-in");
  const oldFile = upload("old.json", JSON.stringify(await encryptKeyFile(old, PASSPHRASE)));
  await page.getByLabel("Backup file").setInputFiles(oldFile);
  await page.getByLabel("Passphrase").fill(PASSPHRASE);
  await button(page, "Restore and sign in").click();
  await press(page, "Sign");
  const currentKey = async () => bytesToHex((await registrar.require(participants, participant)).key);
  const signIn = async (otherCard: string) => {
    await card(page, otherCard).first().waitFor();
    await expect.poll(() => card(page, `Continue as ${name}`).count()).toBe(1);
    await pressWithPassphrase(page, "Sign in");
    await button(page, `Account menu for ${name}`).waitFor();
  };

  // The page is reloaded while its transaction is on the way to the node.
  const first = await chooseNewKey(page);
  await page.route(SUBMISSION, () => undefined);
  await button(page, "Continue").click();
  await page.locator(".action-dialog").getByLabel("Passphrase").fill(PASSPHRASE);
  expect(await page.evaluate(READ_STORED_KEYS)).toHaveLength(2);
  const [lost] = await Promise.all([page.waitForRequest(SUBMISSION), button(page, "Sign").click()]);
  await page.goto("/sign-in");
  await page.unroute(SUBMISSION);
  await signIn(`Unregistered key of ${name}`);

  // The transaction arrives late, when no page waits for it.
  await page.request.fetch(lost);
  await expect.poll(currentKey, { timeout: 60_000 }).toBe(first);
  await page.goto("/sign-in");
  await signIn(`Old key of ${name}`);

  const second = await chooseNewKey(page);
  await pressWithPassphrase(page, "Continue");
  await signIn(`Old key of ${name}`);
  expect(await currentKey()).toBe(second);
  expect(await page.evaluate(READ_STORED_KEYS)).toHaveLength(3);
});

test("a task waits for another tab, and resends the step that was signed before that tab closed", async () => {
  const name = uniqueName("Rui");
  await approveRegistration(registrar, { request: await newRequest(name), roles: [] });
  const grantRole = async (tab: Page): Promise<void> => {
    await tab.getByLabel("Search this list").fill(name);
    await button(tab, `Roles of ${name}`).click();
    await tab.getByRole("checkbox", { name: /^Carrier/ }).check();
    await button(tab, "Continue").click();
  };
  const submission = (tab: Page) =>
    tab.waitForRequest((it) => it.method() === "POST" && it.url().includes("/v1/transactions"));
  const second = await visit("/registrar", "registrar");
  const first = await openTab("/registrar");
  // The first tab's transaction never reaches the node.
  await first.route(SUBMISSION, () => undefined);
  await grantRole(first);
  const [lost] = await Promise.all([submission(first), button(first, "Sign").click()]);
  const signed = must(lost.postDataBuffer() ?? undefined, "a transaction");
  await grantRole(second);
  await second.getByText("Waiting for a task in another tab").waitFor();
  const [resent] = await Promise.all([submission(second), first.close()]);
  expect(resent.postDataBuffer()).toEqual(signed);
  await second.getByText("This finished your earlier attempt").waitFor();
  await button(second, "Close").click();
});

test("without a secure context, the page explains why it offers no key", async () => {
  const page = await openTab("about:blank");
  await page.addInitScript("Object.defineProperty(window, 'isSecureContext', { value: false })");
  await page.goto("/join");
  expect(await page.getByRole("alert").innerText()).toContain("Keys need a secure connection");
  expect(await page.getByLabel("Passphrase").count()).toBe(0);
});
