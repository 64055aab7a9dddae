import { readFileSync } from "node:fs";
import {
  activeSessions,
  approveRegistration,
  bytesToHex,
  decryptKeyFile,
  keyRequestToJson,
  newKey,
  parseKeyFile,
  requestRegistration,
  type Signer,
  signerOf,
  WorkflowClient,
} from "@touchmark/client";
import { must } from "@touchmark/core";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { perform, settled, useBrowser } from "./support/browser.ts";
import { clientOf } from "./support/devnet.ts";
import { apply, PASSPHRASE, performWithPassphrase, withoutDevnetService } from "./support/membership.ts";

const open = useBrowser();

/** Runs in the page. */
const READ_STORED_KEYS = `(async () => {
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const [{ name }] = (await indexedDB.databases()).filter((it) => /^touchmark [^ ]+$/.test(it.name));
  const db = await result(indexedDB.open(name));
  const keys = await result(db.transaction("keys").objectStore("keys").getAll());
  return keys.map((it) => [it.file.secret.scheme, it.session?.privateKey.extractable]);
})()`;

function uniqueName(name: string): string {
  return `${name} ${Date.now()}`;
}

function button(page: Page, name: string) {
  return page.getByRole("button", { name, exact: true });
}

async function newRequest(name: string) {
  const client = await clientOf("registrar");
  const signer = () => Promise.resolve(signerOf(newKey()));
  return await requestRegistration(client, { name, country: "DE", registrar: await client.me(), signer });
}

test("N-261 N-263 N-264 a newcomer joins and signs out, and no request contains the key", async () => {
  const name = uniqueName("Nia");
  const page = await open("/join");
  const sent: string[] = [];
  page.on("request", (it) =>
    sent.push(it.url(), `${it.postDataBuffer()}`, `${it.postDataBuffer()?.toString("hex")}`),
  );
  const backup = must(
    parseKeyFile(readFileSync(await apply(page, name, ["Designer"]), "utf8")),
    "a key file",
  );
  const link = await page.getByLabel("Application link").inputValue();

  const registrar = await open(link, { as: "registrar" });
  await perform(button(registrar, "Approve"));
  await page.getByText("Your application was approved").waitFor();
  await performWithPassphrase(button(page, "Sign in"));
  await page.getByRole("link", { name: "Publish a design" }).waitFor();
  expect(await page.evaluate(READ_STORED_KEYS)).toEqual([["scrypt-aes-256-gcm", false]]);

  const otherTab = await page.context().newPage();
  await otherTab.goto("/account");
  await otherTab.getByRole("heading", { name: "This browser" }).waitFor();
  await otherTab.getByText("500.00 EUR").waitFor();
  await button(page, `Account menu for ${name}`).click();
  // The session revokes itself, so this needs no passphrase.
  await perform(button(page, "Sign out"));
  await otherTab.getByText("Sign in to manage your account").waitFor();
  expect(await page.evaluate(READ_STORED_KEYS)).toEqual([["scrypt-aes-256-gcm", undefined]]);

  const secret = await decryptKeyFile(backup, PASSPHRASE);
  if (typeof secret === "string") throw new Error(secret);
  expect(await activeSessions(await clientWith(signerOf(secret)))).toEqual([]);
  for (const hidden of [bytesToHex(secret.bytes), backup.secret.box, PASSPHRASE])
    expect(sent.join()).not.toContain(hidden);
});

async function clientWith(key: Signer): Promise<WorkflowClient> {
  return new WorkflowClient({ ...(await clientOf("registrar")).options, key });
}

test("N-268 an application that was altered cannot be approved", async () => {
  const request = { ...(await newRequest(uniqueName("Eve"))), name: "Trusted Tools" };
  const fields = new URLSearchParams({ application: JSON.stringify(keyRequestToJson(request)) });
  const page = await open(`/registrar#${fields}`, { as: "registrar" });
  expect(await page.getByRole("alert").innerText()).toContain("changed after it was signed");
  expect(await button(page, "Approve").count()).toBe(0);
});

test("N-265 a task waits for another tab, and resends the step that was signed before that tab reloaded", async () => {
  const name = uniqueName("Rui");
  await approveRegistration(await clientOf("registrar"), { request: await newRequest(name), roles: [] });
  const grantRole = async (tab: Page): Promise<void> => {
    await tab.getByLabel("Search by name").fill(name);
    await button(tab, `Roles of ${name}`).click();
    await tab.getByRole("checkbox", { name: /^Maker/ }).check();
    await button(tab, "Continue").click();
  };
  const submission = (tab: Page) =>
    tab.waitForRequest((it) => it.method() === "POST" && it.url().includes("/v1/transactions"));
  const first = await open("/registrar", { as: "registrar" });
  const second = await first.context().newPage();
  await second.goto("/registrar");
  // The first tab's transaction never reaches the node.
  await first.route(/\/v1\/transactions(?:\?|$)/, () => undefined);
  await grantRole(first);
  const [lost] = await Promise.all([submission(first), button(first, "Sign").click()]);
  const signed = must(lost.postDataBuffer() ?? undefined, "a transaction");
  await grantRole(second);
  await second.getByText("Waiting for a task in another tab").waitFor();
  const [resent] = await Promise.all([
    submission(second),
    first.reload(),
    first.getByText("was interrupted").waitFor(),
  ]);
  expect(resent.postDataBuffer()).toEqual(signed);
  await second.getByRole("dialog").getByText("This finished your earlier attempt").waitFor();
});

test("N-267 a network without a devnet service has no switcher, whatever the browser has stored", async () => {
  const page = await open("/account", { as: "cy" });
  await withoutDevnetService(page);
  await settled(page);
  await page.getByText("Sign in to manage your account").waitFor();
  expect(await page.getByLabel("Act as").count()).toBe(0);
});

test("N-263 without a secure context, the page explains why it offers no key", async () => {
  const page = await open("/join");
  await page.addInitScript("Object.defineProperty(window, 'isSecureContext', { value: false })");
  await page.reload();
  expect(await page.getByRole("alert").innerText()).toContain("Keys need a secure connection");
  expect(await page.getByLabel("Passphrase").count()).toBe(0);
});
