import { parseKeyFile } from "@touchmark/client/keys";
import { emailedCode, webUrl } from "@touchmark/devnet";
import type { Page } from "playwright-core";
import { afterAll, expect, test } from "vitest";
import { goTo, openBrowser, recordRequests } from "./support/browser.ts";
import { button, fill, press, savedText } from "./support/controls.ts";
import { uniqueName, webDevnet } from "./support/devnet.ts";
import { NEW_PASSPHRASE_FIELDS, PASSPHRASE } from "./support/membership.ts";
import { addAuthenticator, becomeNewDevice, confirmEmailAddress } from "./support/passkey.ts";

const { actors, servers } = await webDevnet();
await servers.start();
afterAll(() => servers.stop());

/** Runs in the page. Records each PRF output in hex and in base64. */
const RECORD_PRF = `{
  globalThis.prfOutputs = [];
  const original = PublicKeyCredential.prototype.getClientExtensionResults;
  PublicKeyCredential.prototype.getClientExtensionResults = function () {
    const bytes = new Uint8Array(original.call(this).prf?.results?.first ?? []);
    if (bytes.length > 0) prfOutputs.push(bytes.toHex(), bytes.toBase64({ alphabet: "base64url", omitPadding: true }));
    return original.call(this);
  };
}`;

async function startSignUp(name: string): Promise<Page> {
  const page = await openBrowser(webUrl(actors.devnet, 0), "/join");
  await fill(page, { "Your name": name });
  await page.getByLabel("Country").selectOption("DE");
  await confirmEmailAddress(page, actors, `${name.toLowerCase()}@example.org`);
  return page;
}

test("a customer's passkey unlocks the key, never leaves the browser, and stops working elsewhere after an erasure", async () => {
  const name = uniqueName("Pia");
  const page = await startSignUp(name);
  await addAuthenticator(page);
  await page.evaluate(RECORD_PRF);
  const sent = recordRequests(page);
  await button(page, "Create account with a passkey").click();
  await button(page, `Account menu for ${name}`).waitFor();

  await goTo(page, "/account");
  await button(page, "Download a backup").click();
  await fill(page, NEW_PASSPHRASE_FIELDS);
  expect(parseKeyFile(await savedText(button(page, "Download the backup")))).toBeDefined();
  await press(page, "Erase my personal data");
  await button(page, /^Account menu for Customer /).waitFor();
  const outputs: readonly string[] = await page.evaluate("prfOutputs");
  expect(outputs.length).toBeGreaterThan(0);
  for (const output of outputs) expect(sent.join()).not.toContain(output);

  await becomeNewDevice(page);
  await button(page, "Sign in with a passkey").click();
  expect(await page.getByRole("alert").innerText()).toContain("sign in with your backup file");
});

test("without PRF the form falls back to a passphrase, a passkey that is added later signs in on a new device, and the recovery code signs a request", async () => {
  const name = uniqueName("Quin");
  const page = await startSignUp(name);
  const removeAuthenticator = await addAuthenticator(page, { hasPrf: false });
  const recoveryCode = await page.locator("code.fingerprint").innerText();
  await button(page, "Create account with a passkey").click();
  await page.getByText("This passkey cannot protect a key").waitFor();
  await fill(page, NEW_PASSPHRASE_FIELDS);
  await savedText(button(page, "Create account and download the backup"));
  await button(page, `Account menu for ${name}`).waitFor();

  await removeAuthenticator();
  await addAuthenticator(page);
  await goTo(page, "/account");
  await button(page, "Add a passkey").click();
  await fill(page, { Passphrase: PASSPHRASE });
  await button(page, "Create the passkey").click();
  await page.getByText("The passkey was added").waitFor();

  await becomeNewDevice(page);
  await button(page, "Sign in with a passkey").click();
  await button(page, `Account menu for ${name}`).waitFor();

  const email = `${name.toLowerCase()}@example.org`;
  const visitor = await openBrowser(webUrl(actors.devnet, 0), "/recover");
  await fill(visitor, { "Email address or account name": email });
  await button(visitor, "Continue").click();
  await fill(visitor, { "Recovery code": recoveryCode, ...NEW_PASSPHRASE_FIELDS });
  await fill(visitor, { "Code from the email": await emailedCode(actors, email) });
  await savedText(button(visitor, "Create a new key"));
  expect(JSON.parse(await savedText(button(visitor, "Download the request"))).codeProof).toBeTypeOf("string");
});
