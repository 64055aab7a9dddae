/** A participant with its own key and a session, on a node in members mode. */
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Actors, existingDevnet } from "@touchmark/cli";
import { activeSessions, balances, revokeSession, type WorkflowClient } from "@touchmark/client";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RunningDevnet, startMembersDevnet } from "../devnet-process.ts";
import { perform, useBrowser } from "./support/browser.ts";
import { PASSPHRASE, performWithPassphrase, restoreKey } from "./support/membership.ts";

/** More than one chunk of the spool. */
const FILE_BYTES = 5_000_000;

const open = useBrowser();
const home = mkdtempSync(join(tmpdir(), "touchmark-web-members-"));
let devnet: RunningDevnet;

beforeAll(async () => {
  devnet = await startMembersDevnet(home);
});

afterAll(async () => {
  await devnet.stop();
  rmSync(home, { recursive: true, force: true });
});

function button(page: Page, name: string) {
  return page.getByRole("button", { name, exact: true });
}

function clientOf(name: string): Promise<WorkflowClient> {
  return new Actors(existingDevnet(home), new AbortController().signal).as(name);
}

async function freeBalance(client: WorkflowClient): Promise<number> {
  return (await client.get(balances, { account: await client.me(), currency: "EUR" }))?.free ?? 0;
}

/** Follows a private page's link to sign in, and restores the CLI's unencrypted key file. */
async function signIn(name: string, path: string): Promise<Page> {
  const page = await open(path, { origin: devnet.url });
  await page.getByRole("main").getByRole("link", { name: "Sign in" }).click();
  await restoreKey(page, join(home, "keys", `${name}.json`), "10");
  await page.waitForURL(path);
  return page;
}

test("N-262 N-266 a session reads private records and pays up to its limit, until it is revoked elsewhere", async () => {
  const cy = await clientOf("cy");
  const before = await freeBalance(cy);
  const page = await signIn("cy", "/balances");
  const prepare = async (): Promise<void> => {
    await button(page, "Send money").click();
    await page.getByLabel("Recipient").fill("bob");
    await page.getByLabel("Amount").fill("6");
  };
  await prepare();
  await perform(button(page, "Continue"));
  await prepare();
  await button(page, "Continue").click();
  await button(page, "Sign").click();
  await page.getByText("above your session's spending limit").waitFor();
  expect(await freeBalance(cy)).toBe(before - 600);
  await page.getByLabel("Passphrase").fill(PASSPHRASE);
  await perform(button(page, "Sign"));
  await page
    .getByText(await cy.money(before - 1_200, "EUR"))
    .first()
    .waitFor();

  for (const { id } of await activeSessions(cy)) await revokeSession(cy, { session: id });
  await page.getByRole("main").getByRole("link", { name: "Sign in" }).first().click();
  await performWithPassphrase(button(page, "Sign in"));
  await page.goto("/balances");
  await button(page, "Send money").waitFor();
});

test("N-265 an encrypted upload resumes from the spool after a reload", async () => {
  const page = await signIn("ada", "/files");
  const buffer = randomBytes(FILE_BYTES);
  const choose = async (): Promise<void> => {
    await button(page, "Store a file").click();
    await page.getByLabel("File", { exact: true }).setInputFiles({ name: "a.bin", mimeType: "", buffer });
  };
  const uploads = /\/v1\/files\/[^/]+\/content/;
  await page.route(uploads, () => undefined);
  await choose();
  await button(page, "Continue").click();
  await Promise.all([page.waitForRequest(uploads), button(page, "Sign").click()]);
  await page.reload();
  await page.unroute(uploads);
  await choose();
  // The registration was signed before the reload, so there is nothing to review.
  await button(page, "Continue").click();
  await page.getByText("This finished your earlier attempt").waitFor();
  await button(page, "Close").click();
  const [saved] = await Promise.all([page.waitForEvent("download"), perform(button(page, "Download"))]);
  expect(readFileSync(await saved.path()).equals(buffer)).toBe(true);
});

test("N-263 N-264 a damaged backup does not replace a key, and a removed key returns from its backup", async () => {
  const page = await signIn("ben", "/account");
  const [saved] = await Promise.all([
    page.waitForEvent("download"),
    button(page, "Download a backup").click(),
  ]);
  const backup = readFileSync(await saved.path(), "utf8");
  const chooseBackup = async (text: string): Promise<void> => {
    await page.goto("/sign-in");
    await page
      .getByLabel("Backup file")
      .setInputFiles({ name: "ben.json", mimeType: "", buffer: Buffer.from(text) });
    await page.getByLabel("Passphrase").fill(PASSPHRASE);
  };
  await chooseBackup(backup.replace('"salt": "', '"salt": "00'));
  await button(page, "Restore and sign in").click();
  await page.getByText("The passphrase is wrong").waitFor();
  await performWithPassphrase(button(page, "Sign in"));
  const ben = await clientOf("ben");
  expect(await activeSessions(ben)).toHaveLength(1);

  await page.goto("/account");
  await button(page, "Remove from this browser").click();
  await page.getByLabel("I have a backup").check();
  await perform(button(page, "Remove the key"));
  expect(await activeSessions(ben)).toEqual([]);
  await chooseBackup(backup);
  expect(await page.getByText("Continue as ben").count()).toBe(0);
  await perform(button(page, "Restore and sign in"));
  await button(page, "Account menu for ben").waitFor();
});
