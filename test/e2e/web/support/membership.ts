/** Joins the network through the pages, as a newcomer with a key in the browser. */
import type { Locator, Page } from "playwright-core";
import { perform } from "./browser.ts";

export const PASSPHRASE = "correct horse battery staple";

/** Creates a key and downloads its backup. Returns the path of the backup. */
export async function apply(page: Page, name: string, roles: readonly string[] = []): Promise<string> {
  await page.getByLabel("Name", { exact: true }).fill(name);
  await page.getByLabel("Country").selectOption("DE");
  for (const role of roles) await page.getByRole("checkbox", { name: new RegExp(`^${role}`) }).check();
  await page.getByLabel("Passphrase", { exact: true }).fill(PASSPHRASE);
  await page.getByLabel("Repeat the passphrase").fill(PASSPHRASE);
  await page.getByRole("button", { name: "Create my key" }).click();
  const saved = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download the backup" }).click();
  return await (await saved).path();
}

/** Like `perform`, for an action that needs the participant key. */
export async function performWithPassphrase(button: Locator): Promise<void> {
  const dialog = button.page().locator(".action-dialog");
  await button.click();
  await dialog.getByLabel("Passphrase").or(dialog.getByRole("alert")).waitFor();
  if (await dialog.getByRole("alert").isVisible()) throw new Error(await dialog.innerText());
  await dialog.getByLabel("Passphrase").fill(PASSPHRASE);
  await perform(dialog.getByRole("button", { name: "Sign", exact: true }));
}

/** Starts on /join, approves the application as the devnet's registrar, and signs in. Roles are labels, such as "Designer". */
export async function join(page: Page, name: string, roles: readonly string[] = []): Promise<void> {
  await apply(page, name, roles);
  await page.getByRole("button", { name: "Review it as the registrar" }).click();
  await perform(page.getByRole("button", { name: "Approve" }));
  await page.getByRole("link", { name: `Continue as ${name}` }).click();
  await performWithPassphrase(page.getByRole("button", { name: "Sign in", exact: true }));
  await page.getByText(`Welcome, ${name}`).waitFor();
}

/** Starts on /sign-in, and restores an unencrypted key file of the CLI. `limit` is the session's, in EUR. */
export async function restoreKey(page: Page, file: string, limit: string): Promise<void> {
  await page.getByLabel("Backup file").setInputFiles(file);
  await page.getByLabel("Repeat the passphrase").fill(PASSPHRASE);
  await page.getByLabel("Passphrase", { exact: true }).fill(PASSPHRASE);
  await page.getByLabel("Spending limit in EUR").fill(limit);
  await perform(page.getByRole("button", { name: "Restore and sign in", exact: true }));
}

/** Reloads the page as if its node belonged to a real network. */
export async function withoutDevnetService(page: Page): Promise<void> {
  await page.route("**/web.json", async (route) => {
    const { devnetService: _, ...json } = await (await route.fetch()).json();
    await route.fulfill({ json });
  });
  await page.reload();
}
