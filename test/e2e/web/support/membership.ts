/** Signs in with a key in the browser, as on a real network. */
import { parseKeyFile } from "@touchmark/client/keys";
import { must } from "@touchmark/core";
import type { Page } from "playwright-core";
import { goTo } from "./browser.ts";
import { button, fill, press, savedText, upload } from "./controls.ts";

export const PASSPHRASE = "insecure test passphrase";
export const NEW_PASSPHRASE_FIELDS = { "Repeat the passphrase": PASSPHRASE, Passphrase: PASSPHRASE };

/** Like `press`, for an action that needs the participant key. */
export async function pressWithPassphrase(page: Page, name: string): Promise<void> {
  const dialog = page.locator(".action-dialog");
  await button(page, name).click();
  await dialog.getByLabel("Passphrase").fill(PASSPHRASE);
  await press(dialog, "Sign");
}

/** Starts on /sign-in, and restores an unencrypted key file of the CLI. `limit` is the session's, in EUR. */
export async function restoreKey(page: Page, file: string, limit: string): Promise<void> {
  await page.getByLabel("Backup file").setInputFiles(file);
  await fill(page, NEW_PASSPHRASE_FIELDS);
  await page.getByLabel("Spending limit in EUR").fill(limit);
  // The review opens only after the key has been encrypted.
  await button(page, "Restore and sign in").click();
  await press(page, "Sign");
}

/** Fills in the dialog that replaces the participant key, and returns the new public key. */
export async function chooseNewKey(page: Page): Promise<string> {
  await goTo(page, "/account");
  await button(page, "Replace your key").click();
  await fill(page, NEW_PASSPHRASE_FIELDS);
  const saved = await savedText(button(page, "Download a new key"));
  await page.getByLabel("Backup file").setInputFiles(upload("new.json", saved));
  await page.getByLabel("Passphrase").fill(PASSPHRASE);
  return must(parseKeyFile(saved), "a key file").publicKey;
}

/** From the next page load on, the node seems to belong to a real network. */
export async function hideDevnetService(page: Page): Promise<void> {
  await page.route("**/web.json", async (route) => {
    const { devnetService: _, ...json } = await (await route.fetch()).json();
    await route.fulfill({ json });
  });
}
