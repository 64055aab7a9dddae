/** Passkeys on Chromium's virtual authenticator. They work only on a page that was opened at `localhost`. */
import type { Actors } from "@touchmark/devnet";
import { emailedCode } from "@touchmark/devnet";
import type { Page } from "playwright-core";
import { PAGE_POLLING } from "./browser.ts";
import { button, fill } from "./controls.ts";
import type { PageWindow } from "./page-window.ts";

declare const window: PageWindow;

/** Gives the tab an authenticator that verifies the user without a prompt. Returns the function that removes it. */
export async function addAuthenticator(page: Page, { hasPrf = true } = {}): Promise<() => Promise<unknown>> {
  const session = await page.context().newCDPSession(page);
  await session.send("WebAuthn.enable");
  const { authenticatorId } = await session.send("WebAuthn.addVirtualAuthenticator", {
    options: {
      protocol: "ctap2",
      ctap2Version: "ctap2_1",
      transport: "internal",
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
      hasPrf,
    },
  });
  return () => session.send("WebAuthn.removeVirtualAuthenticator", { authenticatorId });
}

/**
 * Turns the tab into a second device that has only the passkey, and opens `path`. Chromium does not export a
 * passkey's PRF secret, so the tab keeps its authenticator and loses everything else.
 */
export async function becomeNewDevice(page: Page, path = "/sign-in"): Promise<void> {
  const { origin } = new URL(page.url());
  await page.evaluate("sessionStorage.clear()");
  // A document of the same origin that runs no script, so that nothing writes to the storage again.
  await page.goto(`${origin}/web.json`);
  const session = await page.context().newCDPSession(page);
  await session.send("Storage.clearDataForOrigin", { origin, storageTypes: "all" });
  await page.goto(origin + path);
}

/** Fills in the email address of a sign-up form, which then copies the code from the test mailbox. It takes one click. */
export async function confirmEmailAddress(page: Page, actors: Actors, email: string): Promise<void> {
  await fill(page, { "Email address": email });
  await button(page, "Email me a code").click();
  await page.getByRole("link", { name: "test mailbox" }).waitFor();
  const code = await emailedCode(actors, email);
  await page.waitForFunction(
    (expected) => window.document.querySelector("[autocomplete=one-time-code]")?.value === expected,
    code,
    PAGE_POLLING,
  );
}
